// Counts what this process sends to each mongod, as the server counts it in `opcounters`, so that the figures can leave it out.

import type { Document } from 'mongodb';
import { nameOf } from '../guard.ts';
import { documentsIn } from './bulk-connection.ts';

export const OPCOUNTERS = ['insert', 'query', 'update', 'delete', 'getmore', 'command'] as const;
export type Opcounter = (typeof OPCOUNTERS)[number];
export type Operations = Readonly<Record<Opcounter, number>>;

export const NO_OPERATIONS: Operations = { insert: 0, query: 0, update: 0, delete: 0, getmore: 0, command: 0 };

/** From MongoDB 7.1 on, an aggregation counts as a query. */
const AGGREGATE_IS_QUERY_WIRE_VERSION = 22;

/** By the id of the server's process: two connections may know different servers by one address. */
const sent = new Map<string, Record<Opcounter, number>>();

/** `hello`: the server's reply to the handshake of the connection; null during it. */
export function countOperation(hello: Document | null, command: Document): void {
  const processId: unknown = hello?.['topologyVersion']?.processId;
  if (processId === undefined) return;
  const key = String(processId);
  if (!sent.has(key)) sent.set(key, { ...NO_OPERATIONS });
  const [counter, count] = countOf(command, Number(hello!['maxWireVersion']));
  sent.get(key)![counter] += count;
}

export function ownOperations(processId: string): Operations {
  return { ...(sent.get(processId) ?? NO_OPERATIONS) };
}

function countOf(command: Document, wireVersion: number): readonly [Opcounter, number] {
  switch (nameOf(command)) {
    case 'insert':
      return ['insert', documentsIn(command['documents'])];
    case 'update':
      return ['update', documentsIn(command['updates'])];
    case 'delete':
      return ['delete', documentsIn(command['deletes'])];
    case 'find':
      return ['query', 1];
    case 'aggregate':
      return [wireVersion >= AGGREGATE_IS_QUERY_WIRE_VERSION ? 'query' : 'command', 1];
    case 'getMore':
      return ['getmore', 1];
    default:
      return ['command', 1];
  }
}
