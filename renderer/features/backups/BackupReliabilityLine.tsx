// Says whether a restore of the newest backup was tested, and sets how long such a test counts.

import { backupsOfDeployment } from '../../../shared/backups/stores/own-sets.ts';
import type { BackupsState } from '../../../shared/model/backup.ts';
import { DEFAULT_SETTINGS } from '../../../shared/model/settings.ts';
import { describeRestorability } from '../../../shared/views/backups.ts';
import { SelectField } from '../../components/Field.tsx';
import { HealthLabel } from '../../components/Health.tsx';
import { useNow } from '../../stores/now-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import { saveSettings, useSettings } from '../shell/use-settings.ts';
import en from './en.json';

const DAYS = [1, 3, 7, 14, 30, 90];

export function RestoreTestDaysSetting() {
  const t = useWords(en);
  const { proofDays } = useSettings() ?? DEFAULT_SETTINGS;
  const choices = DAYS.includes(proofDays) ? DAYS : [...DAYS, proofDays].sort((a, b) => a - b);
  return (
    <div className="w-240">
      <SelectField
        label={t('promise.days')}
        value={String(proofDays)}
        onChange={(days) => saveSettings({ proofDays: Number(days) })}
        choices={choices.map((count) => ({ value: String(count), label: t('promise.forDays', { count }) }))}
      />
    </div>
  );
}

export function BackupReliabilityLine({ state }: { readonly state: BackupsState }) {
  const say = useViewWords();
  const nowMs = useNow();
  const { proofDays } = useSettings() ?? DEFAULT_SETTINGS;
  const { health, words } = describeRestorability(state, nowMs, proofDays, backupsOfDeployment(state));
  return <HealthLabel health={health}>{words.map(say).join(' ')}</HealthLabel>;
}
