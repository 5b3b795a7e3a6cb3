// The kinds of problems. They stand apart from texts.ts, which imports the model that needs them.

import type english from './en.json';

/** `redis.lag`, …: what `problem.<kind>.title` is known for. */
export type ProblemKind = keyof typeof english extends infer Key
  ? Key extends `problem.${infer Kind}.title`
    ? Kind
    : never
  : never;
