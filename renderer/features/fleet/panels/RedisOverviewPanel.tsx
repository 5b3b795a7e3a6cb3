// Redis on the Overview: every shard, or of a large cluster the exceptions; and its figures as a cache.

import { memo, useMemo } from 'react';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import type { Shard } from '../../../../shared/model/redis.ts';
import { SLOT_COUNT } from '../../../../shared/slots.ts';
import { redisFacts } from '../../../../shared/views/fleet.ts';
import { rowsOfTable } from '../../../../shared/wire/table.ts';
import { href } from '../../../route.ts';
import { ViewCell } from '../../../views/ViewTable.tsx';
import { useViewWords } from '../../../views/view-words.ts';
import { useWords } from '../../../words/words.ts';
import { useSlotWeights } from '../../slots/use-slot-weights.ts';
import { SentinelCards } from '../../topology/SentinelCards.tsx';
import { ShardColumn } from '../../topology/ShardColumn.tsx';
import { NodesWithoutShard, useShardLayout, type ShardRowsProps } from '../../topology/ShardRows.tsx';
import { OverviewAreaPanel } from './OverviewAreaPanel.tsx';
import { unhealthyShards, healthOfShard, slotTrafficByShard } from './shard-picture.ts';
import { LAG_CHART_MIN_SCALE_MS, MetricTrend, TREND_GRID_CLASSES } from './MetricTrend.tsx';
import en from '../en.json';
import { SplitSides } from '../../topology/SplitSides.tsx';

/** So many shards stand side by side with full cards. */
const ABREAST = 4;
/** Up to so many shards and nodes are all drawn. */
const MOST_SHARDS = 12;
const MOST_NODES = 36;
const COLOUR = 'var(--shard-1)';

export function RedisOverviewPanel(props: ShardRowsProps) {
  const t = useWords(en);
  const say = useViewWords();
  const { fleet } = props;
  const { redis } = fleet;
  const { shards, strays } = useShardLayout(fleet.redisNodes);
  const nodes = rowsOfTable(fleet.redisNodes).length;
  const isLarge = shards.length > MOST_SHARDS || (nodes > MOST_NODES && shards.length > ABREAST);
  const exceptions = useMemo(() => (isLarge ? unhealthyShards(shards) : []), [isLarge, shards]);
  const shown = isLarge ? exceptions.slice(0, ABREAST - 1) : shards;
  const traffic = useTraffic(redis, isLarge ? null : shards);
  const compact = shown.length > ABREAST || shown.some(({ replicas }) => replicas.length > 1 && shards.length > 1);
  const { hitRate, ops, memory, evicted, lag, failover, maxMemoryBytes } = redisFacts(fleet);
  const aside =
    redis?.mode === 'cluster' ? (
      <>
        <span className={redis.slotsCovered < SLOT_COUNT ? 'font-semibold text-critical' : ''}>
          {t('redis.slots', { served: redis.slotsCovered, all: SLOT_COUNT })}
        </span>
        {` · ${say(failover.title)}: `}
        <ViewCell cell={failover} />
        {traffic && ` · ${t('redis.traffic')}`}
      </>
    ) : (
      redis?.version
    );
  const cache = (figure: string, scale = 1) =>
    ({ screen: 'cache', colour: COLOUR, line: { chart: 'cache-cluster', figure, scale } }) as const;
  return (
    <OverviewAreaPanel fleet={fleet} area="redis" aside={aside}>
      {redis && (
        <>
          {isLarge && <ShardCells shards={shards} exceptions={exceptions.length} shown={shown.length} />}
          <div>
            <SplitSides {...redis} />
            <ul
              className={`grid gap-x-10 gap-y-12 ${isLarge ? 'grid-cols-3' : 'grid-cols-[repeat(auto-fit,minmax(136px,1fr))]'}`}
            >
              {shown.map((shard) => (
                <li key={shard.index} className="@container/shard min-w-0">
                  <ShardColumn
                    {...props}
                    shard={shard}
                    shards={shards}
                    compact={compact}
                    traffic={traffic?.get(shard.index)}
                  />
                </li>
              ))}
            </ul>
            <NodesWithoutShard {...props} nodes={strays.slice(0, ABREAST - 1)} compact />
            {strays.length >= ABREAST && (
              <a className="small underline" href={href('topology')}>
                {t('redis.strays', { nodes: strays.length })}
              </a>
            )}
            {redis.sentinel && <SentinelCards group={redis.sentinel} />}
          </div>
          <div className={TREND_GRID_CLASSES}>
            <MetricTrend fact={hitRate} {...cache('hitRatio')} />
            <MetricTrend fact={ops} {...cache('opsPerSecond')} />
            <MetricTrend fact={memory} {...cache('usedMemoryBytes', maxMemoryBytes || 1)} />
            <MetricTrend fact={evicted} {...cache('evictedPerSecond')} />
            {nodes > shards.length && (
              <MetricTrend
                fact={lag}
                screen="lag"
                colour={COLOUR}
                line={isLarge ? undefined : { chart: 'redis-lag', figure: 'lagMs', scale: LAG_CHART_MIN_SCALE_MS }}
              />
            )}
          </div>
        </>
      )}
    </OverviewAreaPanel>
  );
}

/** Null where the servers do not count traffic by slot. None before version 8 does, and is not asked. */
function useTraffic(redis: FleetState['redis'], shards: readonly Shard[] | null) {
  const mayCount = shards !== null && redis?.mode === 'cluster' && Number(/\d+/.exec(redis.version)?.[0]) >= 8;
  const { slots } = useSlotWeights(mayCount ? 'traffic' : null, { givesUp: true });
  return useMemo(() => slots && shards && slotTrafficByShard(shards, slots), [slots, shards]);
}

interface ShardCellsProps {
  readonly shards: readonly Shard[];
  readonly exceptions: number;
  readonly shown: number;
}

const CELLS = {
  healthy: 'bg-healthy/35',
  unknown: 'border border-dashed border-unknown',
  attention: 'bg-attention [clip-path:polygon(50%_0,100%_100%,0_100%)]',
  critical: 'bg-critical rotate-45',
};

/** A cell for each shard. It is for the eye and the pointer: the topology has the same as a list. */
const ShardCells = memo(function ShardCells({ shards, exceptions, shown }: ShardCellsProps) {
  const t = useWords(en);
  return (
    <div className="stack gap-6">
      <div className="flex flex-wrap gap-2 [contain:layout]" aria-hidden>
        {shards.map((shard) => (
          <Cell
            key={shard.index}
            id={shard.primary.id}
            look={CELLS[healthOfShard(shard)]}
            isSmall={shards.length > 100}
          />
        ))}
      </div>
      <p className="small">
        {t('redis.healthy', { well: shards.length - exceptions, all: shards.length })}{' '}
        {exceptions > shown && `${t('redis.worst', { shown })} `}
        <a className="underline" href={href('topology')}>
          {t('redis.all')}
        </a>
      </p>
    </div>
  );
});

const Cell = memo(function Cell({
  id,
  look,
  isSmall,
}: {
  readonly id: string;
  readonly look: string;
  readonly isSmall: boolean;
}) {
  return (
    <a
      className={`${isSmall ? 'size-7' : 'size-18'} ${look}`}
      href={href('fleet', undefined, { node: id })}
      aria-label={id}
      tabIndex={-1}
    />
  );
});
