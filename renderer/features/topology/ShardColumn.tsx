// One shard from top to bottom: its slots, its primary, its replicas.

import { memo, useEffect, useState } from 'react';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { slotServingStatus, type RedisNode, type Shard } from '../../../shared/model/redis.ts';
import { memoiseByObject } from '../../../shared/once-per.ts';
import { countSlots, formatSlotRanges } from '../../../shared/slots.ts';
import { shardColour } from '../../charts/shard-colour.ts';
import { Code } from '../../components/Code.tsx';
import { useWords } from '../../words/words.ts';
import { NodeCard } from './NodeCard.tsx';
import { lacksMajority, migratingSlotSummary, replicationLink } from './node-facts.ts';
import { ReplicationTree } from './ReplicationTree.tsx';
import en from './en.json';
import styles from './ShardColumn.module.css';

/** More ranges than this are counted, not listed. */
const LISTED_RANGES = 2;
const FLOW_MS = 4000;

export interface ShardColumnProps {
  readonly fleet: FleetState;
  readonly shard: Shard;
  /** All of the cluster. */
  readonly shards: readonly Shard[];
  readonly selected: string | undefined;
  readonly isPortEnough: boolean;
  readonly compact: boolean;
  /** How busy each part of its slots is, 0–1. Absent: the servers do not tell. */
  readonly traffic?: readonly number[] | undefined;
}

export function ShardColumn({ fleet, shard, shards, selected, isPortEnough, compact, traffic }: ShardColumnProps) {
  const cardOf = (node: RedisNode) => (
    <NodeCard
      key={node.id}
      node={node}
      figures={fleet.redisFigures[node.id]}
      isMajorityLost={lacksMajority(fleet.redis)}
      shard={shard.index}
      isSelected={selected === node.id}
      isPortEnough={isPortEnough}
      compact={compact}
    />
  );
  return (
    <>
      {fleet.redis?.mode !== 'standalone' && (
        <ShardSlots
          key={shard.primary.id}
          index={shard.index}
          primary={shard.primary}
          mostSlots={mostSlotsOf(shards)}
          movesTo={migratingSlotSummary(shard, shards).to}
          traffic={traffic}
        />
      )}
      <ReplicationTree
        primary={cardOf(shard.primary)}
        abreast={shards.length === 1 ? 3 : 1}
        followers={shard.replicas.map((replica) => ({
          key: replica.id,
          link: replicationLink(replica, fleet.redisFigures[replica.id]),
          card: cardOf(replica),
        }))}
      />
    </>
  );
}

const mostSlotsOf = memoiseByObject((shards: readonly Shard[]) =>
  shards.reduce((most, { primary }) => Math.max(most, countSlots(primary.ranges)), 1),
);

interface ShardSlotsProps extends Pick<ShardColumnProps, 'traffic'> {
  readonly index: number;
  readonly primary: RedisNode;
  /** Of the largest shard, whose bar is full. */
  readonly mostSlots: number;
  /** Index of the shard that gets slots of it now. */
  readonly movesTo: number | null;
}

/** The bar is as long as the shard's share of the slots, so in a reshard one shrinks while another grows. */
const ShardSlots = memo(function ShardSlots({ index, primary, mostSlots, movesTo, traffic }: ShardSlotsProps) {
  const t = useWords(en);
  const { ranges, open } = primary;
  const count = countSlots(ranges);
  const migrating = open.filter(({ kind }) => kind === 'migrating').length;
  const flow = open.length === 0 ? undefined : migrating > 0 ? 'out' : 'in';
  const recentFlow = useRecentFlow(count);
  const service = slotServingStatus(primary);
  const words = () => {
    if (count > 0 && service === 'unserved')
      return <span className="text-critical">{t('unserved', { slots: count })}</span>;
    if (flow === 'in') return <span className="text-attention">{t('importing', { count: open.length })}</span>;
    if (flow === 'out') {
      const to = movesTo === null ? '' : t('to', { shard: String(movesTo + 1) });
      return <span className="text-attention">{`${t('migrating', { count: migrating })} ${to}`}</span>;
    }
    if (count === 0) return t('noSlots');
    return ranges.length > LISTED_RANGES ? t('slotCount', { slots: count }) : <Code>{formatSlotRanges(ranges)}</Code>;
  };
  return (
    <>
      <h3 className="row small gap-8 mb-4 font-medium whitespace-nowrap">
        <span className="text-text">{t('shard', { shard: String(index + 1) })}</span>
        <span className="truncate">{words()}</span>
      </h3>
      <div className={styles.track} title={t('slotCount', { slots: count })} aria-hidden>
        <div
          className={styles.slots}
          data-service={service}
          data-flow={flow ?? recentFlow}
          style={{ inlineSize: `${(count / mostSlots) * 100}%`, color: shardColour(index) }}
        >
          {traffic?.map((share, part) => (
            <span key={part} style={{ opacity: share }} />
          ))}
        </div>
      </div>
    </>
  );
});

/** Most readings of a resharding find no open slot, and those of an atomic migration never do. The number of slots shows both. */
function useRecentFlow(count: number): 'in' | 'out' | undefined {
  const [last, setLast] = useState<{ readonly count: number; readonly flow?: 'in' | 'out' }>({ count });
  if (last.count !== count) setLast({ count, flow: count > last.count ? 'in' : 'out' });
  useEffect(() => {
    if (last.flow === undefined) return undefined;
    const timer = setTimeout(() => setLast({ count: last.count }), FLOW_MS);
    return () => clearTimeout(timer);
  }, [last]);
  return last.flow;
}
