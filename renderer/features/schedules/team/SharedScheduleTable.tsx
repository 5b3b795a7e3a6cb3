// The schedules of other consoles. Only their own machines run and change them, so the table has no controls.

import type { SharedSchedule } from '../../../../shared/model/places/shared-schedule.ts';
import { DataTable } from '../../../components/DataTable.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { useRunbooks } from '../../../stores/runbooks-store.ts';
import { sayText, sayWording, useWords } from '../../../words/words.ts';
import en from '../en.json';

export function SharedScheduleTable({ schedules }: { readonly schedules: readonly SharedSchedule[] }) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const titleOf = (id: string): string => {
    const runbook = runbooks.find((each) => each.id === id);
    return runbook === undefined ? id : sayText({ key: 'title' }, runbook.texts);
  };
  return (
    <Panel title={t('shared.title')}>
      <DataTable
        caption={t('shared.title')}
        rows={schedules}
        rowKey={({ console, id }) => `${console.id} ${id}`}
        columns={[
          {
            id: 'name',
            header: t('table.name'),
            isRowHeader: true,
            cell: ({ name, runbookId }) => (
              <>
                <bdi className="font-medium">{name}</bdi>
                {titleOf(runbookId) !== name && <span className="small block font-normal">{titleOf(runbookId)}</span>}
              </>
            ),
          },
          {
            id: 'when',
            header: t('table.when'),
            cell: ({ enabled, inWords, timeZone }) =>
              enabled ? (
                <>
                  {sayWording(inWords)} <bdi className="small">{timeZone}</bdi>
                </>
              ) : (
                <span className="text-muted">{t('table.off')}</span>
              ),
          },
          { id: 'operator', header: t('shared.operator'), cell: ({ console }) => <bdi>{console.operator}</bdi> },
          { id: 'machine', header: t('shared.machine'), cell: ({ console }) => <bdi>{console.machine}</bdi> },
        ]}
      />
    </Panel>
  );
}
