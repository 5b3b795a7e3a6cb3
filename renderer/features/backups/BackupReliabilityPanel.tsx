// Says whether one could rely on the newest set, on top of the Backups screen, with the way to prove it anew and how long a proof counts.

import { backupsOfDeployment, isKnownOwn } from '../../../shared/backups/stores/own-sets.ts';
import { sortBackupsNewestFirst, type BackupsState } from '../../../shared/model/backup.ts';
import { DEFAULT_SETTINGS } from '../../../shared/model/settings.ts';
import { describeRestorability } from '../../../shared/views/backups.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { SelectField } from '../../components/Field.tsx';
import { HealthLabel } from '../../components/Health.tsx';
import { href } from '../../route.ts';
import { useNow } from '../../stores/now-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import { saveSettings, useSettings } from '../shell/use-settings.ts';
import en from './en.json';
import styles from './BackupReliabilityPanel.module.css';

const DAYS = [1, 3, 7, 14, 30, 90];

export function BackupReliabilityPanel({ state }: { readonly state: BackupsState }) {
  const t = useWords(en);
  const { proofDays } = useSettings() ?? DEFAULT_SETTINGS;
  const [newest] = sortBackupsNewestFirst(Object.values(state.sets).filter(isKnownOwn));
  const choices = DAYS.includes(proofDays) ? DAYS : [...DAYS, proofDays].sort((a, b) => a - b);
  return (
    <section className={styles.promise} aria-label={t('promise.title')}>
      <p className={styles.sentence}>
        <BackupReliabilityLine state={state} />
      </p>
      <HelpLink task="prove-backup">{t('promise.help')}</HelpLink>
      {newest !== undefined && (
        <>
          <div className={styles.days}>
            <SelectField
              label={t('promise.days')}
              value={String(proofDays)}
              onChange={(days) => saveSettings({ proofDays: Number(days) })}
              choices={choices.map((count) => ({ value: String(count), label: t('promise.forDays', { count }) }))}
            />
          </div>
          <ButtonLink href={href('runbooks', 'backup.drill', { set: newest.id })}>{t('promise.drill')}</ButtonLink>
        </>
      )}
    </section>
  );
}

export function BackupReliabilityLine({ state }: { readonly state: BackupsState }) {
  const say = useViewWords();
  const nowMs = useNow();
  const { proofDays } = useSettings() ?? DEFAULT_SETTINGS;
  const { health, words } = describeRestorability(state, nowMs, proofDays, backupsOfDeployment(state));
  return <HealthLabel health={health}>{words.map(say).join(' ')}</HealthLabel>;
}
