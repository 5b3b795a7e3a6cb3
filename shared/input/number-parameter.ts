// The schema of a runbook parameter that is a number.

import { z } from 'zod';
import { parseNumberInUnit, parseNumber, parseInteger, type FieldUnit } from './numbers.ts';
import { parameter } from './parameter-form.ts';

const PROBLEMS = {
  ms: 'schema.amount.time',
  s: 'schema.amount.time',
  min: 'schema.amount.time',
  h: 'schema.amount.time',
  d: 'schema.amount.time',
  MB: 'schema.amount.size',
  MiB: 'schema.amount.size',
  'MB/s': 'schema.amount.size',
  '%': 'schema.amount',
} as const satisfies Record<FieldUnit, string>;

/** `bounds` checks the number. With a `unit`, a value may name another one: `rate=1 GB`, `delaySeconds=2 h`. */
export function numberParameterSchema(bounds: z.ZodNumber, unit?: FieldUnit) {
  const read = (typed: string): number | undefined => {
    if (unit !== undefined && /[\p{L}%٪]/u.test(typed)) return parseNumberInUnit(unit, typed);
    return bounds.format === 'safeint' ? parseInteger(typed, -Infinity) : parseNumber(typed);
  };
  const problem = bounds.format === 'safeint' && unit === undefined ? 'schema.amount.whole' : PROBLEMS[unit ?? '%'];
  return parameter(z.coerce.string().transform(read).pipe(z.number(problem)).pipe(bounds), { kind: 'number' });
}
