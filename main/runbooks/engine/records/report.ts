// The report of a run for a ticket or a post-mortem: plan, decisions, readings, timings, result. It tells only what the journal
// holds.

import { personAndMachine } from '../../../../shared/model/audit.ts';
import { holderOfRun } from '../../../../shared/model/runs/shown-run.ts';
import type {
  ExportedDocument,
  Plan,
  PlannedChange,
  PlannedStep,
  RunState,
  RunStep,
} from '../../../../shared/model/run.ts';
import {
  formatBytes,
  formatDuration,
  bidiIsolate,
  say,
  findTextTemplate,
  type TranslationKeyOf,
  type Language,
  type Text,
} from '../../../../shared/text.ts';
import { withEngineRunTexts } from '../../../../shared/texts/say-server.ts';
import { textsOfRun } from '../../../../shared/texts/texts.ts';
import { appError, localiseError } from '../../../kit/app-error.ts';
import type { RunbookEngineOptions } from '../engine-options.ts';
import type { OperatorDecision, RunRecord } from './run-record.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { planDifferencesInError } from '../../../../shared/plan-differences.ts';
import { runbookIdOfRun } from '../../../../shared/runbook-id.ts';
import * as md from '../../../../shared/writers/markdown.ts';
import { judgeRun, shownStepStatus } from '../../../../shared/model/runs/verdict.ts';
import { hidePasswordHashes } from '../../../../shared/input/passwords.ts';

const OWN = { en, ar };

export async function exportRunReport(
  { library, pdfOf }: RunbookEngineOptions,
  record: RunRecord,
  format: 'markdown' | 'pdf',
  language: Language,
): Promise<ExportedDocument> {
  const { run } = record.state;
  const speaker = speakerOf(withEngineRunTexts(textsOfRun(runbookIdOfRun(run), library.infos())), language);
  const markdown = reportOf(record, speaker);
  const name = `${run.id}-${run.runbookId || 'unknown'}`;
  if (format === 'markdown') {
    return { fileName: `${name}.md`, mediaType: 'text/markdown', encoding: 'utf8', content: markdown };
  }
  if (!pdfOf) throw appError('unsupported', 'runbook.console-cannot-make-pdf-files');
  const footer = `${run.id} ${run.planHash}`;
  const pdf = await pdfOf(markdown, { title: speaker.words(run.title), language, footer });
  return { fileName: `${name}.pdf`, mediaType: 'application/pdf', encoding: 'base64', content: pdf.toString('base64') };
}

interface Speaker {
  readonly language: Language;
  /** Texts of the runbook. One that has no Arabic speaks English. */
  words(text: Text): string;
  /** Words of the report itself. */
  t(key: TranslationKeyOf<typeof en>, values?: Text['values']): string;
  /** The same with places for markup. */
  phrase(key: TranslationKeyOf<typeof en>, values: Readonly<Record<string, md.Inline>>): md.Inline;
  /** A name, a number or a command as it was written. */
  as(value: md.Inline): md.Inline;
}

function speakerOf(texts: ReturnType<typeof textsOfRun>, language: Language): Speaker {
  const as: Speaker['as'] = (value) => (language === 'ar' && value !== '' ? ['\u2068', value, '\u2069'] : value);
  return {
    language,
    words(text) {
      const own = texts[language];
      const isKnown = own !== undefined && findTextTemplate(own, text.key, text.values ?? {}, language) !== undefined;
      if (isKnown || !Object.hasOwn(texts.en, text.key)) return say(own ?? texts.en, text, language);
      return bidiIsolate(say(texts.en, text), language);
    },
    t: (key, values = {}) => say(OWN[language], { key, values }, language),
    phrase: (key, values) =>
      say(OWN[language], { key }, language)
        .split(/\{(\w+)\}/)
        .map((part, index) => (index % 2 === 0 ? part : as(values[part] ?? ''))),
    as,
  };
}

