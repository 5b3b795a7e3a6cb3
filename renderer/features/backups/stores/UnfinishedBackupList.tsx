// What a store holds that is no set: when it was begun, how far it came, why it stopped, and the ways out of it.

import type { BackupStoreState, UnfinishedBackupInfo } from '../../../../shared/model/backup.ts';
import { unfinishedBackupTexts } from '../../../../shared/views/backups.ts';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { href } from '../../../route.ts';
import { useRunningBackup } from '../RunningBackup.tsx';
import en from '../en.json';
import styles from './UnfinishedBackupList.module.css';

export interface UnfinishedBackupListProps {
  readonly store: BackupStoreState;
  readonly onRemove: (name: string) => void;
}

/** Nothing where all is finished. */
export function UnfinishedBackupList({ store, onRemove }: UnfinishedBackupListProps) {
  const t = useWords(en);
  const isWriting = useRunningBackup() !== undefined;
  if (store.unfinished.length === 0) return null;
  return (
    <div className={styles.unfinished}>
      <HealthLabel health="attention">{t('unfinished.title', { count: store.unfinished.length })}</HealthLabel>
      <p className={styles.muted}>{t(isWriting ? 'remove.running' : 'unfinished.text')}</p>
      <ul className={styles.sets}>
        {store.unfinished.map((unfinished) => (
          <li key={unfinished.name} className={styles.set}>
            <Code className={styles.name!}>{unfinished.name}</Code>
            <Facts unfinished={unfinished} />
            <div className={styles.actions}>
              {unfinished.goesOnBy !== null && !isWriting && (
                <ButtonLink href={wayOn(unfinished, store.id)}>{t('unfinished.resume')}</ButtonLink>
              )}
              <Button kind="quiet" isDisabled={isWriting} onPress={() => onRemove(unfinished.name)}>
                {t('unfinished.remove')}
              </Button>
              {unfinished.stopped && (
                <a className={styles.link} href={href('runs', unfinished.stopped.runId)}>
                  {t('unfinished.run')}
                </a>
              )}
            </div>
          </li>
        ))}
      </ul>
    </div>
  );
}

function Facts({ unfinished }: { readonly unfinished: UnfinishedBackupInfo }) {
  const say = useViewWords();
  const { facts, stopped, reason } = unfinishedBackupTexts(unfinished);
  return (
    <>
      <p className={styles.muted}>{facts.map(say).join(' · ')}</p>
      {stopped && (
        <div className={styles.why}>
          <p>{say(stopped)}</p>
          <p dir="auto">{typeof reason === 'string' ? reason : reason && say(reason)}</p>
        </div>
      )}
    </>
  );
}

function wayOn({ setId, goesOnBy }: UnfinishedBackupInfo, storeId: string): string {
  return goesOnBy === 'backup.copy'
    ? href('runbooks', 'backup.copy', { set: setId, to: storeId })
    : href('runbooks', 'backup.resume', { set: setId });
}
