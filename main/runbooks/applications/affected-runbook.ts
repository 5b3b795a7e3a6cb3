// Makes a runbook name the applications that it affects. Its plan warns, a check waits for workers to stop if it is asked to, and its result
// says what to restart. Who is connected changes by itself, so none of that is part of the plan's hash.

import { z } from 'zod';
import { AppError } from '../../../shared/errors.ts';
import { applicationNotesKey } from '../../../shared/model/runs/conclusion.ts';
import { inBothLanguages, textsOf, wordingToText, someOf, type Text } from '../../../shared/text.ts';
import {
  affectedKey,
  mustStopFor,
  queueId,
  UNCHANGED_QUEUES,
  type Affected,
  type DataChange,
  type KeysChange,
} from '../../inventory/affected/affected.ts';
import { readAffected } from '../../inventory/affected/read-affected.ts';
import {
  doubtLines,
  groupsInUse,
  inUseLines,
  isUnread,
  listed,
  planLines,
  resultLines,
} from '../../inventory/affected/words.ts';
import { check, liveWarning, runbookOffer, unprovenCheck, lossWarning, needlessCheck } from '../../steps/make-steps.ts';
import { readOnce, redisReading } from '../../steps/shared-reading.ts';
import type { ActStep, CheckStep, Runbook, RunbookContext } from '../engine/runbook.ts';
import { wordsIn } from '../parts.ts';
import type en from './en.json';
import type { Namespace } from '../mongo/indexes.ts';
import { fieldsOf, parameter } from '../../../shared/input/parameter-form.ts';
import { applicationLabel } from '../../../shared/model/apps/inventory.ts';

const text = textsOf<typeof en>();

const ANSWERS = ['check', 'stopped', 'running'] as const;
const Applications = parameter(z.enum(ANSWERS).default('check'), { rare: true });
type Answer = (typeof ANSWERS)[number];
type System = DataChange['system'];

const isChecked = (answer?: Answer): answer is 'check' | 'stopped' => answer === 'check' || answer === 'stopped';

interface WithAnswer {
  /** Absent where the runbook only warns. */
  readonly applications?: Answer;
  /** Keys of a single server come into a cluster. */
  readonly entersCluster?: true;
}

export interface AffectedOptions<Data> {
  /** Absent: it is asked about both. */
  readonly system?: System;
  /** Null if the plan changes no live data of that system. */
  changeOf(context: RunbookContext, data: Data, system: System): Promise<DataChange | null> | DataChange | null;
  /** The ids of the acts that make the change. Without one, the runbook's own steps report to the result. */
  readonly acts?: Partial<Record<System, string>>;
  readonly keys?: (data: Data) => readonly string[] | undefined;
  /** True if the keys come from servers that are no cluster. */
  isFromSingleServer?(context: RunbookContext, data: Data): Promise<boolean>;
  /** No worker has to stop for it, so it has no parameter. */
  readonly onlyWarns?: boolean;
}

