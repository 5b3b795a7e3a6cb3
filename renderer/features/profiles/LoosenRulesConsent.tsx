// What loosening a rule of a connection asks for, shown as soon as a change does so: its name, why, and a second person where the
// connection asks for one. The engine decides; this only brings together what it wants to see.

import { useState } from 'react';
import { Download } from 'lucide-react';
import type { RuleLooseningConsent } from '../../../shared/contract/fleet.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { findLoosenedProfileRules, looseningNeedsApproval } from '../../../shared/weakened-rules.ts';
import { Button } from '../../components/Button.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { FormSection, TextField } from '../../components/Field.tsx';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { ChangeApproval } from '../approval/ChangeApproval.tsx';
import { TextFilePicker } from '../approval/TextFilePicker.tsx';
import { downloadDocument } from '../run/save-document.ts';
import en from './en.json';
import approvalEn from '../approval/en.json';

export const EMPTY_LOOSENING_CONSENT: RuleLooseningConsent = { confirmation: '', reason: '', approval: null };

export interface LoosenRulesConsentProps {
  readonly before: Profile | null;
  /** Null: it is removed. Undefined: what is typed is no connection yet. */
  readonly after: Profile | null | undefined;
  readonly consent: RuleLooseningConsent;
  readonly onChange: (consent: RuleLooseningConsent) => void;
}

export function LoosenRulesConsent({ before, after, consent, onChange }: LoosenRulesConsentProps) {
  const t = useWords(en);
  const approval = useWords(approvalEn);
  const [error, setError] = useState<AppError>();
  const stored = useStream('profiles.watch', {}, ({ data }) => data?.profiles);
  if (after === undefined) return null;
  const all = Object.values(stored ?? {}).map((row) => row.profile);
  const loosened = findLoosenedProfileRules({ before, after }, all);
  if (loosened === null) return null;
  const { of, rules } = loosened;
  const { confirmation, reason } = consent;
  const saveRequest = (): void => {
    setError(undefined);
    call('profiles.requestApproval', { id: of.id, profile: after, reason }).then(downloadDocument, (failure: unknown) =>
      setError(toAppError(failure)),
    );
  };
  return (
    <FormSection title={t('loosening.title')}>
      {of.id !== before?.id && <p className="small">{t('loosening.same', { name: of.name })}</p>}
      <p className="small">{rules.map((rule) => t(`loosening.${rule}`)).join(' ')}</p>
      <TextField
        label={t('loosening.typeName', { name: of.name })}
        value={confirmation}
        onChange={(typed) => onChange({ ...consent, confirmation: typed })}
      />
      <TextField
        label={t('loosening.reason')}
        value={reason}
        onChange={(typed) => onChange({ ...consent, reason: typed })}
      />
      {looseningNeedsApproval(of) && (
        <>
          <p className="small">{t(consent.approval === null ? 'loosening.second' : 'loosening.loaded')}</p>
          <div className="row flex-wrap gap-8">
            <ChangeApproval
              key={JSON.stringify(after)}
              profileId={of.id}
              after={after}
              reason={reason}
              onApproval={(text) => onChange({ ...consent, approval: text })}
            />
            <Button onPress={saveRequest}>
              <Download size={14} aria-hidden /> {approval('panel.save')}
            </Button>
            <TextFilePicker
              kind="approval"
              label={approval('panel.load')}
              onText={(text) => onChange({ ...consent, approval: text })}
            />
          </div>
          {error && <ErrorNote error={error} />}
        </>
      )}
    </FormSection>
  );
}
