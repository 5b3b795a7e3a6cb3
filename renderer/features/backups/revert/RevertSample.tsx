// In the plan of a revert: what it would do now, in counts and in a sample.

import { useState } from 'react';
import en from './en.json';
import type { RevertPreview } from '../../../../shared/model/revert.ts';
import type { Plan } from '../../../../shared/model/run.ts';
import { revertFacts, revertNotes } from '../../../../shared/timeline/revert-view.ts';
import { Button } from '../../../components/Button.tsx';
import { SegmentedControl } from '../../../components/Field.tsx';
import { Disclosure, Panel } from '../../../components/Screen.tsx';
import { ErrorNote } from '../../../components/States.tsx';
import { ViewMetricTile } from '../../../views/ViewTable.tsx';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { BackupPreviewProgress, useBackupPreview } from '../timeline/BackupPreviewProgress.tsx';
import { RevertValuesTable, downloadRevertCsv } from './RevertValuesTable.tsx';
import { useRevertRequest } from './RevertLedger.tsx';

export function RevertSample({ plan }: { readonly plan: Plan }) {
  const t = useWords(en);
  const { state, error, retry } = useBackupPreview('timeline.revert', useRevertRequest(plan));
  if (state?.result)
    return (
      // Side by side the plan fits the window. An unfolded table needs the whole width.
      <div className="grid grid-cols-[repeat(auto-fit,minmax(min(420px,100%),1fr))] gap-14 has-[details[open]]:grid-cols-1">
        {state.result.map((preview) => (
          <OfDatabase key={preview.database} preview={preview} />
        ))}
      </div>
    );
  return (
    <Panel title={t('sample.pending')}>
      {error && <ErrorNote error={error} onRetry={retry} />}
      <output className="stack gap-6">
        <BackupPreviewProgress state={state} />
      </output>
    </Panel>
  );
}

function OfDatabase({ preview }: { readonly preview: RevertPreview }) {
  const t = useWords(en);
  const say = useViewWords();
  const [shown, setShown] = useState<'sample' | 'conflicts'>('sample');
  const title = t('sample.title', { database: say(`timeline.${preview.database}`) });
  const facts = revertFacts(preview);
  // Counts that call for no decision are folded with the sample.
  const folded = facts.filter(({ tone }) => tone === undefined && preview.sample.length > 0);
  const tiles = (some: typeof facts) => (
    <div className="flex flex-wrap items-end gap-x-44 gap-y-10 [--size-figure:24px]">
      {some.map((fact) => (
        <ViewMetricTile key={fact.title.key} fact={fact} />
      ))}
    </div>
  );
  return (
    <Panel title={title}>
      <div className="stack gap-12">
        {tiles(facts.filter((fact) => !folded.includes(fact)))}
        {revertNotes(preview).map((note, index) => (
          <p key={index}>{say(note)}</p>
        ))}
        {preview.sample.length > 0 && (
          <Disclosure summary={t('sample.values')}>
            {tiles(folded)}
            <div className="row justify-end gap-8">
              {preview.conflicts.length > 0 && (
                <SegmentedControl
                  label={t('sample.rows')}
                  value={shown}
                  onChange={setShown}
                  choices={(['sample', 'conflicts'] as const).map((value) => ({ value, label: t(`sample.${value}`) }))}
                />
              )}
              <Button onPress={() => downloadRevertCsv(preview[shown], `revert-${shown}.csv`)}>
                {t('sample.save', { rows: preview[shown].length })}
              </Button>
            </div>
            <RevertValuesTable caption={t(`sample.${shown}`)} rows={preview[shown]} />
          </Disclosure>
        )}
      </div>
    </Panel>
  );
}
