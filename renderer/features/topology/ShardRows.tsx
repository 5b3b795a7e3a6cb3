// All Redis shards, side by side. A large cluster gets small cards, and comes in pages.

import { useEffect, useMemo } from 'react';
import { formatAddress } from '../../../shared/address.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { RedisNode, Shard } from '../../../shared/model/redis.ts';
import { rowsOfTable } from '../../../shared/wire/table.ts';
import { DeferOffscreen } from '../../components/Screen.tsx';
import { SearchablePagedList } from '../../views/SearchablePagedList.tsx';
import { useWords } from '../../words/words.ts';
import { NodeCard } from './NodeCard.tsx';
import {
  lacksMajority,
  computeShardLayout,
  shardPeersByPrimary,
  isShardUnhealthy,
  nodesOfShard,
  type ShardLayout,
} from './node-facts.ts';
import { ShardColumn } from './ShardColumn.tsx';
import en from './en.json';

/** More nodes than this get small cards. */
const ROOMY = 24;

export interface ShardRowsProps {
  readonly fleet: FleetState;
  readonly selected: string | undefined;
  readonly isPortEnough: boolean;
}

/** By node id. It outlives the screen, so that a dead primary is in the same shard on the next one. */
const companions = new Map<string, readonly string[]>();

/** Remembers who stood together, so that a deposed primary stays in its shard. */
export function useShardLayout(nodes: FleetState['redisNodes']): ShardLayout {
  const arrangement = useMemo(() => computeShardLayout(nodes, companions), [nodes]);
  useEffect(() => {
    for (const [id, replicas] of shardPeersByPrimary(arrangement)) companions.set(id, replicas);
  }, [arrangement]);
  return arrangement;
}

export function ShardRows(props: ShardRowsProps) {
  const { fleet, selected } = props;
  const { shards, strays } = useShardLayout(fleet.redisNodes);
  const compact = rowsOfTable(fleet.redisNodes).length > ROOMY;
  const hasSelected = (shard: Shard): boolean => nodesOfShard(shard).some(({ id }) => id === selected);
  return (
    <>
      <SearchablePagedList items={shards} namesOf={namesInShard} isUnwell={isShardUnhealthy} isSelected={hasSelected}>
        {(part) => (
          <ul className="grid grid-cols-[repeat(auto-fit,minmax(190px,1fr))] gap-x-10 gap-y-18">
            {part.map((shard) => (
              <DeferOffscreen as="li" key={shard.index} rows={part.length} className="min-w-0">
                {() => <ShardColumn {...props} shard={shard} shards={shards} compact={compact} />}
              </DeferOffscreen>
            ))}
          </ul>
        )}
      </SearchablePagedList>
      <NodesWithoutShard {...props} nodes={strays} compact={compact} />
    </>
  );
}

interface StraysProps extends ShardRowsProps {
  readonly nodes: readonly RedisNode[];
  readonly compact: boolean;
}

export function NodesWithoutShard({ fleet, nodes, selected, ...card }: StraysProps) {
  const t = useWords(en);
  if (nodes.length === 0) return null;
  return (
    <div className="min-w-0 mt-12">
      <h3 className="small mb-4 font-medium">{t('strays')}</h3>
      <div className="grid grid-cols-[repeat(auto-fill,minmax(190px,1fr))] gap-10">
        {nodes.map((node) => (
          <NodeCard
            key={node.id}
            {...card}
            node={node}
            figures={fleet.redisFigures[node.id]}
            isMajorityLost={lacksMajority(fleet.redis)}
            shard={null}
            isSelected={selected === node.id}
          />
        ))}
      </div>
    </div>
  );
}

function namesInShard(shard: Shard): string {
  return [shard.index + 1, ...nodesOfShard(shard).flatMap((node) => [formatAddress(node), node.id])].join(' ');
}
