// The named backup keys of this machine. The keys are in the system's keystore, their names in a file of the settings folder. A key leaves
// this module only into memory, or as the recovery text its owner asks for.

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import type { BackupKeyInfo, LocalBackupKeys, CreatedBackupKey } from '../../../shared/contract/backup-keys.ts';
import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import type { SecretStore } from '../../kit/host.ts';
import { createJsonFileStore } from '../../kit/settings/stored-file.ts';
import type { BackupKeyFinder } from './backup-keys.ts';
import {
  BACKUP_KEY_BYTES,
  computeBackupKeyId,
  parseKeyRecoveryText,
  formatKeyRecoveryText,
  formatBackupKeyId,
} from './recovery-text.ts';
import { appError } from '../../kit/app-error.ts';
import { describeKeystoreUnavailable } from '../../../shared/texts/say-server.ts';

export interface BackupKeyRing extends BackupKeyFinder {
  list(): Promise<LocalBackupKeys>;
  /** Throws `conflict` if a key has that name. Without a keystore the recovery text is the only copy of the key. */
  create(name: string): Promise<CreatedBackupKey>;
  /** Throws `not_found` if the key is not here. */
  export(keyId: string): Promise<string>;
  /**
   * Restores a key from its recovery text. Without `name` it keeps its name, or is named by its id. Throws `bad_request` if the text is mistyped.
   * Without a keystore it throws `unsupported`, unless the key may be held until this process ends.
   */
  import(name: string | undefined, recoveryText: string, mayHoldInMemory?: boolean): Promise<BackupKeyInfo>;
  /** Checks that a typed text is the recovery text of this key. Throws `bad_request`. */
  check(keyId: string, recoveryText: string): Promise<void>;
  /** Removes the key from this machine. Sets that it encrypts stay as they are. */
  remove(keyId: string): Promise<void>;
}

export interface BackupKeyRingOptions {
  readonly settingsFolder: string;
  readonly secrets: SecretStore;
  readonly clock: Clock;
  readonly report: (trouble: AppError) => void;
}

const KnownKeys = z.array(
  z.strictObject({ keyId: z.string().regex(/^[0-9a-f]{16}$/), name: z.string(), createdMs: z.number() }),
);
type KnownKey = z.infer<typeof KnownKeys>[number];

/** The key's name in the keystore. */
export const backupKeystoreEntryName = (keyId: string): string => `backup-key/${keyId}`;

export function createBackupKeyRing({ settingsFolder, secrets, clock, report }: BackupKeyRingOptions): BackupKeyRing {
  const file = createJsonFileStore({
    path: join(settingsFolder, 'backup-keys.json'),
    schema: KnownKeys,
    initial: [],
    report,
  });

  const held = new Map<string, Buffer>();
  const nameOf = async (keyId: string): Promise<string | undefined> =>
    (await file.read()).find((known) => known.keyId === keyId)?.name;

  const find = async (keyId: string): Promise<Buffer | undefined> => {
    const text = await secrets.get(backupKeystoreEntryName(keyId));
    if (text === undefined) return undefined;
    const key = parseKeyRecoveryText(text);
    if (computeBackupKeyId(key) === keyId) return key;
    throw appError('damaged', 'backup.keystore-holds-another-key-where', { keyId: formatBackupKeyId(keyId) });
  };

  const infoOf = async (known: KnownKey): Promise<BackupKeyInfo> => ({
    ...known,
    isHere: (await secrets.get(backupKeystoreEntryName(known.keyId))) !== undefined,
  });

  const add = async (key: Buffer, name: string): Promise<BackupKeyInfo> => {
    const keyId = computeBackupKeyId(key);
    const known = await file.read();
    const namesake = known.find((each) => each.name === name && each.keyId !== keyId);
    if (namesake) {
      throw appError(
        'conflict',
        'backup.backup-key-already',
        { name, keyId: formatBackupKeyId(namesake.keyId) },
        { retryable: false },
      );
    }
    const added = { keyId, name, createdMs: known.find((each) => each.keyId === keyId)?.createdMs ?? clock.now() };
    // The key first, then its name: a name without a key would look like a lost key.
    if (secrets.available) await secrets.set(backupKeystoreEntryName(keyId), formatKeyRecoveryText(key));
    await file.change((all) => [...all.filter((each) => each.keyId !== keyId), added]);
    return infoOf(added);
  };

  return {
    find: async (keyId) =>
      (await find(keyId)) ??
      held.get(keyId) ??
      (await import('./password-file.ts')).findKeyInPasswordFile(settingsFolder, keyId),
    nameOf,
    list: async () => ({
      keys: await Promise.all((await file.read()).map(infoOf)),
      keystore: { available: secrets.available, reason: secrets.reason },
    }),
    async create(name) {
      const key = randomBytes(BACKUP_KEY_BYTES);
      return { ...(await add(key, name)), recoveryText: formatKeyRecoveryText(key) };
    },
    async export(keyId) {
      const key = await find(keyId);
      if (key) return formatKeyRecoveryText(key);
      throw appError('not_found', 'backup.backup-key-not-keystore-machine', { keyId: formatBackupKeyId(keyId) });
    },
    async import(name, recoveryText, mayHoldInMemory = false) {
      const key = parseKeyRecoveryText(recoveryText);
      if (!secrets.available && !mayHoldInMemory) {
        throw appError('unsupported', 'backup.backup-keys-cannot-kept-machine', {
          reason: describeKeystoreUnavailable(secrets.reason),
        });
      }
      const keyId = computeBackupKeyId(key);
      const added = await add(key, name ?? (await nameOf(keyId)) ?? keyId);
      if (!secrets.available) held.set(keyId, key);
      return added;
    },
    async check(keyId, recoveryText) {
      const typed = computeBackupKeyId(parseKeyRecoveryText(recoveryText));
      if (typed === keyId) return;
      throw appError(
        'bad_request',
        'backup.recovery-text-another-key',
        { typed: formatBackupKeyId(typed), keyId: formatBackupKeyId(keyId) },
        { details: { field: 'recoveryText' } },
      );
    },
    async remove(keyId) {
      held.delete(keyId);
      await secrets.remove(backupKeystoreEntryName(keyId));
      await file.change((all) => all.filter((each) => each.keyId !== keyId));
    },
  };
}
