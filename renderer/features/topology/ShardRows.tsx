// The Redis shards, one row each: primary, links, replicas. Large clusters get small tiles instead.

import { memo, useEffect, useState } from 'react';
import { formatAddress } from '../../../shared/address.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { isUnwell } from '../../../shared/model/health.ts';
import type { RedisNode, Shard } from '../../../shared/model/redis.ts';
import { formatRanges } from '../../../shared/slots.ts';
import { rowsIn } from '../../../shared/wire/table.ts';
import { shardColour } from '../../charts/shard-colour.ts';
import { Code } from '../../components/Code.tsx';
import { useWords } from '../../words/words.ts';
import { InViewFirst } from '../../components/Screen.tsx';
import { LongList } from '../../views/LongList.tsx';
import { NodeCard } from './NodeCard.tsx';
import { arrangementOf, companionsOf, movingSlots, replicationLink, type LinkFacts } from './node-facts.ts';
import en from './en.json';
import styles from './ReplicationLink.module.css';

/** More nodes than this are drawn as tiles. */
const ROOMY = 24;
/** More ranges than this are counted, not listed. */
const LISTED_RANGES = 4;

export interface ShardRowsProps {
  readonly fleet: FleetState;
  readonly selected: string | undefined;
  readonly isPortEnough: boolean;
}

export function ShardRows({ fleet, selected, isPortEnough }: ShardRowsProps) {
  const t = useWords(en);
  const [companions] = useState(() => new Map<string, readonly string[]>());
  const { shards, strays } = arrangementOf(fleet.redisNodes, companions);
  useEffect(() => {
    for (const [id, replicas] of companionsOf({ shards, strays })) companions.set(id, replicas);
  });
  const compact = rowsIn(fleet.redisNodes).length > ROOMY;
  const hasSelected = (shard: Shard): boolean => nodesIn(shard).some(({ id }) => id === selected);
  const cardOf = (node: Shard['primary'], shard: number | null) => (
    <NodeCard
      key={node.id}
      node={node}
      figures={fleet.redisFigures[node.id]}
      shard={shard}
      isSelected={selected === node.id}
      isPortEnough={isPortEnough}
      compact={compact}
    />
  );
  return (
    <>
      <LongList items={shards} namesOf={namesInShard} isUnwell={isShardUnwell} isSelected={hasSelected}>
        {(part) => (
          <ul className={compact ? 'grid grid-cols-[repeat(auto-fill,minmax(190px,1fr))] gap-14' : 'stack gap-18'}>
            {part.map((shard) => (
              <InViewFirst as="li" key={shard.index} rows={part.length} className="min-w-0">
                {() => (
                  <>
                    {fleet.redis?.mode !== 'standalone' && (
                      <ShardHead index={shard.index} primary={shard.primary} movesTo={movingSlots(shard, shards).to} />
                    )}
                    {compact ? (
                      <div className="stack gap-4">{nodesIn(shard).map((node) => cardOf(node, shard.index))}</div>
                    ) : (
                      <div className="grid grid-cols-[minmax(min(212px,50%),1fr)_minmax(0,1.65fr)] items-stretch">
                        {cardOf(shard.primary, shard.index)}
                        <div className="stack gap-6">
                          {shard.replicas.map((replica) => (
                            <div
                              key={replica.id}
                              className="grid flex-1 grid-cols-[minmax(100px,0.65fr)_minmax(0,1fr)]"
                            >
                              <ReplicationLink link={replicationLink(replica, fleet.redisFigures[replica.id])} />
                              {cardOf(replica, shard.index)}
                            </div>
                          ))}
                        </div>
                      </div>
                    )}
                  </>
                )}
              </InViewFirst>
            ))}
          </ul>
        )}
      </LongList>
      {strays.length > 0 && (
        <div className="min-w-0">
          <h3 className="row small flex-wrap gap-x-8 gap-y-4 mb-7 font-medium">{t('strays')}</h3>
          <div className="grid grid-cols-[repeat(auto-fill,minmax(200px,1fr))] gap-8">
            {strays.map((node) => cardOf(node, null))}
          </div>
        </div>
      )}
    </>
  );
}

const nodesIn = ({ primary, replicas }: Shard): readonly RedisNode[] => [primary, ...replicas];

function namesInShard(shard: Shard): string {
  return [shard.index + 1, ...nodesIn(shard).flatMap((node) => [formatAddress(node), node.id])].join(' ');
}

function isShardUnwell(shard: Shard): boolean {
  return shard.replicas.length === 0 || nodesIn(shard).some(isUnwell);
}

interface ShardHeadProps {
  readonly index: number;
  readonly primary: RedisNode;
  /** Index of the shard that gets slots of it now. */
  readonly movesTo: number | null;
}

const ShardHead = memo(function ShardHead({ index, primary: { ranges, open }, movesTo }: ShardHeadProps) {
  const t = useWords(en);
  const migrating = open.filter(({ kind }) => kind === 'migrating').length;
  const importing = open.length - migrating;
  const shown = formatRanges(ranges.slice(0, LISTED_RANGES)) + (ranges.length > LISTED_RANGES ? ', …' : '');
  return (
    <h3 className="row small flex-wrap gap-x-8 gap-y-4 mb-7 font-medium">
      <span className="w-10 h-10 rounded-[3px]" style={{ background: shardColour(index) }} aria-hidden />
      <span>{t('shard', { shard: String(index + 1) })}</span>
      <span className="overflow-hidden text-ellipsis">
        {ranges.length === 0 ? (
          t('noSlots')
        ) : (
          <bdi>
            {t('slots')} <Code>{shown}</Code>
          </bdi>
        )}
      </span>
      {migrating > 0 && (
        <span className="text-attention">
          {t('migrating', { count: migrating })} {movesTo !== null && t('to', { shard: String(movesTo + 1) })}
        </span>
      )}
      {migrating === 0 && importing > 0 && (
        <span className="text-attention">{t('importing', { count: importing })}</span>
      )}
    </h3>
  );
});

/** The line from a primary to its replica: how far behind in bytes and time; dashed when behind, broken when down. */
function ReplicationLink({ link }: { readonly link: LinkFacts }) {
  const t = useWords(en);
  const { kind, lagBytes, lagMs } = link;
  const words =
    kind === 'down' || kind === 'syncing'
      ? t(`link.${kind}`)
      : lagMs === null
        ? kind === 'behind'
          ? t('link.behind', { size: lagBytes ?? 0 })
          : t('link.none')
        : t('link.label', { size: lagBytes ?? 0, lag: Math.round(lagMs) });
  return (
    <div className={styles.link} data-kind={kind}>
      <span className={styles.line} aria-hidden>
        {kind === 'down' && <span className={styles.gap} />}
      </span>
      <span className={styles.words} dir="ltr">
        {words}
      </span>
    </div>
  );
}
