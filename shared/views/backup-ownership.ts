// Whose a backup is, as the screen and the command line say it.

import { isOwnerInDoubt } from '../backups/stores/own-sets.ts';
import type { BackupSet, BackupsState } from '../model/backup.ts';
import { someOf, type Text } from '../text.ts';
import { viewText } from './view.ts';

/** `sets`: those of one deployment, newest first. */
export function describeOwnershipDoubt(sets: readonly BackupSet[]): Text {
  const servers = [...new Set(sets.flatMap(({ sources = [] }) => sources))];
  const values = { backups: sets.length, last: sets[0]!.startedMs, servers: someOf(servers) };
  return viewText(servers.length > 0 ? 'owner.doubt' : 'owner.doubt.unnamed', values);
}

/** Empty for a backup that is known to be this deployment's. */
export function backupOwnershipLabels({ ownership, profileId }: BackupSet): readonly Text[] {
  if (ownership === 'own') return [];
  return [ownership === 'other' ? viewText('owner.label.other', { name: profileId }) : viewText('owner.label.doubt')];
}

/** What the stores hold where no full backup is known to be this deployment's. */
export function whyNoOwnBackup({ sets, rescued }: BackupsState): 'doubt' | 'others' | 'rescued' | 'none' {
  const all = Object.values(sets);
  if (all.length > 0) return all.some(isOwnerInDoubt) ? 'doubt' : 'others';
  return rescued ? 'rescued' : 'none';
}
