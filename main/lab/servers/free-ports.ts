// Picks loopback ports that nobody listens on, and that no other process of Marsad picks at the same time.

import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { appError } from '../../kit/app-error.ts';

const LOOPBACK = '127.0.0.1';
/** Below the ports that outgoing connections take for themselves (32768 and up on Linux), so a port stays free until it is used. */
const FIRST = 20_000;
const BLOCKS = 240;
const BLOCK = 50;
/**
 * A port can look free long after it was handed out: its server is stopped, or opens its cluster bus only after a restart.
 * So a process releases a block only after hundreds of newer ports.
 */
const BLOCKS_HELD = 12;
/** Labs take the default ports of Sentinel and MongoDB, and those above them, without holding the block. */
const DEFAULT_PORTS = [26_379, 27_017];

/** A process holds a block as long as it listens on the first port of it. */
const held: Server[] = [];
const left: number[] = [];

/** Distinct free ports. A program that is not Marsad may still take one first; whoever starts a server checks that it is its own. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = left.shift();
    if (port === undefined) left.push(...(await claimBlock()));
    else if (await isPortFree(port)) ports.push(port);
  }
  return ports;
}

/** The wanted ports when every one of them is free, else as many other free ones. */
export async function preferredOrFreePorts(wanted: readonly number[]): Promise<number[]> {
  const free = await Promise.all(wanted.map(isPortFree));
  return free.every(Boolean) ? [...wanted] : freePorts(wanted.length);
}

export async function isPortFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server === null) return false;
  await new Promise((resolve) => server.close(resolve));
  return true;
}

async function claimBlock(): Promise<readonly number[]> {
  const start = randomInt(BLOCKS);
  for (let turn = 0; turn < BLOCKS; turn += 1) {
    const first = FIRST + ((start + turn) % BLOCKS) * BLOCK;
    if (DEFAULT_PORTS.some((port) => port >= first && port < first + BLOCK)) continue;
    const guard = await listen(first);
    if (guard === null) continue;
    held.push(guard.unref());
    if (held.length > BLOCKS_HELD) held.shift()!.close();
    return Array.from({ length: BLOCK - 1 }, (_, index) => first + 1 + index);
  }
  throw appError('limited', 'lab.no-free-port', { first: String(FIRST), last: String(FIRST + BLOCKS * BLOCK - 1) });
}

/** Null: somebody listens there already. */
function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(null));
    server.listen({ port, host: LOOPBACK, exclusive: true }, () => resolve(server));
  });
}
