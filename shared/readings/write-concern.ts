// Whether the members of a replica set can acknowledge a write concern. The board and the plans of runbooks both ask here.
// Source: MongoDB manual, "Write Concern" and "Configure Replica Set Tag Sets".

/** For each tag, how many different values of it the acknowledging members must have. */
export type WriteConcernTagCounts = Readonly<Record<string, number>>;

/** The `w` of a write concern: a number of members, `majority`, the name of a custom mode, or the tag counts themselves. */
export type WriteConcernW = number | string | WriteConcernTagCounts;

/** `settings.getLastErrorModes` of the replica set's configuration. */
export type WriteConcernModes = Readonly<Record<string, WriteConcernTagCounts>>;

export interface WriteConcernMember {
  readonly arbiter: boolean;
  readonly votes: number;
  readonly tags: Readonly<Record<string, string>>;
  /** It replicates now, without a delay. */
  readonly acknowledges: boolean;
}

/** One condition of a write concern, counted in members or, where `tag` is set, in different values of that tag. */
export interface WriteConcernRequirement {
  readonly tag: string | null;
  readonly needed: number;
  /** What the configuration offers when every member is up. */
  readonly configured: number;
  /** What the members that acknowledge now offer. */
  readonly available: number;
}

export type WriteConcernShortfall =
  /** The configuration defines no such mode: writes fail with UnknownReplWriteConcern. */
  | { readonly kind: 'unknown-mode' }
  /** `unsatisfiable`: writes fail with UnsatisfiableWriteConcern. `waits`: they wait for a member, or until their wtimeout. */
  | ({ readonly kind: 'unsatisfiable' | 'waits' } & WriteConcernRequirement);

/** Null where these members acknowledge the write concern. */
export function writeConcernShortfall(
  w: WriteConcernW,
  modes: WriteConcernModes,
  members: readonly WriteConcernMember[],
): WriteConcernShortfall | null {
  const requirements = requirementsOf(w, modes, members);
  if (requirements === null) return { kind: 'unknown-mode' };
  const unsatisfiable = requirements.find(({ configured, needed }) => configured < needed);
  if (unsatisfiable !== undefined) return { kind: 'unsatisfiable', ...unsatisfiable };
  const waiting = requirements.find(({ available, needed }) => available < needed);
  return waiting === undefined ? null : { kind: 'waits', ...waiting };
}

function requirementsOf(
  w: WriteConcernW,
  modes: WriteConcernModes,
  members: readonly WriteConcernMember[],
): WriteConcernRequirement[] | null {
  if (w === 'majority') return [majorityWriteRequirement(members)];
  const holders = members.filter(({ arbiter }) => !arbiter);
  if (typeof w === 'number') return [ofMembers(w, holders)];
  if (typeof w === 'string' && !Object.hasOwn(modes, w)) return null;
  return Object.entries(typeof w === 'string' ? modes[w]! : w).map(([tag, needed]) => {
    const valuesIn = (some: readonly WriteConcernMember[]): number =>
      new Set(some.flatMap(({ tags }) => tags[tag] ?? [])).size;
    const available = valuesIn(holders.filter(({ acknowledges }) => acknowledges));
    return { tag, needed, configured: valuesIn(holders), available };
  });
}

/** A majority of the votes, but never more than there are voting members with data. */
export function majorityWriteRequirement(members: readonly WriteConcernMember[]): WriteConcernRequirement {
  const voting = members.filter(({ votes }) => votes > 0);
  const holders = voting.filter(({ arbiter }) => !arbiter);
  return ofMembers(Math.min(Math.floor(voting.length / 2) + 1, holders.length), holders);
}

function ofMembers(needed: number, members: readonly WriteConcernMember[]): WriteConcernRequirement {
  const available = members.filter(({ acknowledges }) => acknowledges).length;
  return { tag: null, needed, configured: members.length, available };
}

/** True where a change leaves writes worse off. Where they wait already, a change that adds nothing to that may be the way out. */
export function isWriteShortfallWorse(
  after: WriteConcernShortfall | null,
  before: WriteConcernShortfall | null,
): boolean {
  if (after === null || before === null) return after !== null;
  if (after.kind === 'unknown-mode' || before.kind === 'unknown-mode') return before.kind !== 'unknown-mode';
  if (after.kind !== before.kind) return after.kind === 'unsatisfiable';
  return after.needed - after.available > before.needed - before.available;
}

/** As mongosh takes it: `w: 2`, `w: "majority"`. */
export function writeConcernText(w: WriteConcernW): string {
  return `w: ${JSON.stringify(w)}`;
}