export function namingApplications<Data>(runbook: Runbook, options: AffectedOptions<Data>): Runbook {
  const { changeOf, keys, acts = {}, onlyWarns = false } = options;
  const readOne = async (context: RunbookContext, data: unknown, system: System): Promise<Affected | null> => {
    const isAsked = context[system] !== null && (options.system ?? system) === system;
    const change = isAsked ? await changeOf(context, data as Data, system) : null;
    return change && readAffected(context, change);
  };
  const readings = new WeakMap<object, Promise<readonly Affected[]>>();
  const readAll = (context: RunbookContext, data: unknown): Promise<readonly Affected[]> =>
    readOnce(readings, context, async () => {
      const reading = (['redis', 'mongo'] as const).map((system) =>
        readOne(context, data, system).catch((error: unknown) => {
          // The checks and the verification report a backup that cannot be read.
          if (error instanceof AppError && !context.signal.aborted) return null;
          throw error;
        }),
      );
      return (await Promise.all(reading)).filter((each) => each !== null);
    });
  const words = onlyWarns ? { en: {}, ar: {} } : wordsIn(import.meta.dirname);
  const texts = { en: { ...words.en, ...runbook.texts.en }, ar: { ...words.ar, ...runbook.texts.ar } };
  const parameters = (runbook.parameters as z.ZodObject).extend(onlyWarns ? {} : { applications: Applications });
  return {
    ...runbook,
    ...(keys && { touches: (data: unknown) => ({ ...runbook.touches?.(data), keys: keys(data as Data) }) }),
    texts,
    parameters,
    fields: fieldsOf(parameters, texts.en),
    async plan(context, given, earlier) {
      const { applications, ...own } = given as WithAnswer;
      const draft = await runbook.plan(context, own, earlier);
      const affected = context.isConfirmed ? [] : await readAll(context, draft.data);
      const lines = affected.flatMap((each) => planLines(each, isChecked(applications)));
      const entersCluster = await isEnteringCluster(context, draft.data as Data, options);
      return {
        ...draft,
        warnings: [...lines.map((line) => lossWarning(liveWarning(wordingToText(line)))), ...draft.warnings],
        data: {
          ...(draft.data as object),
          ...(applications && { applications }),
          ...(entersCluster && { entersCluster }),
        },
      };
    },
    steps(data) {
      const { applications: answer, entersCluster } = data as WithAnswer;
      const steps = runbook.steps(data).map((step) => {
        const system = (['redis', 'mongo'] as const).find((each) => acts[each] === step.id);
        return system && step.kind === 'act'
          ? reporting(step, system, answer, (at) => readOne(at, data, system))
          : step;
      });
      const checks = [
        ...(entersCluster ? [queueSlotsCheck((context) => changeOf(context, data as Data, 'redis'))] : []),
        ...(isChecked(answer) ? [stoppedCheck(runbook.id, answer, (context) => readAll(context, data))] : []),
      ];
      return steps.toSpliced(
        steps.findIndex(({ kind }) => kind !== 'check'),
        0,
        ...checks,
      );
    },
  };
}

async function isEnteringCluster<Data>(context: RunbookContext, data: Data, options: AffectedOptions<Data>) {
  try {
    if (!(await options.isFromSingleServer?.(context, data))) return false;
    return (await redisReading(context)).summary.mode === 'cluster';
  } catch (error) {
    // The checks report servers that do not answer.
    if (error instanceof AppError && !context.signal.aborted) return false;
    throw error;
  }
}

function queueSlotsCheck(read: (context: RunbookContext) => Promise<DataChange | null> | DataChange | null): CheckStep {
  // Without the run's id, it reads the names as briefly as a plan does.
  return check<RunbookContext>('queueSlots', async ({ runId: _run, ...context }) => {
    const change = (await read(context)) as KeysChange;
    const { queuesAcrossSlots } = await import('../../inventory/affected/queue-slots.ts');
    const names = queuesAcrossSlots(change, (await context.readDeclarations?.()) ?? []);
    if (names.length > 0) return { ok: false, text: text('queueSlots.not', { names: listed(names) }) };
    return change.old?.isWhole ? { ok: true, text: text('queueSlots.ok') } : unprovenCheck(text('queueSlots.partial'));
  });
}

function stoppedCheck(
  runbookId: string,
  answer: Answer,
  read: (context: RunbookContext) => Promise<readonly Affected[]>,
): CheckStep {
  const offer = (applications: Answer) =>
    ({ ...runbookOffer(`applications.${applications}`, runbookId, { applications }), amendsPlan: true }) as const;
  return check<RunbookContext>('applications', async (context) => {
    const affected = await read(context);
    const uses = affected.flatMap(groupsInUse).map(({ use }) => use);
    if (uses.length === 0 && !affected.some(isUnread)) {
      const isSkipped = affected.some((each) => each.groups.some((group) => !mustStopFor(each, group)));
      if (isSkipped) return needlessCheck(text('applications.needless'));
      const doubt = await doubtAboutUse(context, affected);
      if (doubt === null) return { ok: true, text: text('applications.none') };
      return answer === 'stopped' ? { ok: true, text: text('applications.confirmed') } : unprovenCheck(doubt);
    }
    const isSeen = uses.includes('seen');
    if (!isSeen && answer === 'stopped') return { ok: true, text: text('applications.confirmed') };
    const lines = affected.flatMap(inUseLines);
    return {
      ok: false,
      text: wordingToText(inBothLanguages((language) => lines.map((line) => line[language]).join(' '))),
      offers: [...(isSeen ? [] : [offer('stopped')]), offer('running')],
    };
  });
}

