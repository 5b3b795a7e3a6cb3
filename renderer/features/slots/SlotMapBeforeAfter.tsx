// The slot map before and after a plan, side by side: a wrong range is seen before it is read.

import type { PlannedChange } from '../../../shared/model/run.ts';
import { type Shard, shardsOf } from '../../../shared/model/redis.ts';
import type { SlotRange } from '../../../shared/slots.ts';
import { slotOwnersFromShards } from '../../charts/slot-raster.ts';
import { SlotMapCanvas } from '../../charts/SlotMapCanvas.tsx';
import { useFleet } from '../../stores/profile-store.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

/** Nothing where the plan leaves all slots where they are. Nodes that the plan does not name keep their slots. */
export function SlotMapBeforeAfter({ changes }: { readonly changes: readonly PlannedChange[] }) {
  const t = useWords(en);
  const nodes = useFleet(({ data }) => data?.redisNodes);
  const slots = changes.flatMap((change) => change.slots ?? []);
  if (slots.length === 0 || nodes === undefined) return null;
  const shards = shardsOf(nodes);
  const at = (when: 'now' | 'after') => shardsWith(shards, new Map(slots.map((each) => [each.nodeId, each[when]])));
  return (
    <div className="grid grid-cols-2 gap-14 mb-12">
      <Picture caption={t('before')} shards={at('now')} />
      <Picture caption={t('after')} shards={at('after')} />
    </div>
  );
}

function Picture({ caption, shards }: { readonly caption: string; readonly shards: readonly Shard[] }) {
  return (
    <figure>
      <figcaption className="small mb-4">{caption}</figcaption>
      <div className="relative aspect-square overflow-hidden rounded-[8px]">
        <SlotMapCanvas owners={slotOwnersFromShards(shards)} />
      </div>
    </figure>
  );
}

/** The same shards in the same colours, with other slots. */
function shardsWith(shards: readonly Shard[], slots: ReadonlyMap<string, readonly SlotRange[]>): Shard[] {
  return shards.map((shard) => {
    const { primary } = shard;
    return { ...shard, primary: { ...primary, ranges: slots.get(primary.id) ?? primary.ranges, open: [] } };
  });
}
