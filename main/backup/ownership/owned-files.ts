// The names of the small files that a deployment keeps in a store, such as the status of continuous backup. They have the connection's
// id and the deployment's, so that two deployments with one name do not share them.

import type { BackupSetCatalogue } from '../catalogue.ts';

const stemOf = (kind: string, source: string, owner: string | null): string =>
  `${kind}-${encodeURIComponent(source.split('@')[0]!)}${owner === null ? '' : `.${owner}`}`;

/** The name, without an ending, under which a source writes. `source`: the `profileId` of the backups that the file belongs to. */
export async function ownFileStem(backups: BackupSetCatalogue, kind: string, source: string): Promise<string> {
  return stemOf(kind, source, await (await backups.deployment()).fileOwnerOf(source));
}

/**
 * The names under which a source reads, the best first. Without a file of its own, it has that of its predecessor or of an earlier release,
 * and then that of another connection to the same servers.
 */
export async function* fileStemsOf(backups: BackupSetCatalogue, kind: string, source: string) {
  const deployment = await backups.deployment();
  for await (const owner of deployment.fileOwnersOf(source)) yield { stem: stemOf(kind, source, owner), source };
  const ownership = await deployment.recentDecision();
  for (const other of ownership.connectionsSharingWith(source))
    for (const owner of ownership.fileOwnersOf(other))
      if (owner !== null) yield { stem: stemOf(kind, other, owner), source: other };
}
