// Keeps the writes that came after the mistake in the revert's index: the last position of each effect on each member, and in full the
// commands that a server may have to repeat.

import { limits } from '../../../../shared/limits.ts';
import { encodeRespCommand } from '../../../servers/redis/wire/resp.ts';
import { ReplicationCommandCursor } from '../../../servers/redis/replication/command-cursor.ts';
import type { ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import type { KeyEffect, KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';
import { NO_LATER_WRITES, type LaterWritesByField, type RepeatedChange, type RevertSubject } from '../merge.ts';
import { ROOT_FIELD_PATH } from '../paths.ts';
import { asBuffer, type RevertWriteIndex } from '../write-index.ts';
import { contentOf, isSameKeyPart, type RedisValueWithExpiry } from './key-value.ts';
import { LaterKeyWrites, laterWritePath, laterWritePaths } from './later-writes.ts';
import { repeatEdits, type TemporaryRedis } from './repeat-edits.ts';

type Subject = RevertSubject<RedisValueWithExpiry>;

/** `number` is always the index's own number of a subject. */
export class LaterWriteLog {
  /** A replayed key has writes that a server will have to repeat. */
  hasEdits = false;
  readonly #index: RevertWriteIndex;
  /** Most keys have no later write, and need no query. The index knows a flushed key only if it has one. */
  readonly #written = new Set<number>();

  constructor(index: RevertWriteIndex) {
    this.#index = index;
  }

  note(number: number, { name, position, isMerge }: ReplicatedCommand, write: KeyWrite): void {
    const { effect, words } = write;
    if (number > 0) this.#written.add(number);
    const isRestore = name === 'RESTORE' && !isMerge;
    this.#index.touch(
      number,
      [...laterWritePaths(write, isMerge), ...(isRestore ? [laterWritePath('restore')] : [])],
      position,
    );
    if (isRestore)
      this.#index
        .sql('INSERT OR IGNORE INTO restores VALUES (?, ?, ?, ?)')
        .run(number, position, Number(words[2]), words[3]!);
    if (isMerge || (effect !== 'edit' && effect !== 'increment' && effect !== 'expiry')) return;
    this.hasEdits ||= effect === 'edit' && number > 0;
    const command = effect === 'expiry' ? null : encodeRespCommand(words);
    this.#index.sql('INSERT INTO edits VALUES (?, ?, ?, ?)').run(number, position, effect, command);
  }

  noteDeleted(number: number, position: number): void {
    this.#written.add(number);
    this.#index.touch(number, [laterWritePath('delete')], position);
  }

  /** The first RESTORE after that position, by which a revert brings an absent key back. */
  restoreAfter(number: number, after: number): Subject['changes'][number] | undefined {
    const query =
      'SELECT position, expiresAtMs, dump FROM restores WHERE subject = ? AND position > ? ORDER BY position';
    const row = this.#index.sql(query).get(number, after) as unknown as [number, number, Uint8Array] | undefined;
    if (row === undefined) return undefined;
    const [position, expiresAtMs, dump] = row;
    return {
      before: null,
      after: { content: new RedisValue(asBuffer(dump)), expiresAtMs: expiresAtMs || null },
      position,
    };
  }

  touchesOf(number: number, changes: Subject['changes'], nowMs: number): LaterWritesByField {
    if (number >= 0 && !this.#written.has(number)) return NO_LATER_WRITES;
    const touches = this.#index.touchesOf(number);
    const restoredAt = touches.get(laterWritePath('restore')) ?? 0;
    const restore = restoredAt > changes.at(-1)!.position && this.restoreAfter(number, restoredAt - 1);
    if (restore && isSameKeyPart(changes[0]!.before, restore.after, ROOT_FIELD_PATH, 0))
      touches.set(laterWritePath('return'), restoredAt);
    if (!changes.some(({ before }) => (before?.expiresAtMs ?? Infinity) <= nowMs)) return touches;
    // The first writes say whether a key was renewed before its old expiry.
    const firsts = 'SELECT effect, min(position) FROM edits WHERE subject = ? AND position > ? GROUP BY effect';
    for (const change of changes)
      for (const [effect, position] of this.#index.rows<[KeyEffect, number]>(firsts, number, change.position))
        touches.set(laterWritePath(effect, String(position)), position);
    return touches;
  }

  /** Returns undefined at once if the merge can do without a server. Increments are repeated only to check a sum after a pop or an earlier run. */
  repeat(
    server: TemporaryRedis,
    number: number,
    { id, changes }: Subject,
    touches: LaterWritesByField,
    now: RedisValueWithExpiry | null,
  ): Promise<RepeatedChange<RedisValueWithExpiry> | undefined> | undefined {
    if (touches.size === 0) return undefined;
    const [first, last] = [changes[0]!, changes.at(-1)!];
    const later = new LaterKeyWrites(touches, first.position);
    if (!later.has('edit') && !(later.has('increment') && later.last(['merge', 'pop']) > 0)) return undefined;
    const edits = this.#editsAfter(number, first.position);
    if (edits === null) return undefined;
    const since = (after: number): Buffer[][] =>
      edits.filter(({ position }) => position > after).map(({ words }) => words);
    const asKey = (content: RedisValue | null): RedisValueWithExpiry | null =>
      content && { content, expiresAtMs: null };
    return repeatEdits(server, {
      key: id,
      twin: [contentOf(first.before), since(first.position)],
      actual: [contentOf(last.after), since(last.position)],
      live: contentOf(now),
    }).then((found) => (found ? { before: asKey(found.twin), after: asKey(found.actual) } : undefined));
  }

  /** Returns null if they are too many to hold. */
  #editsAfter(
    number: number,
    after: number,
  ): readonly { readonly position: number; readonly words: Buffer[] }[] | null {
    const cursor = new ReplicationCommandCursor();
    const query =
      'SELECT position, command FROM edits WHERE subject = ? AND position > ? AND command NOTNULL ORDER BY position';
    const edits = [];
    let bytes = 0;
    for (const [position, command] of this.#index.rows<[number, Uint8Array]>(query, number, after)) {
      if ((bytes += command.length) > limits.revertRepeatedBytes) return null;
      cursor.begin(asBuffer(command));
      cursor.next();
      edits.push({ position, words: cursor.words() });
    }
    return edits;
  }
}
