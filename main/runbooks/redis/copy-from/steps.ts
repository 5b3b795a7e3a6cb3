// The steps of a copy of keys. A key that the target does not take does not stop the others, and is named.

import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { textsOf, wordingToText } from '../../../../shared/text.ts';
import {
  chosenKeysToRescue,
  copyKeysFrom,
  deniedRestoreCommands,
  estimateKeys,
  KeyReader,
  keyPatternsOf,
  keysMatching,
  MemoryGuard,
  readChosenDefinitions,
  readRestoreTargetLimits,
  removeKeysNotInSource,
  sumOfEstimates,
  type DatabasePair,
  type KeysEstimate,
} from '../../../backup/between.ts';
import { createDefinitions, missingDefinitionsWords } from '../../../backup/redis-data.ts';
import { discardUnfinishedRescue, takeRescueBackup } from '../../../backup/take.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { collectGarbageOverBudget } from '../../../kit/garbage.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import { check, journalledAct, runbookOffer } from '../../../steps/make-steps.ts';
import { readOnce } from '../../../steps/shared-reading.ts';
import { hasRoomForRescue } from '../../copies/rescue.ts';
import { compareCopyStep, openSource, type CopyData } from '../../copy-from/parts.ts';
import type { ActStep, CheckStep, RunbookContext, Step, StepContext } from '../../engine/runbook.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

/** `replace` also removes the matching keys that the source lacks. */
export const EXISTING_KEYS = ['replace', 'overwrite', 'keep'] as const;

export interface KeysCopyData extends CopyData {
  readonly keys: string;
  /** Each database of the source, with the one that it goes to. */
  readonly databases: readonly DatabasePair[];
  readonly existing: (typeof EXISTING_KEYS)[number];
  /** Null if nothing is saved. `store` is null if the target has none. */
  readonly rescue: { readonly store: string | null } | null;
}

interface SeenDatabase {
  readonly databases: DatabasePair;
  readonly comes: KeysEstimate;
  readonly goes: KeysEstimate;
  readonly isOnTarget: boolean;
}

/** The id of the backup that holds the target's old keys. */
export const SAVED_SET = journalKey<string>('copy-saved-set');

const estimates = new WeakMap<object, Promise<readonly SeenDatabase[]>>();
const isChosenBy = ({ keys }: Pick<KeysCopyData, 'keys'>) => keysMatching(keyPatternsOf(keys));
/** How many keys of that database were copied or left alone. */
const foundKey = (database: number) => journalKey<number>(`found ${database}`);

async function openReaders(context: RunbookContext, from: string) {
  const source = await KeyReader.open((await openSource(context, from, 'redis')).redis!, context.signal);
  const target = await KeyReader.open(context.redis!, context.signal).catch(async (error: unknown) => {
    await source[Symbol.asyncDispose]();
    throw error;
  });
  const close = async () => void (await Promise.all([source, target].map((each) => each[Symbol.asyncDispose]())));
  return { source, target, [Symbol.asyncDispose]: close };
}

/** It is read once for a plan and its checks. */
export async function estimateBothSides(
  context: RunbookContext,
  data: Pick<KeysCopyData, 'from' | 'keys' | 'databases'>,
): Promise<readonly SeenDatabase[]> {
  const all = await readOnce(estimates, context, async () => {
    await using readers = await openReaders(context, data.from);
    const { databases: count } = await readRestoreTargetLimits(context.redis!);
    const read = async (databases: DatabasePair): Promise<SeenDatabase> => {
      const isOnTarget = databases[1] < count;
      const [comes, goes] = await Promise.all([
        estimateKeys(readers.source, databases[0], isChosenBy(data)),
        isOnTarget ? estimateKeys(readers.target, databases[1], isChosenBy(data)) : sumOfEstimates([]),
      ]);
      return { databases, comes, goes, isOnTarget };
    };
    return await Promise.all(data.databases.map(read));
  });
  return all.filter(({ databases }) => data.databases.some(([from]) => from === databases[0]));
}

