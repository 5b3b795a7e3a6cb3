// The small files that a deployment keeps at the top of a store, such as the status of continuous backup. Their names have the connection's
// id and the deployment's, so that two deployments with one name do not share them.

import type { BackupSetCatalogue } from '../catalogue.ts';

export interface OwnedFile {
  /** The beginning of its name. */
  readonly kind: string;
  /** The `profileId` of the backups that it belongs to. */
  readonly source: string;
  /** Default: the first store. */
  readonly storeId?: string | undefined;
}

const MAX_BYTES = 64 * 1024;

const nameOf = ({ kind, source }: OwnedFile, owner: string | null): string =>
  `${kind}-${encodeURIComponent(source.split('@')[0]!)}${owner === null ? '' : `.${owner}`}.json`;

/** Without a file of its own, a deployment has that of its predecessor or of an earlier release, unless `isExact`. */
export async function readOwnedFile(
  backups: BackupSetCatalogue,
  file: OwnedFile,
  { isExact = false } = {},
): Promise<{ readonly name: string; readonly content: Buffer } | null> {
  const [{ objects }, deployment] = await Promise.all([backups.find(file.storeId), backups.deployment()]);
  for await (const owner of isExact
    ? [await deployment.fileOwnerOf(file.source)]
    : deployment.fileOwnersOf(file.source)) {
    const name = nameOf(file, owner);
    const content = await objects.get(name, MAX_BYTES);
    if (content !== null) return { name, content };
  }
  return null;
}

export async function writeOwnedFile(backups: BackupSetCatalogue, file: OwnedFile, content: object): Promise<void> {
  const [{ objects }, deployment] = await Promise.all([backups.find(file.storeId), backups.deployment()]);
  await objects.put(nameOf(file, await deployment.fileOwnerOf(file.source)), `${JSON.stringify(content)}\n`);
}
