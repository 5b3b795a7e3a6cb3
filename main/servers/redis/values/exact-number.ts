// Redis keeps a score, and a number in JSON, as a double. One that would come back with other digits is refused.

import { appError } from '../../../kit/app-error.ts';
import type { RedisCommand } from '../redis-access.ts';

const DECIMAL = /^[-+]?(?=\.?\d)(\d*)\.?(\d*)(?:e[-+]?\d+)?$/i;

export const isScore = (text: string): boolean => DECIMAL.test(text) || /^[-+]?inf$/i.test(text);

/** Text that is no decimal number passes. */
export function requireExactDouble(text: string): void {
  const [, whole = '', fraction = ''] = DECIMAL.exec(text) ?? [];
  const digits = (whole + fraction).replace(/^0+/, '').replace(/0+$/, '');
  if (digits === '') return;
  const stored = Number(text);
  const storedDigits = stored.toExponential(Math.min(100, digits.length - 1)).replaceAll(/e.*|\D/g, '');
  if (storedDigits === digits) return;
  const values = { typed: text.slice(0, 100), stored: String(stored) };
  throw appError('bad_request', 'redis.number-rounded', values, { details: { field: 'value' } });
}

/** RedisJSON keeps a whole number of 64 bits as it is. */
export function requireExactJsonNumbers(json: string): void {
  for (const [token] of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g)) {
    const isWhole = /^-?\d{1,20}$/.test(token) && BigInt(token) >= -(2n ** 63n) && BigInt(token) < 2n ** 64n;
    if (!isWhole) requireExactDouble(token);
  }
}

export function requireExactScores(command: RedisCommand): void {
  const [name = '', , ...rest] = command.map(String);
  if (!/^z(?:add|incrby)$/i.test(name)) return;
  for (const [at, word] of rest.slice(rest.findIndex(isScore)).entries()) if (at % 2 === 0) requireExactDouble(word);
}

/** Of a score as Redis takes or prints it. */
export const parseScore = (text: Buffer): number => Number(String(text).replace(/inf(?:inity)?/i, 'Infinity'));
