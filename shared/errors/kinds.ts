// What an error is, and how a run reacts to it. Wires and stored runs carry an error's id as the key of its text, and only this file reads it
// from there. The compiler checks every id.

import type { AppError } from '../errors.ts';
import type { Text } from '../text.ts';
import type en from './en.json';

export type ErrorId = keyof typeof en;
type FamilyOf<Id> = Id extends `${infer Family}.${string}` ? Family : never;

/** Of an AppError, or of what was stored of one. */
const textOf = (error: unknown): Text | undefined => (error as { readonly text?: Text } | null | undefined)?.text;

export const errorIdOf = (error: unknown): ErrorId | undefined => textOf(error)?.key as ErrorId | undefined;

/** What the error was made with. */
export const errorFactsOf = (error: unknown): NonNullable<Text['values']> => textOf(error)?.values ?? {};

export const isError = (error: unknown, ...ids: readonly ErrorId[]): boolean =>
  ids.some((id) => id === errorIdOf(error));

export const isErrorOf = (error: unknown, family: FamilyOf<ErrorId>): boolean =>
  errorIdOf(error)?.startsWith(`${family}.`) === true;

/** The error of several servers has the hint of the one that it quotes. */
export function isOrQuotesError(error: { readonly hintText?: Text | undefined }, id: ErrorId): boolean {
  return isError(error, id) || error.hintText?.key === `${id}.hint`;
}

/**
 * - `wait`, `wait-for-store`: the same work may succeed once the link, a primary or the bucket is back.
 * - `ask`: a person has to act, and what the run has done is worth keeping until then.
 * - `doubt`: it may be the effect of an outage, so the work is repeated only if one was seen.
 * - `fail`: a server has refused the command, and would refuse it again.
 */
export type Reaction = 'wait' | 'wait-for-store' | 'ask' | 'doubt' | 'fail';

const REACTIONS: Readonly<Partial<Record<ErrorId, Reaction>>> = {
  'connect.silent': 'wait',
  'connect.late': 'wait',
  'connect.paused': 'wait',
  'connect.none-servers-can-read-example': 'wait',
  'backup.does-not-answer': 'wait',
  'kubernetes.late': 'wait',
  'mongo.noPrimary': 'wait',
  'mongo.no-primary-reached': 'wait',
  'mongo.roleChanged': 'wait',
  'mongo.recovering': 'wait',
  'redis.replica': 'wait',
  's3.network': 'wait-for-store',
  's3.silent': 'wait-for-store',
  's3.proxy': 'wait-for-store',
  'backup.store-full': 'ask',
  'backup.store-cannot-used': 'ask',
  'backup.something-store-missing': 'ask',
  'backup.no-backup-set': 'ask',
  'backup.no-backup-set-2': 'ask',
  's3.full': 'ask',
  'mongo.tooSlow': 'doubt',
};

export function reactionTo(error: AppError): Reaction {
  const [id, { code, retryable, details = {} }] = [errorIdOf(error), error];
  const declared = (id && REACTIONS[id]) ?? (code === 'unreachable' ? 'wait' : undefined);
  if (declared !== undefined) return declared === 'wait' && !retryable ? 'doubt' : declared;
  const isReply = details['serverCode'] !== undefined || details['reply'] !== undefined;
  return isReply && code !== 'conflict' ? 'fail' : 'doubt';
}
