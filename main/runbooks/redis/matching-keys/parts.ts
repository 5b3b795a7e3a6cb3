// What runbooks about all keys of a pattern share: the field, and the checks.

import { hash } from 'node:crypto';
import { z } from 'zod';
import type { PlannedCommand } from '../../../../shared/model/run.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { someOf, textsOf } from '../../../../shared/text.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { databasesInUse } from '../../../servers/redis/keys/databases.ts';
import { MAX_KEY_NAME_BYTES, printableBytes } from '../../../servers/redis/keys/key-name.ts';
import {
  literalKeyOfPattern,
  isWildcardOnlyPattern,
  keyPatternToBytes,
  type KeyPattern,
} from '../../../servers/redis/keys/key-pattern.ts';
import type { CheckStep, RunbookContext } from '../../engine/runbook.ts';
import { check } from '../../../steps/make-steps.ts';
import {
  keyOwningPrimaries,
  previewMatchingKeys,
  describeMatchingKeys,
  type KeySelection,
  type MatchingKeysPreview,
} from './preview.ts';
import type en from './en.json';
import type { RunbookUndo } from '../../engine/runbook.ts';

const text = textsOf<typeof en>();

/** The longest name that can be opened, with each byte written as `\xff`. */
const LONGEST = 4 * MAX_KEY_NAME_BYTES;

/** Everything is emptied by FLUSHALL, which nobody types by mistake into a field for a pattern. */
export const KeyPatternParameter = z
  .string()
  .min(1)
  .max(LONGEST)
  .refine((pattern) => !isWildcardOnlyPattern(pattern), 'schema.pattern');

/** Since Redis 7 the server itself compares with the expiry that a key has in that moment: `NX`, `LT`. */
export function supportsExpireOptions({ version }: Pick<RedisNode, 'version'>): boolean {
  return Number.parseInt(version, 10) >= 7;
}

export function keyOwnersReachableCheck(): CheckStep {
  return check('owners', async (context) => ({
    ok: true,
    text: text('owners.ok', { shards: (await keyOwningPrimaries(context)).length }),
  }));
}

/** `countOf`: the keys that there is something to do to. */
export function matchingKeysCheck(
  selection: KeySelection,
  countOf: (preview: MatchingKeysPreview) => MatchingKeysPreview['keys'],
  wanted?: KeyPattern,
): CheckStep {
  return check('match', async (context) => {
    const preview = await previewMatchingKeys(context, selection, wanted);
    const count = countOf(preview);
    if (count.value > 0) return { ok: true, text: describeMatchingKeys(preview, count) };
    const { database } = selection;
    const others = await otherDatabases(context, database);
    // Keys may exist although a sample saw none.
    const ok = !preview.isWhole;
    if (others.length === 0) return { ok, text: text(ok ? 'match.unseen' : 'match.none') };
    return { ok, text: text(ok ? 'match.unseenHere' : 'match.noneHere', { database, others: someOf(others) }) };
  });
}

async function otherDatabases(context: RunbookContext, chosen: number): Promise<readonly number[]> {
  const inUse = await databasesInUse(redisOf(context), await keyOwningPrimaries(context), { signal: context.signal });
  return inUse.map(({ database }) => database).filter((database) => database !== chosen);
}

/** What a run sends: `change` to every key that it finds, or to the only one there can be. */
export function plannedBulkKeyCommands(
  { database, pattern }: KeySelection,
  nodes: readonly string[],
  change: string,
): readonly PlannedCommand[] {
  const find =
    literalKeyOfPattern(pattern) === null ? [`SCAN … MATCH ${quoted(keyPatternToBytes(pattern))} COUNT 1000`] : [];
  const select = database === 0 ? [] : [`SELECT ${database}`];
  return nodes.flatMap((where) => [...select, ...find, change].map((command) => ({ where, command })));
}

/** As `redis-cli` takes it. */
const quoted = (bytes: Buffer): string => `"${printableBytes(bytes).replaceAll('"', '\\"')}"`;

/** From 0 up to 1, spread evenly over all names, and for one name always the same. */
export function keyHashFraction(key: Buffer): number {
  return hash('sha1', key, 'buffer').readUInt32BE() / 2 ** 32;
}

/** The undo of a runbook that changes the keys of a pattern. */
export const savingMatchingKeys = <Data>(
  selectionOf: (data: Data) => readonly [KeySelection, KeyPattern?],
): RunbookUndo<Data> => ({
  saves: () => 'redis',
  bytes: async (context, data) => (await previewMatchingKeys(context, ...selectionOf(data))).bytes.value,
  largestKey: async (context, data) => (await previewMatchingKeys(context, ...selectionOf(data))).largest,
});
