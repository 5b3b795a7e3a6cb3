// What operators do to a run: cancel, pause, continue, answer, note, hand over. `sendRunControlCommand` finds the run. If this process runs
// it, the command takes effect at once. If another console on this machine runs it, that console gets the command as a file and
// answers. A run that has ended, or that another machine runs, only takes notes.

import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError, type ErrorData } from '../../../shared/errors.ts';
import { discardAs, parsedOr } from '../../../shared/errors/discard.ts';
import { isRunActive, type RunSummary } from '../../../shared/model/run.ts';
import { ifMissing, ifMissingOrDamaged } from '../../kit/files/missing.ts';
import { readRegularFile } from '../../kit/files/plain-file.ts';
import type { RunbookEngineOptions } from './engine-options.ts';
import { runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { auditStates, auditWording } from './audit/rows.ts';
import {
  addToJournal,
  auditRun,
  runsFolder,
  type AuditDetails,
  type JournalEvent,
  type WriteJournal,
} from './records/journal.ts';
import type { RunList, RunView } from './records/run-list.ts';
import { nextRemark } from './records/run-record.ts';
import { requireNotRunningElsewhere } from './team/take-over.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import type { RunExecutionContext } from './step-context.ts';
import type { TargetLocks } from './target-locks.ts';
import { appError, type ErrorKey } from '../../kit/app-error.ts';
import { renamePath } from '../../kit/platform/files.ts';
import { waitUntil } from '../../../shared/errors/retry.ts';

const Note = z.strictObject({ kind: z.literal('note'), stepId: z.string().nullable(), text: z.string() });
const HandOver = z.strictObject({ kind: z.literal('handOver'), to: z.string(), note: z.string() });
const RunControlCommand = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('cancel') }),
  z.strictObject({ kind: z.literal('pause') }),
  z.strictObject({ kind: z.literal('continue') }),
  z.strictObject({ kind: z.literal('answer'), stepId: z.string(), value: z.string(), note: z.string() }),
  Note,
  HandOver,
]);
export type RunControlCommand = z.infer<typeof RunControlCommand>;

/** A run of this process. */
interface ActiveRun {
  readonly view: RunView;
  readonly write: WriteJournal;
  readonly control: RunControl;
  /** Aborts the run. */
  readonly controller: AbortController;
}

export interface BackgroundRun extends ActiveRun {
  /** Resolves when the end is in the journal and the servers are given back. */
  readonly ended: Promise<void>;
}

/** The parts of the engine that help to find a run. */
interface Finders {
  readonly options: RunbookEngineOptions;
  readonly list: RunList;
  readonly locks: TargetLocks;
  readonly runner: { active(runId: string): BackgroundRun | undefined };
}

/** Throws `conflict` when the run cannot take the command now. */
export async function sendRunControlCommand(
  { options, list, locks, runner }: Finders,
  runId: string,
  command: RunControlCommand,
): Promise<void> {
  const view = list.view(runId);
  const { state, isDamaged } = view.record();
  const { status, operator, console } = state.run;
  const active = runner.active(runId);
  if (active && isRunActive(status)) return applyCommand(options, active, command, operator);
  await active?.ended; // it has closed its journal, or is about to, and still holds its lock
  const by = options.operator();
  if (isRunActive(status) && !console) return askOwner(options, runId, by, command);
  if (command.kind !== 'note') requireNotRunningElsewhere(state.run);
  const isPossible = command.kind === 'note' || (command.kind === 'handOver' && status === 'interrupted');
  if (!isPossible || isDamaged) {
    throw appError(
      'conflict',
      'runbook.run-run-going',
      { runId, status },
      { retryable: false, ...(state.canCancel && { advice: 'runbook.see-ways.hint' }) },
    );
  }
  if (command.kind === 'handOver') await auditHandOver(options, state.run, command, by);
  const unlock = await locks.lockRun(runId);
  try {
    const entry = { ...eventOf(command, by), atMs: options.clock.now(), position: nextRemark(view.record()) };
    await addToJournal(options, state.run, [entry]);
    view.apply(entry);
  } finally {
    await unlock();
  }
}

