// Every schedule in a line: whether it is on, when in words, what comes next, and how the last one ended.

import { Switch } from 'react-aria-components';
import {
  isBadScheduleOutcome,
  type Schedule,
  type ScheduleOutcome,
  type ScheduleRow,
} from '../../../shared/model/schedule.ts';
import { DataTable } from '../../components/DataTable.tsx';
import { translateError, sayText, useWords } from '../../words/words.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { useUi } from '../../stores/ui-store.ts';
import { href } from '../../route.ts';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { HealthLabel } from '../../components/Health.tsx';
import { RunStatusLabel } from '../run/RunTable.tsx';
import { formatDueTime } from './format-due.ts';
import { localTimeZone } from '../../../shared/input/time-zone.ts';
import en from './en.json';

export interface ScheduleTableProps {
  readonly rows: readonly ScheduleRow[];
  readonly selectedId: string | undefined;
}

export function ScheduleTable({ rows, selectedId }: ScheduleTableProps) {
  const t = useWords(en);
  const language = useUi((ui) => ui.language);
  const { runbooks } = useRunbooks();
  const titleOf = (id: string): string => {
    const runbook = runbooks.find((each) => each.id === id);
    return runbook === undefined ? id : sayText({ key: 'title' }, runbook.texts);
  };
  return (
    <DataTable
      caption={t('table.title')}
      rows={rows}
      rowKey={({ id }) => id}
      selectedKey={selectedId}
      columns={[
        {
          id: 'on',
          header: t('table.on'),
          width: '48px',
          cell: ({ schedule }) => <EnabledSwitch schedule={schedule} />,
        },
        {
          id: 'name',
          header: t('table.name'),
          isRowHeader: true,
          width: '24%',
          cell: ({ id, schedule, runbookId }) => (
            <a
              className="font-medium hover:underline"
              href={href('schedules', id)}
              aria-label={t('table.show', { name: schedule.name })}
            >
              {schedule.name}
              {titleOf(runbookId) !== schedule.name && (
                <span className="small block font-normal">{titleOf(runbookId)}</span>
              )}
            </a>
          ),
        },
        {
          id: 'when',
          header: t('table.when'),
          cell: ({ inWords, schedule }) => (
            <>
              {inWords[language]}
              {schedule.timeZone !== localTimeZone() && <bdi className="small block">{schedule.timeZone}</bdi>}
            </>
          ),
        },
        {
          id: 'next',
          header: t('table.next'),
          width: '148px',
          cell: ({ schedule, nextMs }) =>
            schedule.enabled && nextMs[0] !== undefined ? (
              <time dateTime={new Date(nextMs[0]).toISOString()}>{formatDueTime(nextMs[0])}</time>
            ) : (
              <span className="text-muted">{t('table.off')}</span>
            ),
        },
        {
          id: 'last',
          header: t('table.last'),
          width: '150px',
          cell: ({ last, current }) => {
            const shown = current ?? last;
            return shown === null ? (
              <span className="text-muted">{t('table.never')}</span>
            ) : (
              <span title={translateError(shown.error).message}>
                <ScheduleOutcomeLabel outcome={shown} />
              </span>
            );
          },
        },
        {
          id: 'missed',
          header: t('table.missed'),
          width: '92px',
          cell: ({ schedule }) => <span className="text-muted">{t(`missed.${schedule.missed}`)}</span>,
        },
      ]}
    />
  );
}

/** On or off, at once: what a schedule's first column is for. */
function EnabledSwitch({ schedule: { id, name, enabled } }: { readonly schedule: Schedule }) {
  const t = useWords(en);
  const change = (next: boolean): void => {
    call('schedules.setEnabled', { id, enabled: next }).catch(showErrorToast);
  };
  return (
    <Switch
      className="group inline-flex cursor-pointer data-focus-visible:outline-none"
      isSelected={enabled}
      onChange={change}
      aria-label={t('table.switch', { name })}
    >
      <span
        className="w-28 h-16 p-2 border border-muted rounded-full transition-colors group-data-selected:border-accent-line group-data-selected:bg-accent group-data-focus-visible:outline-2 outline-focus outline-offset-2"
        aria-hidden
      >
        <span className="block w-10 h-10 rounded-full bg-muted transition-[margin] group-data-selected:ms-12 group-data-selected:bg-on-accent" />
      </span>
    </Switch>
  );
}

/** What became of a due time: a run's own word, or why there was no run. */
export function ScheduleOutcomeLabel({ outcome }: { readonly outcome: ScheduleOutcome }) {
  const t = useWords(en);
  const { result, skipped } = outcome;
  if (result === 'claimed') return <HealthLabel health="unknown">{t('result.claimed')}</HealthLabel>;
  if (result === 'skipped') {
    return (
      <HealthLabel health={isBadScheduleOutcome(outcome) ? 'attention' : 'unknown'}>
        {t(`result.${skipped ?? 'missed'}`)}
      </HealthLabel>
    );
  }
  return <RunStatusLabel status={result} />;
}
