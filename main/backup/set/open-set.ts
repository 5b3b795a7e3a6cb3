// Opens a set for reading: where it lies, its manifest, and the key for its files. The header can be read without any key.

import { formatAddress } from '../../../shared/address.ts';
import type { BackupFileFault, BackupSet } from '../../../shared/model/backup.ts';
import { damaged } from '../../kit/damage.ts';
import type { BackupKeys } from '../keys/backup-keys.ts';
import { backupContentsOf, backupSizeBytes, type BackupContents } from './manifest-figures.ts';
import { Manifest, MANIFEST_FILE, type StoredBackupFile } from './manifest.ts';
import { validateManifest, parseManifestJson, readManifestJson } from './manifest-text.ts';
import type { BackupDataKey } from './seal.ts';
import { encryptedBackupContents, decryptManifest, EncryptedManifest, type StoredManifest } from './sealed-manifest.ts';
import type { BackupFiles } from './set-files.ts';
import type { BackupVerification } from './verification.ts';

export interface OpenedBackup {
  readonly files: BackupFiles;
  readonly manifest: Manifest;
  /** Null if the set is not encrypted. */
  readonly seal: BackupDataKey | null;
  /** Awaited before bytes of a file are returned, to limit the speed. */
  readonly pace?: (bytes: number) => Promise<void>;
  /** Notes in its store that a reader has found it damaged. It never rejects. */
  readonly onDamage?: (faults: readonly BackupFileFault[]) => Promise<void>;
}

/** What anybody can read of a set: enough to list it, to copy it, and to check the hash of every file. */
export interface BackupHeader
  extends BackupContents, Pick<BackupSet, 'id' | 'profileId' | 'deployment' | 'sources' | 'startedMs' | 'finishedMs'> {
  readonly isEncrypted: boolean;
  readonly keyId: string | null;
  readonly files: readonly StoredBackupFile[];
}

/**
 * Throws `not_found`, `unsupported`, `damaged` (also if the folder has another set's name), and `denied` without the key of an encrypted
 * set.
 */
export async function openBackupSet(files: BackupFiles, keys: BackupKeys): Promise<OpenedBackup> {
  const document = parseStoredManifest(await files.manifestText());
  const { id } = backupHeaderOf(document);
  if (id !== files.name) throw damaged('damage.another-set', { file: MANIFEST_FILE, id });
  return { files, ...(await openStoredManifest(document, keys)) };
}

/** Throws `damaged`, and `denied` without the key of an encrypted set. */
export async function openStoredManifest(
  document: StoredManifest,
  keys: BackupKeys,
): Promise<Omit<OpenedBackup, 'files'>> {
  if ('manifest' in document) return { manifest: document.manifest, seal: null };
  const { id, key } = document.sealed;
  const seal = { setId: id, dataKey: await keys.open(id, key) };
  return { manifest: decryptManifest(document.sealed, seal), seal };
}

/** Needs no key. Throws `not_found`, `damaged`, `unsupported`. */
export async function readStoredManifest(folder: string): Promise<StoredManifest> {
  return asSetDocument(await readManifestJson(folder));
}

/** Throws `damaged`, `unsupported`. */
export function parseStoredManifest(content: string): StoredManifest {
  return asSetDocument(parseManifestJson(content));
}

function asSetDocument(document: Record<string, unknown>): StoredManifest {
  return 'sealed' in document
    ? { sealed: validateManifest(document, EncryptedManifest) }
    : { manifest: validateManifest(document, Manifest) };
}

export function backupHeaderOf(document: StoredManifest): BackupHeader {
  const isEncrypted = 'sealed' in document;
  const { id, profileId, deployment, startedMs, finishedMs, files } = isEncrypted ? document.sealed : document.manifest;
  const holds = isEncrypted ? encryptedBackupContents(document.sealed) : backupContentsOf(document.manifest);
  const keyId = isEncrypted && document.sealed.key.by === 'key' ? document.sealed.key.keyId : null;
  const sources = isEncrypted ? {} : { sources: sourcesOf(document.manifest) };
  return {
    id,
    profileId,
    ...(deployment && { deployment }),
    ...sources,
    startedMs,
    finishedMs,
    files,
    isEncrypted,
    keyId,
    ...holds,
  };
}

const MAX_SOURCES = 3;

function sourcesOf({ mongo, redis }: Manifest): readonly string[] {
  return [mongo?.members ?? [], redis?.members ?? []].flatMap((all) => all.slice(0, MAX_SOURCES).map(formatAddress));
}

/** A set may have thousands of files, and a listing needs only their size. */
export type ListedBackupHeader = Omit<BackupHeader, 'files'> & { readonly sizeBytes: number };

export function listedHeaderOf(document: StoredManifest): ListedBackupHeader {
  const { files, ...header } = backupHeaderOf(document);
  return { ...header, sizeBytes: backupSizeBytes({ files }) };
}

export function toBackupSet(header: ListedBackupHeader, store: string, verification: BackupVerification) {
  const { verified, proven, drill } = verification;
  return { ...header, store, verified, proven, drill };
}
