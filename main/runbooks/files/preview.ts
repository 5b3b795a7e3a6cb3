// A checked file as its reader will see it, before any server is asked: each step once, loops not unrolled, places as written.

import type { CheckedRunbookFile, RunbookPreviewStep } from '../../../shared/model/runs/runbook-file.ts';
import type { Runbook } from '../engine/runbook.ts';
import { conditionComparison, toConditionList } from './conditions.ts';
import { manualStepAnswers } from './doing.ts';
import type { StepCondition, StepConditions, RunbookFileStep, BilingualMarkdown } from './format.ts';
import { quoteShellCommand } from '../../../shared/writers/shell-words.ts';
import { effectiveStepConditions, flattenRunbookSteps, type FlattenedRunbookStep } from './placed-steps.ts';
import { resolveRunbookFiles, type RunbookSourceFile } from './resolve-files.ts';
import { stepGuidanceOf, toBilingualWording } from './wording.ts';
import { wordingToText } from '../../../shared/text.ts';

function previewStep(placed: FlattenedRunbookStep): RunbookPreviewStep {
  const { step, phase, loop } = placed;
  const { manual, commands = [] } = step;
  const words = (given: BilingualMarkdown) => wordingToText(toBilingualWording(given));
  const offers = manual === undefined || manual === true ? [] : (manual.offers ?? []);
  return {
    id: step.id,
    kind: kindOf(step),
    title: words(step.title),
    phase: phase === null ? null : words(phase),
    guide: stepGuidanceOf(step, words),
    commands: commands.map(({ where = '', command }) => ({ where, command })),
    answers:
      manual === undefined
        ? []
        : manualStepAnswers(manual).map((each) => ({ ...each, label: wordingToText(each.label) })),
    offers: offers.map((offer) => ({ runbookId: offer.runbook, parameters: offer.with ?? {} })),
    does: doesOf(step),
    forEach: loop === null ? null : (loop.source.nodes ?? loop.source.parameter ?? null),
    when: effectiveStepConditions(placed).flatMap(conditionsInWords),
  };
}

function kindOf(step: RunbookFileStep): RunbookPreviewStep['kind'] {
  if (step.manual !== undefined) return 'manual';
  if (step.call !== undefined) return 'call';
  if (step.check !== undefined || step.look !== undefined) return 'check';
  if (step.verify !== undefined || step.http?.within !== undefined || step.command?.within !== undefined)
    return 'verify';
  return step.http !== undefined && step.http.changes !== true ? 'check' : 'act';
}

function doesOf({ check, look, verify, http, command, call, wait }: RunbookFileStep): readonly string[] {
  if (check !== undefined) return conditionsInWords(check);
  if (look !== undefined) return look.map((one) => (typeof one === 'string' ? one : inWords(one)));
  if (verify !== undefined) {
    const { within, every: _every, all, ...own } = verify;
    return (all ?? [own]).map((one) => `${inWords(one)} within ${within}`);
  }
  if (http !== undefined)
    return [`${http.method ?? 'GET'} ${http.url}${http.within === undefined ? '' : ` within ${http.within}`}`];
  if (command !== undefined) return [quoteShellCommand(command.argv)];
  if (call !== undefined)
    return [[call.runbook, ...Object.entries(call.with ?? {}).map(([name, value]) => `${name}=${value}`)].join(' ')];
  return wait === undefined ? [] : [wait];
}

function conditionsInWords(conditions: StepConditions): readonly string[] {
  return toConditionList(conditions).map(inWords);
}

/** `mongo.lag.max below 10 s`: the file's own words in one line. */
function inWords(condition: StepCondition): string {
  const subject = condition.reading ?? condition.parameter ?? condition.answer ?? '';
  const of = condition.of === undefined ? '' : ` of ${condition.of}`;
  const comparison = conditionComparison(condition);
  if (comparison === null) return subject + of;
  const value = Array.isArray(comparison.value) ? comparison.value.join(', ') : String(comparison.value);
  return `${subject}${of} ${comparison.operator} ${value === '' ? '""' : value}`;
}

/** `others`: the files beside it, which it may call. The one it replaces is left out by its name. */
export function checkRunbookSource(
  code: readonly Runbook[],
  others: readonly RunbookSourceFile[],
  { fileName, source }: { readonly fileName: string | null; readonly source: string },
): CheckedRunbookFile {
  const beside = others.filter((other) => other.origin === 'shipped' || other.fileName !== fileName);
  const resolved = resolveRunbookFiles(code, [...beside, { fileName: fileName ?? '', source, origin: 'own' }]).at(-1)!;
  const { hash, problems, file, runbook } = resolved;
  if (file === null || runbook === null) return { hash, problems, preview: null };
  const { id, area, effect, texts, fields, origin, guided, asksApproval } = runbook;
  const info = { id, area, effect, texts, fields, origin, guided, asksApproval };
  return { hash, problems, preview: { info, steps: flattenRunbookSteps(file).map(previewStep) } };
}
