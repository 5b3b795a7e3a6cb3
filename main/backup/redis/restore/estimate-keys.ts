// Foresees what a restore will meet: how many of its keys exist already, by family. Only reads.
// If there are very many keys it asks for every n-th only, so that a look stays quick, but it counts all keys of the set.

import { limits } from '../../../../shared/limits.ts';
import { KeyReader } from '../../../servers/redis/bulk/key-reader.ts';
import { eachKeyToRestore, type KeyRestoreContext } from './each-key.ts';
import { getOrCreateKeyFamily, hasExpired, sortFamiliesByKeyCount } from './keys.ts';
import { appError } from '../../../kit/app-error.ts';
import { isRedisError } from '../../../servers/redis/errors.ts';

export interface KeyConflictEstimate {
  /** What stands before the first colon. */
  readonly family: string;
  /** Chosen keys of the set. `over`: those that have expired, which a restore leaves out. */
  readonly keys: number;
  readonly over: number;
  /** How many were asked for, and how many of those exist now. */
  readonly asked: number;
  readonly existing: number;
}

/** If a set has more keys, only some of them are asked for. */
export const KEY_SAMPLING_THRESHOLD = 500_000;
const MAX_FAMILIES = 100;

/** Largest first. */
export async function estimateKeyConflicts(
  options: KeyRestoreContext,
  everyNth: number,
): Promise<readonly KeyConflictEstimate[]> {
  await using reader = await KeyReader.open(options.redis, options.signal);
  const families = new Map<string, Writable<KeyConflictEstimate>>();
  const batches = new Map<number, Batch>();
  let seen = 0;
  await eachKeyToRestore(options, (chosen) => {
    const family = getOrCreateKeyFamily(families, chosen.key, MAX_FAMILIES, newFamily);
    family.keys += 1;
    if (hasExpired(chosen, options.clock)) {
      family.over += 1;
      return undefined;
    }
    seen += 1;
    if (seen % everyNth !== 0 && everyNth > 1) return undefined;
    const batch = batches.get(chosen.database) ?? [];
    batches.set(chosen.database, batch);
    if (batch.push([Buffer.from(chosen.key), family]) < limits.estimateBatchKeys) return undefined;
    return countExisting(reader, chosen.database, batch.splice(0));
  });
  for (const [database, batch] of batches) await countExisting(reader, database, batch);
  return sortFamiliesByKeyCount([...families.values()]);
}

type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

type Batch = (readonly [Buffer, Writable<KeyConflictEstimate>])[];

/** The keys of a database that the target lacks count as not asked. */
async function countExisting(reader: KeyReader, database: number, batch: Batch): Promise<void> {
  const keys = batch.map(([key]) => key);
  const exist = await reader.exist(database, keys).catch((error: unknown) => {
    if (isRedisError(error, 'no-database', 'cluster-mode')) return [];
    throw isRedisError(error, 'NOPERM') ? appError('denied', 'backup.user-connection-may-not-ask') : error;
  });
  for (const [index, exists] of exist.entries()) {
    batch[index]![1].asked += 1;
    batch[index]![1].existing += Number(exists);
  }
}

const newFamily = (family: string) => ({ family, keys: 0, over: 0, asked: 0, existing: 0 });
