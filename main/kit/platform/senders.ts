// Which process opened a connection. All servers of the lab share 127.0.0.1, so an address does not tell it; the system does.

import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { currentOs } from './system.ts';
import { tryReadProcessInfo } from './process-table.ts';

export const tcpPortPairKey = (fromPort: number, toPort: number): string => `${fromPort}>${toPort}`;

/** Looks up a connection by {@link tcpPortPairKey}. Null: of another process. Undefined: the system did not list it this time. */
export type SocketOwnerLookup = (key: string) => number | null | undefined;

export async function findSocketOwners(pids: readonly number[]): Promise<SocketOwnerLookup> {
  return currentOs.isLinux ? fromProc(pids) : fromLsof(pids);
}

function fromProc(pids: readonly number[]): SocketOwnerLookup {
  const table = readFileSync('/proc/net/tcp', 'latin1');
  const owners = new Map(pids.flatMap((pid) => openFilesOf(pid).map((file) => [file, pid] as const)));
  const senders = new Map<string, number | null>();
  for (const [, from, to, inode] of table.matchAll(/^ *\d+: \w+:(\w+) \w+:(\w+)(?: +\S+){6} +(\d+)/gm))
    senders.set(tcpPortPairKey(parseInt(from!, 16), parseInt(to!, 16)), owners.get(`socket:[${inode}]`) ?? null);
  return (key) => senders.get(key);
}

function openFilesOf(pid: number): string[] {
  const files = tryReadProcessInfo(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  return files.flatMap((file) => tryReadProcessInfo(() => readlinkSync(`/proc/${pid}/fd/${file}`)) ?? []);
}

function fromLsof(pids: readonly number[]): Promise<SocketOwnerLookup> {
  return new Promise((resolve, reject) => {
    const args = ['-nP', '-a', '-p', pids.join(','), '-iTCP', '-Fpn'];
    execFile('lsof', args, { timeout: 10_000, maxBuffer: 2 ** 26 }, (error, listed) => {
      // It ends with 1 where one of the processes has no connection.
      if (error && error.code !== 1) reject(error);
      else resolve(parseLsof(listed));
    });
  });
}

/** Pure. A line `p<pid>` stands before the lines `n<from>-><to>` of that process. */
export function parseLsof(listed: string): SocketOwnerLookup {
  const senders = new Map<string, number>();
  let pid = 0;
  for (const line of listed.split('\n')) {
    if (line.startsWith('p')) pid = Number(line.slice(1));
    const ports = /^n.*:(\d+)->.*:(\d+)$/.exec(line);
    if (ports) senders.set(tcpPortPairKey(Number(ports[1]), Number(ports[2])), pid);
  }
  return (key) => senders.get(key) ?? null;
}
