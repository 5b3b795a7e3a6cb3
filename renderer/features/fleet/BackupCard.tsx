// Backups in one card: how old the last set is, how old the last proof, and what the newest sets are like.

import type { FleetState } from '../../../shared/model/fleet.ts';
import { backupFacts, rpoFacts } from '../../../shared/views/backups.ts';
import { useNow } from '../../stores/now-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import { PromiseLine, useOwnSets } from '../backups/PromisePanel.tsx';
import { stripBars } from '../backups/sets/set-strip.ts';
import { AreaCard, Details, Figures } from './AreaCard.tsx';
import en from './en.json';
import styles from './BackupCard.module.css';

const SHOWN_SETS = 28;

export function BackupCard({ fleet }: { readonly fleet: FleetState }) {
  return (
    <AreaCard fleet={fleet} area="backup">
      {() => <BackupFigures profileId={fleet.profile.id} summary={fleet.backups} />}
    </AreaCard>
  );
}

function BackupFigures({
  profileId,
  summary,
}: {
  readonly profileId: string;
  readonly summary: FleetState['backups'];
}) {
  const t = useWords(en);
  const nowMs = useNow();
  const state = useStream('backups.watch', { profileId }, ({ data }) => data);
  const known = state ?? { sets: {}, stores: {} };
  const own = useOwnSets(known);
  const sets = Object.fromEntries(own.map((set) => [set.id, set]));
  const { last, lastProven, ...details } = backupFacts({ ...known, sets }, nowMs);
  const bars = stripBars(own, SHOWN_SETS);
  return (
    <>
      <Figures facts={[last, lastProven]} />
      {state !== undefined && (
        <p className={styles.promise}>
          <PromiseLine state={state} />
        </p>
      )}
      <p className="visually-hidden">{t('backup.strip', { count: bars.length })}</p>
      <div className={styles.strip} aria-hidden>
        {bars.map(({ id, height, trust }) => (
          <span key={id} className={styles.bar} data-trust={trust} style={{ blockSize: `${height * 100}%` }} />
        ))}
        {summary?.running && <span className={styles.bar} data-trust="running" title={t('backup.running')} />}
      </div>
      <Details
        facts={[...rpoFacts(summary), details.size, details.verified, details.proven, details.total, details.free]}
      />
    </>
  );
}
