// On the screen of a revert that has ended: its conflicts, and the way to undo it.

import { useEffect, useState } from 'react';
import { call } from '../../../rpc/connection.ts';
import en from './en.json';
import { AppError } from '../../../../shared/errors.ts';
import type { RevertRow } from '../../../../shared/model/revert.ts';
import type { RunSummary } from '../../../../shared/model/run.ts';
import { readAllRevertConflicts } from '../../../../shared/timeline/revert-view.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { ErrorNote } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { RevertValuesTable, downloadRevertCsv } from './RevertValuesTable.tsx';

export function RevertResult({ run: { id: runId, profileId } }: { readonly run: RunSummary }) {
  const t = useWords(en);
  const say = useViewWords();
  const [rows, setRows] = useState<readonly RevertRow[]>();
  const [error, setError] = useState<AppError>();
  useEffect(
    () => void call('timeline.conflicts', { profileId, runId, page: 1 }).then(setRows, setError),
    [profileId, runId],
  );
  const save = (): void =>
    void readAllRevertConflicts((page) => call('timeline.conflicts', { profileId, runId, page })).then(
      (all) => downloadRevertCsv(all, `conflicts-${runId}.csv`),
      setError,
    );
  const hasConflicts = rows !== undefined && rows.length > 0;
  return (
    <Panel title={t('sample.conflicts')}>
      <div className="stack gap-12">
        <div className="row flex-wrap gap-8">
          <p className="flex-[1_1_240px] text-muted">
            {rows && (hasConflicts ? t('result.text') : say('revert.noConflicts'))}
          </p>
          {hasConflicts && <Button onPress={save}>{t('result.save')}</Button>}
          <ButtonLink href={href('runbooks', 'backup.revert', { undo: runId })}>{t('result.undo')}</ButtonLink>
        </div>
        {error && <ErrorNote error={error} />}
        {hasConflicts && <RevertValuesTable caption={t('result.rows')} rows={rows} />}
      </div>
    </Panel>
  );
}
