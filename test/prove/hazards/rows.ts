// What the rows and columns of both databases are written with.

import type { Side, Site } from './cell.ts';
import { differing, type Dump, type Goal, type Wanted, type Writes } from './judge.ts';
import type { Ended } from './marsad.ts';

export const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);

export const spare = (reason: string, ...names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, reason]));

export const entriesOf = (dump: Dump, names: RegExp) => [...dump].filter(([name]) => names.test(name));

export const goalOf = (dump: Dump, names: RegExp, wanted: (value: string) => Wanted): Goal =>
  new Map(entriesOf(dump, names).map(([name, value]) => [name, wanted(value)]));

/** What a job leaves that brings the selected entries of `from` to the target. */
export function brought(existing: string, names: RegExp, target: Dump, from: Dump): Goal {
  const removed = existing === 'replace' ? goalOf(target, names, () => undefined) : [];
  const added = entriesOf(from, names).filter(([name]) => existing !== 'keep' || !target.has(name));
  return new Map<string, Wanted>([...removed, ...added]);
}

export const onBothSides = <Column>(onSide: (side: Side) => Record<string, Column>): Record<string, Column> => ({
  ...onSide('target'),
  ...Object.fromEntries(Object.entries(onSide('source')).map(([name, hazard]) => [`source-${name}`, hazard])),
});

/** What an application changes while Marsad's traffic stands still. */
export async function writesDuring(site: Site, write: () => Promise<unknown>): Promise<Writes> {
  const before = await site.dump();
  await write();
  const after = await site.dump();
  return new Map(differing(before, after).map((name) => [name, after.get(name)!]));
}

export const undoRevert = ({ json }: Ended) => ['run', 'backup.revert', `undo=${json?.runId}`];
