// A comparison of two connections, as the screen and the terminal show it.

import type { ComparedPart, Comparison, Difference } from '../../contract/compare.ts';
import type { Text } from '../../text.ts';
import { viewText, type NamedColumn } from '../view.ts';

const SYSTEM_NAMES = { redis: 'Redis', mongo: 'MongoDB' } as const;

export const differenceCount = (counts: Pick<ComparedPart, 'missing' | 'extra' | 'different' | 'changing'>): number =>
  counts.missing + counts.extra + counts.different + counts.changing;

export function comparisonVerdict({ verdict, here, other, missing, extra, different }: Comparison): Text {
  return viewText(`compare.${verdict}`, { here, other, missing, extra, different });
}

export function comparisonNotes(comparison: Comparison): readonly Text[] {
  const { collections, documents, keys, changing, reordered, differences } = comparison;
  const all = differenceCount(comparison);
  return [
    ...(collections > 0 ? [viewText('compare.read.mongo', { collections, documents })] : []),
    ...(keys > 0 ? [viewText('compare.read.redis', { keys })] : []),
    ...(collections + keys + all === 0 ? [viewText('compare.empty')] : []),
    ...comparison.sameServers.map((system) => viewText('compare.same', { system: SYSTEM_NAMES[system] })),
    ...comparison.oneSided.map((system) => viewText('compare.oneSided', { system: SYSTEM_NAMES[system] })),
    ...comparison.unread.map((each) => viewText('compare.unread', each)),
    ...(changing > 0 ? [viewText('compare.changing', { changing })] : []),
    ...(reordered > 0 ? [viewText('compare.reordered', { reordered })] : []),
    ...(differences.length < all ? [viewText('load.more', { shown: differences.length, all })] : []),
  ];
}

/** A family of keys outside database 0 is shown with its database. */
export const comparedPlace = ({ where, database }: Pick<Difference, 'where' | 'database'>): string =>
  database ? `${where} (db ${database})` : where;

const count = (id: 'missing' | 'extra' | 'different'): NamedColumn<ComparedPart> => ({
  id,
  title: `compare.column.${id}`,
  as: 'number',
  tone: (part) => (part[id] > 0 ? 'attention' : 'muted'),
});

export const COMPARED_PART_COLUMNS: readonly NamedColumn<ComparedPart>[] = [
  { id: 'where', title: 'compare.column.where', value: comparedPlace },
  { id: 'compared', title: 'compare.column.compared', as: 'number' },
  count('missing'),
  count('extra'),
  count('different'),
];

export const differenceText = ({ kind, what }: Difference, { here, other }: Comparison): readonly [Text, Text] => [
  viewText(`compare.what.${what}`),
  viewText(`compare.kind.${kind}`, { here, other }),
];
