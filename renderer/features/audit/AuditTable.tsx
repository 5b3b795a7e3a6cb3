// The entries, newest first: when, who, what, where, how it ended.

import type { AuditEntry } from '../../../shared/model/audit.ts';
import { Code } from '../../components/Code.tsx';
import { DataTable } from '../../components/DataTable.tsx';
import { formatDateTime, formatNumber } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { Tag, type ColourTone } from '../../components/Health.tsx';
import en from './en.json';

export interface AuditTableProps {
  readonly entries: readonly AuditEntry[];
  readonly selected: number | undefined;
  readonly onSelect: (number: number) => void;
}

export function AuditTable({ entries, selected, onSelect }: AuditTableProps) {
  const t = useWords(en);
  return (
    <DataTable
      caption={t('entries')}
      rows={entries}
      rowKey={({ hash }) => hash}
      selectedKey={entries.find(({ number }) => number === selected)?.hash}
      columns={[
        { id: 'number', header: t('column.number'), numeric: true, cell: ({ number }) => formatNumber(number) },
        {
          id: 'when',
          header: t('column.when'),
          isRowHeader: true,
          cell: ({ at, number }) => (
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
        { id: 'who', header: t('column.who'), cell: ({ who }) => <bdi>{who}</bdi> },
        {
          id: 'what',
          header: t('column.what'),
          cell: ({ action, subject }) => (
            <span className="stack items-start">
              <Code>{action}</Code>
              <bdi className="small">{subject}</bdi>
            </span>
          ),
        },
        { id: 'where', header: t('column.where'), cell: ({ target }) => target !== '' && <Code>{target}</Code> },
        {
          id: 'why',
          header: t('column.why'),
          cell: ({ why }) => <bdi className="line-clamp-2 max-w-[34ch]">{why}</bdi>,
        },
        { id: 'result', header: t('column.result'), cell: ({ result }) => <AuditResultTag result={result} /> },
      ]}
    />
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