export const copySteps = (data: KeysCopyData): readonly Step[] => [
  targetCheck(data),
  roomCheck(data),
  ...(data.rescue ? [rescueCheck(data), rescueStep(data)] : []),
  copyStep(data),
  ...(data.existing === 'replace' ? [removeStep(data)] : []),
  compareCopyStep(data, 'redis', () =>
    data.databases.map(([database, otherDatabase]) => {
      const skipsExtra = data.existing !== 'replace';
      return {
        keys: data.keys,
        database,
        otherDatabase,
        allowsIdlePatterns: true,
        skipsExtra,
        skipsValues: data.existing === 'keep',
      };
    }),
  ),
];

const amending = (name: string, parameters: Readonly<Record<string, string>>) =>
  ({ ...runbookOffer(name, 'redis.copy-from', parameters), amendsPlan: true }) as const;

const targetCheck = (data: KeysCopyData): CheckStep =>
  check<RunbookContext>('target', async (context) => {
    const lacking = (await estimateBothSides(context, data)).filter(({ isOnTarget }) => !isOnTarget);
    if (lacking.length > 0) {
      const offers = data.databases.map(([from]) =>
        amending('oneDatabase', { database: String(from), toDatabase: '0' }),
      );
      const numbers = lacking.map(({ databases }) => databases[1]).join(', ');
      return { ok: false, text: text('target.noDatabase', { numbers }), offers };
    }
    const commands = (await deniedRestoreCommands(context.redis!)).join(', ');
    return { ok: commands === '', text: commands === '' ? text('target.ok') : text('target.denied', { commands }) };
  });

/** A full Redis would evict its own keys for the copies. */
const roomCheck = (data: KeysCopyData): CheckStep =>
  check<RunbookContext>('room', async (context) => {
    const seen = await estimateBothSides(context, data);
    const bytes = Math.max(
      0,
      seen.reduce((sum, { comes, goes }) => sum + comes.bytes - goes.bytes, 0),
    );
    const owners = new SlotOwners(context.redis!);
    await owners.refresh();
    const { freeBytes } = await MemoryGuard.read(context.redis!, owners);
    if (freeBytes === Infinity) return { ok: true, text: text('room.unlimited', { bytes }) };
    return { ok: bytes <= freeBytes, text: text('room', { bytes, freeBytes }) };
  });

const rescueCheck = (data: KeysCopyData): CheckStep =>
  check<RunbookContext>('rescue', async (context) => {
    const goes = sumOfEstimates((await estimateBothSides(context, data)).map((each) => each.goes));
    if (goes.keys === 0 && goes.isWhole) return { ok: true, text: text('rescue.nothing') };
    const reading = await hasRoomForRescue(context, data.rescue!.store, async () => goes.bytes);
    return reading.ok
      ? reading
      : { ...reading, offers: [amending('unsaved', { losingCopy: 'discard-without-backup' })] };
  });

function rescueStep(data: KeysCopyData): ActStep {
  const [{ store }, databases] = [data.rescue!, data.databases.map(([, to]) => to)];
  return journalledAct<RunbookContext>('rescued', {
    id: 'rescue',
    title: text('act.save', { keys: data.keys }),
    cancellable: true,
    cleanUpTitle: text('cleanUp.save'),
    async cleanUp(context) {
      await using target = await KeyReader.open(context.redis!, context.signal);
      if (store) await discardUnfinishedRescue(context, chosenKeysToRescue(target, databases, data.keys), store);
    },
    async act(context) {
      await using target = await KeyReader.open(context.redis!, context.signal);
      const found = databases.map((database) => estimateKeys(target, database, isChosenBy(data), Infinity));
      const { keys, bytes } = sumOfEstimates(await Promise.all(found));
      if (keys === 0) return text('rescue.nothing');
      if (store === null) throw appError('blocked', 'between.no-store');
      const set = await takeRescueBackup(context, chosenKeysToRescue(target, databases, data.keys), store, bytes);
      if (await target.haveSlotsMoved()) throw appError('conflict', 'backup.slots-moved-between-shards-while');
      await Promise.all([context.record(SAVED_SET, set), context.output('rescued', set)]);
      return text('save.done', { set });
    },
  });
}

