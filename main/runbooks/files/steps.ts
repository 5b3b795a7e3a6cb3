// From a plan's data to steps the engine runs. Pure: it needs nothing but the data, and the library for what is called.

import { inBothLanguages, type Language, say, wordingToText, type Wording } from '../../../shared/text.ts';
import { unqualifiedRunbookId, shippedRunbookId } from '../../../shared/runbook-id.ts';
import type { ActStep, Runbook, Step, StepContext } from '../engine/runbook.ts';
import type { Reading } from '../../steps/step.ts';
import { conditionHolds, FAILED_CHECK_PREFIX, evaluateReadingAssertions } from './conditions.ts';
import { runHttpStep } from './http/http-request.ts';
import { quoteShellCommand } from '../../../shared/writers/shell-words.ts';
import type { PlannedCommand } from '../../../shared/model/run.ts';
import { localCommandFailure, runLocalCommand, commandOutputTail } from '../engine/local-command.ts';
import type { CompiledStepAction, RunbookFilePlanData, CompiledStep, CompiledWhenClause } from './plan-data.ts';
import { appError } from '../../kit/app-error.ts';
import { explainForeignAdvice } from './test-words.ts';
import { inlineSteps, ONE_LOOK } from '../engine/plan/inline-steps.ts';

type Doings<Kind extends CompiledStepAction['kind']> = Extract<CompiledStepAction, { readonly kind: Kind }>;

export type FindRunbook = (id: string) => Runbook | undefined;

export function buildRunbookFileSteps(data: RunbookFilePlanData, find: FindRunbook): readonly Step[] {
  return data.steps.flatMap((step) => stepOf(step, find));
}

function stepOf(data: CompiledStep, find: FindRunbook): readonly Step[] {
  const { does } = data;
  const base = baseOf(data);
  switch (does.kind) {
    case 'check':
      return [readStep(data, (context) => evaluateReadingAssertions(does.tests, context, does.report))];
    case 'verify': {
      const { withinMs: timeoutMs, everyMs: pollMs } = does.polling;
      return [
        {
          ...base,
          kind: 'verify',
          timeoutMs,
          pollMs,
          read: (context) => evaluateReadingAssertions(does.tests, context, false),
        },
      ];
    }
    case 'manual': {
      const answers = does.answers.map((answer) => ({ ...answer, label: wordingToText(answer.label) }));
      return [{ ...base, kind: 'manual', answers, offers: does.offers }];
    }
    case 'http':
      return [httpStep(data, does)];
    case 'command':
      return [commandStep(data, does)];
    case 'wait':
      return [waitStep(data, does)];
    case 'call':
      return callSteps(data, does, find);
  }
}

/** What the console itself will run or send, as an operator would type it. It is made from the same data, so the two cannot differ. */
function shownCommands(does: CompiledStep['does']): readonly PlannedCommand[] {
  if (does.kind === 'command') return [{ where: 'localhost', command: quoteShellCommand(does.command.argv) }];
  if (does.kind !== 'http') return [];
  const { method, url, follow } = does.http;
  return [
    {
      where: 'localhost',
      command: `curl ${follow ? '-L ' : ''}${method === 'GET' ? '' : `-X ${method} `}${quoteShellCommand([url])}`,
    },
  ];
}

function baseOf(
  data: CompiledStep,
): Pick<Step, 'id' | 'title' | 'phase' | 'guide' | 'commands' | 'limitMs' | 'outside' | 'runsProgram' | 'when'> {
  const guide = Object.entries(data.guide).map(([name, words]: [string, Wording]) => [name, wordingToText(words)]);
  const commands = [...data.commands, ...shownCommands(data.does)];
  return {
    id: data.id,
    title: wordingToText(data.title),
    ...(data.phase ? { phase: wordingToText(data.phase) } : {}),
    ...(guide.length > 0 ? { guide: Object.fromEntries(guide) } : {}),
    ...(commands.length > 0 ? { commands } : {}),
    ...(data.does.kind === 'http' || data.does.kind === 'command' ? { outside: true } : {}),
    ...(data.does.kind === 'command' && { runsProgram: true }),
    ...(data.limitMs === null ? {} : { limitMs: data.limitMs }),
    ...(data.when.length > 0 ? { when: (context) => decide(data.when, context) } : {}),
  };
}

/** Conditions of a group are decided when its first step is reached; its other steps keep to that. */
async function decide(when: readonly CompiledWhenClause[], context: StepContext): Promise<boolean> {
  for (const { scope, all } of when) {
    const known = scope === null ? undefined : context.recorded(`when ${scope}`);
    let held = known === true;
    if (typeof known !== 'boolean') {
      const results = await Promise.all(all.map((one) => conditionHolds(one, context, (id) => context.answerOf(id))));
      held = results.every(Boolean);
      if (scope !== null) await context.record(`when ${scope}`, held);
    }
    if (!held) return false;
  }
  return true;
}

/** A check, or where something may have changed by then, one look when the run comes to it. */
function readStep(data: CompiledStep, read: Extract<Step, { kind: 'check' }>['read']): Step {
  if (data.later) return { ...baseOf(data), kind: 'verify', ...ONE_LOOK, read };
  return {
    ...baseOf(data),
    kind: 'check',
    async read(context) {
      const reading = await read(context);
      if (reading.ok || data.when.length === 0) return reading;
      // At planning time nobody asks for the condition: what will be skipped must not block.
      const conditions = data.when.flatMap(({ all }) => all);
      const held = await Promise.all(conditions.map((one) => conditionHolds(one, context, () => null)));
      return held.every(Boolean) ? reading : { ...reading, ok: true };
    },
  };
}

