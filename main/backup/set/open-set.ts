// Opens a set for reading: where it lies, its manifest, and the key for its files. The header can be read without any key.

import { formatAddress } from '../../../shared/address.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { BackupKeys } from '../keys/backup-keys.ts';
import { damaged } from './errors.ts';
import { contentsOf, sizeOf, type BackupContents } from './manifest-figures.ts';
import { asManifest, Manifest, MANIFEST_FILE, parseDocument, readDocument, type StoredFile } from './manifest.ts';
import type { SetSeal } from './seal.ts';
import { sealedContentsOf, openManifest, SealedManifest, type SetDocument } from './sealed-manifest.ts';
import type { SetFiles } from './set-files.ts';
import type { Verification } from './verification.ts';

export interface OpenSet {
  readonly files: SetFiles;
  readonly manifest: Manifest;
  /** Null if the set is not encrypted. */
  readonly seal: SetSeal | null;
  /** Awaited before bytes of a file are returned, to limit the speed. */
  readonly pace?: (bytes: number) => Promise<void>;
}

/** What anybody can read of a set: enough to list it, to copy it, and to check the hash of every file. */
export interface SetHeader
  extends BackupContents, Pick<BackupSet, 'id' | 'profileId' | 'sources' | 'startedMs' | 'finishedMs'> {
  readonly isEncrypted: boolean;
  readonly keyId: string | null;
  readonly files: readonly StoredFile[];
}

/**
 * Throws `not_found`, `unsupported`, `damaged` (also if the folder has another set's name), and `denied` without the key of an encrypted
 * set.
 */
export async function openSet(files: SetFiles, keys: BackupKeys): Promise<OpenSet> {
  const document = parseSetDocument(await files.manifestText());
  const { id } = headerOf(document);
  if (id !== files.name) throw damaged('damage.another-set', { file: MANIFEST_FILE, id });
  return { files, ...(await openDocument(document, keys)) };
}

/** Throws `damaged`, and `denied` without the key of an encrypted set. */
export async function openDocument(document: SetDocument, keys: BackupKeys): Promise<Omit<OpenSet, 'files'>> {
  if ('manifest' in document) return { manifest: document.manifest, seal: null };
  const { id, key } = document.sealed;
  const seal = { setId: id, dataKey: await keys.open(id, key) };
  return { manifest: openManifest(document.sealed, seal), seal };
}

/** Needs no key. Throws `not_found`, `damaged`, `unsupported`. */
export async function readSetDocument(folder: string): Promise<SetDocument> {
  return asSetDocument(await readDocument(folder));
}

/** Throws `damaged`, `unsupported`. */
export function parseSetDocument(content: string): SetDocument {
  return asSetDocument(parseDocument(content));
}

function asSetDocument(document: Record<string, unknown>): SetDocument {
  return 'sealed' in document
    ? { sealed: asManifest(document, SealedManifest) }
    : { manifest: asManifest(document, Manifest) };
}

export function headerOf(document: SetDocument): SetHeader {
  const isEncrypted = 'sealed' in document;
  const { id, profileId, startedMs, finishedMs, files } = isEncrypted ? document.sealed : document.manifest;
  const holds = isEncrypted ? sealedContentsOf(document.sealed) : contentsOf(document.manifest);
  const keyId = isEncrypted && document.sealed.key.by === 'key' ? document.sealed.key.keyId : null;
  const sources = isEncrypted ? {} : { sources: sourcesOf(document.manifest) };
  return { id, profileId, ...sources, startedMs, finishedMs, files, isEncrypted, keyId, ...holds };
}

const MAX_SOURCES = 3;

function sourcesOf({ mongo, redis }: Manifest): readonly string[] {
  return [mongo?.members ?? [], redis?.members ?? []].flatMap((all) => all.slice(0, MAX_SOURCES).map(formatAddress));
}

export function toBackupSet({ files, ...header }: SetHeader, store: string, verification: Verification) {
  const { verified, proven, drill } = verification;
  return { ...header, store, sizeBytes: sizeOf({ files }), verified, proven, drill };
}