/** Does to a run of this process what `by` asks, and writes it to the audit log. */
async function applyCommand(
  options: RunbookEngineOptions,
  { view, write, control, controller }: ActiveRun,
  command: RunControlCommand,
  by: string,
): Promise<void> {
  const { run, plan, canCancel } = view.record().state;
  const audit = (action: string, more: AuditDetails = {}) =>
    auditRun(options, run, action, 'done', { who: by, why: '', ...more });
  switch (command.kind) {
    case 'cancel':
      if (!canCancel) throw appError('conflict', 'runbook.run-being-cleaned-up-not', {}, { retryable: false });
      await audit('run.cancel');
      controller.abort(appError('cancelled', 'runbook.run-cancelled'));
      return;
    case 'pause':
      control.pause(by);
      await audit('run.pause');
      return;
    case 'continue':
      await audit('run.continue');
      return control.continue(by);
    case 'answer': {
      const { stepId, value, note } = command;
      control.checkAnswer(stepId, value);
      const runbook = options.library.loaded()?.find(runbookIdOfRun(run));
      const { title, answers = [] } = plan.steps.find(({ id }) => id === stepId)!;
      const label = answers.find((each) => each.value === value)?.label;
      const after = runbook && label ? [[auditWording(runbook, title), auditWording(runbook, label)] as const] : [];
      await audit('run.answer', { why: note, about: { step: stepId, answer: value }, ...auditStates({ after }) });
      return control.answer({ stepId, value, note, by });
    }
    case 'handOver':
      await auditHandOver(options, run, command, by);
      return write(eventOf(command, by));
    case 'note':
      return write(eventOf(command, by));
  }
}

async function auditHandOver(
  options: RunbookEngineOptions,
  run: RunSummary,
  { to, note }: z.infer<typeof HandOver>,
  by: string,
): Promise<void> {
  await auditRun(options, run, 'run.handOver', 'done', {
    who: by,
    why: note === '' ? `to ${to}` : `to ${to}: ${note}`,
    before: { operator: run.operator },
    after: { operator: to, note },
  });
}

function eventOf(command: z.infer<typeof Note | typeof HandOver>, by: string): JournalEvent {
  return command.kind === 'note'
    ? { type: 'note', step: command.stepId, text: command.text, by }
    : { type: 'handover', to: command.to, text: command.note, by };
}

/** Pauses a run between two steps, or inside an act that can stand still, and answers its manual steps. */
interface RunControl extends Pick<RunExecutionContext, 'untilContinued' | 'untilAnswered'> {
  pause(by: string): void;
  continue(by: string): Promise<void>;
  /** Throws `conflict` if the run does not wait at that step, and `bad_request` if the step has no such answer. */
  checkAnswer(stepId: string, value: string): void;
  answer(answer: {
    readonly stepId: string;
    readonly value: string;
    readonly note: string;
    readonly by: string;
  }): Promise<void>;
}

/** What operators decide is in the journal before the run goes on. */
export function createRunControl(view: RunView, write: WriteJournal): RunControl {
  let pausedBy: string | null = null;
  /** Set from the moment the pause is written. Only an entry `continued` ends it. */
  let pause: Promise<void> | null = null;
  let goOn: () => void = () => {};
  let isAnswering = false;

  function refuse(key: ErrorKey, values = {}): never {
    throw appError('conflict', key, values, { retryable: false });
  }

  function showCanPause(canPause: boolean): void {
    view.change((record) => ({ ...record, state: { ...record.state, canPause } }));
  }

  function checkAnswer(stepId: string, value: string): void {
    const { waitingFor, plan } = view.record().state;
    if (waitingFor !== stepId || isAnswering) refuse('runbook.not-waiting-for-answer');
    const answers = plan.steps.find((step) => step.id === stepId)?.answers ?? [];
    if (answers.some((answer) => answer.value === value)) return;
    throw appError('bad_request', 'runbook.step-no-answer', {
      value,
      answers: answers.map((answer) => answer.value).join(', '),
    });
  }

  async function beginPause(by: string): Promise<void> {
    const waiting = Promise.withResolvers<void>();
    goOn = waiting.resolve;
    await write({ type: 'paused', by });
    await waiting.promise;
  }

  return {
    async untilContinued(signal) {
      signal.throwIfAborted();
      if (pausedBy === null) return;
      pause ??= beginPause(pausedBy); // several parts of one act may wait here
      await unlessAborted(signal, pause);
    },
    async untilAnswered(signal) {
      const waiting = Promise.withResolvers<void>();
      goOn = waiting.resolve;
      await unlessAborted(signal, waiting.promise);
    },
    pause(by) {
      const { canPause, run } = view.record().state;
      if (!canPause) refuse('runbook.cannot-be-paused', { status: run.status });
      pausedBy = by;
      showCanPause(false);
    },
    async continue(by) {
      if (pausedBy === null) refuse('runbook.not-paused');
      pausedBy = null;
      if (pause === null) return showCanPause(true);
      pause = null;
      await write({ type: 'continued', by });
      goOn();
    },
    checkAnswer,
    async answer({ stepId, value, note, by }) {
      checkAnswer(stepId, value);
      isAnswering = true;
      try {
        await write({ type: 'answer', step: stepId, value, note, by });
        goOn();
      } finally {
        isAnswering = false;
      }
    },
  };
}

