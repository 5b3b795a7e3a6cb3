// What can be restored: the timeline of both databases, the RPO, the restore time, and whether the newest backup is proven.

import { memo, useState } from 'react';
import { sortBackupsNewestFirst, type BackupsState } from '../../../../shared/model/backup.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { backupFacts, rpoFacts } from '../../../../shared/views/backups.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { Skeleton } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { useNow } from '../../../stores/now-store.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { fittedHistoryLengthMs } from '../../../views/fitted-length.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { ViewCell, ViewMetricTile } from '../../../views/ViewTable.tsx';
import { formatExactTime } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import { BackupReliabilityLine } from '../../backups/BackupReliabilityLine.tsx';
import { RtoLine } from '../../backups/timeline/Rto.tsx';
import { BackupTimelineChart } from '../../backups/timeline/BackupTimelineChart.tsx';
import { useBackupTimeline } from '../../backups/timeline/use-timeline.ts';
import { OverviewAreaPanel } from './OverviewAreaPanel.tsx';
import en from '../en.json';
import { backupsOfDeployment } from '../../../../shared/backups/stores/own-sets.ts';

export function BackupOverviewPanel({ fleet }: { readonly fleet: FleetState }) {
  const t = useWords(en);
  const say = useViewWords();
  const state = useStream('backups.watch', { profileId: fleet.profile.id }, ({ data }) => data);
  const rpos = rpoFacts(fleet.backups).map((fact, index) => (
    <span key={index}>
      {index > 0 && ' · '}
      {say(fact.title)}: <ViewCell cell={fact.value === null && fact.missing ? { value: fact.missing } : fact} />
    </span>
  ));
  const hasStore = fleet.backups !== null || fleet.trouble.backup !== null;
  return (
    <OverviewAreaPanel
      fleet={fleet}
      area="backup"
      aside={
        fleet.backups?.running ? t('backup.running') : rpos.length > 0 ? rpos : hasStore && t('backup.notContinuous')
      }
    >
      {!hasStore && <p className="text-muted">{t('backup.noStore')}</p>}
      {hasStore && (state ? <Recovery state={state} /> : <Skeleton lines={3} height={30} />)}
    </OverviewAreaPanel>
  );
}

const Recovery = memo(function Recovery({ state }: { readonly state: BackupsState }) {
  const t = useWords(en);
  const nowMs = useNow();
  const sets = sortBackupsNewestFirst(backupsOfDeployment(state));
  const startsMs = sets.map(({ startedMs }) => startedMs);
  const timeline = useBackupTimeline(fittedHistoryLengthMs(startsMs, nowMs));
  const [chosenMs, setChosenMs] = useState<number>();
  const facts = backupFacts(state, nowMs);
  return (
    <>
      {timeline !== undefined && timeline.lanes.length > 0 ? (
        <div className="[&_svg]:h-[clamp(34px,calc((100vh-690px)/6),110px)]!">
          <Chart timeline={timeline} isOfPast={false} chosenMs={chosenMs} onChoose={setChosenMs} />
        </div>
      ) : (
        <div className="grid grid-cols-4 gap-14 [--size-figure:24px]">
          {[facts.last, facts.lastProven, facts.size, facts.free].map((fact) => (
            <ViewMetricTile key={fact.title.key} fact={fact} />
          ))}
        </div>
      )}
      <div className="row gap-12 mt-auto pt-8 border-t border-line">
        <p className="flex-1 min-w-0">
          <BackupReliabilityLine state={state} /> {sets.length > 0 && <RtoLine />}
        </p>
        {chosenMs !== undefined && (
          <ButtonLink
            kind="primary"
            href={href('runbooks', 'backup.restore', { until: new Date(chosenMs).toISOString() })}
          >
            {t('backup.restoreTo', { time: formatExactTime(chosenMs) })}
          </ButtonLink>
        )}
      </div>
    </>
  );
});

const Chart = memo(BackupTimelineChart);