const copyStep = (data: KeysCopyData): ActStep =>
  journalledAct<RunbookContext>('copied', {
    id: 'copy',
    title: text('act.copy', { keys: data.keys, source: data.source }),
    commands: data.databases.map(([, to]) => ({
      where: `db${to}`,
      command: `RESTORE <key> <expiry> <value> ${data.existing === 'keep' ? '' : 'REPLACE '}ABSTTL`,
    })),
    cancellable: true,
    countsEveryTry: () => true,
    async act(context) {
      using _ = collectGarbageOverBudget();
      const total = sumOfEstimates((await estimateBothSides(context, data)).map(({ comes }) => comes)).keys;
      await using source = await KeyReader.open((await openSource(context, data.from, 'redis')).redis!, context.signal);
      const counts = { done: 0, copied: 0, kept: 0 };
      const onKeys = (keys: number): void => {
        counts.done += keys;
        context.progress({ done: counts.done, total: Math.max(total, counts.done), unit: 'keys', detail: null });
      };
      for (const databases of data.databases) {
        const copy = { context, source, databases, isChosen: isChosenBy(data) };
        const results = await copyKeysFrom(copy, data.existing !== 'keep', onKeys);
        for (const [index, { why, ...left }] of results.flatMap((each) => each.left).entries())
          await context.missing(`left ${databases[0]} ${index}`, text(`left.${why}`, left));
        const sum = (name: 'copied' | 'kept'): number => results.reduce((all, each) => all + each[name], 0);
        counts.copied += sum('copied');
        counts.kept += sum('kept');
        await context.record(foundKey(databases[0]), sum('copied') + sum('kept'));
        await copyDefinitions(context, source, data, databases);
      }
      if (await source.haveSlotsMoved())
        await context.missing('slots', wordingToText(errorPart('between.slots-moved')));
      return text(counts.kept > 0 ? 'copy.kept' : 'copy.done', { copied: counts.copied, kept: counts.kept });
    },
  });

async function copyDefinitions(context: StepContext, source: KeyReader, data: KeysCopyData, [from, to]: DatabasePair) {
  const found = await readChosenDefinitions(source, keyPatternsOf(data.keys), from, context.signal);
  const { rules = [], others = [] } = Object.groupBy(found, ({ kind }) => (kind === 'rule' ? 'rules' : 'others'));
  // Search indexes exist only in database 0.
  if (to !== 0 && others.length > 0) await context.missing('definitions', text('left.definitions', { database: to }));
  const definitions = [...(to === 0 ? others : []), ...rules.map((rule) => ({ ...rule, database: to }))];
  const missing = await createDefinitions(definitions, { ...context, redis: context.redis! });
  for (const [index, words] of missingDefinitionsWords(missing).entries())
    await context.missing(`definitions ${from} ${index}`, wordingToText(words));
}

const removeStep = (data: KeysCopyData): ActStep =>
  journalledAct<RunbookContext>('removed', {
    id: 'remove',
    title: text('act.remove', { keys: data.keys, source: data.source }),
    commands: data.databases.map(([, to]) => ({ where: `db${to}`, command: 'UNLINK <key>' })),
    cancellable: true,
    async act(context) {
      await using readers = await openReaders(context, data.from);
      let removed = 0;
      // A pattern that has matched nothing in the source does not empty the target.
      for (const databases of data.databases.filter(([from]) => context.recorded(foundKey(from)))) {
        const copy = { context, source: readers.source, databases, isChosen: isChosenBy(data) };
        removed += await removeKeysNotInSource(copy, readers.target);
      }
      return text('remove.done', { removed });
    },
  });