function reportOf(record: RunRecord, speaker: Speaker): string {
  const { run, plan, steps, outputs, missing, aftermath } = record.state;
  const { words, t, as } = speaker;
  const named = ([name, value]: [string, string]): md.Inline => [as(name), ': ', as(md.code(value))];
  const listed = (key: TranslationKeyOf<typeof en>, items: readonly md.Inline[] = []): md.Block =>
    md.section(2, t(key), md.list(items));
  const unread = plan.steps.filter(({ id }) => steps[id]?.status === 'unknown');
  return md.renderMarkdown([
    md.heading(1, words(plan.title)),
    ...(run.dryRun ? [md.paragraph(md.strong(t('dryRun')))] : []),
    md.list(summaryLines(record, speaker)),
    listed('harm', aftermath?.harm.map(words)),
    listed(
      'rollback',
      aftermath?.rollback.map(({ step, done }) => `${words(step)}: ${done ? words(done) : t('cleanedUp')}`),
    ),
    listed('stateAfter', aftermath?.now.map(words)),
    listed('applications', aftermath?.applications?.map(words)),
    listed('byOthers', aftermath?.byOthers?.map(words)),
    listed(
      'parameters',
      Object.entries(plan.parameters).map(([name, value]) => named([name, hidePasswordHashes(value)])),
    ),
    listed('warnings', plan.warnings.map(words)),
    listed(
      'findings',
      judgeRun(record.state).findings.map(({ title, said }) => `${words(title)}: ${words(said)}`),
    ),
    listed('missing', Object.values(missing).map(words)),
    listed('different', planDifferencesInError(run.error?.details, speaker.language)),
    md.section(2, t('changes'), ...changesTable(plan, speaker)),
    md.section(2, t('decided'), decisionsTable(record, speaker)),
    md.section(2, t('steps'), ...stepBlocks(record, speaker)),
    listed('measured', measureLines(record.state, speaker)),
    listed('made', Object.entries(outputs).map(named)),
    md.section(2, t('wayBack'), md.paragraphs(plan.wayBack ? words(plan.wayBack) : '')),
    listed(
      'unread',
      unread.map(({ title }) => t('untold', { step: words(title) })),
    ),
  ]);
}

function summaryLines({ state, leases, remarks, auditHead, decisions }: RunRecord, speaker: Speaker): md.Inline[] {
  const { run, plan } = state;
  const { t, phrase, as, language } = speaker;
  const { code } = md;
  const error = run.error && localiseError(run.error, language);
  const result = md.strong(t(run.changedNothing ? 'status.unchanged' : `status.${run.status}`));
  const line = (key: TranslationKeyOf<typeof en>, value: md.Inline): md.Inline => [t(key), ': ', value];
  const lineIf = (key: TranslationKeyOf<typeof en>, value: md.Inline | null | undefined): md.Inline[] =>
    value ? [line(key, value)] : [];
  const ended =
    run.endedMs === null ? null : { at: moment(run.endedMs), took: span(run.startedMs, run.endedMs, speaker) };
  const held = leases.map(({ area, scope, fence }) => `${area}.${scope} (fence ${fence})`).join(', ');
  const number = auditHead && String(auditHead.number);
  return [
    line('result', error ? [result, ' – ', error.message] : result),
    ...lineIf('next', error?.hint),
    line('run', phrase('runOf', { run: code(run.id), runbook: code(plan.runbookId), target: plan.target })),
    line('operator', as(personAndMachine(run.startedBy ?? run.operator, run.startedOn?.machine))),
    ...lineIf(
      'takenOver',
      run.startedOn?.id === run.console?.id ? undefined : personAndMachine(holderOfRun(run), run.console?.machine),
    ),
    ...decisions
      .filter(({ what }) => what === 'handed over')
      .map(({ atMs, by, words }) =>
        line('handedOver', phrase('handedOverBy', { at: moment(atMs), by, words: saidBy(words, speaker) })),
      ),
    line('reason', run.reason === '' ? t('reason.none') : as(run.reason)),
    line(
      'approvedBy',
      run.approvedBy === null
        ? t(plan.needsApproval ? 'approvedBy.nobody' : 'approvedBy.notAsked')
        : as(run.approvedBy),
    ),
    line('began', as(moment(run.startedMs))),
    line('ended', ended === null ? t('ended.not') : t('ended.after', ended)),
    line(
      'plan',
      plan.from === null ? as(code(plan.hash)) : phrase('planFrom', { plan: code(plan.hash), step: code(plan.from) }),
    ),
    ...lineIf(
      'audit',
      auditHead && phrase('auditAt', { number: number!, chain: code(auditHead.chain), hash: code(auditHead.hash) }),
    ),
    ...lineIf('held', held && as(held)),
    ...remarks.map((remark) => line('mind', as(typeof remark === 'string' ? remark : remark[language]))),
    ...lineIf('partOf', run.parentRunId && as(code(run.parentRunId))),
    ...lineIf('incident', run.incidentId && as(code(run.incidentId))),
    ...lineIf('schedule', run.scheduleId && as(code(run.scheduleId))),
  ];
}

