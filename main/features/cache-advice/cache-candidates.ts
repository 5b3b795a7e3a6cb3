// Finds the key families that may hold copies of replaced MongoDB data, with the evidence for each. It only reads, and decides nothing.

import { discardAs } from '../../../shared/errors/discard.ts';
import { readKeyUses, useOfKeyFamily } from '../../inventory/key-uses.ts';
import { ObjectId, type Document } from 'mongodb';
import { ledgersOfRequest, type RevertRequest } from '../../backup/revert.ts';
import { parseNamespace } from '../../runbooks/mongo/reindex/plan.ts';
import type { KeyFamilyName, CacheCandidates, CacheCandidate } from '../../../shared/contract/redis/cache-advice.ts';
import type { RunbookContext } from '../../runbooks/engine/runbook.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { keyOwningPrimaries } from '../../runbooks/redis/matching-keys/preview.ts';
import { databasesInUse } from '../../servers/redis/keys/databases.ts';
import { keyFamilyPattern } from '../../servers/redis/keys/key-family.ts';
import { parseRunbookParameters } from '../../runbooks/engine/planning.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import type { ReplacedData } from '../../../shared/model/runs/conclusion.ts';
import { KEYS_ASKED_FOR_TTL } from '../../../shared/views/redis/stale-caches.ts';
import { withoutStrayFamilies } from './stray-families.ts';
import { scanNodeKeys } from '../../servers/redis/keys/scan-node.ts';

/** Each kind of evidence is gathered for so long at most. */
const GATHER_MS = 8000;
const MAX_FAMILIES = 500;
const EXAMPLES = 5;

type Replaced = ReplacedData & { readonly untilMs: number };

interface ScannedFamily extends KeyFamilyName {
  keys: number;
  /** Those that were asked for their TTL, and those of them that have one. */
  asked: number;
  expiring: number;
  /** The parts of its first keys that may identify a document. */
  readonly ids: string[];
}

export async function findCacheCandidates(
  context: RunbookContext,
  replaced: Replaced,
  declared: readonly KeyFamilyName[],
): Promise<CacheCandidates> {
  if (context.redis === null) return { families: [], isWhole: true };
  const { scanned, isWhole } = await scanFamilies(context, context.redis, declared);
  if (scanned.length === 0) return { families: [], isWhole };
  const [uses, writes, known] = await Promise.all([
    readKeyUses(context),
    countWrites(context, replaced),
    findIds(
      context,
      replaced.collections,
      scanned.flatMap(({ ids }) => ids),
    ),
  ]);
  const collectionsWith = (ids: readonly string[]): string[] =>
    replaced.collections.filter((name) => ids.some((id) => known.get(name)?.has(id)));
  const families = scanned.map(({ ids, asked, expiring, ...family }): CacheCandidate => ({
    ...family,
    keysWithTtl: Math.round((family.keys * expiring) / Math.max(1, asked)),
    ...useOfKeyFamily(uses, family.database, family.pattern),
    namedAfter: replaced.collections.filter((name) =>
      singularWords(family.pattern).includes(singularWords(name.slice(name.indexOf('.') + 1))),
    ),
    idsOf: collectionsWith(ids.filter((id) => !isNumber(id))),
    numbersOf: collectionsWith(ids.filter(isNumber)),
    writes: writes && (writes.get(family.pattern) ?? 0),
    isCache: declared.some((each) => nameOf(each) === nameOf(family)),
  }));
  return {
    families: families
      .filter((each) => strengthOf(each) > 0)
      .sort((a, b) => strengthOf(b) - strengthOf(a) || b.keys - a.keys),
    isWhole,
  };
}

/** A number of 24 digits is an ObjectId. */
const isNumber = (id: string): boolean => /^\d{1,23}$/.test(id);

const nameOf = ({ database, pattern }: KeyFamilyName): string => `${database} ${pattern}`;

function strengthOf({ isCache, namedAfter, idsOf, numbersOf, keysWithTtl, writes }: CacheCandidate): number {
  return [isCache, namedAfter.length, idsOf.length + numbersOf.length, keysWithTtl, writes].filter(Boolean).length;
}

