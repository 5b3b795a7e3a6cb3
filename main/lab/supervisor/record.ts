// How consoles find a lab's supervisor, and how they find its servers if it was killed.

import { rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { writeAtomically } from '../../kit/platform/files.ts';
import { ProcessIdentity } from '../../kit/process/process-identity.ts';
import { readJson, readLabRecord, removeLab } from '../lab-folder.ts';

const RECORD = 'keeper.json';
/** Of a folder that holds nothing but the socket, where the lab's own path is too long for one. */
export const SOCKET_FOLDER_PREFIX = 'marsad-class-';

const SupervisorRecord = z.object({
  keeper: ProcessIdentity,
  /** Absent in a lab that an earlier release started. Such a lab can be used and stopped, but takes no requests. */
  socket: z.string().optional(),
  servers: z.array(ProcessIdentity),
});
export type SupervisorRecord = z.infer<typeof SupervisorRecord>;

export async function readSupervisorRecord(folder: string): Promise<SupervisorRecord | undefined> {
  return (await readJson(join(folder, RECORD), SupervisorRecord)) ?? readLabRecord(folder);
}

export function writeSupervisorRecord(folder: string, record: SupervisorRecord): Promise<void> {
  return writeAtomically(join(folder, RECORD), JSON.stringify(record), { mode: 0o600, fsync: false });
}

/** Kills what a supervisor left behind, and removes its folder. */
export async function clearLab(folder: string): Promise<void> {
  const record = await readSupervisorRecord(folder);
  await removeLab(folder, record);
  if (record?.socket && basename(dirname(record.socket)).startsWith(SOCKET_FOLDER_PREFIX))
    await rm(dirname(record.socket), { recursive: true, force: true });
}
