// One sentence for each action, the newest first, with its reason and its result.

import { auditEntryKey, type AuditEntry } from '../../../shared/model/audit.ts';
import { DataTable } from '../../components/DataTable.tsx';
import { formatDateTime } from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import { Tag, type ColourTone } from '../../components/Health.tsx';
import en from './en.json';
import { useRunbook } from '../../stores/runbooks-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import type { LoggedAction } from '../../../shared/views/audit/actions.ts';
import {
  auditChoices,
  auditResult,
  auditSentence,
  joinAuditChoices,
  type AuditWords,
} from '../../../shared/views/audit/sentences.ts';
import { useViewWords } from '../../views/view-words.ts';

export interface AuditTableProps {
  readonly actions: readonly LoggedAction[];
  readonly selected: string | undefined;
  readonly onSelect: (key: string) => void;
}

export function AuditTable({ actions, selected, onSelect }: AuditTableProps) {
  const t = useWords(en);
  return (
    <DataTable
      caption={t('entries')}
      rows={actions}
      rowKey={({ entry }) => auditEntryKey(entry)}
      selectedKey={selected}
      columns={[
        {
          id: 'when',
          header: t('column.when'),
          isRowHeader: true,
          cell: ({ entry, entry: { at, number } }) => (
            <button
              type="button"
              className="px-0 py-2 border-0 bg-transparent font-medium whitespace-nowrap cursor-pointer hover:underline"
              aria-pressed={auditEntryKey(entry) === selected}
              aria-label={`${formatDateTime(Date.parse(at))}, ${t('column.show', { number })}`}
              onClick={() => onSelect(auditEntryKey(entry))}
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

const TONES: Readonly<Record<string, ColourTone>> = {
  started: 'plain',
  cancelled: 'plain',
  stopped: 'plain',
  done: 'healthy',
  incomplete: 'attention',
  failed: 'critical',
  blocked: 'attention',
  denied: 'attention',
  conflict: 'attention',
  interrupted: 'attention',
};

export function useAuditWords(subject: string): AuditWords {
  const sayView = useViewWords();
  return {
    runbook: useRunbook(subject),
    say: (text, runbook) => (runbook ? sayText(text, runbook.texts) : sayView(text)),
  };
}

export function useConnectionName(id: string): string {
  const profile = useStream('profiles.watch', {}, ({ data }) => data?.profiles[id]?.profile);
  return profile ? profileDisplayName(profile) : id;
}

function Sentence({ entry }: { readonly entry: AuditEntry }) {
  const words = useAuditWords(entry.subject);
  return (
    <span className="stack items-start whitespace-normal wrap-anywhere">
      <span>{auditSentence(entry, useConnectionName(entry.target), words)}</span>
      <span className="small line-clamp-2">{joinAuditChoices(auditChoices(entry, words))}</span>
      {entry.why !== '' && <bdi className="small line-clamp-2 italic">{entry.why}</bdi>}
    </span>
  );
}

export function AuditResultTag({ result }: { readonly result: string }) {
  const say = useViewWords();
  return <Tag tone={TONES[result.split(':', 1)[0]!] ?? 'critical'}>{auditResult(result, (text) => say(text))}</Tag>;
}
