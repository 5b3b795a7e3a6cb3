// The kinds of problems and events. They stand apart from texts.ts, which imports the model that needs them.

import type english from './en.json';

/** `redis.lag`, …: what `problem.<kind>.title` is known for. */
export type ProblemKind = keyof typeof english extends infer Key
  ? Key extends `problem.${infer Kind}.title`
    ? Kind
    : never
  : never;

export type FleetEventKind = keyof typeof english extends infer Key
  ? Key extends `event.${infer Kind}`
    ? Kind
    : never
  : never;