/** A command file. It is parsed like anything from outside, and other versions of the console read it. */
const Sent = z.strictObject({ by: z.string(), request: RunControlCommand });
const COMMAND = '.request.json';
const REPLY = '.reply.json';
const REPLY_EVERY_MS = 50;
const REPLY_PATIENCE_MS = 10_000;
const COMMANDS_EVERY_MS = 250;

/** Resolves when the other console has done it. Rejects with that console's error, or `unreachable` if it does not answer. */
async function askOwner(
  { dataFolder, clock }: RunbookEngineOptions,
  runId: string,
  by: string,
  request: RunControlCommand,
): Promise<void> {
  const folder = commandsFolder(dataFolder, runId);
  const name = join(folder, randomUUID());
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeWhole(name + COMMAND, { by, request });
  try {
    const readReply = async () => (await readJson(name + REPLY)) as { readonly error: ErrorData | null } | null;
    const reply = await waitUntil(readReply, { clock, withinMs: REPLY_PATIENCE_MS, pauseMs: REPLY_EVERY_MS });
    if (reply?.error) throw AppError.from(reply.error);
    if (reply) return;
  } finally {
    for (const end of [COMMAND, REPLY]) await rm(name + end, { force: true });
  }
  throw appError('unreachable', 'runbook.console-runs-does-not-answer', { runId });
}

/** Does what other consoles ask of this run until `over`. Commands that were sent before are dropped. Never rejects. */
export async function serveRunControlFiles(
  options: RunbookEngineOptions,
  runId: string,
  active: ActiveRun,
  over: AbortSignal,
): Promise<void> {
  const report = (error: unknown): void => options.report?.(error);
  const folder = commandsFolder(options.dataFolder, runId);
  await rm(folder, { recursive: true, force: true }).catch(report);
  while (!over.aborted) {
    const names = await readdir(folder).catch(ifMissing<string[]>([])); // nobody has sent anything yet
    for (const name of names.filter((one) => one.endsWith(COMMAND)))
      await serveCommandFile(options, active, join(folder, name)).catch(report);
    await options.clock.sleep(COMMANDS_EVERY_MS, over).catch(discardAs('wait-ended')); // over
  }
}

async function serveCommandFile(options: RunbookEngineOptions, active: ActiveRun, file: string): Promise<void> {
  const sent = Sent.safeParse(await readJson(file));
  await rm(file, { force: true });
  const done = sent.success
    ? applyCommand(options, active, sent.data.request, sent.data.by)
    : Promise.reject(appError('bad_request', 'runbook.console-does-not-understand-what'));
  const error = await done.then(
    () => null,
    (thrown: unknown) =>
      thrown instanceof AppError ? thrown : appError('internal', 'runbook.console-runs-could-not-do'),
  );
  await writeWhole(file.slice(0, -COMMAND.length) + REPLY, { error: error?.toData() ?? null });
}

function commandsFolder(dataFolder: string, runId: string): string {
  return join(runsFolder(dataFolder), runId, 'requests');
}

async function writeWhole(file: string, value: unknown): Promise<void> {
  await writeFile(`${file}.new`, JSON.stringify(value), { mode: 0o600 });
  await renamePath(`${file}.new`, file);
}

async function readJson(file: string): Promise<unknown> {
  const content = await readRegularFile(file).catch(ifMissingOrDamaged(''));
  return parsedOr(null, (): unknown => JSON.parse(content.toString()));
}
