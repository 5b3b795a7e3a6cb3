// Declares an incident: a sentence and a severity are enough; everything else can be written later.

import { useState } from 'react';
import {
  INCIDENT_SEVERITIES,
  type IncidentSeverity,
  type IncidentSummary,
} from '../../../shared/model/alerting/incident.ts';
import { ConfirmActionDialog, ReasonDialog } from '../../components/Dialog.tsx';
import { SelectField, TextField } from '../../components/Field.tsx';
import { sayText, useWords } from '../../words/words.ts';
import { call } from '../../rpc/connection.ts';
import { goTo } from '../../route.ts';
import { useFleet, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { Tag, type ColourTone } from '../../components/Health.tsx';
import { profileDisplayName } from '../profiles/profile-name.ts';
import en from './en.json';

export function DeclareIncidentDialog({ onClose }: { readonly onClose: () => void }) {
  const t = useWords(en);
  const profile = useSelectedProfileRow()?.profile;
  const worst = useFleet(({ data }) =>
    Object.values(data?.problems ?? {})
      .filter(({ health }) => health === 'critical')
      .sort((a, b) => a.sinceMs - b.sinceMs)
      .at(0),
  );
  const [title, setTitle] = useState(worst === undefined ? '' : sayText(worst.title));
  const [severity, setSeverity] = useState<IncidentSeverity>(worst === undefined ? 'SEV3' : 'SEV2');
  const [impact, setImpact] = useState('');
  if (profile === undefined) return null;
  const declare = async (): Promise<void> => {
    const { incidentId } = await call('incidents.open', { profileId: profile.id, title, severity, impact });
    goTo('incidents', incidentId);
  };
  return (
    <ConfirmActionDialog
      title={t('declare.title', { name: profileDisplayName(profile) })}
      action={t('declare.confirm')}
      isReady={title.trim() !== ''}
      keepOpen={impact !== ''}
      onClose={onClose}
      onAct={declare}
    >
      <p className="text-muted">{t('declare.text', { name: profileDisplayName(profile) })}</p>
      <TextField
        label={t('declare.name')}
        help={t('declare.nameHelp')}
        value={title}
        onChange={setTitle}
        isRequired
        autoFocus
      />
      <SelectField
        label={t('declare.severity')}
        value={severity}
        onChange={(value) => setSeverity(value as IncidentSeverity)}
        choices={severityChoices()}
      />
      <TextField
        label={t('declare.impact')}
        help={t('declare.impactHelp')}
        value={impact}
        onChange={setImpact}
        rows={3}
      />
    </ConfirmActionDialog>
  );
}

export function severityChoices(): {
  readonly value: IncidentSeverity;
  readonly label: string;
  readonly description: string;
}[] {
  return INCIDENT_SEVERITIES.map((value) => ({
    value,
    label: value,
    description: sayText({ key: `incident.severity.${value}` }),
  }));
}

interface EndDialogProps {
  readonly incidentId: string;
  readonly onClose: () => void;
}

/** Closing an incident, and opening it again with a reason. */
export function CloseIncidentDialog({ incidentId, onClose }: EndDialogProps) {
  const t = useWords(en);
  return (
    <ConfirmActionDialog
      title={t('closeTitle')}
      action={t('close')}
      isQuestion
      onClose={onClose}
      onAct={() => call('incidents.close', { incidentId })}
    >
      <p>{t('closeText')}</p>
    </ConfirmActionDialog>
  );
}

export function ReopenIncidentDialog({ incidentId, onClose }: EndDialogProps) {
  const t = useWords(en);
  return (
    <ReasonDialog
      title={t('reopen')}
      action={t('reopen')}
      label={t('reopenReason')}
      onClose={onClose}
      onReason={(reason) => call('incidents.reopen', { incidentId, reason })}
    />
  );
}

// The severity as a small word; a closed incident has no colour any more.

const TONES: Readonly<Record<IncidentSeverity, ColourTone>> = {
  SEV1: 'critical',
  SEV2: 'critical',
  SEV3: 'attention',
  SEV4: 'information',
};

export function SeverityTag({ incident }: { readonly incident: Pick<IncidentSummary, 'severity' | 'closedMs'> }) {
  const { severity, closedMs } = incident;
  return (
    <span title={sayText({ key: `incident.severity.${severity}` })}>
      <Tag tone={closedMs === null ? TONES[severity] : 'plain'}>{severity}</Tag>
    </span>
  );
}
