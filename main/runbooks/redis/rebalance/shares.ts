// Which slots go where so that every primary has its share. Pure. It moves as little as it can. Slots go to the node that they border on, or
// else a node gives its last ones, so that ranges stay whole.

export interface WeightedSlotOwner {
  readonly id: string;
  /** 1 is a usual share, 0 none: the node is emptied. */
  readonly weight: number;
  /** Its slots in their order, each with what it weighs. */
  readonly slots: readonly (readonly [slot: number, load: number])[];
}

export interface SlotTransfer {
  readonly from: string;
  readonly to: string;
  readonly slots: readonly number[];
}

/** How many keys a slot has, how many one has on average, and what a key takes: on its node, and in that very slot where somebody has looked. */
export interface SlotKeyStats {
  readonly keys: number;
  readonly average: number;
  readonly bytesPerKey: number;
  readonly seenBytesPerKey: number | null;
}

/**
 * Every slot weighs as much as an average one, beside its own keys. So where a few slots hold nearly all keys, the others are shared out as well, for
 * new keys will come to them.
 */
export function slotRebalanceWeight({ keys, average, bytesPerKey, seenBytesPerKey }: SlotKeyStats): number {
  return keys * (seenBytesPerKey ?? bytesPerKey) + average * bytesPerKey;
}

/** Empty where no holder differs from its share by more than `threshold`, a part of the share, and none is still to be emptied. */
export function balanceSlots(holders: readonly WeightedSlotOwner[], threshold: number): readonly SlotTransfer[] {
  const weights = holders.reduce((sum, { weight }) => sum + weight, 0);
  const loadOf = ({ slots }: WeightedSlotOwner): number => slots.reduce((sum, [, load]) => sum + load, 0);
  const total = holders.reduce((sum, holder) => sum + loadOf(holder), 0);
  if (weights === 0 || total === 0) return [];
  const shareOf = ({ weight }: WeightedSlotOwner): number => (total * weight) / weights;
  const isFar = (holder: WeightedSlotOwner): boolean =>
    holder.weight === 0
      ? holder.slots.length > 0
      : Math.abs(loadOf(holder) - shareOf(holder)) > threshold * Math.max(shareOf(holder), total / weights);
  if (!holders.some(isFar)) return [];
  const accounts = holders.map((holder): Account => ({ ...holder, surplus: loadOf(holder) - shareOf(holder) }));
  const sharing = new Sharing(accounts);
  sharing.joinNeighbours((threshold * total) / weights / 2);
  sharing.fillUp();
  return sharing.transfers();
}

interface Account extends WeightedSlotOwner {
  /** It is below 0 where the node lacks load. */
  surplus: number;
}

type Slot = WeightedSlotOwner['slots'][number];

/** Hands slots from those who have too much to those who lack some. No slot moves twice. */
class Sharing {
  readonly #givers: readonly Account[];
  readonly #takers: readonly Account[];
  readonly #owners: Map<number, Account>;

  constructor(accounts: readonly Account[]) {
    this.#givers = accounts.filter(({ surplus, weight }) => surplus > 0 || weight === 0);
    this.#takers = accounts.filter((account) => !this.#givers.includes(account));
    this.#owners = new Map(accounts.flatMap((account) => account.slots.map(([slot]) => [slot, account] as const)));
  }

