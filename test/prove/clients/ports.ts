// Ports that belong to one case for all its life. The address of a killed server must not pass to a server of another case.

import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { isPortFree } from '../../../main/lab/servers/free-ports.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

/** As in free-ports.ts, whoever listens on the first port of a block holds the block. */
const FIRST = 20_000;
const BLOCK = 50;
/** So many blocks keep the servers below the ports of the class lab, and their buses below Sentinel's default port. */
const BLOCKS = 127;
/** Redis 6.2 has no setting for the port of the cluster bus. So the block is for the buses, and the servers listen this far below. */
const BUS_OFFSET = 10_000;

/** Returns a function that hands out the next port. */
export function reservePorts(lifetime: Lifetime): () => Promise<number> {
  const ports = freePortsOf(lifetime);
  return async () => (await ports.next()).value;
}

async function* freePortsOf(lifetime: Lifetime): AsyncGenerator<number, never> {
  for (;;) {
    const first = await waitFor(() => holdBlock(lifetime), { what: 'a free block of ports' });
    for (let busPort = first + 1; busPort < first + BLOCK; busPort += 1)
      if ((await isPortFree(busPort)) && (await isPortFree(busPort - BUS_OFFSET))) yield busPort - BUS_OFFSET;
  }
}

async function holdBlock(lifetime: Lifetime): Promise<number> {
  const port = FIRST + randomInt(BLOCKS) * BLOCK;
  const guard = createServer();
  await new Promise<void>((resolve, reject) => guard.once('error', reject).listen(port, '127.0.0.1', resolve));
  lifetime.add(() => void guard.close());
  return port;
}
