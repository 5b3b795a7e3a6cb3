// A cluster whose nodes all restart at new addresses, as pods do. The nodes stay where they are, and the addresses that they remember of
// each other are changed instead: Redis cannot tell the difference.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LabPlatform } from '../platform.ts';
import { allSettledOrThrow } from '../servers/server-pool.ts';
import type { FaultInjector } from './fault.ts';
import { faultWords } from './fault-words.ts';

const HOST = '127.0.0.1';
/** Also on this machine. The ports are those of the lab, so no other server answers there. */
const FORMER_HOST = '127.0.9.1';

export const injectNodeAddressChange: FaultInjector = async ({ platform, onUndo }) => {
  onUndo(() => restartWith(platform, FORMER_HOST, HOST));
  await restartWith(platform, HOST, FORMER_HOST);
  return { words: faultWords('new-addresses.done', { host: FORMER_HOST }) };
};

/** Restarts nothing where no node remembers `from`. A node that is down stays down. */
async function restartWith(platform: LabPlatform, from: string, to: string): Promise<void> {
  const nodes = platform.servers('redis');
  const files = nodes.map(({ folder }) => join(folder, 'nodes.conf'));
  const known = await Promise.all(files.map((file) => readFile(file, 'utf8')));
  if (!known.some((text) => text.includes(` ${from}:`))) return;
  const running = nodes.filter(({ process }) => process !== 'down');
  await allSettledOrThrow(running.map((node) => node.kill()));
  for (const file of files) await writeFile(file, (await readFile(file, 'utf8')).replaceAll(` ${from}:`, ` ${to}:`));
  await allSettledOrThrow(running.map((node) => node.start()));
}
