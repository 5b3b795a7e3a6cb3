// What a backup and the saved stream show about queues: names and types of keys, who was popped from, and the fields of documents.

import { likelyQueuesFirst, type SampledCollection } from '../../inventory/collection-groups.ts';
import { KeySampler, type SampledKeys } from '../../inventory/key-sampler.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { namespaceOf } from '../../servers/mongo/collections/names.ts';
import { eachBsonField } from '../../servers/mongo/raw/bson.ts';
import { DocumentSplitter } from '../../servers/mongo/raw/split-documents.ts';
import { collectionDataFiles } from '../mongo/collections/data-files.ts';
import { ReplicatedCommandReader, type ReplicatedCommand } from '../redis/decoder/command-reader.ts';
import { RdbReader } from '../redis/rdb/rdb-reader.ts';
import { readRdbSourceServer, type ShardHistory } from '../redis/replay/history.ts';
import { RedisValue, redisKindOfRdbType } from '../redis/values/redis-value.ts';
import type { CollectionManifest } from '../set/manifest.ts';
import type { OpenedBackup } from '../set/open-set.ts';
import { borrowBackupFile, readBackupFileStart } from '../set/read-file.ts';
import type { HeldJobs } from './held-jobs.ts';
import { isTurnOver, nextTurn } from '../continuous/turns.ts';

const PIECE_BYTES = 64 * 1024;
const MAX_STREAMS = 200;
const DOCUMENTS = 5;
const AT_ONCE = 8;

export interface NameReading {
  readonly sampler: KeySampler;
  /** By `performance.now()`. */
  readonly untilMs: number;
  readonly signal: AbortSignal;
  readonly held?: HeldJobs | undefined;
}

/** The plan, the preview and the run of one operation ask for the same backup, which never changes. */
let lastSample: { readonly files: string; readonly keys: SampledKeys } | undefined;

/** Returns false if the time ran out. */
export async function sampleBackupKeys(set: OpenedBackup, reading: NameReading): Promise<boolean> {
  const files = set.manifest.files.map(({ sha256 }) => sha256).join();
  const known = lastSample?.files === files ? lastSample.keys : undefined;
  const sampler = new KeySampler();
  const isWhole = known !== undefined || (await readKeyNames(set, { ...reading, sampler }));
  const keys = known ?? sampler.keys;
  if (isWhole) lastSample = { files, keys };
  for (const [database, own] of keys)
    for (const { name, type, consumedBy, hasTtl } of own) reading.sampler.add(database, name, type, consumedBy, hasTtl);
  reading.held?.begin(keys);
  return isWhole;
}

async function readKeyNames(set: OpenedBackup, { sampler, untilMs, signal }: NameReading): Promise<boolean> {
  let streams = 0;
  for (const { file, snapshotFile } of set.manifest.redis!.shards) {
    // Only a server can read such a file.
    if (snapshotFile) return false;
    const reader: RdbReader = new RdbReader({
      onKey(entry) {
        const kind = redisKindOfRdbType(entry.type);
        const isRead = kind === 'stream' && 'value' in entry && (streams += 1) <= MAX_STREAMS;
        const groups = isRead && RedisValue.encoded({ ...entry, rdbVersion: reader.version }).stream?.groups.size;
        sampler.add(entry.database, entry.key, kind, groups ? 'consumer-group' : undefined, entry.expiresAtMs !== null);
      },
    });
    for await (const chunk of borrowBackupFile(set, file))
      for (let at = 0; at < chunk.length;) {
        if (isTurnOver()) await nextTurn();
        signal.throwIfAborted();
        if (performance.now() > untilMs) return false;
        reader.push(chunk.subarray(at, (at += PIECE_BYTES)));
      }
    reader.end();
  }
  return true;
}

/** As Redis replicates them: a blocking pop arrives as a plain one, and XREADGROUP as XCLAIM. */
export const TAKING_COMMAND = /^(?:[LR]POP|RPOPLPUSH|LMOVE|ZPOPM(?:IN|AX)|XCLAIM|XACK)$/;
const TYPES: readonly (readonly [command: RegExp, type: string])[] = [
  [/^(?:[LR]P|L[A-Z])/, 'list'],
  [/^Z/, 'zset'],
  [/^X/, 'stream'],
  [/^S(?:ADD|REM)/, 'set'],
  [/^H/, 'hash'],
];

const setsTtl = (name: string, words: readonly Buffer[]): boolean =>
  name.endsWith('SETEX') ||
  (name === 'SET' && words.slice(3).some((word) => /^[EP]X/i.test(String(word)))) ||
  (name === 'RESTORE' && String(words[2]) !== '0');

export function sampleCommand(sampler: KeySampler, { name, writes }: ReplicatedCommand): void {
  for (const [index, { database, key, effect, words }] of writes.entries()) {
    if (effect === 'expiry' && name !== 'PERSIST') sampler.noteTtl(database, key);
    if (effect === 'delete' || effect === 'expiry') continue;
    const type =
      name === 'RESTORE' ? redisKindOfRdbType(words[3]![0]!) : TYPES.find(([command]) => command.test(name))?.[1];
    const taken =
      name === 'XGROUP' ? 'consumer-group' : index === 0 && TAKING_COMMAND.test(name) ? 'consumed' : undefined;
    sampler.add(database, key, type ?? 'string', taken, setsTtl(name, words));
  }
}

/** Reads the stream past the point in time too, because later pops show what is a queue. Returns false if the time ran out before `toMs`. */
export async function sampleStreamKeys(
  histories: readonly ShardHistory[],
  toMs: number,
  { sampler, untilMs, signal, held }: NameReading,
): Promise<boolean> {
  for (const history of histories) {
    const reader = new ReplicatedCommandReader(0, (await readRdbSourceServer(history)).database);
    for await (const frame of history.arrivals()) {
      if (isTurnOver()) await nextTurn();
      signal.throwIfAborted();
      const isOver = performance.now() > untilMs;
      if (isOver && frame.atMs < toMs) return false;
      if (isOver) break;
      for (const command of reader.push(frame)) {
        sampleCommand(sampler, command);
        held?.take(command);
      }
    }
  }
  return true;
}

/** By the namespaces that they have in the backup. */
export function sampleBackupCollections(
  set: OpenedBackup,
  collections: readonly CollectionManifest[],
): Promise<readonly SampledCollection[]> {
  const filled = collections.filter(({ type, documents }) => type === 'collection' && documents > 0);
  const byName = new Map(filled.map((each) => [namespaceOf(each), each]));
  return mapConcurrently(likelyQueuesFirst([...byName.keys()]), AT_ONCE, async (namespace) => {
    const collection = byName.get(namespace)!;
    const fields = new Set<string>();
    const splitter = new DocumentSplitter();
    let seen = 0;
    // The name of a file bucket tells enough, and its documents are large.
    const [first] = namespace.endsWith('.chunks') ? [] : collectionDataFiles(collection);
    for await (const portion of first ? readBackupFileStart(set, first.file) : []) {
      splitter.push(portion, (all, from, to) => {
        if ((seen += 1) <= DOCUMENTS) for (const [name] of eachBsonField(all.subarray(from, to))) fields.add(name);
      });
      if (seen >= DOCUMENTS) break;
    }
    return { namespace, documents: collection.documents, fields: [...fields] };
  });
}
