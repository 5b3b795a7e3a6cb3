// redis-cli on one server, as the account that only this proof uses: whatever a deployment does to other accounts, it stays.

import { spawn } from 'node:child_process';
import type { RedisNodeHandle, RedisUser } from '../../../main/lab/servers/redis-node.ts';
import type { ServerTlsFiles } from '../../../main/lab/servers/redis-process.ts';
import { findProgram } from '../../../main/lab/programs/programs.ts';

export const KEEPER: RedisUser = { name: 'keeper', password: 'keeper-of-the-proof', rules: '~* &* +@all' };

const REFUSED = /^(ERR|NOAUTH|NOPERM|WRONGPASS|WRONGTYPE|READONLY|MOVED|CLUSTERDOWN|MISCONF|OOM|LOADING|EXECABORT) .*/m;

/** Runs the lines in order; the answer is all that was printed. Rejects when a server refused one. */
export async function redisCli(
  { port }: Pick<RedisNodeHandle, 'port'>,
  lines: readonly string[],
  {
    tls,
    follows = false,
    mayBeRefused = false,
  }: { tls?: ServerTlsFiles | undefined; follows?: boolean; mayBeRefused?: boolean } = {},
): Promise<string> {
  const { path } = await findProgram('redis-cli', { mayFetch: false });
  const args = ['-p', String(port), '--user', KEEPER.name, '--no-auth-warning', ...(follows ? ['-c'] : [])];
  const secured = tls ? ['--tls', '--cacert', tls.caFile] : [];
  const child = spawn(path, [...args, ...secured], {
    env: { ...process.env, REDISCLI_AUTH: KEEPER.password },
    timeout: 20_000,
  });
  let printed = '';
  child.stdout.on('data', (chunk: Buffer) => (printed += chunk.toString('latin1')));
  child.stderr.on('data', (chunk: Buffer) => (printed += chunk.toString('latin1')));
  child.stdin.on('error', () => undefined); // it ended before it read everything: what it printed says why
  child.stdin.end(lines.map((line) => `${line}\n`).join(''));
  await new Promise((resolve, reject) => child.once('close', resolve).once('error', reject));
  const refused = REFUSED.exec(printed)?.[0] ?? /^(Could not connect|Unrecognized option).*/m.exec(printed)?.[0];
  if (refused !== undefined && !mayBeRefused)
    throw new Error(`redis-cli -p ${port}: ${refused} (${lines.join('; ').slice(0, 200)})`);
  return printed;
}
