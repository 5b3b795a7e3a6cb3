// A run in words: as JSON with stable keys, and as lines for people.

import { type RunbookInfo, type RunState } from '../../../shared/model/run.ts';
import { isStepUnmet, judgeRun, shownStepStatus } from '../../../shared/model/runs/verdict.ts';
import { someOf } from '../../../shared/text.ts';
import { isLikelyStale } from '../../../shared/views/redis/stale-caches.ts';
import { formatCliBytes, formatCliCount, formatCliDuration } from '../../terminal/figures.ts';
import { formatRunbookOffer, runbookOfferViews } from '../../terminal/parameters.ts';
import { escapeForTerminal, escapeLinesForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { formatSection } from '../../terminal/table.ts';
import { errorLines, runbookTranslator, terminalWords } from '../../terminal/words.ts';
import type { WaysOn } from './ways-on.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { AppError } from '../../../shared/errors.ts';
import { isErrorOf } from '../../../shared/errors/kinds.ts';
import { type CacheAdvice, formatCacheAdvice } from './stale-caches.ts';
import { canUndoRun, followUpRunbooks, hasUndoConflicts } from '../../../shared/model/runs/shown-run.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';

const t = terminalWords(en, ar);

export const runJsonHelp = (): string => `
  runId, runbookId, profileId, title, startedMs, endedMs, tookMs, operator, reason, planHash, dryRun, approvedBy (or null),
  status ("running" | "waiting" | "paused" | "done" | "incomplete" | "blocked" | "failed" | "cancelled" | "stopped" | "interrupted"),
  console: null or {id, operator, machine, isTrusted}
  changedNothing (${t('json.changedNothing')})
  waitingFor: ${t('json.waitingFor')}
  steps[]: id, title, status, isUnmet, isUnproven, startedMs, endedMs, attempt,
           reading (or null), answer: null or {value, note, by},
           foreseen[]: where, now, after (${t('json.foreseen')})
  measures[]: name, label, value, unit ("ms" | "bytes" | "count")
  missing[]: ${t('json.missing')}
  findings[]: ${t('json.findings')}
  applications[]: ${t('json.applications')}
  byOthers[]: ${t('json.byOthers')}
  aftermath (${t('json.aftermath')}): null or {harm[], rollback[], now[], wayBack (or null)}
  result: ${t('json.result')}
  changes: null or {done[], begun[], notDone[]}
  outcome (or null)
  caches: null or {isWhole, again, error, families[]: database, pattern, purpose, standing, keys, keysWithTtl, namedAfter[], idsOf[], numbersOf[], writes, isCache, command, markCommand}
  next[]: label, command
  notes[]: atMs, by, stepId (or null), kind ("note" | "handover"), text
  error: null or {code, message, hint, retryable, details}`;

export type RunResult = ReturnType<typeof runView>;

export function runView(
  state: RunState,
  texts: RunbookInfo['texts'],
  waysOn: WaysOn | null = null,
  caches: CacheAdvice | null = null,
) {
  const { run, plan, steps, measures, outputs, missing, notes, waitingFor, aftermath, conclusion } = state;
  const say = runbookTranslator(texts);
  const titles = new Map(plan.steps.map(({ id, title }) => [id, say(title)]));
  return {
    runId: run.id,
    runbookId: run.runbookId,
    profileId: run.profileId,
    title: say(run.title),
    status: run.status,
    changedNothing: run.changedNothing === true,
    startedMs: run.startedMs,
    endedMs: run.endedMs,
    tookMs: run.endedMs === null ? null : run.endedMs - run.startedMs,
    operator: run.operator,
    console: run.console ?? null,
    reason: run.reason,
    planHash: run.planHash,
    dryRun: run.dryRun,
    approvedBy: run.approvedBy,
    waitingFor,
    steps: Object.values(steps)
      .sort((a, b) => a.index - b.index)
      .map(({ id, status, startedMs, endedMs, attempt, reading, verdict, answer, foreseen = [] }) => ({
        id,
        title: titles.get(id) ?? id,
        status,
        isUnmet: isStepUnmet({ status, verdict }),
        isUnproven: shownStepStatus({ status, verdict }) === 'unproven',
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
    findings: judgeRun({ plan, steps, missing }).findings.map(({ title, said }) => `${say(title)}: ${say(said)}`),
    applications: (aftermath?.applications ?? []).map((what) => say(what)),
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
    outcome: conclusion ? say(conclusion.sentence) : null,
    caches,
    changes: waysOn?.changes ?? null,
    next: [
      ...(waysOn?.next ?? []),
      ...runbookOfferViews(followUpRunbooks(state), run.profileId, say),
      ...(hasUndoConflicts(state)
        ? [
            {
              label: t('on.conflicts'),
              command: marsadCommand('backups conflicts', [run.id], { profile: run.profileId }) as string,
            },
          ]
        : []),
      ...(canUndoRun(state)
        ? [{ label: t('on.undoRun'), command: marsadCommand('runs undo', [run.id]) as string }]
        : []),
    ],
    notes: Object.values(notes).map(({ id: _id, handedOver: _apart, ...note }) => note),
    error: run.error,
  };
}

/** `isBrief`: for the end of a run, whose steps have just been printed. */
export function formatRunSummary(view: RunResult, isBrief = true): string[] {
  const words = { ms: formatCliDuration, bytes: formatCliBytes, count: formatCliCount } as const;
  const measures = view.measures.map(
    ({ label, value, unit }) => `${escapeMessageForTerminal(label)}: ${words[unit](value)}`,
  );
  const made = Object.entries(view.result).map(([name, value]) => escapeForTerminal(`${name}: ${value}`));
  const next = view.next.map(formatRunbookOffer);
  const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
  const lines = [
    headline(view, isBrief),
    ...(view.outcome === null ? [] : [escapeMessageForTerminal(view.outcome)]),
    ...view.steps.flatMap(({ title, foreseen }) =>
      formatSection(
        t('wouldChange', { title: escapeMessageForTerminal(title) }),
        foreseen.map(({ where, now, after }) => escapeMessageForTerminal(`${where}: ${now} → ${after}`)),
      ),
    ),
    ...(isBrief
      ? indented([...(measures.length > 0 ? [measures.join(' · ')] : []), ...made])
      : [...formatSection(t('measured'), measures), ...formatSection(t('made'), made)]),
    ...formatSection(
      t('findings'),
      view.findings.map((finding) => escapeLinesForTerminal(finding, '  ')),
    ),
    ...formatSection(t('byOthers'), view.byOthers.map(escapeMessageForTerminal)),
    ...formatSection(t('missing'), view.missing.map(escapeMessageForTerminal)),
    ...formatSection(t('applications'), view.applications.map(escapeMessageForTerminal)),
    ...failureLines(view),
    ...(['done', 'begun', 'notDone'] as const).flatMap((kind) =>
      formatSection(t(`changes.${kind}`), view.changes?.[kind].map(escapeMessageForTerminal) ?? []),
    ),
    ...aftermathLines(view),
    ...(isBrief ? briefCacheAdvice(view.caches) : formatCacheAdvice(view.caches)),
    ...formatSection(t(view.changes ? 'on' : 'next'), next),
  ];
  return isBrief ? lines.filter((line) => line !== '') : lines;
}

function headline(view: RunResult, isBrief: boolean): string {
  const status =
    view.status === 'done'
      ? view.findings.length > 0
        ? styleTerminalText('yellow', t('doneUnmet'))
        : styleTerminalText('green', t(view.changedNothing ? 'status.unchanged' : 'done'))
      : styleTerminalText(view.status === 'incomplete' ? 'yellow' : 'red', t(`status.${view.status}`));
  const dry = view.dryRun ? styleTerminalText('yellow', t('dryRun')) : '';
  const title = isBrief && view.outcome !== null ? '' : `: ${escapeMessageForTerminal(view.title)}`;
  const took = view.tookMs === null ? '' : t('took', { time: view.tookMs });
  return `${status}${dry}${title}${took}  ${styleTerminalText('dim', view.runId)}`;
}

function briefCacheAdvice(advice: CacheAdvice | null): readonly string[] {
  if (advice === null || advice.error) return formatCacheAdvice(advice);
  const names = advice.families.filter(isLikelyStale).map(({ pattern }) => escapeForTerminal(pattern));
  return names.length === 0 ? [] : [t('staleCaches', { names: someOf(names), command: advice.again })];
}

const READING_INDENT = ' '.repeat(12);

/** With every step and note: for a run that is looked at afterwards. */
export function formatRunDetails(view: RunResult): string[] {
  return [
    ...formatSection(
      t('steps'),
      view.steps.map(
        ({ status, isUnmet, isUnproven, title, reading, answer }) =>
          `${t(`status.${isUnproven ? 'unproven' : isUnmet ? 'unmet' : status}`).padEnd(8)}  ${escapeMessageForTerminal(title)}${reading === null ? '' : `  ${escapeLinesForTerminal(reading, READING_INDENT)}`}${answer === null ? '' : `  ${escapeForTerminal(`${answer.by}: ${answer.value} ${answer.note}`)}`}`,
      ),
    ),
    ...formatSection(
      t('notes'),
      view.notes.map(({ by, text }) => escapeForTerminal(`${by}: ${text}`)),
    ),
    ...formatRunSummary(view, false),
  ];
}

function aftermathLines({ aftermath, error }: RunResult): string[] {
  if (!aftermath) return [];
  const { harm, rollback, now, wayBack } = aftermath;
  const isHarmTold = isErrorOf(error && AppError.from(error), 'harm');
  return [
    '',
    ...formatSection(t('harm'), isHarmTold ? [] : harm.map(escapeMessageForTerminal)),
    ...formatSection(t('rollback'), rollback.map(escapeMessageForTerminal)),
    ...formatSection(t('stateAfter'), now.map(escapeMessageForTerminal)),
    ...formatSection(t('wayBack'), wayBack === null ? [] : [escapeMessageForTerminal(wayBack)]),
  ];
}

function failureLines({ error }: RunResult): string[] {
  if (error === null) return [];
  const { differences } = error.details ?? {};
  return [
    ...errorLines(error),
    ...(typeof differences === 'string' ? differences.split('\n').map((line) => `  ${escapeForTerminal(line)}`) : []),
  ];
}