function changesTable(plan: Plan, { words, t }: Speaker): md.Block[] {
  if (plan.changes.length === 0) return [];
  const rows = plan.changes.map(({ where, now, after, seen }) => [
    where,
    words(now) + (seen ? ` (${words(seen)})` : ''),
    words(after),
  ]);
  return [md.table([t('column.where'), t('column.before'), t('column.after')], rows)];
}

function decisionsTable({ decisions, state }: RunRecord, speaker: Speaker): md.Block {
  const { words, t } = speaker;
  const titles = new Map(state.plan.steps.map(({ id, title }) => [id, words(title)]));
  const rows = decisions.map(({ atMs, by, what, stepId, words: said }) => {
    const step = stepId === null ? '' : (titles.get(stepId) ?? stepId);
    return [moment(atMs), by, t(`did.${what}`), step, saidBy(said, speaker)];
  });
  const heads = (['when', 'who', 'did', 'step', 'words'] as const).map((name) => t(`column.${name}`));
  return md.table(heads, rows);
}

function saidBy(words: OperatorDecision['words'], { language, as }: Speaker): md.Inline {
  return typeof words === 'string' ? as(words) : say(OWN[language], words, language);
}

/** A numbered list for each phase. */
function stepBlocks({ state }: RunRecord, speaker: Speaker): md.Block[] {
  const phases: { readonly title: string; readonly items: md.ListItem[] }[] = [];
  for (const step of state.plan.steps) {
    const title = step.phase === undefined ? (phases.at(-1)?.title ?? '') : speaker.words(step.phase);
    if (title !== phases.at(-1)?.title) phases.push({ title, items: [] });
    phases.at(-1)!.items.push(stepItem(step, state.steps[step.id], speaker));
  }
  return phases.flatMap(({ title, items }) => [...(title === '' ? [] : [md.heading(3, title)]), md.list(items, '1.')]);
}

function stepItem(planned: PlannedStep, step: RunStep | undefined, speaker: Speaker): md.ListItem {
  const { words, t, as, language } = speaker;
  const took =
    step?.startedMs != null && step.endedMs !== null ? ` (${span(step.startedMs, step.endedMs, speaker)})` : '';
  const facts = [
    t(`kind.${planned.kind}`),
    t(`step.${step ? shownStepStatus(step) : 'pending'}`),
    ...(step && step.attempt > 1 ? [t('try', { attempt: step.attempt })] : []),
  ].join(language === 'ar' ? '، ' : ', ');
  const details = [
    ...(step?.reading ? [words(step.reading)] : []),
    ...(step?.foreseen ?? []).map((change) => changeWords(change, speaker)),
    ...(step?.answer ? [answerWords(planned, step.answer, speaker)] : []),
    ...planned.commands.map(({ where, command }) => [as(where), ': ', as(md.code(command))]),
  ];
  return { text: [md.strong(words(planned.title)), ` – ${facts}${took}`], below: [md.list(details)] };
}

function changeWords({ where, now, after }: PlannedChange, { words, as, language }: Speaker): md.Inline {
  return [as(where), `: ${words(now)} ${language === 'ar' ? '←' : '→'} ${words(after)}`];
}

function answerWords(planned: PlannedStep, answer: NonNullable<RunStep['answer']>, { words, as }: Speaker): md.Inline {
  const label = planned.answers?.find(({ value }) => value === answer.value)?.label;
  const said = label === undefined ? as(answer.value) : words(label);
  return [as(answer.by), ': ', said, answer.note === '' ? '' : [' – ', as(answer.note)]];
}

function measureLines({ measures, probe }: RunState, { words, t, as, language }: Speaker): md.Inline[] {
  const lines = Object.values(measures).map(({ label, value, unit }) => {
    const figure =
      unit === 'ms' ? formatDuration(value, language) : unit === 'bytes' ? formatBytes(value, language) : String(value);
    return [words(label), ': ', as(figure)];
  });
  const failed = Object.values(probe).filter(([, latencyMs]) => latencyMs === null).length;
  const points = Object.keys(probe).length;
  return points === 0 ? lines : [...lines, t('probe', { points, failed })];
}

function moment(ms: number): string {
  return new Date(ms).toISOString();
}

function span(fromMs: number, toMs: number, { language }: Speaker): string {
  return formatDuration(toMs - fromMs, language);
}