function httpStep(data: CompiledStep, { http, polling, report, changes, repeatable }: Doings<'http'>): Step {
  const read = async (context: { readonly signal: AbortSignal }): Promise<Reading> => {
    const reading = await runHttpStep(http, context.signal);
    if (!report || reading.ok) return reading;
    return {
      ok: true,
      verdict: 'unmet',
      text: wordingToText(inBothLanguages((language) => FAILED_CHECK_PREFIX + say({}, reading.text, language))),
    };
  };
  if (polling) return { ...baseOf(data), kind: 'verify', timeoutMs: polling.withinMs, pollMs: polling.everyMs, read };
  if (!changes) return readStep(data, read);
  return onceStep(data, { cancellable: false, repeatable, doneWhen: null }, async (context) => {
    context.assertMayChange();
    const { ok, text } = await runHttpStep(http, context.signal);
    if (!ok)
      throw appError('unreachable', 'runbook.way-not-possible', {
        reason: { en: String(text.values?.['en']), ar: String(text.values?.['ar']) },
      });
    return text;
  });
}

function commandStep(data: CompiledStep, does: Doings<'command'>): Step {
  const { command, polling, changes, repeatable, doneWhen } = does;
  const line = quoteShellCommand(command.argv);
  const words = (fault: Wording | null, output: string) => {
    const wordsIn = (language: Language): string =>
      [fault === null ? line : `${line}: ${fault[language]}`, output].filter(Boolean).join('\n');
    return wordingToText({ en: wordsIn('en'), ar: wordsIn('ar') });
  };
  if (polling) {
    const read = async (context: StepContext) => {
      context.assertMayChange();
      const result = await runLocalCommand(command, context.signal);
      const fault = localCommandFailure(command, result);
      return { ok: fault === null, text: words(fault, commandOutputTail(result)) };
    };
    return { ...baseOf(data), kind: 'verify', timeoutMs: polling.withinMs, pollMs: polling.everyMs, read };
  }
  const how = { cancellable: !changes, repeatable: repeatable || !changes, doneWhen };
  return onceStep(data, how, async (context) => {
    context.assertMayChange();
    const result = await runLocalCommand(command, context.signal);
    const fault = localCommandFailure(command, result);
    const text = words(fault, commandOutputTail(result));
    if (fault === null) return text;
    context.note(text);
    const hint = result.output.trimEnd().split('\n').at(-1)?.slice(0, 300);
    const next = hint ? { hint } : ({ advice: 'runbook-files.wrote-nothing.hint' } as const);
    throw appError('blocked', 'runbook-files.command-failed', { line, fault }, { ...next, retryable: how.repeatable });
  });
}

function waitStep(data: CompiledStep, { ms }: Doings<'wait'>): Step {
  return onceStep(data, { cancellable: true, repeatable: true, doneWhen: null }, async (context) => {
    await context.clock.sleep(ms, context.signal);
    return undefined;
  });
}

/**
 * An act no server tells about: what the journal remembers is all there is. One that was begun and not finished may be done
 * again where that does no harm; otherwise nobody knows, unless the file says how to tell.
 */
function onceStep(
  data: CompiledStep,
  how: {
    readonly cancellable: boolean;
    readonly repeatable: boolean;
    readonly doneWhen: Doings<'command'>['doneWhen'];
  },
  act: ActStep['act'],
): ActStep {
  const name = `did ${data.id}`;
  return {
    ...baseOf(data),
    kind: 'act',
    cancellable: how.cancellable,
    ...(data.retry && how.repeatable ? { retry: data.retry } : {}),
    async observe(context) {
      if (context.recorded(name) === true) return 'done';
      if (how.doneWhen !== null)
        return (await evaluateReadingAssertions(how.doneWhen, context, false)).ok ? 'done' : 'not-done';
      return how.repeatable ? 'not-done' : 'unknown';
    },
    async act(context) {
      const reading = await act(context);
      await context.record(name, true);
      return reading;
    },
  };
}

/** The plan may be older than an own file that has the id of the runbook in code which it calls. */
export function calledRunbook(
  { runbook: id, fromFile }: Pick<Doings<'call'>, 'runbook' | 'fromFile'>,
  find: FindRunbook,
): ReturnType<FindRunbook> {
  if (!fromFile) return find(shippedRunbookId(id));
  const found = find(id);
  return found?.origin === 'code' ? undefined : found;
}

function callSteps(
  data: CompiledStep,
  { runbook: id, fromFile, data: innerData, passedOn }: Doings<'call'>,
  find: FindRunbook,
): readonly Step[] {
  const called = calledRunbook({ runbook: id, fromFile }, find);
  if (!fromFile && called === undefined) {
    throw appError('unsupported', 'runbook-files.version-console-no-runbook-which', { id });
  }
  const steps = fromFile ? buildRunbookFileSteps(innerData as RunbookFilePlanData, find) : called!.steps(innerData);
  const { phase, when, guide } = baseOf(data);
  return inlineSteps(steps, {
    prefix: `${data.id}.`,
    textPrefix: `${unqualifiedRunbookId(id)}/`,
    catalogue: called?.texts.en ?? {},
    base: { phase: phase ?? wordingToText(data.title), ...(when ? { when } : {}) },
    firstGuide: guide,
    later: data.later,
    explain: (reason) => called && explainForeignAdvice(reason, called, { stepId: data.id, passedOn }),
  });
}
