// The bundled engine in a process of its own, started and spoken to as electron/engine.ts does.

import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { EngineToShellMessage, ShellToEngineMessage } from '../../main/api/desktop/engine-messages.ts';
import { createInMemoryWirePair } from '../../shared/wire/pipe-wire.ts';
import { createRpcClient, type RpcClient } from '../../shared/wire/rpc-client.ts';

/** `tree` may be the checkout of another commit, whose engine then has that commit's flags. */
export function startDesktopEngine(environment: NodeJS.ProcessEnv, tree = join(import.meta.dirname, '../..')) {
  const load = createRequire(join(tree, 'package.json'));
  const { findEngine } = load('./main/cli/package/find-engine.mjs');
  const { ENGINE_FLAGS, ENGINE_MEMORY } = load('./main/kit/engine-memory.mjs');
  const engine = fork(findEngine(tree, 'desktop', process.execPath).file, {
    execArgv: ['--no-warnings', ...ENGINE_FLAGS],
    env: { ...ENGINE_MEMORY, ...environment },
  });
  const ended = once(engine, 'exit');
  const stop = async (): Promise<void> => {
    engine.kill('SIGTERM');
    await ended;
  };
  return { pid: engine.pid!, page: pageOn(engine), stop };
}

function pageOn(engine: ChildProcess): RpcClient {
  const send = (message: ShellToEngineMessage): void =>
    void (engine.connected && engine.send(message, () => undefined));
  const { client, server } = createInMemoryWirePair();
  server.onFrame((text) => send({ kind: 'frame', wire: 1, text }));
  engine.on('exit', () => server.close());
  engine.on('message', (message: EngineToShellMessage) => {
    if (message.kind === 'secret') send({ kind: 'secret', id: message.id, value: null, failure: null });
    if (message.kind !== 'frame') return;
    server.send(message.text);
    send({ kind: 'taken', wire: 1, length: message.text.length });
  });
  send({ kind: 'start', secretStorage: { available: false, backend: 'none', reason: null } });
  send({ kind: 'open', wire: 1 });
  return createRpcClient(client);
}
