// What a row expects on the board, by problem kind or text key, so that rewording a text cannot weaken a check.

import type { ProblemKind, EngineTextKey } from '../../../shared/texts/texts.ts';

/** A problem kind stands for its title. A text key selects one cause, or a label of the cache's memory. */
export type BoardKey = ProblemKind | EngineTextKey | 'cache.memoryOf' | 'cache.memoryNoLimit';

/** `values` is matched against the text: use it for addresses, names and numbers, not for the wording. */
export type Shown = BoardKey | { readonly anyOf: readonly BoardKey[]; readonly values: RegExp };

export interface BoardText {
  readonly key: string;
  readonly words: string;
}

export function naming(keys: BoardKey | readonly BoardKey[], values: RegExp): Shown {
  return { anyOf: [keys].flat(), values };
}

export function anyOf(...keys: readonly BoardKey[]): Shown {
  return naming(keys, /./);
}

/** Every text that reports a server, or the link to it, as down. */
export const DOWN: readonly BoardKey[] = [
  'redis.node-down',
  'redis.primary-down',
  'redis.primary-lost',
  'redis.sentinel-down',
  'problem.redis.link-down.cause',
  'mongo.member-down',
];

/** Every cause that promises an automatic failover. */
export const AUTOMATIC_FAILOVER: readonly BoardKey[] = [
  'problem.redis.primary-down.cause.silent',
  'problem.redis.primary-lost.cause',
];

export function matching(texts: readonly BoardText[], shown: Shown): BoardText[] {
  const { anyOf: keys, values } = typeof shown === 'string' ? { anyOf: [shown], values: /./ } : shown;
  return texts.filter(
    ({ key, words }) => keys.some((each) => key === each || key === `problem.${each}.title`) && values.test(words),
  );
}

export function describeShown(shown: Shown): string {
  return typeof shown === 'string' ? shown : `${shown.anyOf.join(' or ')} with ${String(shown.values)}`;
}
