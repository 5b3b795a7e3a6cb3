// The data key of a set, encrypted with a key derived from a passphrase (scrypt), or with a named backup key. It stands in the clear part
// of the manifest. Only the passphrase or the backup key opens the set.

import { randomBytes, scrypt } from 'node:crypto';
import { z } from 'zod';
import { deriveKey, decryptText, encryptText } from '../set/seal.ts';
import { appError } from '../../kit/app-error.ts';

const SALT_BYTES = 16;
/** Each guess costs 128 MiB and a few tenths of a second. */
const COST = { cost: 2 ** 17, blockSize: 8, parallelization: 1 } as const;
/** A header written by somebody else must not take all memory: scrypt needs 128 × cost × block size bytes. */
const MAX_MEMORY_BYTES = 512 * 1024 * 1024;

const ByPassphrase = z
  .strictObject({
    by: z.literal('passphrase'),
    salt: z.string().regex(/^[0-9a-f]{32}$/),
    cost: z.number().int().min(2),
    blockSize: z.number().int().min(1),
    parallelization: z.number().int().min(1).max(16),
    /** Nonce, encrypted data key, tag: base64. */
    key: z.base64(),
  })
  .refine(({ cost }) => Number.isInteger(Math.log2(cost)), 'a cost that is a power of two')
  .refine(({ cost, blockSize }) => 128 * cost * blockSize <= MAX_MEMORY_BYTES, 'scrypt within 512 MiB');
type ByPassphrase = z.infer<typeof ByPassphrase>;

const ByKey = z.strictObject({
  by: z.literal('key'),
  /** The beginning of the key's SHA-256. */
  keyId: z.string().regex(/^[0-9a-f]{16}$/),
  /** Nonce, encrypted data key, tag: base64. */
  key: z.base64(),
});
type ByKey = z.infer<typeof ByKey>;

export const WrappedKey = z.discriminatedUnion('by', [ByPassphrase, ByKey]);
export type WrappedKey = z.infer<typeof WrappedKey>;

/** How a passphrase becomes a key. */
export type KeyDerivation = Omit<ByPassphrase, 'key'>;

export function newKeyDerivation(): KeyDerivation {
  return { by: 'passphrase', salt: randomBytes(SALT_BYTES).toString('hex'), ...COST };
}

/** How the data key is encrypted. The manifest says it beside the key. */
type How = KeyDerivation | Omit<ByKey, 'key'>;

/** `key`: the backup key itself, or what {@link derivePassphraseKey} makes with the same derivation. */
export function wrapDataKey(dataKey: Uint8Array, setId: string, how: How, key: Uint8Array): WrappedKey {
  const text = Buffer.from(dataKey).toString('hex');
  return { ...how, key: encryptText(text, wrappingKey(how, setId, key), contextOf(setId, how)) };
}

/** Throws `damaged` if the header was changed. With a passphrase it throws `denied`, because a wrong one looks the same. */
export function unwrapDataKey({ key: sealed, ...how }: WrappedKey, setId: string, key: Uint8Array): Buffer {
  try {
    return Buffer.from(decryptText(sealed, wrappingKey(how, setId, key), contextOf(setId, how)), 'hex');
  } catch (cause) {
    if (how.by === 'key') throw cause;
    throw appError('denied', 'backup.backup-passphrase-does-not-open', { setId }, { cause });
  }
}

/** A backup key opens many sets, so each set gets its own key. A passphrase is already derived with a salt. */
function wrappingKey({ by }: How, setId: string, key: Uint8Array): Uint8Array {
  return by === 'key' ? deriveKey(key, Buffer.from(setId), 'marsad backup key') : key;
}

function contextOf(setId: string, how: How): string {
  if (how.by === 'key') return JSON.stringify([setId, how.by, how.keyId]);
  return JSON.stringify([setId, how.by, how.salt, how.cost, how.blockSize, how.parallelization]);
}

/** Slow on purpose. Composes the letters first (NFKC): a passphrase typed on another system gives the same key. */
export function derivePassphraseKey(passphrase: string, how: KeyDerivation): Promise<Buffer> {
  const { cost, blockSize, parallelization } = how;
  const options = { cost, blockSize, parallelization, maxmem: 2 * MAX_MEMORY_BYTES };
  return new Promise((resolve, reject) => {
    scrypt(passphrase.normalize('NFKC'), Buffer.from(how.salt, 'hex'), 32, options, (error, key) =>
      error ? reject(error) : resolve(key),
    );
  });
}

/** A wrapped data key in a store. `id`: what it was wrapped for. */
export interface StoredWrappedKey {
  readonly id: string;
  readonly key: WrappedKey;
  replace(key: WrappedKey): Promise<unknown>;
}
