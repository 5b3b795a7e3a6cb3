// MongoDB's history as a tree, like PostgreSQL's timelines. Servers go back, and connections get pointed at others: what does not follow
// the last saved write begins a new branch. Times alone never tell that two slices or backups belong together. Pure.

import type { BaseSet, Slice } from '../model/coverage.ts';
import { compareMoments, type Moment } from './moment.ts';

export const FIRST_BRANCH = 'main';

/** Slices that follow one another without a gap, oldest first. */
export interface SliceChain {
  readonly branch: string;
  readonly slices: readonly Slice[];
}

/** What the next slice names this one by. */
export function endOf({ id, link, endsAs }: Pick<Slice, 'id' | 'link' | 'endsAs'>): NonNullable<Slice['previous']> {
  return endsAs ?? { id, link };
}

/**
 * Those that lead furthest come first. Where two slices go on from the same, the one that leads further is taken. A merged slice is
 * taken in place of its parts, and every console chooses the same.
 */
export function chainsOf(slices: readonly Slice[]): readonly SliceChain[] {
  const inOrder = [...slices].sort(
    (a, b) => compareMoments(a.upTo, b.upTo) || compareMoments(b.after, a.after) || (a.id < b.id ? -1 : 1),
  );
  const byEnd = new Map(inOrder.map((slice) => [endOf(slice).id, slice]));
  const previousOf = ({ previous, after }: Slice): Slice | undefined => {
    const before = previous === null ? undefined : byEnd.get(previous.id);
    const fits = before && endOf(before).link === previous?.link && before.upTo === after;
    return fits && compareMoments(before.after, after) < 0 ? before : undefined;
  };
  const taken = new Set<Slice>();
  const chains: SliceChain[] = [];
  /** How far back the last chain of each branch reaches. What lies within it adds nothing. */
  const reached = new Map<string, Moment>();
  for (const last of [...inOrder].reverse()) {
    if (taken.has(last)) continue;
    const chain: Slice[] = [];
    // What is in another chain already is walked again: this one goes on from the middle of it.
    for (let at: Slice | undefined = last; at; at = previousOf(at)) chain.push(at);
    for (const slice of chain) taken.add(slice);
    const first = chain.at(-1)!;
    const branch = last.lineage?.branch ?? unnamedBranchOf(first);
    if (reached.has(branch) && compareMoments(reached.get(branch)!, first.after) <= 0) continue;
    reached.set(branch, first.after);
    chains.push({ branch, slices: chain.reverse() });
  }
  return chains;
}

/** Before format 5 a fork shows only in the slice that began anew, at a backup from before it. */
function unnamedBranchOf({ gap, after, term }: Slice): string {
  return gap === 'rollback' ? `${after}-${term}` : FIRST_BRANCH;
}

/** A backup that names no branch is of the last one that was known to have begun. */
export function branchOfSet({ lineage, moment }: BaseSet, chains: readonly SliceChain[]): string {
  const hasBegun = ({ slices: [first] }: SliceChain) =>
    first!.gap === 'rollback' && compareMoments(first!.upTo, moment) < 0;
  return lineage?.branch ?? chains.find(hasBegun)?.branch ?? FIRST_BRANCH;
}

/** The last saved write of a branch, with all that is known to tell it from another at the same time. */
export interface BranchTip {
  readonly branch: string;
  readonly at: Moment;
  readonly deployment: string | null;
  readonly term: number | undefined;
  readonly hash: string | undefined;
}

/** Newest first. `upTo`: as if nothing later were saved. */
export function tipsOf(sets: readonly BaseSet[], slices: readonly Slice[], upTo?: Moment): readonly BranchTip[] {
  const chains = chainsOf(slices);
  const tipAt = (branch: string, at: Moment, lineage: Slice['lineage'], term = lineage?.entry?.term): BranchTip => ({
    branch,
    at,
    deployment: lineage?.deployment ?? null,
    term,
    hash: lineage?.entry?.hash,
  });
  const points = [
    ...chains.flatMap(({ branch, slices: own }) =>
      own.map((each) => tipAt(branch, each.upTo, each.lineage, each.term)),
    ),
    ...sets.map((set) => tipAt(branchOfSet(set, chains), set.moment, set.lineage)),
  ]
    .filter(({ at }) => upTo === undefined || compareMoments(at, upTo) <= 0)
    .sort((a, b) => compareMoments(b.at, a.at));
  const seen = new Set<string>();
  return points.filter(({ branch }) => seen.size < seen.add(branch).size);
}

/** The merged slices that span the times of `part`. Only their bytes prove that they hold its writes. */
export function mergedOver(slices: readonly Slice[], part: Pick<Slice, 'after' | 'upTo'>): readonly Slice[] {
  return slices.filter(
    ({ endsAs, after, upTo }) =>
      endsAs && compareMoments(after, part.after) <= 0 && compareMoments(part.upTo, upTo) <= 0,
  );
}
