// The sets, newest first: when, how large, what is inside, whether it was checked, and what can be done with it.

import type { BackupSet } from '../../../../shared/model/backup.ts';
import type { StoreRetention } from '../../../../shared/backups/retention.ts';
import { BACKUP_COLUMNS, backupTableRows, backupStatusSummary } from '../../../../shared/views/backups.ts';
import { Code } from '../../../components/Code.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { href } from '../../../route.ts';
import { useNow } from '../../../stores/now-store.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { ViewTable } from '../../../views/ViewTable.tsx';
import { formatTimeOrDateTime } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import en from '../en.json';
import styles from './BackupTable.module.css';

export interface BackupTableProps {
  readonly sets: readonly BackupSet[];
  readonly retention: readonly StoreRetention[];
  readonly selectedId: string | undefined;
  readonly onSelect: (id: string) => void;
  readonly showsIds?: boolean;
}

export function BackupTable({ sets, retention, selectedId, onSelect, showsIds = false }: BackupTableProps) {
  const t = useWords(en);
  return (
    <ViewTable
      title="backup.sets"
      rows={backupTableRows(sets, retention, useNow())}
      rowKey={({ id }) => id}
      selectedKey={selectedId}
      columns={BACKUP_COLUMNS}
      around={{
        startedMs: ({ id, startedMs }, started) => (
          <button
            type="button"
            className={styles.select}
            aria-label={t('sets.show', { when: formatTimeOrDateTime(startedMs) })}
            aria-pressed={id === selectedId}
            onClick={() => onSelect(id)}
          >
            {showsIds ? <Code>{id}</Code> : started}
          </button>
        ),
        trust: (set) => <BackupStatusLabel set={set} />,
      }}
      actions={{
        title: t('sets.actions'),
        of: ({ id: set }) => (
          <span className={styles.actions}>
            <a href={href('runbooks', 'backup.verify', { set })}>{t('sets.verify')}</a>
            <a href={href('runbooks', 'backup.drill', { set })}>{t('sets.drill')}</a>
            <a href={href('runbooks', 'backup.restore', { set })}>{t('sets.restore')}</a>
          </span>
        ),
      }}
    />
  );
}

/** What can be said of a set, in the one health grammar. */
export function BackupStatusLabel({ set }: { readonly set: BackupSet }) {
  const say = useViewWords();
  const { health, words } = backupStatusSummary(set);
  return <HealthLabel health={health}>{words.map(say).join(' · ')}</HealthLabel>;
}
