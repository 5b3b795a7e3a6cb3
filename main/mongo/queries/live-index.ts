// An index as the rules about indexes see it, and what they decide: which other one does its work, and whether anybody needs it.

import type { Document } from 'mongodb';
import { numberOf } from '../reading/set-status.ts';

export interface LiveIndex {
  readonly name: string;
  /** The fields stand in their order, with `1`, `-1`, or the kind of the index. */
  readonly key: readonly (readonly [field: string, kind: number | string])[];
  readonly isUnique: boolean;
  readonly isSparse: boolean;
  readonly isPartial: boolean;
  readonly isHidden: boolean;
  readonly ttlSeconds: number | null;
  /** Null: compares bytes, as all do that say nothing. */
  readonly collation: string | null;
  /** As the server tells it. */
  readonly definition: Document;
}

/** `spec`: of listIndexes. */
export function liveIndex(spec: Document): LiveIndex {
  const collation: unknown = spec['collation']?.['locale'];
  return {
    name: String(spec['name']),
    key: Object.entries((spec['key'] ?? {}) as Document).map(([field, kind]) => [
      field,
      typeof kind === 'string' ? kind : Math.sign(numberOf(kind) ?? 1),
    ]),
    isUnique: spec['unique'] === true || spec['name'] === '_id_',
    isSparse: spec['sparse'] === true,
    isPartial: spec['partialFilterExpression'] !== undefined,
    isHidden: spec['hidden'] === true,
    ttlSeconds: numberOf(spec['expireAfterSeconds']),
    collation: collation === undefined ? null : JSON.stringify(spec['collation']),
    definition: spec,
  };
}

/** Only sorts and finds: it promises nothing, leaves nothing out, and anybody may use it. */
export function isPlainIndex(index: LiveIndex): boolean {
  const { isUnique, isSparse, isPartial, isHidden, ttlSeconds, key } = index;
  if (isUnique || isSparse || isPartial || isHidden || ttlSeconds !== null) return false;
  // A field that is called like a number may stand elsewhere than it was written (JavaScript puts such names first).
  return key.every(([field, kind]) => typeof kind === 'number' && !/^\d+$/.test(field));
}

/** `{status: 1, created: -1}` */
export function keyText(key: LiveIndex['key']): string {
  return `{${key.map(([field, kind]) => `${field}: ${typeof kind === 'string' ? `"${kind}"` : kind}`).join(', ')}}`;
}

/** As people write it: the server keeps the fields of a text index apart, and `_fts` in their place. */
export function writtenKey({ key, definition }: LiveIndex): LiveIndex['key'] {
  const texts = Object.keys(definition['weights'] ?? {}).map((field) => [field, 'text'] as const);
  if (texts.length === 0) return key;
  return key.flatMap((part) => (part[0] === '_fts' ? texts : part[0] === '_ftsx' ? [] : [part]));
}

/** An index is walked in either direction: so all may be turned around, and not only some. */
export function beginsWith(key: LiveIndex['key'], start: LiveIndex['key']): boolean {
  if (start.length > key.length) return false;
  const turns = start.map(([field, kind], index) => {
    const [otherField, otherKind] = key[index]!;
    return field !== otherField ? 0 : kind === otherKind ? 1 : -1;
  });
  return turns.every((turn) => turn === turns[0] && turn !== 0);
}

/** The index that does all the work of this one, or null. Neither may promise anything else. */
export function redundantTo(index: LiveIndex, all: readonly LiveIndex[]): LiveIndex | null {
  if (!isPlainIndex(index)) return null;
  const isBetter = (other: LiveIndex): boolean =>
    other.name !== index.name &&
    isPlainIndex(other) &&
    other.collation === index.collation &&
    beginsWith(other.key, index.key) &&
    // Of two that are the same but for their direction, one stays.
    (other.key.length > index.key.length || other.name < index.name);
  return all.find(isBetter) ?? null;
}

/** What one member counted. */
export interface IndexUse {
  readonly count: number;
  readonly sinceMs: number;
}

/** Shorter than a month, it may serve the report of the month. */
export const COUNTED_FOR_MS = 30 * 86_400_000;

/** `uses`: of every member with data; null for one that did not tell. */
export function isUnused(index: LiveIndex, uses: readonly (IndexUse | null)[], nowMs: number): boolean {
  if (index.isUnique || index.ttlSeconds !== null || uses.length === 0) return false;
  return uses.every((use) => use !== null && use.count === 0 && nowMs - use.sinceMs >= COUNTED_FOR_MS);
}
