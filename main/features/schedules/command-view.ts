// Schedules and their outcomes as the command line prints them.

import type { ScheduleOutcome, ScheduleRow } from '../../../shared/model/schedule.ts';
import type { SharedSchedule } from '../../../shared/model/places/shared-schedule.ts';
import { formatCliDateTime } from '../../terminal/figures.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { formatScheduleOutcome } from '../../fleet/notifications/message.ts';
import { formatTable } from '../../terminal/table.ts';
import { errorLines, spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { localTimeZone } from '../../../shared/input/time-zone.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function scheduleView({ schedule, inWords, nextMs, last }: ScheduleRow) {
  const { id, name, runbookId, profileId, parameters, cron, timeZone, missed, enabled, notify } = schedule;
  return {
    id,
    name,
    runbookId,
    profileId,
    parameters,
    cron,
    timeZone,
    inWords: inWords[spokenLanguage()],
    missed,
    enabled,
    notify,
    nextMs: nextMs.slice(0, 5),
    last,
  };
}

export function sharedScheduleView({ inWords, console: { operator, machine }, ...schedule }: SharedSchedule) {
  return { ...schedule, inWords: inWords[spokenLanguage()], operator, machine };
}

/** `none` stands for the table while no console has a schedule. */
export function formatAllSchedules(
  rows: readonly ScheduleRow[],
  shared: readonly SharedSchedule[],
  none: string,
): string[] {
  const own = rows.length > 0 ? formatScheduleTable(rows) : [];
  if (shared.length === 0) return own.length > 0 ? own : [none];
  const others = formatTable(
    headings('schedule', 'runs', 'profile', 'when', 'operator', 'machine'),
    shared.map(({ name, runbookId, profileId, inWords, timeZone, enabled, console }) =>
      [
        name,
        runbookId,
        profileId,
        enabled ? `${inWords[spokenLanguage()]} (${timeZone})` : t('isOff'),
        console.operator,
        console.machine,
      ].map((cell) => escapeForTerminal(cell)),
    ),
  );
  return [...own, ...(own.length > 0 ? [''] : []), t('shared'), ...others];
}

function formatScheduleTable(rows: readonly ScheduleRow[]): string[] {
  return formatTable(
    headings('schedule', 'runs', 'profile', 'when', 'next', 'last'),
    rows.map(({ id, schedule, runbookId, inWords, nextMs, last, current }) => [
      id,
      runbookId,
      escapeForTerminal(schedule.profileId),
      `${inWords[spokenLanguage()]} (${schedule.timeZone})`,
      schedule.enabled ? formatCliDateTime(nextMs[0] ?? null) : styleTerminalText('dim', t('isOff')),
      current
        ? styleTerminalText('cyan', formatScheduleOutcome(current, spokenLanguage()))
        : last
          ? lastWord(last)
          : styleTerminalText('dim', t('never')),
    ]),
  );
}

function headings(
  ...names: readonly (
    | 'schedule'
    | 'runs'
    | 'profile'
    | 'when'
    | 'next'
    | 'last'
    | 'due'
    | 'result'
    | 'run'
    | 'operator'
    | 'machine'
  )[]
) {
  return names.map((name) => ({ title: t(`column.${name}`, { zone: localTimeZone() }).toUpperCase() }));
}

function lastWord(outcome: ScheduleOutcome): string {
  const tone = outcome.result === 'done' ? 'green' : outcome.result === 'skipped' ? 'dim' : 'red';
  return `${styleTerminalText(tone, formatScheduleOutcome(outcome, spokenLanguage()))} ${formatCliDateTime(outcome.dueMs)}`;
}

export function formatScheduleOutcomeTable(outcomes: readonly ScheduleOutcome[]): string[] {
  return formatTable(
    [...headings('due', 'schedule', 'result', 'run'), { title: '' }],
    outcomes.map(({ dueMs, scheduleId, runId, kind, missedBefore, error, retry, ...outcome }) => [
      formatCliDateTime(dueMs),
      scheduleId,
      formatScheduleOutcome(outcome, spokenLanguage()),
      runId ?? '',
      [
        ...(kind === 'due' ? [] : [retry ? t('retry', { retry }) : t(`kind.${kind}`)]),
        ...(missedBefore > 0 ? [t('missedBefore', { count: missedBefore })] : []),
        ...(error === null ? [] : errorLines(error).slice(0, 1)),
      ].join(', '),
    ]),
  );
}
