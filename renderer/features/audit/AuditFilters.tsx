// What of the log is shown: words, who, what kind of action, which profile, since when.

import { useState } from 'react';
import type { AuditFilter } from '../../../shared/model/audit.ts';
import { SelectField, TextField } from '../../components/Field.tsx';
import { useWords } from '../../words/words.ts';
import { useStream } from '../../stores/use-stream.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import en from './en.json';

export interface AuditFiltersProps {
  readonly filter: AuditFilter;
  readonly onChange: (filter: AuditFilter) => void;
}

const ACTIONS = ['', 'run.', 'profile.', 'approval.', 'incident.', 'schedule.', 'audit.'] as const;

export function AuditFilters({ filter, onChange }: AuditFiltersProps) {
  const t = useWords(en);
  const profiles = useStream('profiles.watch', {}, ({ data }) => data?.profiles) ?? {};
  const [span, setSpan] = useState<Span>('all');
  const shownSpan = filter.fromMs === null ? 'all' : span;
  return (
    <div
      className="grid grid-cols-[2fr_repeat(4,1fr)] gap-10 @max-[960px]/screen:grid-cols-4 @max-[960px]/screen:first:*:col-span-full"
      role="search"
      aria-label={t('filter.label')}
    >
      <TextField
        label={t('filter.text')}
        value={filter.text}
        onChange={(text) => onChange({ ...filter, text })}
        placeholder={t('filter.textExample')}
      />
      <TextField label={t('filter.who')} value={filter.who} onChange={(who) => onChange({ ...filter, who })} />
      <SelectField
        label={t('filter.action')}
        value={filter.action}
        onChange={(action) => onChange({ ...filter, action })}
        choices={ACTIONS.map((value) => ({
          value,
          label: t(`filter.actions.${value === '' ? 'all' : value.slice(0, -1)}` as 'filter.actions.all'),
        }))}
      />
      <SelectField
        label={t('filter.profile')}
        value={filter.profileId}
        onChange={(profileId) => onChange({ ...filter, profileId })}
        choices={[
          { value: '', label: t('filter.allProfiles') },
          ...Object.values(profiles).map(({ profile }) => ({ value: profile.id, label: profileDisplayName(profile) })),
        ]}
      />
      <SelectField
        label={t('filter.since')}
        value={shownSpan}
        onChange={(value) => {
          const next = SPANS.find((each) => each === value) ?? 'all';
          setSpan(next);
          onChange({ ...filter, fromMs: sinceOf(next, Date.now()) });
        }}
        choices={SPANS.map((value) => ({ value, label: t(`filter.span.${value}`) }))}
      />
    </div>
  );
}

const SPANS = ['all', 'hour', 'day', 'week', 'month'] as const;
type Span = (typeof SPANS)[number];

const HOUR_MS = 3_600_000;
const LENGTH_MS: Readonly<Record<Exclude<Span, 'all'>, number>> = {
  hour: HOUR_MS,
  day: 24 * HOUR_MS,
  week: 7 * 24 * HOUR_MS,
  month: 31 * 24 * HOUR_MS,
};

function sinceOf(span: Span, nowMs: number): number | null {
  return span === 'all' ? null : nowMs - LENGTH_MS[span];
}
