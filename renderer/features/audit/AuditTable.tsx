// One sentence for each action, the newest first, with its reason and its result.

import type { AuditEntry } from '../../../shared/model/audit.ts';
import { DataTable } from '../../components/DataTable.tsx';
import { formatDateTime } from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import { Tag, type ColourTone } from '../../components/Health.tsx';
import en from './en.json';
import { useRunbook } from '../../stores/runbooks-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import type { LoggedAction } from './actions.ts';

export interface AuditTableProps {
  readonly actions: readonly LoggedAction[];
  readonly selected: number | undefined;
  readonly onSelect: (number: number) => void;
}

export function AuditTable({ actions, selected, onSelect }: AuditTableProps) {
  const t = useWords(en);
  return (
    <DataTable
      caption={t('entries')}
      rows={actions}
      rowKey={({ entry }) => entry.hash}
      selectedKey={actions.find(({ entry }) => entry.number === selected)?.entry.hash}
      columns={[
        {
          id: 'when',
          header: t('column.when'),
          isRowHeader: true,
          cell: ({ entry: { at, number } }) => (
            <button
              type="button"
              className="px-0 py-2 border-0 bg-transparent font-medium whitespace-nowrap cursor-pointer hover:underline"
              aria-pressed={number === selected}
              aria-label={`${formatDateTime(Date.parse(at))}, ${t('column.show', { number })}`}
              onClick={() => onSelect(number)}
            >
              {formatDateTime(Date.parse(at))}
            </button>
          ),
        },
        { id: 'what', header: t('column.what'), cell: ({ entry }) => <Sentence entry={entry} /> },
        { id: 'result', header: t('column.result'), cell: ({ result }) => <AuditResultTag result={result} /> },
      ]}
    />
  );
}

/** An action of a later release has no sentence, and is shown as the log names it. */
function Sentence({ entry: { action, who, target, subject, why } }: { readonly entry: AuditEntry }) {
  const t = useWords(en);
  const profile = useStream('profiles.watch', {}, ({ data }) => data?.profiles[target]?.profile);
  const runbook = useRunbook(subject);
  const values = {
    who,
    action,
    connection: profile ? profileDisplayName(profile) : target,
    subject: runbook ? sayText({ key: 'title' }, runbook.texts) : subject,
  };
  const key = `did.${action}`;
  return (
    <span className="stack items-start">
      <span>{t(Object.hasOwn(en, key) ? (key as 'did.other') : 'did.other', values)}</span>
      {why !== '' && <bdi className="small line-clamp-2">{why}</bdi>}
    </span>
  );
}

const KNOWN = [
  'started',
  'done',
  'incomplete',
  'failed',
  'blocked',
  'cancelled',
  'stopped',
  'denied',
  'conflict',
  'interrupted',
] as const;

const TONES: Readonly<Partial<Record<(typeof KNOWN)[number], ColourTone>>> = {
  done: 'healthy',
  incomplete: 'attention',
  failed: 'critical',
  blocked: 'attention',
  denied: 'attention',
  conflict: 'attention',
  interrupted: 'attention',
};

/** How it ended, as a word on a ground. Results are the log's own words; what is not known here is shown as it stands. */
export function AuditResultTag({ result }: { readonly result: string }) {
  const t = useWords(en);
  const [first = ''] = result.split(':', 1);
  const known = KNOWN.find((each) => each === first);
  const rest = result.slice(first.length);
  return (
    <Tag tone={known ? (TONES[known] ?? 'plain') : 'critical'}>{known ? t(`result.${known}`) + rest : result}</Tag>
  );
}
