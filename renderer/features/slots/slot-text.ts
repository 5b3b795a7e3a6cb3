// A slot in one line: under the map, and as the spoken value of the map.

import type { Shard } from '../../../shared/model/redis.ts';
import { describeSlot } from '../../../shared/views/slots.ts';
import { formatCellValue } from '../../../shared/views/view.ts';
import { useViewWords } from '../../views/view-words.ts';

export function useSlotText(shards: readonly Shard[]): (slot: number) => string {
  const say = useViewWords();
  return (slot) => formatCellValue({ value: describeSlot(shards, slot) }, say);
}
