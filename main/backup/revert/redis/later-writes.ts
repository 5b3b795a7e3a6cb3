// What clients did to a key after the mistake, as the effects of their commands. The values themselves come from the servers.

import { hash } from 'node:crypto';
import type { KeyEffect, KeyWrite } from '../../../servers/redis/replication/commands.ts';
import type { LaterWritesByField } from '../merge.ts';
import type { FieldPath } from '../paths.ts';

/**
 * `merge`: an earlier revert has put an old value under later writes. `rebuild`: it did so by writing the whole key. `restore`: the key was
 * replaced by RESTORE, which a revert sends. `return`: that RESTORE had the old value.
 */
export type LaterEffect = KeyEffect | 'merge' | 'rebuild' | 'restore' | 'return';

/** An element of a list may be a whole job, so a longer name is stored as its hash. */
const LONGEST_NAME = 64;

/** `member` is in latin1. */
export function laterWritePath(effect: LaterEffect, member?: string): FieldPath {
  if (member === undefined) return effect;
  return `${effect} ${member.length > LONGEST_NAME ? hash('sha1', member) : Buffer.from(member, 'latin1').toString('base64')}`;
}

/** Returns the paths under which the index notes the position of this write. */
export function laterWritePaths(
  { effect, members }: Pick<KeyWrite, 'effect' | 'members'>,
  isMerge: boolean,
): readonly FieldPath[] {
  if (isMerge && effect === 'replace') return [laterWritePath('merge'), laterWritePath('rebuild')];
  const noted = isMerge ? 'merge' : effect;
  return [laterWritePath(noted), ...members.map((member) => laterWritePath(noted, member.toString('latin1')))];
}

/** The writes to one key that came after a position. */
export class LaterKeyWrites {
  readonly #touches: LaterWritesByField;
  readonly #after: number;

  constructor(touches: LaterWritesByField, after: number) {
    this.#touches = touches;
    this.#after = after;
  }

  /** Returns the position of the last write with one of these effects, or 0. Without `member` any write to the key counts. */
  last(effects: readonly LaterEffect[], member?: string): number {
    if (this.#touches.size === 0) return 0;
    let last = 0;
    for (const effect of effects) {
      // Each write is also noted without its members, which spares most look-ups in a large key.
      const ofKey = this.#touches.get(laterWritePath(effect)) ?? 0;
      last = Math.max(
        last,
        ofKey === 0 || member === undefined ? ofKey : (this.#touches.get(laterWritePath(effect, member)) ?? 0),
      );
    }
    return last > this.#after ? last : 0;
  }

  has(effect: LaterEffect, member?: string): boolean {
    return this.last([effect], member) > 0;
  }

  /** Returns the position of the first write that is noted, or Infinity. */
  first(effect?: LaterEffect): number {
    const prefix = effect ? laterWritePath(effect) : '';
    let first = Infinity;
    for (const [path, at] of this.#touches) if (at > this.#after && at < first && path.startsWith(prefix)) first = at;
    return first;
  }
}

/** These decide the content of the whole key. */
export const REPLACING: readonly LaterEffect[] = ['replace', 'delete', 'overwrite'];
/** These decide the members that they name. */
export const NAMING: readonly LaterEffect[] = ['set-members', 'remove-members', 'merge'];
export const PUSHING: readonly LaterEffect[] = ['push-left', 'push-right'];
/** These keep what the key holds, apart from what they take themselves. */
export const BUILDING: readonly LaterEffect[] = ['increment', 'edit', 'pop', 'keep-left', 'keep-right', ...PUSHING];
export const CHANGING_CONTENT: readonly LaterEffect[] = [...REPLACING, ...NAMING, ...BUILDING];

/** True if a RESTORE was the last write that decided the whole key. Another revert may have sent it, with earlier increments and pushes in its value. */
export const isRestored = (later: LaterKeyWrites): boolean =>
  later.has('restore') && later.last(['restore']) >= later.last(REPLACING);

/**
 * True if an earlier revert has brought the old key back. After a delete, the same value may be that of another revert. And a failover may
 * have rolled the RESTORE back, if the key is absent for no reason.
 */
export function hasReturned(later: LaterKeyWrites, now: unknown): boolean {
  const isExplained = now !== null || later.last([...NAMING, ...BUILDING]) > 0;
  return later.has('return') && isRestored(later) && !later.has('delete') && isExplained;
}
