// A run in words: as JSON with stable keys, and as lines for people.

import { nextOf, type RunbookInfo, type RunState } from '../../../shared/model/run.ts';
import { unmetSteps } from '../../../shared/unmet.ts';
import { bytes, count, duration } from '../../terminal/figures.ts';
import { offerLine, offerViews } from '../../terminal/parameters.ts';
import { printable, printableLines, printableText } from '../../terminal/printable.ts';
import { style } from '../../terminal/printer.ts';
import { section } from '../../terminal/table.ts';
import { errorLines, runbookWords, terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export const runJsonHelp = (): string => `
  runId, runbookId, profileId, title, startedMs, endedMs, tookMs, operator, reason, planHash, dryRun, approvedBy (or null),
  status ("running" | "waiting" | "paused" | "done" | "incomplete" | "blocked" | "failed" | "cancelled" | "stopped" | "interrupted"),
  waitingFor: ${t('json.waitingFor')}
  steps[]: id, title, status, startedMs, endedMs, attempt, reading (or null), answer: null or {value, note, by},
           foreseen[]: where, now, after (${t('json.foreseen')})
  measures[]: name, label, value, unit ("ms" | "bytes" | "count")
  missing[]: ${t('json.missing')}
  findings[]: ${t('json.findings')}
  byOthers[]: ${t('json.byOthers')}
  aftermath (${t('json.aftermath')}): null or {harm[], rollback[], now[], wayBack (or null)}
  result: ${t('json.result')}
  next[]: label, command
  notes[]: atMs, by, stepId (or null), kind ("note" | "handover"), text
  error: null or {code, message, hint, retryable, details}`;

export type RunResult = ReturnType<typeof runView>;

export function runView(
  { run, plan, steps, measures, outputs, missing, notes, waitingFor, aftermath }: RunState,
  texts: RunbookInfo['texts'],
) {
  const say = runbookWords(texts);
  const titles = new Map(plan.steps.map(({ id, title }) => [id, say(title)]));
  return {
    runId: run.id,
    runbookId: run.runbookId,
    profileId: run.profileId,
    title: say(run.title),
    status: run.status,
    startedMs: run.startedMs,
    endedMs: run.endedMs,
    tookMs: run.endedMs === null ? null : run.endedMs - run.startedMs,
    operator: run.operator,
    reason: run.reason,
    planHash: run.planHash,
    dryRun: run.dryRun,
    approvedBy: run.approvedBy,
    waitingFor,
    steps: Object.values(steps)
      .sort((a, b) => a.index - b.index)
      .map(({ id, status, startedMs, endedMs, attempt, reading, answer, foreseen = [] }) => ({
        id,
        title: titles.get(id) ?? id,
        status,
        startedMs,
        endedMs,
        attempt,
        reading: reading === null ? null : say(reading),
        answer,
        foreseen: foreseen.map(({ where, now, after }) => ({ where, now: say(now), after: say(after) })),
      })),
    measures: Object.entries(measures).map(([name, { label, value, unit }]) => ({
      name,
      label: say(label),
      value,
      unit,
    })),
    missing: Object.values(missing).map((what) => say(what)),
    findings: unmetSteps({ plan, steps }).map(({ title, said }) => `${say(title)}: ${say(said)}`),
    byOthers: (aftermath?.byOthers ?? []).map((what) => say(what)),
    aftermath:
      aftermath === undefined || run.status === 'done'
        ? null
        : {
            harm: aftermath.harm.map((what) => say(what)),
            rollback: aftermath.rollback.map(({ step, done }) => `${say(step)}: ${done ? say(done) : t('cleanedUp')}`),
            now: aftermath.now.map((line) => say(line)),
            wayBack: plan.wayBack === null ? null : say(plan.wayBack),
          },
    result: outputs,
    next: offerViews(nextOf({ run, plan }), run.profileId, say),
    notes: Object.values(notes).map(({ id: _id, handedOver: _apart, ...note }) => note),
    error: run.error,
  };
}

export function formatRunSummary(view: RunResult): string[] {
  const words = { ms: duration, bytes, count } as const;
  const status =
    view.status === 'done'
      ? view.findings.length > 0
        ? style('yellow', t('doneUnmet'))
        : style('green', t('done'))
      : style(view.status === 'incomplete' ? 'yellow' : 'red', t(`status.${view.status}`));
  const dry = view.dryRun ? style('yellow', t('dryRun')) : '';
  return [
    `${status}${dry}: ${printableText(view.title)}${view.tookMs === null ? '' : t('took', { time: view.tookMs })}  ${style('dim', view.runId)}`,
    ...view.steps.flatMap(({ title, foreseen }) =>
      section(
        t('wouldChange', { title: printableText(title) }),
        foreseen.map(({ where, now, after }) => printableText(`${where}: ${now} → ${after}`)),
      ),
    ),
    ...section(
      t('findings'),
      view.findings.map((finding) => printableLines(finding, '  ')),
    ),
    ...section(t('byOthers'), view.byOthers.map(printableText)),
    ...section(t('missing'), view.missing.map(printableText)),
    ...section(
      t('measured'),
      view.measures.map(({ label, value, unit }) => `${printableText(label)}: ${words[unit](value)}`),
    ),
    ...section(
      t('made'),
      Object.entries(view.result).map(([name, value]) => printable(`${name}: ${value}`)),
    ),
    ...section(t('next'), view.next.map(offerLine)),
    ...failureLines(view),
    ...aftermathLines(view),
  ];
}

const READING_INDENT = ' '.repeat(12);

/** With every step and note: for a run that is looked at afterwards. */
export function formatRunDetails(view: RunResult): string[] {
  return [
    ...section(
      t('steps'),
      view.steps.map(
        ({ status, title, reading, answer }) =>
          `${t(`status.${status}`).padEnd(8)}  ${printableText(title)}${reading === null ? '' : `  ${printableLines(reading, READING_INDENT)}`}${answer === null ? '' : `  ${printable(`${answer.by}: ${answer.value} ${answer.note}`)}`}`,
      ),
    ),
    ...section(
      t('notes'),
      view.notes.map(({ by, text }) => printable(`${by}: ${text}`)),
    ),
    ...formatRunSummary(view),
  ];
}

function aftermathLines({ aftermath, error }: RunResult): string[] {
  if (!aftermath) return [];
  const { harm, rollback, now, wayBack } = aftermath;
  const isHarmTold = error?.text?.key.startsWith('harm.') === true;
  return [
    '',
    ...section(t('harm'), isHarmTold ? [] : harm.map(printableText)),
    ...section(t('rollback'), rollback.map(printableText)),
    ...section(t('stateAfter'), now.map(printableText)),
    ...section(t('wayBack'), wayBack === null ? [] : [printableText(wayBack)]),
  ];
}

function failureLines({ error }: RunResult): string[] {
  if (error === null) return [];
  const { differences } = error.details ?? {};
  return [
    ...errorLines(error),
    ...(typeof differences === 'string' ? differences.split('\n').map((line) => `  ${printable(line)}`) : []),
  ];
}
