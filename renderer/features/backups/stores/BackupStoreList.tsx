// Where sets lie: free space, what is wrong with a store, and what backups left unfinished there.

import { useState } from 'react';
import { Fold } from '../../../components/Screen.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import type { BackupStoreState } from '../../../../shared/model/backup.ts';
import { isBackupExpired, type StoreRetention } from '../../../../shared/backups/retention.ts';
import { describeBackupStore } from '../../../../shared/views/backups.ts';
import { describeStoreFreshness, describeStoreHole } from '../../../../shared/views/store-freshness.ts';
import { viewText, formatCellValue } from '../../../../shared/views/view.ts';
import { Code } from '../../../components/Code.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { AcceptBackupSizeLink } from '../sets/BackupWarnings.tsx';
import { RemovePartialBackupDialog, type UnfinishedBackupFolder } from './RemovePartialBackupDialog.tsx';
import { UnfinishedBackupList } from './UnfinishedBackupList.tsx';
import en from '../en.json';
import styles from './BackupStoreList.module.css';
import { ButtonLink } from '../../../components/Button.tsx';
import { href } from '../../../route.ts';

export interface BackupStoreListProps {
  readonly stores: readonly BackupStoreState[];
  readonly retention: readonly StoreRetention[];
}

export function BackupStoreList({ stores, retention }: BackupStoreListProps) {
  const t = useWords(en);
  const [removing, setRemoving] = useState<UnfinishedBackupFolder | null>(null);
  const profileId = useShownProfileId();
  const isBehind = useStream('fleet.watch', { profileId }, ({ data }) =>
    data?.backups?.stores?.some(
      ({ state, lost }) => !['fresh', 'waiting', 'empty'].includes(state) || describeStoreHole(lost),
    ),
  );
  const needsLook =
    isBehind === true ||
    stores.some(({ trouble, unfinished }) => trouble !== null || unfinished.length > 0) ||
    retention.some(({ holds }) => holds.length > 0);
  return (
    <Fold title={t('stores.title')} aside={stores.map(({ id }) => id).join(', ')} opens={needsLook}>
      <ul className={styles.stores}>
        {stores.map((store) => (
          <li key={store.id}>
            <Store
              store={store}
              fates={retention.find((each) => each.store === store.id)}
              onRemove={(folder) => setRemoving({ store: store.id, folder })}
            />
          </li>
        ))}
      </ul>
      {removing !== null && <RemovePartialBackupDialog unfinished={removing} onClose={() => setRemoving(null)} />}
      <p>
        <HelpLink task="backup-store" />
      </p>
    </Fold>
  );
}

interface StoreProps {
  readonly store: BackupStoreState;
  readonly fates: StoreRetention | undefined;
  readonly onRemove: (folder: string) => void;
}

function Store({ store, fates, onRemove }: StoreProps) {
  const [t, say] = [useWords(en), useViewWords()];
  const profileId = useShownProfileId();
  const checked = useStream('fleet.watch', { profileId }, ({ data }) =>
    data?.backups?.stores?.find(({ id }) => id === store.id),
  );
  const freshness = checked && !store.failure && describeStoreFreshness(checked);
  const hole = describeStoreHole(checked?.lost);
  return (
    <div className={styles.store}>
      <div className={styles.head}>
        <span className={styles.name}>{store.id}</span>
        <HealthLabel health={store.trouble === null ? 'healthy' : 'critical'}>
          {formatCellValue({ value: describeBackupStore(store) }, say)}
        </HealthLabel>
      </div>
      <Code className={styles.place!}>{store.place}</Code>
      {freshness && <HealthLabel health={freshness.health}>{say(freshness.words)}</HealthLabel>}
      {hole && <HealthLabel health="attention">{say(hole)}</HealthLabel>}
      {store.failure === 'unrecognised' && (
        <div>
          <ButtonLink href={href('runbooks', 'backup.accept-store', { store: store.id })}>
            {t('stores.accept')}
          </ButtonLink>
        </div>
      )}
      {fates && <StoreRule fates={fates} />}
      <UnfinishedBackupList store={store} onRemove={onRemove} />
    </div>
  );
}

const PARTS = ['days', 'count', 'daily', 'weekly', 'monthly', 'yearly'] as const;

/** How long a store keeps its backups, and how many are past their time: with the way to look at them before they go. */
function StoreRule({ fates: { store, rule, fates, holds } }: { readonly fates: StoreRetention }) {
  const t = useWords(en);
  const say = useViewWords();
  const parts = PARTS.flatMap((part) => (rule[part] === undefined ? [] : [t(`keep.${part}`, { number: rule[part] })]));
  const count = fates.filter(isBackupExpired).length;
  return (
    <>
      <p className={styles.muted}>{t('keep.rule', { parts: parts.join(' · ') })}</p>
      {holds[0] && (
        <div className={styles.folder}>
          <HealthLabel health="attention">{say('store.held')}</HealthLabel>
          <AcceptBackupSizeLink setId={holds[0].set.id} />
        </div>
      )}
      {count > 0 && (
        <div className={styles.folder}>
          <span>{say(viewText('store.over', { count }))}</span>
          <ButtonLink href={href('runbooks', 'backup.retain', { store })}>{t('keep.remove')}</ButtonLink>
        </div>
      )}
    </>
  );
}
