// Shard by shard: how many slots and keys it holds. Pointing at a row shows the shard alone on the map.

import type { FleetState } from '../../../shared/model/fleet.ts';
import { LegendSwatch } from '../../components/Health.tsx';
import { SLOT_OWNER_TABLE_COLUMNS, slotOwnerRows } from '../../../shared/views/slots.ts';
import { shardColour } from '../../charts/shard-colour.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import styles from './SlotOwnersTable.module.css';

export interface SlotOwnersTableProps {
  readonly fleet: FleetState;
  readonly onPoint: (shardIndex: number | null) => void;
}

export function SlotOwnersTable({ fleet, onPoint }: SlotOwnersTableProps) {
  const t = useWords(en);
  return (
    <ViewTable
      title="slots.owners"
      columns={SLOT_OWNER_TABLE_COLUMNS}
      rows={slotOwnerRows(fleet)}
      rowKey={({ shard }) => shard?.primary.id ?? 'nobody'}
      around={{
        owner: ({ shard }, owner) => {
          if (shard === null) return <LegendSwatch colour="var(--line)">{owner}</LegendSwatch>;
          const point = (): void => onPoint(shard.index);
          const leave = (): void => onPoint(null);
          return (
            <button
              type="button"
              className={styles.owner}
              onPointerEnter={point}
              onPointerLeave={leave}
              onFocus={point}
              onBlur={leave}
            >
              <LegendSwatch colour={shardColour(shard.index)}>
                <span className={styles.number}>{shard.index + 1}</span>
                {owner}
              </LegendSwatch>
              <span className="visually-hidden">{t('highlight')}</span>
            </button>
          );
        },
      }}
    />
  );
}
