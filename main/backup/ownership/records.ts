// Where a deployment's identity and claims are kept: on this machine, and in each store for the other consoles. No restore needs either.

import { existsSync } from 'node:fs';
import { mkdir, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { DATABASE_KINDS } from '../../../shared/backups/annotations.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { readRegularFile } from '../../kit/files/plain-file.ts';
import { machineName } from '../../kit/platform/process-table.ts';
import { createJsonFileStore, type JsonFileStore } from '../../kit/settings/stored-file.ts';
import { makeBackupId } from '../set/set-folder.ts';
import { changeJoinedFiles, readJoinedFiles, RECORDS_FOLDER, type JoinedFiles } from '../stores/joined/joined-files.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import type { Claims } from './decide.ts';
import { DeploymentId, DeploymentIdentitySchema, shortHash, type KnownDeployment } from './identity.ts';

const MAX_RECORD_BYTES = 8 * 1024 * 1024;
const MAX_JOURNAL_BYTES = 256 * 1024 * 1024;

const ClaimsSchema = z.record(z.string(), z.object({ isOwn: z.boolean(), atMs: z.number() }));

export interface DeploymentMemory {
  readonly known?: KnownDeployment | undefined;
  /** By the id of the deployment that made them. */
  readonly claims: Readonly<Record<string, Claims>>;
}

const MemorySchema: z.ZodType<DeploymentMemory> = z.object({
  known: z
    .object({
      identity: DeploymentIdentitySchema,
      wasEmpty: z.array(z.enum(DATABASE_KINDS)),
      left: z.record(z.string(), DeploymentId).optional(),
      addresses: z.string(),
      machine: z.string(),
    })
    .optional(),
  claims: z.record(DeploymentId, ClaimsSchema),
});

const memoryFolder = (dataFolder: string): string => join(dataFolder, 'deployments');

export function openDeploymentMemory(
  dataFolder: string,
  profileId: string,
  report: (error: unknown) => void,
): JsonFileStore<DeploymentMemory> {
  const path = join(memoryFolder(dataFolder), `${profileId}.json`);
  return createJsonFileStore({ path, schema: MemorySchema, initial: { claims: {} }, report });
}

/**
 * Staging is often a copy of production's machine, and must not inherit its identity. A copy of the folder has another inode, and a copy
 * of the whole disk gets another host name. A container gets a new host name at every start, so there it does not count.
 */
export async function readMachineId(dataFolder: string): Promise<string> {
  const folder = memoryFolder(dataFolder);
  await mkdir(folder, { recursive: true, mode: 0o700 }).catch(discardAs('optional')); // a full disk must not stop a restore
  const inode = await stat(folder, { bigint: true }).then(({ ino }) => ino, discardAs('optional', 0));
  const isContainer =
    'KUBERNETES_SERVICE_HOST' in process.env || ['/.dockerenv', '/run/.containerenv'].some((file) => existsSync(file));
  return shortHash(`${inode} ${isContainer ? '' : machineName()}`);
}

/** The backups among `ids` that a run on this machine is known to have written. The end of a backup's id is derived from the id of its run. */
export async function backupsWrittenHere(dataFolder: string, ids: readonly string[]): Promise<readonly string[]> {
  const folder = join(dataFolder, 'runs');
  const endOf = (id: string): string => id.slice(-4);
  const runs = Map.groupBy(await readdir(folder).catch(discardAs('unknown', [])), (runId) =>
    endOf(makeBackupId(0, runId)),
  );
  const written: string[] = [];
  for (const id of ids)
    for (const runId of runs.get(endOf(id)) ?? []) {
      const journal = await readRegularFile(join(folder, runId, 'journal.jsonl'), {
        mostBytes: MAX_JOURNAL_BYTES,
      }).catch(discardAs('unknown', null));
      if (journal?.includes(id)) written.push(id);
    }
  return written;
}

const claimsFilesOf = (deploymentId: string): JoinedFiles<{ readonly claims: Claims }> => ({
  folder: RECORDS_FOLDER,
  stem: `claims-${deploymentId}`,
  firstFile: `claims-${deploymentId}.json`,
  maxBytes: MAX_RECORD_BYTES,
  schema: z.object({ claims: ClaimsSchema }),
  join: (a, b) => ({ claims: mergeClaims(a.claims, b.claims) }),
});

/** A file that cannot be read counts as none, because the next backup passes its machine's claims on again. */
export async function readStoredClaims(objects: ObjectStore, deploymentId: string): Promise<Claims> {
  return (await readJoinedFiles(objects, claimsFilesOf(deploymentId))).value?.claims ?? {};
}

export function addStoredClaims(objects: ObjectStore, deploymentId: string, claims: Claims): Promise<void> {
  return changeJoinedFiles(objects, claimsFilesOf(deploymentId), (before) => ({
    claims: mergeClaims(before?.claims, claims),
  }));
}

/** Of two answers about the same thing, the later one counts. */
export function mergeClaims(...all: readonly (Claims | undefined)[]): Claims {
  return Object.fromEntries(
    all.flatMap((claims) => Object.entries(claims ?? {})).sort(([, a], [, b]) => a.atMs - b.atMs),
  );
}
