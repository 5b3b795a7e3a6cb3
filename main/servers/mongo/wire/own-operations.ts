// Counts what this process sends to each mongod, as the server counts it in `opcounters` and `top`, so that the figures can leave it out.

import type { Document } from 'mongodb';
import { mongoCommandName } from '../guard.ts';
import { batchDocumentCount } from './bulk-connection.ts';

export const OPCOUNTERS = ['insert', 'query', 'update', 'delete', 'getmore', 'command'] as const;
export type Opcounter = (typeof OPCOUNTERS)[number];
export type OpcounterValues = Readonly<Record<Opcounter, number>>;

export const ZERO_OPCOUNTERS: OpcounterValues = { insert: 0, query: 0, update: 0, delete: 0, getmore: 0, command: 0 };

/** From MongoDB 7.1 on, an aggregation counts as a query. */
const AGGREGATE_IS_QUERY_WIRE_VERSION = 22;

/** By the id of the server's process: two connections may know different servers by one address. */
const sent = new Map<string, Record<Opcounter, number>>();

/** `hello`: the server's reply to the handshake of the connection; null during it. */
export function countMarsadOperation(hello: Document | null, command: Document): void {
  const processId: unknown = hello?.['topologyVersion']?.processId;
  if (processId === undefined) return;
  const key = String(processId);
  if (!sent.has(key)) sent.set(key, { ...ZERO_OPCOUNTERS });
  const [counter, count] = countOf(command, Number(hello!['maxWireVersion']));
  sent.get(key)![counter] += count;
}

export function marsadOpcounters(processId: string): OpcounterValues {
  return { ...(sent.get(processId) ?? ZERO_OPCOUNTERS) };
}

function countOf(command: Document, wireVersion: number): readonly [Opcounter, number] {
  switch (mongoCommandName(command)) {
    case 'insert':
      return ['insert', batchDocumentCount(command['documents'])];
    case 'update':
      return ['update', batchDocumentCount(command['updates'])];
    case 'delete':
      return ['delete', batchDocumentCount(command['deletes'])];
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

/** One read of a collection, as `top` counts it. */
export interface OwnRead {
  readonly processId: string;
  readonly namespace: string;
  readonly counter: 'queries' | 'getmore' | 'commands';
  readonly count: number;
}

const READS_COLLECTION = /^(?:find|getMore|aggregate|count|distinct|listIndexes|collStats)$/;
/** `top` counts an aggregation with one of these stages twice, up to that wire version. */
const COUNTED_TWICE: Readonly<Record<string, number>> = { $collStats: Infinity, $indexStats: 21 };

const unanswered = new Set<OwnRead>();
const collectors = new Set<OwnRead[]>();

/** Returns a function to call when the server has answered. */
export function noteOwnRead(hello: Document | null, database: string, command: Document): () => void {
  const name = mongoCommandName(command);
  if (!READS_COLLECTION.test(name)) return () => undefined;
  const pipeline: readonly Document[] = Array.isArray(command['pipeline']) ? command['pipeline'] : [];
  const stageOf = (stages?: readonly Document[]): string => mongoCommandName(stages?.[0] ?? {});
  const readOf = (collection: unknown, count: number): OwnRead => ({
    processId: String(hello?.['topologyVersion']?.processId),
    namespace: `${database}.${collection}`,
    counter: name === 'find' ? 'queries' : name === 'getMore' ? 'getmore' : 'commands',
    count,
  });
  const timesOf = (stage: string): number => (Number(hello?.['maxWireVersion']) <= (COUNTED_TWICE[stage] ?? 0) ? 2 : 1);
  const own = [
    readOf(command[name === 'getMore' ? 'collection' : name], timesOf(stageOf(pipeline))),
    // Inside `$unionWith`, such a stage counts once less.
    ...pipeline.flatMap((each) => {
      const [union, stage] = [each?.['$unionWith'], stageOf(each?.['$unionWith']?.pipeline)];
      return union?.coll ? readOf(union.coll, stage in COUNTED_TWICE ? timesOf(stage) - 1 : 1) : [];
    }),
  ];
  for (const reads of collectors) reads.push(...own);
  for (const read of own) unanswered.add(read);
  return () => own.forEach((read) => unanswered.delete(read));
}

/** `reads`: all that a server may have counted during the work. It counts a read at its end, so those under way at the start are among them. */
export async function collectOwnReads<Result>(
  work: () => Promise<Result>,
): Promise<{ result: Result; reads: readonly OwnRead[] }> {
  const reads = [...unanswered];
  collectors.add(reads);
  try {
    return { result: await work(), reads };
  } finally {
    collectors.delete(reads);
  }
}
