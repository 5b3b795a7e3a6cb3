// Compares the keys of two deployments. It scans this side and reads each key on both, and then scans the other side for keys that this one
// lacks, unless the counts prove that there is none. So the topologies need not be alike, and no list of all keys is held.

import type { ComparisonRequest } from '../../../shared/contract/compare.ts';
import type { KeptValueFormat } from '../../../shared/contract/redis/value-formats.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { limits } from '../../../shared/limits.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { trackBufferBytesForGc } from '../../kit/garbage.ts';
import { printableBytes } from '../../servers/redis/keys/key-name.ts';
import { KeyDecoder } from '../../servers/redis/values/key-decoder.ts';
import { walkingKeys, type KeyWalk } from '../../servers/redis/bulk/key-walk.ts';
import { batchesBySize, type LargeStoredKey } from '../../servers/redis/bulk/node-reader.ts';
import { ScanDeduplicator } from '../../servers/redis/bulk/recent-keys.ts';
import { readDatabaseLimit } from '../../servers/redis/bulk/write-limits.ts';
import {
  definitionBytes,
  definitionId,
  definitionLabel,
  type RedisDefinition,
  getOrCreateKeyFamily,
  redisKindOfRdbType,
} from '../../backup/redis-data.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { differenceKindOf, Findings, type CompareOptions, type Part } from '../findings.ts';
import { digestLargeKey } from '../key-files/read-large-key.ts';
import type { Side } from '../side.ts';
import { Suspects, type Repairs, type Reread, type SuspectList } from '../suspects.ts';
import {
  chosenDatabases,
  keyPatternsOf,
  KeySelection,
  readChosenDefinitions,
  type DatabasePair,
} from './choose-keys.ts';
import { describeKeys, differingAspect, keyFingerprint, readLargeValue, type ComparedKey } from './same-key.ts';

/** Redis 6 tells only the time that a key has left, so its expiry is known no better than a round trip. */
export const SAME_EXPIRY_MS = 1000;
const MAX_FAMILIES = 200;
const NODES_AT_ONCE = 3;
const SHOWN_NAME_BYTES = 4096;

type Options = CompareOptions & Pick<ComparisonRequest, 'keys' | 'database' | 'otherDatabase'>;

export async function compareKeys(here: Side, other: Side, options: Options): Promise<void> {
  const { findings, signal } = options;
  const chosen = chosenDatabases(here, other, options);
  // A format that was chosen on either connection applies to both.
  const formats = (
    await Promise.all([here, other].map(async (side) => (await side.readValueFormats?.()) ?? []))
  ).flat();
  const { covers } = await walkingKeys([here.redis!, other.redis!], signal, async (...walks) => {
    findings.forget('redis');
    const [inUse, counts] = await Promise.all([
      Promise.all(walks.map((walk) => walk.databases())),
      Promise.all(walks.map(({ redis }) => readDatabaseLimit(redis))),
    ]);
    const pairs = chosen ? [chosen] : [...new Set([0, ...inUse.flat()])].map((each): DatabasePair => [each, each]);
    const [suspects, selection] = [new Suspects(options), new KeySelection(keyPatternsOf(options.keys))];
    for (const pair of pairs) {
      // A cluster has only database 0, so it lacks every key of the others.
      const sides = walks.map((walk, side) => (pair[side]! < counts[side]! ? walk : null));
      if (!sides[0] && !sides[1]) throw appError('bad_request', 'between.no-database-on-either', { database: pair[0] });
      await compareDatabase(sides, pair, suspects, selection.isChosen, formats, options);
      await compareDefinitions(sides, pair, [here, other], options);
    }
    await suspects.settleAll();
    // Two servers without any key are equal. A selection without any key may be mistyped.
    const isSelected = (pattern: string) =>
      pattern !== '*' || (options.database ?? options.otherDatabase) !== undefined;
    for (const pattern of options.allowsIdlePatterns ? [] : selection.unmatched.filter(isSelected))
      findings.unread(pattern, errorPart('between.pattern-matches-nothing'), 'redis');
  });
  if (covers === 'part') findings.unread('Redis', errorPart('between.slots-moved'), 'redis');
}

/** Hands each key that differs to `repairs` at once, and does not wait for it to settle. */
export function findDifferentKeys(
  walks: readonly KeyWalk[],
  database: number,
  repairs: Repairs<Buffer>,
  signal: AbortSignal,
): Promise<void> {
  const findings = new Findings(0, repairs.onCompared);
  const options = { findings, signal, expiryWithinMs: SAME_EXPIRY_MS, settleMs: 0, fieldOrder: true };
  const suspects = { add: (_reread: unknown, key: Buffer) => repairs.add(key), makeRoom: repairs.makeRoom };
  return compareDatabase(walks, [database, database], suspects, () => true, [], options);
}

