// Opens the sets of one profile while it is connected, with its passphrase and the backup keys at hand. Data keys live in memory only.

import type { BackupSettings } from '../../../shared/model/profile.ts';
import { newDataKey } from '../set/seal.ts';
import { computeBackupKeyId, parseKeyRecoveryText, formatBackupKeyId, splitRecoveryTexts } from './recovery-text.ts';
import {
  derivePassphraseKey,
  newKeyDerivation,
  unwrapDataKey,
  wrapDataKey,
  type KeyDerivation,
  type WrappedKey,
} from './wrapped-key.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import type { Wording } from '../../../shared/text.ts';

export interface BackupKeys {
  /** Makes a new data key and wraps it; null if the profile does not encrypt. Throws `denied` without the passphrase or the key. */
  create(setId: string): Promise<WrappedKey | null>;
  /** The data key of a set. Throws `denied` if the passphrase is wrong, or if it or the key is missing, and names the key. */
  open(setId: string, wrapped: WrappedKey): Promise<Uint8Array>;
  /** Wraps the data key of a set as the profile encrypts now. Throws `denied`, and `bad_request` if the profile does not encrypt. */
  rewrap(setId: string, wrapped: WrappedKey): Promise<WrappedKey>;
  /** True if the profile would wrap it in the same way now. */
  isCurrent(wrapped: WrappedKey): boolean;
  /** Name and id of the key that the profile encrypts with. Null if it uses none. */
  keyName(): Promise<string | null>;
}

/** Finds named keys, wherever they are kept. */
export interface BackupKeyFinder {
  find(keyId: string): Promise<Uint8Array | undefined>;
  /** The key's name on this machine; undefined if nobody here knows it. */
  nameOf(keyId: string): Promise<string | undefined>;
}

export interface BackupKeysOptions {
  /** Undefined: the profile does not encrypt. */
  readonly settings: BackupSettings | undefined;
  readonly passphrase?: string | undefined;
  /** Recovery texts that were typed for this session, separated by blanks. */
  readonly recoveryTexts?: string | undefined;
  readonly ring?: BackupKeyFinder | undefined;
}

const NO_RING: BackupKeyFinder = { find: async () => undefined, nameOf: async () => undefined };
const SHORTEST_PASSPHRASE = 12;

export function createBackupKeys(options: BackupKeysOptions): BackupKeys {
  const { settings, passphrase, recoveryTexts, ring = NO_RING } = options;
  const encryption = settings?.encryption ?? 'none';

  const knownPassphrase = (): string => {
    if (passphrase !== undefined) return passphrase;
    throw appError('denied', 'backup.backup-passphrase-not-known-here');
  };

  /** Deriving a key is slow on purpose, so all sets of this session share one derivation. Sets of earlier sessions have their own. */
  const own = newKeyDerivation();
  const derived = new Map<string, Promise<Uint8Array>>();
  const passphraseKey = ({ by, salt, cost, blockSize, parallelization }: KeyDerivation): Promise<Uint8Array> => {
    const how = { by, salt, cost, blockSize, parallelization };
    const place = JSON.stringify(how);
    const key = derived.get(place) ?? derivePassphraseKey(knownPassphrase(), how);
    derived.set(place, key);
    return key;
  };

  const requireLength = (): void => {
    if (knownPassphrase().length >= SHORTEST_PASSPHRASE) return;
    throw appError('bad_request', 'backup.backup-passphrase-at-least-characters', {
      shortestPassphrase: SHORTEST_PASSPHRASE,
    });
  };

  const knownKey = async (keyId: string, what: Wording): Promise<Uint8Array> => {
    const typed = splitRecoveryTexts(recoveryTexts)
      .map(parseKeyRecoveryText)
      .find((key) => computeBackupKeyId(key) === keyId);
    const key = typed ?? (await ring.find(keyId));
    if (key) return key;
    throw appError(
      'denied',
      'backup.backup-key-which-not-at',
      { what, nameOfKey: await nameOfKey(keyId) },
      { details: { keyId } },
    );
  };

  const nameOfKey = async (keyId: string): Promise<string> => {
    const name = await ring.nameOf(keyId);
    return name === undefined || name === keyId ? formatBackupKeyId(keyId) : `“${name}” (${formatBackupKeyId(keyId)})`;
  };

  const wrap = async (setId: string, dataKey: Uint8Array): Promise<WrappedKey> => {
    switch (encryption) {
      case 'passphrase':
        requireLength();
        return wrapDataKey(dataKey, setId, own, await passphraseKey(own));
      case 'key': {
        const keyId = settings?.keyId ?? '';
        return wrapDataKey(
          dataKey,
          setId,
          { by: 'key', keyId },
          await knownKey(keyId, errorPart('backup.connection-encrypts')),
        );
      }
      case 'none':
        throw appError('bad_request', 'backup.profile-does-not-encrypt-sets');
    }
  };

  const open = async (setId: string, wrapped: WrappedKey): Promise<Uint8Array> => {
    const of = errorPart('backup.set-encrypted', { setId });
    const key = await (wrapped.by === 'key' ? knownKey(wrapped.keyId, of) : passphraseKey(wrapped));
    return unwrapDataKey(wrapped, setId, key);
  };

  return {
    create: async (setId) => (encryption === 'none' ? null : wrap(setId, newDataKey())),
    open,
    rewrap: async (setId, wrapped) => wrap(setId, await open(setId, wrapped)),
    isCurrent: (wrapped) => wrapped.by === encryption && (wrapped.by !== 'key' || wrapped.keyId === settings?.keyId),
    keyName: async () => (settings?.keyId === undefined ? null : nameOfKey(settings.keyId)),
  };
}