  /**
   * So a cluster that has grown and shrinks again has the ranges it had. `slack`: the load that all neighbours together may get beyond their
   * shares, where a few slots of an emptied node's range would else be left for a stranger.
   */
  joinNeighbours(slack: number): void {
    const ranges = this.#givers
      .flatMap((from) => rangesOf(from.slots).map((slots) => ({ from, slots })))
      .toSorted((a, b) => a.slots[0]![0] - b.slots[0]![0]);
    const backwards = ranges.toReversed().map(({ from, slots }) => ({ from, slots: slots.toReversed() }));
    for (const [side, all] of [[-1, ranges] as const, [1, backwards] as const])
      for (const { from, slots } of all) {
        const left = this.#leftTo(from, slots);
        const to = left[0] && this.#owners.get(left[0][0] + side);
        if (to === undefined || to.surplus >= 0 || !this.#takers.includes(to)) continue;
        const beyond = to.surplus + left.reduce((sum, [, load]) => sum + load, 0);
        const isWhole = from.weight === 0 && beyond <= slack;
        if (isWhole) slack -= Math.max(0, beyond);
        for (const slot of left) if (!(isWhole || to.surplus < 0) || !this.#give(from, to, slot)) break;
      }
  }

  /** Who lacks most is served first. A heavy slot may have filled all of them: a node that is to be empty is emptied all the same. */
  fillUp(): void {
    const needy = this.#takers.toSorted((a, b) => a.surplus - b.surplus);
    for (const from of this.#givers)
      for (const slot of this.#leftTo(from, from.slots).toReversed()) {
        const to = needy.find(({ surplus }) => surplus < 0) ?? (from.weight === 0 ? this.#lightest() : undefined);
        if (to === undefined) break;
        this.#give(from, to, slot);
      }
  }

  transfers(): SlotTransfer[] {
    return this.#givers.flatMap(({ id: from, slots }) => {
      const numbers = slots.map(([slot]) => slot);
      const byOwner = Map.groupBy(numbers, (slot) => this.#owners.get(slot)!.id);
      return [...byOwner].flatMap(([to, given]) => (to === from ? [] : [{ from, to, slots: given }]));
    });
  }

  #lightest(): Account | undefined {
    return this.#takers.toSorted((a, b) => a.surplus - b.surplus)[0];
  }

  #leftTo(account: Account, slots: readonly Slot[]): Slot[] {
    return slots.filter(([slot]) => this.#owners.get(slot) === account);
  }

  /** Returns false where the giver is nearer to its share with the slot than without, or where the taker would be as far from its own. One that is to be empty gives all. */
  #give(from: Account, to: Account, [slot, load]: Slot): boolean {
    if (from.weight > 0 && (from.surplus <= 0 || load / 2 > from.surplus || to.surplus + load >= from.surplus))
      return false;
    from.surplus -= load;
    to.surplus += load;
    this.#owners.set(slot, to);
    return true;
  }
}

function rangesOf(slots: readonly Slot[]): Slot[][] {
  const ranges: Slot[][] = [];
  for (const slot of slots)
    if (ranges.at(-1)?.at(-1)?.[0] === slot[0] - 1) ranges.at(-1)!.push(slot);
    else ranges.push([slot]);
  return ranges;
}

/** True if `earlier` leaves each holder with what `best` would, but for `threshold`, a part of the average share. */
export function isRebalancePlanStillGood(
  holders: readonly WeightedSlotOwner[],
  earlier: readonly SlotTransfer[],
  best: readonly SlotTransfer[],
  threshold: number,
): boolean {
  const loads = new Map(holders.flatMap(({ slots }) => slots));
  const sumOf = (slots: Iterable<number>): number => [...slots].reduce((sum, slot) => sum + (loads.get(slot) ?? 0), 0);
  const gainOf = (transfers: readonly SlotTransfer[], id: string): number =>
    transfers.reduce(
      (sum, { from, to, slots }) => sum + (to === id ? sumOf(slots) : from === id ? -sumOf(slots) : 0),
      0,
    );
  const most = (threshold * sumOf(loads.keys())) / holders.length;
  return holders.every(({ id }) => Math.abs(gainOf(earlier, id) - gainOf(best, id)) <= most);
}

/** The holder that is furthest above its share. */
export interface Imbalance {
  readonly id: string;
  /** Its part of the whole load, and the part that it should have. */
  readonly share: number;
  readonly goal: number;
  /** Its heaviest slot, and that slot's part of the whole load. */
  readonly slot: number;
  readonly slotShare: number;
  /** The most by which any holder differs from its share, as a part of that share or of the average one. */
  readonly deviation: number;
}

/** After `transfers`. `grain`: a part of the whole load that counts as no difference, such as one key. Null where nothing is to be shared. */
export function imbalanceOf(
  holders: readonly WeightedSlotOwner[],
  transfers: readonly SlotTransfer[],
  grain: number,
): Imbalance | null {
  const takers = new Map(transfers.flatMap(({ to, slots }) => slots.map((slot) => [slot, to] as const)));
  const all = holders.flatMap(({ id, slots }) =>
    slots.map(([slot, load]) => ({ slot, load, owner: takers.get(slot) ?? id })),
  );
  const total = all.reduce((sum, { load }) => sum + load, 0);
  const weights = holders.reduce((sum, { weight }) => sum + weight, 0);
  if (total === 0 || weights === 0) return null;
  const owned = Map.groupBy(all, ({ owner }) => owner);
  const shares = holders
    .map(({ id, weight }) => ({
      id,
      goal: weight / weights,
      share: (owned.get(id) ?? []).reduce((sum, { load }) => sum + load, 0) / total,
    }))
    .toSorted((a, b) => b.share - b.goal - (a.share - a.goal));
  const fullest = shares.find(({ share }) => share > 0)!;
  const { slot, load } = owned.get(fullest.id)!.reduce((most, each) => (each.load > most.load ? each : most));
  const deviations = shares.map(({ share, goal }) => (Math.abs(share - goal) - grain) / Math.max(goal, 1 / weights));
  return { ...fullest, slot, slotShare: load / total, deviation: Math.max(0, ...deviations) };
}