/** `orderItems` and `order_item` both give ` order item `. */
function singularWords(name: string): string {
  const words =
    name
      .replaceAll(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
      .toLowerCase()
      .match(/[\p{L}\d]+/gu) ?? [];
  return ` ${words.map((word) => word.replace(/(?:ies|ie|y|s*e?s*)$/, '')).join(' ')} `;
}

async function scanFamilies(
  context: RunbookContext,
  redis: RedisAccess,
  declared: readonly KeyFamilyName[],
): Promise<{ readonly scanned: readonly ScannedFamily[]; readonly isWhole: boolean }> {
  const { clock, signal, profile } = context;
  const owners = await keyOwningPrimaries(context);
  const own = profile.redis?.database;
  const databases = own === undefined ? await databasesInUse(redis, owners, { signal }) : [{ database: own }];
  // A declared family is listed even if a scan of a part of the keys misses it.
  const unseen = (name: KeyFamilyName): ScannedFamily => ({ ...name, keys: 0, asked: 0, expiring: 0, ids: [] });
  const families = new Map(declared.map((each) => [nameOf(each), unseen(each)]));
  const endMs = performance.now() + GATHER_MS;
  let isWhole = true;

  /** True if the key is to be asked for its TTL. */
  function count(database: number, key: Buffer): boolean {
    const name = { database, pattern: keyFamilyPattern(key) };
    if (!families.has(nameOf(name)) && families.size < MAX_FAMILIES) families.set(nameOf(name), unseen(name));
    const family = families.get(nameOf(name));
    isWhole &&= family !== undefined;
    if (family === undefined) return false;
    family.keys += 1;
    const parts =
      family.keys > EXAMPLES
        ? []
        : [/[:/|#{}]/, /[\W_]/].flatMap((separator) => key.toString('utf8', 0, 200).split(separator));
    family.ids.push(...parts.filter((part) => !name.pattern.includes(part)));
    return family.keys <= KEYS_ASKED_FOR_TTL;
  }

  async function scan(database: number, nodeId: string): Promise<void> {
    const sawAll = await scanNodeKeys({
      redis: redis.inDatabase(database),
      clock,
      signal,
      nodeId,
      role: 'primary',
      slots: null,
      isUnsized: true,
      wanted: (key) => count(database, key),
      goesOn: () => performance.now() < endMs,
      onTotals: () => undefined,
      onGroup(_stratum, { names }, facts) {
        for (const [index, each] of facts.entries()) {
          const family = families.get(nameOf({ database, pattern: keyFamilyPattern(names.at(index)) }))!;
          if (each === null) family.keys -= 1;
          else [family.asked, family.expiring] = [family.asked + 1, family.expiring + Number(each.ttlMs !== null)];
        }
      },
    });
    isWhole &&= sawAll;
  }

  await Promise.all(databases.flatMap(({ database }) => owners.map(({ id }) => scan(database, id))));
  return {
    scanned: withoutStrayFamilies([...families.values()], declared).filter(({ keys }) => keys > 0 || !isWhole),
    isWhole,
  };
}

/** By collection, those of the ids that a unique index has. No collection is scanned. */
async function findIds(
  { mongo, signal }: RunbookContext,
  collections: readonly string[],
  ids: readonly string[],
): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const values = [...new Set(ids)].flatMap((id) => [
    id,
    ...(isNumber(id) ? [Number(id)] : []),
    ...(/^[\da-f]{24}$/.test(id) ? [new ObjectId(id)] : []),
  ]);
  const endMs = performance.now() + GATHER_MS;
  const found = new Map(collections.map((name) => [name, new Set<string>()]));
  async function lookUp(name: string): Promise<void> {
    const { database, collection } = parseNamespace(name);
    const documents = mongo!.client().db(database).collection(collection);
    for (const index of await documents.indexes({ maxTimeMS: GATHER_MS })) {
      const [field = '', ...more] = Object.keys(index.key);
      if (
        more.length > 0 ||
        index.partialFilterExpression ||
        index.collation ||
        index.hidden ||
        !(index.unique || field === '_id')
      )
        continue;
      const filter: Document = { [field]: { $in: values } };
      for (const id of await documents.distinct(field, filter, { maxTimeMS: GATHER_MS }))
        found.get(name)!.add(String(id));
    }
  }
  // A view, or a collection that this user may not read, gives no evidence.
  for (const name of collections)
    if (!signal.aborted && performance.now() < endMs) await Promise.allSettled([lookUp(name)]);
  return found;
}

/** By family, from the replication stream that continuous backup has saved. */
async function countWrites(
  context: RunbookContext,
  { sinceMs, untilMs }: Replaced,
): Promise<ReadonlyMap<string, number> | null> {
  if (sinceMs === null) return null;
  const period = {
    what: 'redis',
    redisKeys: '*',
    // Deletes would have the ledger read the backup for expiries, and the writes around the period are not counted here.
    kinds: 'insert,update',
    around: '5s',
    from: new Date(sinceMs).toISOString(),
    to: new Date(untilMs).toISOString(),
  };
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(GATHER_MS)]);
  const asked = parseRunbookParameters(context.runbook('backup.revert'), period) as RevertRequest;
  const ledgers = await unlessAborted(signal, ledgersOfRequest({ ...context, signal }, asked)).catch(
    discardAs('optional', []),
  );
  const groups = ledgers
    .flatMap((ledger) => ledger.groups)
    .filter(({ verdict, kind }) => verdict === 'taken' && (kind === 'insert' || kind === 'update'));
  const writes = new Map<string, number>();
  for (const { container, count } of groups) writes.set(container, (writes.get(container) ?? 0) + count);
  return writes.size === 0 ? null : writes;
}
