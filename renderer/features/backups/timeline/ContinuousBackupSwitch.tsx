// Turns continuous backup on or off, and says for each database how much is not saved yet.

import { useState } from 'react';
import { isRpoLate } from '../../../../shared/backups/rpo.ts';
import type { ContinuousBackupDbStatus } from '../../../../shared/model/continuous.ts';
import { CheckboxField } from '../../../components/Field.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { HelpLink } from '../../../components/HelpLink.tsx';
import { ErrorNote, type DisplayableError } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { usePolledQuery } from '../../../stores/use-asked-again.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { RtoLine } from './Rto.tsx';
import { TIMELINE_POLL_INTERVAL_MS } from './use-timeline.ts';
import en from './en.json';

export function ContinuousBackupSwitch() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const [changes, setChanges] = useState(0);
  const [refusal, setRefusal] = useState<DisplayableError | null>(null);
  const read = (signal: AbortSignal) => call('continuous.status', { profileId }, { signal });
  const status = usePolledQuery(profileId, String(changes), read, TIMELINE_POLL_INTERVAL_MS);
  const set = (enabled: boolean): void => {
    setRefusal(null);
    call('continuous.set', { profileId, enabled }).then(() => setChanges((count) => count + 1), setRefusal);
  };
  const sides = status?.enabled ? status.sides : [];
  return (
    <div className="stack gap-8">
      <div className="row flex-wrap gap-x-20 gap-y-6 min-h-30">
        <CheckboxField
          label={t('continuous')}
          isSelected={status?.enabled ?? false}
          isDisabled={!status}
          onChange={set}
        />
        {sides.map((side) => (
          <Rpo key={side.side} status={side} />
        ))}
        {status?.enabled &&
          status.leftOut.map((side) => (
            <HealthLabel key={side} health="attention">
              {t(`leftOut.${side}`)}
            </HealthLabel>
          ))}
        {status?.enabled === false && <HelpLink task="continuous-backup">{t('continuous.off')}</HelpLink>}
      </div>
      {status?.enabled && <RtoLine ifMissed />}
      {refusal && <ErrorNote error={refusal} />}
      {sides.map(({ side, error }) => error && <ErrorNote key={side} error={error} />)}
    </div>
  );
}

function Rpo({ status: { side, waitsFor, rpoMs, error } }: { readonly status: ContinuousBackupDbStatus }) {
  const t = useWords(en);
  const name = useViewWords()(`timeline.${side}`);
  if (rpoMs === null || waitsFor === 'full-backup')
    return <HealthLabel health="unknown">{t(`rpo.${waitsFor ?? 'unknown'}`, { name })}</HealthLabel>;
  return (
    <HealthLabel health={isRpoLate(rpoMs) || error ? 'attention' : 'healthy'}>
      {t('rpo', { name, rpoMs: Math.ceil(rpoMs / 1000) * 1000 })}
    </HealthLabel>
  );
}
