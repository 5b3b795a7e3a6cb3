// The token of a class: `192.168.1.20:41873/7GQ2-…`. It holds where the trainer listens, a mark of the trainer's certificate, and a
// secret. The mark keeps a classmate, who has the token too, from posing as the trainer. The secret is sent only inside TLS, after the
// mark has been checked, so it can be guessed only by asking the trainer's console.

import { hash, randomBytes } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { appError } from '../../kit/app-error.ts';
import { normaliseTypedInput } from '../../../shared/input/typed-text.ts';

export interface ClassroomToken {
  readonly address: string;
  readonly port: number;
  /** 80 bits. */
  readonly mark: string;
  /** 40 bits. */
  readonly secret: string;
}

/** Crockford's: no letter that looks like a digit. */
const LETTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const MARK_LENGTH = 16;
const SECRET_LENGTH = 8;

const lettersOf = (bytes: Uint8Array): string => [...bytes].map((byte) => LETTERS[byte % LETTERS.length]).join('');

export const trainerCertFingerprint = (certificate: Uint8Array): string =>
  lettersOf(hash('sha256', certificate, 'buffer').subarray(0, MARK_LENGTH));

export const newClassroomSecret = (): string => lettersOf(randomBytes(SECRET_LENGTH));

export function formatClassroomToken({ address, port, mark, secret }: ClassroomToken): string {
  return `${address}:${port}/${`${mark}${secret}`.match(/.{4}/g)!.join('-')}`;
}

/** Forgives what happens to a token that is typed from a wall, or copied out of Arabic text. */
export function parseClassroomToken(typed: string): ClassroomToken {
  const plain = normaliseTypedInput(typed)
    .replaceAll(/[ -]/g, '')
    .toUpperCase()
    .replaceAll('O', '0')
    .replaceAll(/[IL]/g, '1');
  const [, address = '', port = '', code = ''] = /^([\d.]+):(\d{1,5})\/([0-9A-TV-Z]{24})$/.exec(plain) ?? [];
  if (!isIPv4(address) || Number(port) < 1 || Number(port) > 65_535) throw appError('bad_request', 'class.no-token');
  return { address, port: Number(port), mark: code.slice(0, MARK_LENGTH), secret: code.slice(MARK_LENGTH) };
}
