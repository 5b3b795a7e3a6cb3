// A backup key as people keep it: on paper, in a safe. It is 32 bytes of key and 3 of checksum in Crockford's base 32, whose letters and
// digits are not mistaken for one another, in groups of four. Whoever has the text has the key.

import { createHash, hash } from 'node:crypto';
import { AppError } from '../../../shared/errors.ts';
import { appError, type ErrorKey } from '../../kit/app-error.ts';

export const BACKUP_KEY_BYTES = 32;
const CHECK_BYTES = 3;
const MARK = 'MK1';
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const LENGTH = ((BACKUP_KEY_BYTES + CHECK_BYTES) * 8) / 5;

/** `MK1-7F3A-…`, fourteen groups. */
export function formatKeyRecoveryText(key: Uint8Array): string {
  const bits = BigInt(`0x${Buffer.concat([key, checkOf(key)]).toString('hex')}`);
  const digits = Array.from({ length: LENGTH }, (_, index) => {
    const shift = BigInt((LENGTH - 1 - index) * 5);
    return DIGITS[Number((bits >> shift) & 31n)]!;
  });
  return [MARK, ...(digits.join('').match(/.{4}/g) ?? [])].join('-');
}

/** Accepts it as people type it: any case, any spaces and dashes, O for 0, I and L for 1. Throws `bad_request` if it is mistyped. */
export function parseKeyRecoveryText(text: string): Buffer {
  const typed = text
    .toUpperCase()
    .replaceAll(/[\s-]/g, '')
    .replace(new RegExp(`^${MARK}`), '')
    .replaceAll('O', '0')
    .replaceAll(/[IL]/g, '1');
  const stranger = [...typed].find((letter) => !DIGITS.includes(letter));
  if (stranger !== undefined) throw mistyped('backup.recovery-text-sign', { stranger });
  if (typed.length !== LENGTH) throw mistyped('backup.recovery-text-length', { typed: typed.length, wanted: LENGTH });
  let bits = 0n;
  for (const letter of typed) bits = (bits << 5n) | BigInt(DIGITS.indexOf(letter));
  const bytes = Buffer.from(bits.toString(16).padStart((BACKUP_KEY_BYTES + CHECK_BYTES) * 2, '0'), 'hex');
  const key = bytes.subarray(0, BACKUP_KEY_BYTES);
  if (!checkOf(key).equals(bytes.subarray(BACKUP_KEY_BYTES))) throw mistyped('backup.recovery-text-mistyped');
  return key;
}

/** The key's name in the sets it opens. It tells nothing about the key. */
export function computeBackupKeyId(key: Uint8Array): string {
  return hash('sha256', Buffer.concat([Buffer.from('marsad backup key'), key]), 'hex').slice(0, 16);
}

/** `7f3a 9c21 …`, so that people can compare it. */
export function formatBackupKeyId(keyId: string): string {
  return keyId.match(/.{1,4}/g)?.join(' ') ?? keyId;
}

function checkOf(key: Uint8Array): Buffer {
  return createHash('sha256').update('marsad recovery text').update(key).digest().subarray(0, CHECK_BYTES);
}

function mistyped(key: ErrorKey, values = {}): AppError {
  return appError('bad_request', key, values, { details: { field: 'recoveryText' } });
}

/** One variable may hold several recovery texts, separated by blanks. */
export function splitRecoveryTexts(texts: string | undefined): readonly string[] {
  return (texts ?? '').split(/[\s,;]+(?=MK1)/i).filter((text) => text.trim() !== '');
}
