// Puts the increments that came after a mistake on top of a counter's old value. Pure.

import type { MemberKind } from '../../redis/values/redis-value.ts';

type Parts = readonly Buffer[];

/** It stands for a value that is no string. */
export const NO_NUMBER = Buffer.alloc(0);

/** Returns `old + current - bad`, where an absent value is 0. Returns undefined unless Redis takes all of them as integers. */
export function integerSum(
  old: Buffer | null | undefined,
  bad: Buffer | null | undefined,
  current: Buffer,
): Buffer | undefined {
  const texts = [old, current, bad].map((bytes) => (bytes ? bytes.toString('latin1', 0, 21) : '0'));
  if (!texts.every((text) => /^(?:0|-?[1-9]\d{0,18})$/.test(text))) return undefined;
  const sum = BigInt(texts[0]!) + BigInt(texts[1]!) - BigInt(texts[2]!);
  return BigInt.asIntN(64, sum) === sum ? Buffer.from(String(sum)) : undefined;
}

/** The same for a field of a hash, or the score of a member. */
export function memberSum(
  kind: MemberKind,
  ...[was, left, now]: [Parts | undefined, Parts | undefined, Parts]
): Parts | undefined {
  if (kind === 'hash') {
    const sum =
      was?.length === 2 && !was[1]!.equals(now[1] ?? NO_NUMBER) ? undefined : integerSum(was?.[0], left?.[0], now[0]!);
    return sum && (was && was.length < now.length ? [sum] : now.with(0, sum));
  }
  const [a, b, c] = [was, left, now].map((parts) => parts?.[0]!.readDoubleLE() ?? 0) as [number, number, number];
  const sum = a + (c - b);
  return Number.isFinite(sum) ? [Buffer.from(Float64Array.of(sum).buffer)] : undefined;
}
