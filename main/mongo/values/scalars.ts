// Single values, made by MongoDB's shell parser. It wraps numbers that are out of range, skips characters that are not hex or base64, and
// turns an impossible date into another one, all without an error. So each argument is checked here before the parser gets it.

import { parse as parseShell } from '@mongodb-js/shell-bson-parser';
import { BSON } from 'mongodb';
import { dateOf } from './documents.ts';
import { UnreadableText } from './outline.ts';

const INTEGER = /^[-+]?\d+$/;
const PREFIXED_INTEGER = /^[-+]?0(?:x[\da-f]+|o[0-7]+)$/i;
const DECIMAL = /^[-+]?(?:(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)$/i;
const NOT_FINITE = /^(?:[-+]?Infinity|NaN)$/;
const BASE64 = /^(?:[\w+/-]{4})*(?:[\w+/-]{2}(?:==)?|[\w+/-]{3}=?)?$/;
const UUID = /^[\da-f]{8}(?:-?[\da-f]{4}){3}-?[\da-f]{12}$/i;

/** Always in strict mode: with methods allowed, the parser lets a text reach `Function` and run code in this process. */
export function evaluate(source: string): unknown {
  let result: unknown;
  try {
    result = parseShell(`{ value: ${source} }`);
  } catch {
    throw new UnreadableText('invalid-value', source);
  }
  // The parser answers with an empty string to whatever it does not allow.
  if (result === '') throw new UnreadableText('invalid-value', source);
  return (result as { readonly value: unknown }).value;
}

const call = (name: string, ...args: readonly (string | number)[]): unknown =>
  evaluate(`new ${name}(${args.map((each) => JSON.stringify(each)).join(', ')})`);

export function isNumber(text: string): boolean {
  return DECIMAL.test(text) || PREFIXED_INTEGER.test(text) || NOT_FINITE.test(text);
}

/** A number without a constructor. An integer is a 32-bit or a 64-bit one, and all others are doubles. */
export function numberOf(text: string): number | BSON.Long | BSON.Double {
  if (text !== '-0' && (INTEGER.test(text) || PREFIXED_INTEGER.test(text))) {
    const integer = integerOf(text, 64);
    return BigInt.asIntN(32, integer) === integer ? Number(integer) : longOf(text);
  }
  const { value } = doubleOf(text);
  const whole = /^[-+]?\d+(?=\.\d*$)/.exec(text)?.[0];
  if (whole !== undefined && Math.abs(value) > Number.MAX_SAFE_INTEGER && BigInt(whole) !== BigInt(value))
    throw new UnreadableText('inexact-number', text);
  return Number.isInteger(value) ? new BSON.Double(value) : value;
}

function integerOf(text: string, bits: 32 | 64): bigint {
  const digits = text.replace(/(?<=\d)\.0*$/, '');
  const isWrittenOut = INTEGER.test(digits) || PREFIXED_INTEGER.test(digits);
  if (!isWrittenOut && !(DECIMAL.test(text) && /e/i.test(text) && Number.isSafeInteger(Number(text))))
    throw new UnreadableText(DECIMAL.test(text) ? 'inexact-number' : 'invalid-value', text);
  const integer = isWrittenOut ? BigInt(digits.replace(/^[-+]/, '')) * (text[0] === '-' ? -1n : 1n) : BigInt(+text);
  if (BigInt.asIntN(bits, integer) !== integer) throw new UnreadableText('inexact-number', text);
  return integer;
}

export const int32Of = (text: string) => call('NumberInt', Number(integerOf(text, 32))) as BSON.Int32;

export const longOf = (text: string) => call('NumberLong', String(integerOf(text, 64))) as BSON.Long;

export function doubleOf(text: string): BSON.Double {
  if (NOT_FINITE.test(text)) return evaluate(`Double(${text})`) as BSON.Double;
  if (!DECIMAL.test(text)) throw new UnreadableText('invalid-value', text);
  const double = call('Double', text) as BSON.Double;
  const isUnderflow = double.value === 0 && /^[^e]*[1-9]/i.test(text);
  if (!Number.isFinite(double.value) || isUnderflow) throw new UnreadableText('inexact-number', text);
  return double;
}

export const decimalOf = (text: string) => call('NumberDecimal', text) as BSON.Decimal128;

export const objectIdOf = (text: string) => call('ObjectId', text) as BSON.ObjectId;

export function uuidOf(text: string, name = 'UUID'): unknown {
  if (!UUID.test(text)) throw new UnreadableText('invalid-value', text);
  return call(name, text);
}

export function binaryOf(subtype: string, base64: string): unknown {
  if (!/^\d+$/.test(subtype) || Number(subtype) > 0xff) throw new UnreadableText('invalid-value', subtype);
  if (!BASE64.test(base64)) throw new UnreadableText('invalid-value', base64);
  return call('BinData', Number(subtype), base64);
}

export function hexBinaryOf(subtype: string, hex: string): unknown {
  if (!/^(?:[\da-f]{2})*$/i.test(hex)) throw new UnreadableText('invalid-value', hex);
  return binaryOf(subtype, Buffer.from(hex, 'hex').toString('base64'));
}

export function timestampOf(seconds: string, increment: string): unknown {
  const wrong = [seconds, increment].find((text) => !/^\d+$/.test(text) || Number(text) > 0xff_ff_ff_ff);
  if (wrong !== undefined) throw new UnreadableText('invalid-value', wrong);
  return call('Timestamp', Number(seconds), Number(increment));
}

/** Never a `RegExp`: JavaScript rejects much of PCRE, and the driver drops the flag `s` and sends `g` as `s`. */
export function regexOf(pattern: string, flags: string): BSON.BSONRegExp {
  if (!/^[ilmsux]*$/.test(flags)) throw new UnreadableText('regex-flags', `/${pattern}/${flags}`);
  if (pattern.includes('\0')) throw new UnreadableText('invalid-value', pattern);
  return new BSON.BSONRegExp(pattern, flags);
}

export const dateAt = (milliseconds: string): unknown => dateOf(integerOf(milliseconds, 64));

const ISO_DATE = /^(\d{4})-?(\d\d)-?(\d\d)(?:[T ]\d\d(?::?\d\d(?::?\d\d(?:\.\d+)?)?)?(?:Z|[-+]\d\d:?\d\d)?)?$/;

/** As in mongosh, a time without a zone is UTC for `ISODate` and local for `Date`. */
export function dateFrom(text: string, name: 'ISODate' | 'Date' = 'ISODate'): unknown {
  const [, year, month, day] = ISO_DATE.exec(text) ?? [];
  if (day === undefined && INTEGER.test(text)) return dateAt(text);
  if (day !== undefined && new Date(`${year}-${month}-${day}`).getUTCDate() !== Number(day))
    throw new UnreadableText('invalid-date', text);
  const date = call(day === undefined ? 'Date' : name, text) as Date;
  if (Number.isNaN(date.getTime())) throw new UnreadableText('invalid-date', text);
  return date;
}