async function compareDatabase(
  sides: readonly (KeyWalk | null)[],
  databases: DatabasePair,
  suspects: SuspectList<Buffer>,
  isChosen: (key: Buffer) => boolean,
  formats: readonly KeptValueFormat[],
  { findings, expiryWithinMs, skipsExtra, registrations, signal }: Options,
): Promise<void> {
  const families = new Map<string, Part>();
  const partOf = (key: Buffer): Part =>
    getOrCreateKeyFamily(families, key, MAX_FAMILIES, (name) => findings.part('redis', name, databases[0]));
  const onBoth = <Answer>(ask: (reader: KeyWalk, database: number) => Promise<readonly Answer[]>) =>
    Promise.all(sides.map(async (reader, side) => (reader ? ask(reader, databases[side]!) : [])));

  const isLeftOut = (name: Buffer, here: ComparedKey | null): boolean =>
    Boolean(here?.dump && here.expiresAtMs !== null) &&
    registrations?.has(databases[1], { name, type: redisKindOfRdbType(here!.dump![0]!), hasTtl: true }) === true;

  /** Returns the keys that it has compared. */
  async function eachDifferent(
    keys: readonly Buffer[],
    onDifferent: (key: Buffer, here: ComparedKey | null, other: ComparedKey | null) => void,
    onShared?: () => void,
  ): Promise<readonly Buffer[]> {
    const compared: Buffer[] = [];
    const [own, others] = await onBoth((reader, database) => reader.sizes(database, keys));
    const sizes = keys.map((_, index) =>
      own![index] === null && others![index] === null ? null : Math.max(own![index] ?? 0, others![index] ?? 0),
    );
    for (const { batch, isLarge } of batchesBySize(keys, sizes)) {
      const [a, b] = await onBoth<ComparedKey | null>((reader, database) =>
        isLarge ? readLarge(reader, database, batch[0]!) : reader.read(database, batch),
      );
      for (const [index, key] of batch.entries()) {
        const [here, other] = [a![index] ?? null, b![index] ?? null];
        trackBufferBytesForGc(2 * (here?.dump?.length ?? 0));
        if (here && other) onShared?.();
        if (isLeftOut(key, here)) continue;
        compared.push(key);
        if (differingAspect(here, other, expiryWithinMs) !== null) onDifferent(key, here, other);
      }
    }
    return compared;
  }

  const reread: Reread<Buffer> = async (subjects, onDifferent) => {
    for (let at = 0; at < subjects.length; at += limits.scanPipelineKeys)
      await eachDifferent(subjects.slice(at, at + limits.scanPipelineKeys), (key, here, other) =>
        onDifferent(key, {
          fingerprints: [keyFingerprint(here), keyFingerprint(other)],
          report: (isChanging) =>
            findings.add(partOf(key), isChanging ? 'changing' : differenceKindOf(here, other), () => ({
              name: printableBytes(key, SHOWN_NAME_BYTES),
              ...describeKeys(
                here,
                other,
                differingAspect(here, other, expiryWithinMs) ?? 'key',
                new KeyDecoder(formats, key),
              ),
            })),
        }),
      );
  };

  const scan = async (side: number, onPage: (keys: readonly Buffer[]) => Promise<void>): Promise<void> => {
    const reader = sides[side];
    const scanNode = async (node: KeyWalk['nodes'][number], stopped: AbortSignal): Promise<void> => {
      // The servers work on one page while the last one is compared.
      let last: Promise<void> | undefined;
      for await (const { keys } of reader!.pages(node, databases[side]!, isChosen, { mayRepeat: side === 1 })) {
        stopped.throwIfAborted();
        const before = last;
        last = keys.length > 0 ? onPage(keys) : undefined;
        last?.catch(discardAs('reported')); // it is awaited with the next page
        await before;
        await suspects.makeRoom();
      }
      await last;
    };
    await mapConcurrently(reader?.nodes ?? [], NODES_AT_ONCE, scanNode, signal);
  };
  const counts = skipsExtra ? [] : await Promise.all(sides.map((walk, side) => walk?.count(databases[side]!)));
  let onBothSides = 0;
  await scan(0, async (keys) => {
    const compared = await eachDifferent(
      keys,
      (key, here, other) =>
        suspects.add(reread, Buffer.from(key), key.length, [keyFingerprint(here), keyFingerprint(other)]),
      () => (onBothSides += 1),
    );
    for (const key of compared) partOf(key).compared += 1;
    findings.progress(keys.length);
  });
  if (skipsExtra) return;
  // The scan has listed each key once. If the other side had no further key, and nobody has written since, a scan of it finds nothing.
  if (counts[1]?.keys === onBothSides)
    if ((await Promise.all(counts.map((count) => count?.isUnchanged(onBothSides)))).every(Boolean)) return;
  const extra = new ScanDeduplicator();
  await scan(1, async (keys) => {
    const areHere = (await sides[0]?.exist(databases[0], keys)) ?? [];
    for (const key of keys.filter((each, index) => !areHere[index] && extra.add(each)))
      suspects.add(reread, Buffer.from(key), key.length, null);
  });
}

async function readLarge(reader: KeyWalk, database: number, key: Buffer): Promise<readonly (ComparedKey | null)[]> {
  const read = async (stored: LargeStoredKey | null): Promise<ComparedKey | null> =>
    stored && { expiresAtMs: stored.expiresAtMs, dump: null, large: await readLargeValue(stored) };
  return [(await digestLargeKey(reader, database, key)) ?? (await reader.readLarge(database, key, read))];
}

async function compareDefinitions(
  sides: readonly (KeyWalk | null)[],
  databases: DatabasePair,
  connections: readonly Side[],
  { keys, findings, settleMs, skipsExtra, signal }: Options,
): Promise<void> {
  const unreadCommands = new Set<string>();
  const readDifferent = async () => {
    const found = await Promise.all(
      sides.map((walk, side) => walk && readChosenDefinitions(walk, keyPatternsOf(keys), databases[side]!, signal)),
    );
    for (const [side, each] of found.entries())
      for (const [label, reason] of each?.unread ?? []) {
        unreadCommands.add(label.split(' ')[0]!);
        findings.unread(`${connections[side]!.profile.name}: ${label}`, reason, 'redis');
      }
    // What one side does not show is neither missing nor extra.
    const isShown = (each: RedisDefinition): boolean => !unreadCommands.has(definitionLabel(each).split(' ')[0]!);
    const [own, others] = found.map(
      (each) => new Map(each?.definitions.filter(isShown).map((definition) => [definitionId(definition), definition])),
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
    findings.add(
      part,
      differenceKindOf(here, other),
      () => ({ what: 'definition', name, here: here!, other: other! }),
      'definitions',
    );
  }
}
