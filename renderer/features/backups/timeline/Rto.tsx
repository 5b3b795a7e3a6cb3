// How long a restore of the last saved state would take, and the RTO that continuous backup is to keep.

import { useState } from 'react';
import type { RtoStatus } from '../../../../shared/model/continuous.ts';
import { rtoView } from '../../../../shared/views/backups.ts';
import { SelectField } from '../../../components/Field.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { ErrorNote, type DisplayableError } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { usePolledQuery } from '../../../stores/use-asked-again.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

const PERIOD_MS = 30_000;
const CHOICES_MS = [1, 5, 15, 30, 60, 120, 240, 480, 1440].map((minutes) => minutes * 60_000);

function useRto(changes = 0): RtoStatus | undefined {
  const profileId = useShownProfileId();
  const read = (signal: AbortSignal) => call('continuous.rto', { profileId }, { signal });
  return usePolledQuery(profileId, String(changes), read, PERIOD_MS);
}

/** `ifMissed`: only while the RTO is not kept. */
export function RtoLine({ ifMissed = false }: { readonly ifMissed?: boolean }) {
  const rto = useRto();
  return rto && (!ifMissed || rtoView(rto).health === 'attention') && <RtoWords rto={rto} />;
}

function RtoWords({ rto }: { readonly rto: RtoStatus }) {
  const say = useViewWords();
  const { health, words } = rtoView(rto);
  return health ? <HealthLabel health={health}>{say(words)}</HealthLabel> : <span>{say(words)}</span>;
}

export function RtoSetting() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const [changes, setChanges] = useState(0);
  const [refusal, setRefusal] = useState<DisplayableError | null>(null);
  const rto = useRto(changes);
  const set = (chosen: string): void => {
    setRefusal(null);
    const objectiveMs = Number(chosen) || null;
    call('continuous.setRto', { profileId, objectiveMs }).then(() => setChanges((count) => count + 1), setRefusal);
  };
  const chosenMs = rto?.objectiveMs ?? 0;
  const choices = [...new Set([0, chosenMs, ...CHOICES_MS])]
    .sort((a, b) => a - b)
    .map((ms) => ({ value: String(ms), label: ms === 0 ? t('rto.none') : t('rto.choice', { ms }) }));
  return (
    <>
      <div className="flex flex-wrap items-end gap-x-20 gap-y-6">
        <div className="w-240">
          <SelectField label={t('rto')} value={String(chosenMs)} choices={choices} onChange={set} />
        </div>
        {rto && (
          <p className="pb-6">
            <RtoWords rto={rto} />
          </p>
        )}
      </div>
      {refusal && <ErrorNote error={refusal} />}
    </>
  );
}
