// Compares the keys of two deployments. It scans this side and reads each key on both, and then scans the other side for keys that this one
// lacks. So the topologies need not be alike, and no list of all keys is held.

import type { ComparisonRequest } from '../../../../shared/contract/compare.ts';
import { limits } from '../../../../shared/limits.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { trackBufferBytesForGc } from '../../../kit/garbage.ts';
import { printableBytes } from '../../../servers/redis/keys/key-name.ts';
import { keyPatternToBytes } from '../../../servers/redis/keys/key-pattern.ts';
import {
  definitionBytes,
  definitionId,
  definitionLabel,
  distinctDefinitions,
  type RedisDefinition,
} from '../../redis/definitions/definition.ts';
import { listLibraries } from '../../redis/definitions/libraries.ts';
import { describeSearchIndexes, readCompactionRules } from '../../redis/definitions/on-server.ts';
import { getOrCreateKeyFamily } from '../../redis/restore/keys.ts';
import { ScanDeduplicator } from '../../redis/scan/recent-keys.ts';
import { readRestoreTargetLimits } from '../../redis/restore/target.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { differenceKindOf, type CompareOptions, type Part } from '../findings.ts';
import type { Side } from '../side.ts';
import { Suspects, type Reread } from '../suspects.ts';
import { batchesBySize, keyPatternsOf, KeyReader, keysMatching } from './key-reader.ts';
import { describeKeys, differingAspect, keyFingerprint, readLargeValue, type ComparedKey } from './same-key.ts';

/** A database of one connection, and the one that stands for it on the other. */
export type DatabasePair = readonly [here: number, other: number];

const MAX_FAMILIES = 200;
const NODES_AT_ONCE = 3;
const SHOWN_NAME_BYTES = 4096;

/** Null stands for every database under its own number. That holds unless a database is asked for, or a connection names one. */
export function chosenDatabases(
  here: Side,
  other: Side,
  { database, otherDatabase }: Pick<ComparisonRequest, 'database' | 'otherDatabase'>,
): DatabasePair | null {
  const [own, others] = [database, otherDatabase].map(
    (asked, side) => asked ?? ([here, other][side]!.profile.redis?.database || undefined),
  );
  if (own === undefined && others === undefined) return null;
  return [own ?? 0, others ?? database ?? 0];
}

