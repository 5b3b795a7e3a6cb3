// What became of a write, and the sum of the keys that a server did not take, by reason.

import type { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import { printableKeyName } from '../keys/key-name.ts';
import type { RespErrorReply } from '../wire/resp.ts';

/**
 * `detail` has the server's version for `form`, the settings to raise for `large`, and the server's words for `refused`. `word` is the code of
 * the server's reply, if the key was sent.
 */
export interface KeyRefusal {
  readonly why: 'form' | 'large' | 'memory' | 'refused';
  readonly detail: string;
  readonly word?: string;
}

/** A number is the server's reply, with 1 for OK. `exists`: the key was not to be replaced. */
export type WriteResult = number | 'exists' | KeyRefusal;

/** `key` may be called during the call only. `again`: an earlier answer was lost, so the command may have been executed twice. */
export type OnWritten = (result: WriteResult, key: () => Buffer, again: boolean) => void;

export interface RefusedKeyCount<Why extends string> {
  readonly why: Why;
  readonly detail: string;
  readonly keys: number;
  readonly example: string;
}

const MAX_REASONS = 20;

export class RefusedKeys<Why extends string> {
  #reasons: readonly RefusedKeyCount<Why>[];

  constructor(known: readonly RefusedKeyCount<Why>[] = []) {
    this.#reasons = known;
  }

  get reasons(): readonly RefusedKeyCount<Why>[] {
    return this.#reasons;
  }

  /** A server's words may name the key, so past some reasons a key counts under the first of its kind. */
  add({ why, detail }: { readonly why: Why; readonly detail: string }, key: Buffer): void {
    const ofKind = this.#reasons.filter((each) => each.why === why);
    const known = ofKind.find((each) => each.detail === detail) ?? ofKind[MAX_REASONS - 1];
    this.#reasons = known
      ? this.#reasons.map((each) => (each === known ? { ...each, keys: each.keys + 1 } : each))
      : [...this.#reasons, { why, detail, keys: 1, example: printableKeyName(key) }];
  }
}

/** The message is without the command, which some errors repeat. */
export const refusalOf = ({ word, message }: RespErrorReply): KeyRefusal => ({
  why: word === 'OOM' ? 'memory' : 'refused',
  detail: message.split(', with args')[0]!.slice(0, 200),
  word,
});

/** For a job that cannot go on without that key. */
export function refusedKeyError({ why, detail, word }: KeyRefusal, key: Buffer): AppError {
  const name = printableKeyName(key);
  const of = `key ${name}`;
  if (why === 'form')
    return appError('unsupported', 'backup.no-such-values-key-holds', { name: detail, nameOfKey: name });
  if (why === 'large') return appError('limited', 'redis.value-too-large', { key: name, settings: detail });
  if (why === 'memory') return appError('limited', 'backup.redis-reached-memory-limit-maxmemory');
  if (word === 'MISCONF') return appError('limited', 'backup.redis-takes-no-more-writes', { of });
  if (word === 'NOPERM') return appError('denied', 'backup.redis-does-not-let-user', { of });
  return appError('bad_request', 'backup.redis-did-not-take', { of, messageOf: detail });
}

/** Handles the results of removals, of which none may be refused. */
export const countRemoved =
  (onRemoved: (keys: number) => unknown): OnWritten =>
  (result, key) => {
    if (typeof result === 'object')
      throw appError('denied', 'redis.key-not-removed', { key: printableKeyName(key()), message: result.detail });
    onRemoved(Number(result));
  };
