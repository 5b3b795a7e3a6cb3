// Copies the keys of one round of a mirror.

import { limits } from '../../../../shared/limits.ts';
import type { Wording } from '../../../../shared/text.ts';
import { errorPart, errorWording } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { batchesBySize, type StoredKey } from '../../../servers/redis/bulk/node-reader.ts';
import { refusedKeyError, type OnWritten } from '../../../servers/redis/bulk/refused-keys.ts';
import { databasesInUse } from '../../../servers/redis/keys/databases.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { SAME_EXPIRY_MS } from '../../redis/compare-keys.ts';
import { copyLargeKey, copyNamedKeys, type KeyCopier } from '../../redis/copy-named-keys.ts';
import { differingAspect } from '../../redis/same-key.ts';
import type { Changes, NameRefusal } from '../channel.ts';
import type { Names } from '../names.ts';
import { hasFieldExpiry, type BusyKeys } from './busy-keys.ts';
import { UNKNOWN_DATABASE } from './shard-log.ts';

export interface KeyRoundOptions {
  readonly copier: KeyCopier;
  /** The source's access of the run. */
  readonly source: RedisAccess;
  /** Null without a log. */
  readonly busy: BusyKeys | null;
  readonly changes: Changes;
}

const PAGES_AT_ONCE = 3;
/** The sizes between which a key that changes is worth replaying, and can be held in memory. */
const BUSY_BYTES = { least: 256 * 1024, most: 256 * 1024 * 1024 };
const UNKNOWN_SPACE = String(UNKNOWN_DATABASE);

export async function copyKeyRound(
  options: KeyRoundOptions,
  changed: Names,
  doubted: Names,
): Promise<readonly NameRefusal[]> {
  const { copier, busy } = options;
  const replay = busy?.takePending();
  const inUse = await Promise.all(
    [copier.reader, copier.writes.reader].map(({ redis, owners }) =>
      databasesInUse(
        redis,
        owners.nodes.map((id) => ({ id })),
      ),
    ),
  );
  const databases = [...new Set(inUse.flat().map(({ database }) => database))];
  const isOnlyDatabase = (database: number): boolean => databases.every((each) => each === database);
  for (const { database, key } of (await replay?.(copier, isOnlyDatabase)) ?? [])
    changed.add(String(database), key.toString('latin1'));
  for (const names of [changed, doubted]) placeUnknown(names, databases);
  const round = new KeyRound(options, isOnlyDatabase);
  await mapConcurrently([...changed.pages(limits.scanPipelineKeys)], PAGES_AT_ONCE, (page) => round.copy(page, false));
  await copier.writes.flush();
  for (const page of doubted.pages(limits.scanPipelineKeys)) await round.copy(page, true);
  await round.copyLarge();
  return round.refusals;
}

/** A key whose database the log has not told is copied in each that either side uses. */
function placeUnknown(names: Names, databases: readonly number[]): void {
  const unknown = names.spaces.get(UNKNOWN_SPACE) ?? [];
  names.spaces.delete(UNKNOWN_SPACE);
  for (const space of databases.map(String)) for (const name of unknown) names.add(space, name);
}

class KeyRound {
  readonly refusals: NameRefusal[] = [];
  readonly #options: KeyRoundOptions;
  readonly #isOnlyDatabase: (database: number) => boolean;
  /** They are copied last and one at a time, which bounds the memory. */
  readonly #large = new Map<string, { readonly database: number; readonly key: Buffer; readonly bytes: number }>();

  constructor(options: KeyRoundOptions, isOnlyDatabase: (database: number) => boolean) {
    this.#options = options;
    this.#isOnlyDatabase = isOnlyDatabase;
  }

  #refuse(database: number, key: Buffer, reason: Wording): void {
    this.refusals.push({ space: String(database), name: key.toString('latin1'), reason });
  }

  #onResultIn(database: number): OnWritten {
    return (result, key) => {
      if (typeof result === 'object') this.#refuse(database, key(), errorWording(refusedKeyError(result, key())));
    };
  }

  async copy([space, names]: readonly [string, readonly string[]], readsBack: boolean): Promise<void> {
    const { copier, busy } = this.#options;
    const [database, all] = [Number(space), names.map((name) => Buffer.from(name, 'latin1'))];
    const sizes = await copier.reader.sizes(database, all);
    const small = [...all.keys()].filter((index) => {
      const bytes = sizes[index] ?? 0;
      const isLarge = bytes >= Math.min(BUSY_BYTES.least, limits.largeValueBytes);
      if (isLarge) this.#large.set(`${space} ${names[index]}`, { database, key: all[index]!, bytes });
      else busy?.release(database, names[index]!);
      return !isLarge;
    });
    const onResult = this.#onResultIn(database);
    for (const { batch } of batchesBySize(
      small.map((index) => all[index]!),
      small.map((index) => sizes[index]!),
    )) {
      const values = await copyNamedKeys(copier, database, batch, onResult);
      if (readsBack) await this.#readBack(database, batch, values);
    }
  }

  /** The copy is compared with what was read, so a key that keeps changing is proven too. */
  async #readBack(database: number, keys: readonly Buffer[], values: readonly (StoredKey | null)[]): Promise<void> {
    const { writes } = this.#options.copier;
    await writes.flush();
    const refused = new Set(this.refusals.map(({ space, name }) => space === String(database) && name));
    const copies = await writes.reader.read(database, keys);
    const soonMs = writes.reader.redis.clock.now() + SAME_EXPIRY_MS;
    for (const [index, key] of keys.entries()) {
      const [value, copy] = [values[index]!, copies[index]!];
      const hasExpired = copy === null && (value?.expiresAtMs ?? Infinity) < soonMs;
      if (hasExpired || differingAspect(value, copy, SAME_EXPIRY_MS) === null) continue;
      const name = printableKeyName(key);
      if (value && hasFieldExpiry(value.dump)) this.#refuse(database, key, errorPart('move.field-expiry', { name }));
      else if (!refused.has(key.toString('latin1')))
        this.#refuse(database, key, errorPart('move.copy-differs', { name }));
    }
  }

  /** The server checks the checksum of each, and they are not read back. */
  async copyLarge(): Promise<void> {
    const { copier, source, busy, changes } = this.#options;
    for (const { bytes, ...place } of this.#large.values()) {
      const [{ database }, name, onResult] = [place, place.key.toString('latin1'), this.#onResultIn(place.database)];
      const onRead = (): void => {
        changes.covered(String(database), name);
        if (this.#isOnlyDatabase(database)) changes.covered(UNKNOWN_SPACE, name);
      };
      if (bytes <= BUSY_BYTES.most && (await busy?.copy(copier, source, place, onRead, onResult))) continue;
      busy?.release(database, name);
      if (!(await copyLargeKey(copier, place, { ...place, replaces: true }, onResult)))
        await copier.writes.remove(place, onResult);
    }
    await copier.writes.flush();
  }
}
