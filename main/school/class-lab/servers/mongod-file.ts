// The settings of a mongod that begins alone and becomes a member later. They stand in a file, as on a real machine: a restart reads it
// anew, and a snapshot holds it.

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LabServerLocation } from '../platform.ts';
import { LAB_REPLICA_SET_NAME } from '../shapes.ts';

const SETTINGS = {
  alone: { security: { authorization: 'enabled' } },
  // The path counts from the server's folder, so it holds wherever a snapshot is restored.
  member: {
    security: { keyFile: '../secure/set.key' },
    replication: { replSetName: LAB_REPLICA_SET_NAME, oplogSizeMB: 256 },
  },
} as const;

export const mongodConfigPath = ({ folder }: LabServerLocation): string => join(folder, 'mongod.conf');

/** JSON is YAML, too. */
export async function configureMongod(place: LabServerLocation, as: keyof typeof SETTINGS): Promise<void> {
  await mkdir(place.folder, { recursive: true });
  await writeFile(mongodConfigPath(place), JSON.stringify(SETTINGS[as], null, 2));
}

export async function isConfiguredAsMember(place: LabServerLocation): Promise<boolean> {
  return (await readFile(mongodConfigPath(place), 'utf8')).includes('replSetName');
}
