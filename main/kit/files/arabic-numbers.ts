// YAML knows only Latin digits, so `tries: ٣` arrives as text. Where the format wants a number, that text is read as one; a title
// that consists of digits stays a title.

import type { z } from 'zod';
import { parseNumber } from '../../../shared/input/numbers.ts';

type Container = Record<PropertyKey, unknown>;

/** Changes `data` in place. */
export function coerceArabicNumerals(schema: z.ZodType, data: unknown): void {
  if (!/[٠-٩۰-۹]|\p{Cf}\d|\d\p{Cf}/u.test(JSON.stringify(data))) return;
  for (const path of numberPaths(schema.safeParse(data).error?.issues ?? [], [])) {
    const container = path.slice(0, -1).reduce((at, key) => at[key] as Container, data as Container);
    const written = container[path.at(-1)!];
    if (typeof written === 'string') container[path.at(-1)!] = parseNumber(written) ?? written;
  }
}

function numberPaths(issues: readonly z.core.$ZodIssue[], before: readonly PropertyKey[]): (readonly PropertyKey[])[] {
  return issues.flatMap((issue) => {
    const path = [...before, ...issue.path];
    if (issue.code === 'invalid_union') return issue.errors.flatMap((branch) => numberPaths(branch, path));
    return issue.code === 'invalid_type' && issue.expected === 'number' ? [path] : [];
  });
}
