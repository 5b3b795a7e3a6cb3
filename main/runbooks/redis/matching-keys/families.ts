// Limits a run to whole key families, where their patterns would match other keys too.

import { z } from 'zod';
import { splitKeyFamilies } from '../../../../shared/views/redis/stale-caches.ts';
import { keyFamilyPattern } from '../../../servers/redis/keys/key-family.ts';
import { compileKeyPattern, type KeyPattern } from '../../../servers/redis/keys/key-pattern.ts';
import type { KeySelection } from './preview.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';

export const KeyFamiliesParameter = parameter(z.enum(['true', 'false']).default('false'), { rare: true });

/** The pattern of a family may match other families too: `product:*` matches `product:7:stock`. Those keys must stay. */
export function selectionOf(database: number, pattern: string, isOfFamilies: boolean): [KeySelection, KeyPattern] {
  if (!isOfFamilies) return [{ database, pattern }, compileKeyPattern(pattern)];
  const families = new Set(splitKeyFamilies(pattern));
  return [{ database, pattern: '*' }, (key) => families.has(keyFamilyPattern(key))];
}

/** The same keys, as the inventory takes them. */
export function keysOfSelection({
  database = 0,
  pattern,
  isOfFamilies = false,
}: {
  readonly database?: number;
  readonly pattern: string;
  readonly isOfFamilies?: boolean;
}): { database: number; patterns: readonly string[]; isChosen: KeyPattern } {
  const patterns = isOfFamilies ? splitKeyFamilies(pattern) : [pattern];
  return { database, patterns, isChosen: selectionOf(database, pattern, isOfFamilies)[1] };
}