/** The search indexes and compaction rules that concern these keys. Function libraries go with all keys. */
export async function readChosenDefinitions(
  { redis, nodes }: KeyReader,
  patterns: readonly string[],
  database: number,
  signal: AbortSignal,
): Promise<readonly RedisDefinition[]> {
  const isChosen = keysMatching(patterns);
  const starts = patterns.map(
    (pattern) =>
      keyPatternToBytes(pattern)
        .toString('latin1')
        .split(/[*?[\\]/)[0]!,
  );
  const coversKeys = ({ outline }: RedisDefinition): boolean =>
    outline === undefined ||
    (JSON.parse(outline)[0] as string[]).some((prefix) =>
      starts.some((start) => start.startsWith(prefix) || prefix.startsWith(start)),
    );
  const found: RedisDefinition[] = [];
  for (const { id } of nodes) {
    const rules = (await readCompactionRules(redis, id, signal)).filter(
      (rule) => (rule.database ?? 0) === database && rule.words.slice(0, 2).map(definitionBytes).every(isChosen),
    );
    found.push(...rules.map((rule) => ({ ...rule, database: 0 })));
    if (database !== 0) continue;
    const search = await describeSearchIndexes(redis, id);
    const indexes = search.filter((each) => each.kind === 'index' && coversKeys(each)).map(({ words }) => words[0]);
    found.push(...search.filter(({ words }) => indexes.includes(words[0])));
    if (patterns.includes('*')) found.push(...(await listLibraries(redis, id)));
  }
  return distinctDefinitions(found);
}

type Options = CompareOptions & Pick<ComparisonRequest, 'keys' | 'database' | 'otherDatabase'>;

export async function compareKeys(here: Side, other: Side, options: Options): Promise<void> {
  const { findings, signal } = options;
  await using own = await KeyReader.open(here.redis!, signal);
  await using others = await KeyReader.open(other.redis!, signal);
  const readers = [own, others];
  const chosen = chosenDatabases(here, other, options);
  const inUse = [0, ...(await own.databases()), ...(await others.databases())];
  const pairs = chosen ? [chosen] : [...new Set(inUse)].map((each): DatabasePair => [each, each]);
  const counts = await Promise.all(readers.map(async ({ redis }) => (await readRestoreTargetLimits(redis)).databases));
  const suspects = new Suspects(options);
  // A mistyped pattern matches nothing on either side, which proves no equality.
  const idle = new Map(
    keyPatternsOf(options.keys)
      .filter((each) => each !== '*')
      .map((each) => [each, keysMatching([each])]),
  );
  const matches = keysMatching(keyPatternsOf(options.keys));
  const isChosen = (key: Buffer): boolean => {
    if (!matches(key)) return false;
    for (const [pattern, isOfPattern] of idle) if (isOfPattern(key)) idle.delete(pattern);
    return true;
  };
  for (const pair of pairs) {
    // A cluster has only database 0, so it lacks every key of the others.
    const sides = readers.map((reader, side) => (pair[side]! < counts[side]! ? reader : null));
    if (!sides[0] && !sides[1]) throw appError('bad_request', 'between.no-database-on-either', { database: pair[0] });
    await compareDatabase(sides, pair, suspects, isChosen, options);
    await compareDefinitions(sides, pair, options);
  }
  await suspects.settleAll();
  for (const pattern of options.allowsIdlePatterns ? [] : idle.keys())
    findings.unread(pattern, errorPart('between.pattern-matches-nothing'));
  for (const [side, { profile }] of [here, other].entries())
    if (await readers[side]!.haveSlotsMoved()) findings.unread(profile.name, errorPart('between.slots-moved'));
}

async function compareDatabase(
  sides: readonly (KeyReader | null)[],
  databases: DatabasePair,
  suspects: Suspects,
  isChosen: (key: Buffer) => boolean,
  { findings, expiryWithinMs, skipsExtra, skipsValues, signal }: Options,
): Promise<void> {
  const families = new Map<string, Part>();
  const partOf = (key: Buffer): Part =>
    getOrCreateKeyFamily(families, key, MAX_FAMILIES, (name) => findings.part('redis', name, databases[0]));
  const onBoth = <Answer>(ask: (reader: KeyReader, database: number) => Promise<readonly Answer[]>) =>
    Promise.all(sides.map(async (reader, side) => (reader ? ask(reader, databases[side]!) : [])));

  async function eachDifferent(
    keys: readonly Buffer[],
    onDifferent: (key: Buffer, here: ComparedKey | null, other: ComparedKey | null) => void,
  ): Promise<void> {
    const [own, others] = await onBoth((reader, database) => reader.sizes(database, keys));
    const sizes = keys.map((_, index) => Math.max(own![index] ?? 0, others![index] ?? 0));
    for (const { batch, isLarge } of batchesBySize(keys, sizes)) {
      const [a, b] = await onBoth((reader, database) =>
        isLarge ? readLarge(reader, database, batch[0]!) : reader.read(database, batch),
      );
      for (const [index, key] of batch.entries()) {
        const [here, other] = [a![index] ?? null, b![index] ?? null];
        if (skipsValues && other) continue;
        if (differingAspect(here, other, expiryWithinMs) !== null) onDifferent(key, here, other);
      }
    }
    trackBufferBytesForGc(2 * sizes.reduce((sum, size) => sum + size, 0));
  }

  const reread: Reread<Buffer> = async (subjects, onDifferent) => {
    for (let at = 0; at < subjects.length; at += limits.scanPipelineKeys)
      await eachDifferent(subjects.slice(at, at + limits.scanPipelineKeys), (key, here, other) =>
        onDifferent(key, {
          fingerprints: [keyFingerprint(here), keyFingerprint(other)],
          report: (isChanging) =>
            findings.add(partOf(key), isChanging ? 'changing' : differenceKindOf(here, other), () => ({
              what: differingAspect(here, other, expiryWithinMs) ?? 'key',
              name: printableBytes(key, SHOWN_NAME_BYTES),
              ...describeKeys(here, other),
            })),
        }),
      );
  };

  const scan = async (side: number, onPage: (keys: readonly Buffer[]) => Promise<void>): Promise<void> => {
    const reader = sides[side];
    const scanNode = async (node: KeyReader['nodes'][number], stopped: AbortSignal): Promise<void> => {
      // The servers work on one page while the last one is compared.
      let last: Promise<void> | undefined;
      for await (const { keys } of reader!.pages(node, databases[side]!, isChosen, { mayRepeat: side === 1 })) {
        stopped.throwIfAborted();
        const before = last;
        last = keys.length > 0 ? onPage(keys) : undefined;
        last?.catch(() => undefined); // it is awaited with the next page
        await before;
        await suspects.makeRoom();
      }
      await last;
    };
    await mapConcurrently(reader?.nodes ?? [], NODES_AT_ONCE, scanNode, signal);
  };
  await scan(0, async (keys) => {
    await eachDifferent(keys, (key, here, other) =>
      suspects.add(reread, Buffer.from(key), key.length, [keyFingerprint(here), keyFingerprint(other)]),
    );
    for (const key of keys) partOf(key).compared += 1;
    findings.progress(keys.length);
  });
  if (skipsExtra) return;
  const extra = new ScanDeduplicator();
  await scan(1, async (keys) => {
    const areHere = (await sides[0]?.exist(databases[0], keys)) ?? [];
    for (const key of keys.filter((each, index) => !areHere[index] && extra.add(each)))
      suspects.add(reread, Buffer.from(key), key.length, null);
  });
}

async function readLarge(reader: KeyReader, database: number, key: Buffer): Promise<readonly (ComparedKey | null)[]> {
  const large = await reader.dumpLarge(database, key, async (reply) => reply && readLargeValue(reply));
  const [stored] = await reader.read(database, [key], false);
  return [large && stored ? { ...stored, large } : null];
}

async function compareDefinitions(
  sides: readonly (KeyReader | null)[],
  databases: DatabasePair,
  { keys, findings, settleMs, skipsExtra, signal }: Options,
): Promise<void> {
  const readDifferent = async () => {
    const [own, others] = await Promise.all(
      sides.map(async (reader, side) => {
        const found = reader ? await readChosenDefinitions(reader, keyPatternsOf(keys), databases[side]!, signal) : [];
        return new Map(found.map((each) => [definitionId(each), each]));
      }),
    );
    // Versions of the module list the options of an index differently, and its outline alike.
    const contentOf = (each?: RedisDefinition): string | undefined => each && (each.outline ?? each.words.join('\0'));
    return [...new Set([...own!.keys(), ...(skipsExtra ? [] : others!.keys())])]
      .map((id) => [own!.get(id), others!.get(id)] as const)
      .filter(([a, b]) => contentOf(a) !== contentOf(b));
  };
  if ((await readDifferent()).length === 0) return;
  await monotonicClock.sleep(settleMs, signal);
  for (const pair of await readDifferent()) {
    const [here, other] = pair.map((each) => (each ? definitionBytes(each.words.join(' ')).toString() : null));
    const name = definitionLabel((pair[0] ?? pair[1])!);
    const part = findings.part('redis', name.split(' ')[0]!, databases[0]);
    findings.add(part, differenceKindOf(here, other), () => ({ what: 'definition', name, here: here!, other: other! }));
  }
}