/** Null if the servers show that nobody uses the data: every server has listed its clients, and they are watched or are no applications. */
async function doubtAboutUse(context: RunbookContext, affected: readonly Affected[]): Promise<Text | null> {
  if (affected.length === 0) return null;
  const systems = affected.map(({ system }) => system);
  const { readInventory } = await import('../../inventory/inventory.ts');
  const { applications, gaps, unread } = await readInventory(context, { depth: 'applications', systems });
  const unwatched = affected.flatMap(({ system, isUnwatched = true }) => (isUnwatched ? system : []));
  const refused = gaps.filter(({ system, part }) => part === 'applications' && unwatched.includes(system));
  if (refused.length > 0)
    return text('applications.refused', { commands: someOf(refused.map(({ command }) => command)) });
  if (unread.length > 0) return text('applications.silent', { servers: someOf(unread.map(({ server }) => server)) });
  const connected = applications.filter(({ role, system }) => role === 'application' && unwatched.includes(system));
  return connected.length === 0
    ? null
    : text('applications.unwatched', { who: someOf(connected.map(applicationLabel)) });
}

/** It looks again just before the act, because a restore may have loaded for an hour since its checks. */
function reporting(
  step: ActStep,
  system: System,
  answer: Answer | undefined,
  read: (context: RunbookContext) => Promise<Affected | null>,
): ActStep {
  return {
    ...step,
    async act(context) {
      const known = context.recorded(affectedKey(system));
      const found = known && !isUnread(known) ? known : await read(context);
      if (found === null || planLines(found).length === 0) return step.act(context);
      await context.record(affectedKey(system), found);
      const reading = await step.act(context);
      const unchanged = (system === 'redis' && context.recorded(UNCHANGED_QUEUES)) || [];
      const changed = { ...found, groups: found.groups.filter((group) => !unchanged.includes(queueId(group))) };
      await context.record(applicationNotesKey(system), resultLines(changed));
      for (const [index, line] of (answer === 'running' ? [] : doubtLines(changed, answer !== undefined)).entries())
        await context.missing(`applications-${system}-${index}`, wordingToText(line));
      return reading;
    },
  };
}

export type ChangedKeys = Pick<KeysChange, 'database' | 'patterns' | 'isChosen'> & { readonly effect?: 'edits' };

/** For a runbook whose act `step` deletes, renames, expires or edits the keys of some patterns. */
export function changingKeys<Data>(step: string, keysOf: (data: Data) => ChangedKeys | null): AffectedOptions<Data> {
  return {
    system: 'redis',
    acts: { redis: step },
    keys: (data) => keysOf(data)?.patterns,
    changeOf(_context, data) {
      const keys = keysOf(data);
      return keys && { system: 'redis', effect: 'removes', ...keys };
    },
  };
}

/** For a runbook that deletes or edits documents of one collection. */
export function changingDocuments<Data>(
  effect: 'deletes' | 'edits',
  collectionOf: (data: Data) => Namespace | null,
): AffectedOptions<Data> {
  return {
    system: 'mongo',
    onlyWarns: true,
    changeOf(_context, data) {
      const changed = collectionOf(data);
      return changed && { system: 'mongo', effect, namespaces: [`${changed.database}.${changed.collection}`] };
    },
  };
}
