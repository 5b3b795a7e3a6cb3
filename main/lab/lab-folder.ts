// A lab's folder, its lock and its record. A folder without the lab's own mark is never removed.

import type { Wording } from '../../shared/text.ts';
import { mkdir, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { Profile, Secrets } from '../../shared/model/profile.ts';
import { withFileLock } from '../kit/files/file-lock.ts';
import { ifMissing } from '../kit/files/missing.ts';
import type { HostPaths } from '../kit/host.ts';
import { ProcessIdentity, isProcessAlive, signalProcess } from '../kit/process/process-identity.ts';
import { labWords } from './lab-words.ts';
import { pollUntil } from './servers/until.ts';
import { appError } from '../kit/app-error.ts';
import { writeAtomically } from '../kit/platform/files.ts';
import { processCommandLine } from '../kit/platform/process-table.ts';

const MARK = '.marsad-lab';
const RECORD = 'lab.json';

const LabServer = ProcessIdentity.extend({
  kind: z.enum(['redis', 'mongod']),
  name: z.string(),
  port: z.number().int(),
});

/** `lab.json`: what the lab consists of. Every command reads it, which is quicker than asking the supervisor. */
export const LabRecord = z.object({
  status: z.enum(['starting', 'ready', 'stopping', 'failed']),
  /** The supervisor. */
  keeper: ProcessIdentity,
  load: z.enum(['on', 'off']),
  keep: z.boolean(),
  profile: Profile.nullable(),
  /** Of the Sentinel setup beside it; absent where nobody asked for one. */
  sentinelProfile: Profile.optional(),
  /** Of the servers that ask for a login; absent where nobody asked for them. */
  secure: z.strictObject({ profile: Profile, secrets: Secrets }).optional(),
  /** Of the empty servers for a move; absent where nobody asked for them. */
  newServers: z.strictObject({ profile: Profile, startedMs: z.number() }).optional(),
  servers: z.array(LabServer),
});
export type LabRecord = z.infer<typeof LabRecord>;

/** `MARSAD_LAB_DIR`, else `lab` in the console's cache folder. */
export function labFolder(paths: Pick<HostPaths, 'cache'>): string {
  return resolve(process.env['MARSAD_LAB_DIR'] || join(paths.cache, 'lab'));
}

/** Undefined where there is no lab, or none that can be read. */
export async function readLabRecord(folder: string): Promise<LabRecord | undefined> {
  return readJson(join(folder, RECORD), LabRecord);
}

export async function writeLabRecord(folder: string, record: LabRecord): Promise<void> {
  await writeAtomically(join(folder, RECORD), JSON.stringify(record, null, 2), { mode: 0o600, fsync: false });
}

/** Holds the lab's lock while `work` runs: starting and ending exclude each other. Throws `conflict` when it stays taken. */
export async function withLabLock<T>(folder: string, work: () => Promise<T>, { waitMs = 30_000 } = {}): Promise<T> {
  await mkdir(dirname(folder), { recursive: true });
  try {
    return await withFileLock(folder, { staleMs: 10_000, waitMs, lookEveryMs: 100 }, work);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ELOCKED') throw cause;
    throw appError('conflict', 'lab.another-console-starting-or-stopping', {}, { cause });
  }
}

/** Makes the folder and marks it as the lab's own. Refuses one that holds something else. */
export async function createLabFolder(folder: string): Promise<void> {
  await refuseForeign(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFile(join(folder, MARK), 'This folder belongs to the Marsad lab and is removed with it.\n');
}

/**
 * Ends what a dead supervisor left behind and removes the folder. A process counts as left behind only when pid, start time
 * and a command line naming this folder all fit; nothing else is ever signalled.
 */
export async function removeLab(
  folder: string,
  record: { readonly servers: readonly ProcessIdentity[] } | undefined,
): Promise<void> {
  await refuseForeign(folder);
  const left = (record?.servers ?? []).filter(
    (server) => isProcessAlive(server) && processCommandLine(server.pid).includes(folder),
  );
  for (const server of left) signalProcess(server, 'SIGKILL');
  await pollUntil(() => left.every((server) => !isProcessAlive(server)), {
    what: labWords('wait.lastServers'),
    timeoutMs: 15_000,
  });
  await rm(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
}

async function refuseForeign(folder: string): Promise<void> {
  const entries: string[] = await readdir(folder).catch(ifMissing([]));
  if (entries.length === 0 || entries.includes(MARK)) return;
  throw appError('bad_request', 'lab.not-labs-own-folder-holds', { folder });
}

/** Undefined where the file is missing, or holds something else. */
export async function readJson<T>(file: string, schema: z.ZodType<T>): Promise<T | undefined> {
  try {
    return schema.parse(JSON.parse(await readFile(file, 'utf8')));
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (isMissing || error instanceof SyntaxError || error instanceof z.ZodError) return undefined;
    throw error;
  }
}

/** What the lab's progress is told of. A console that joins while the lab starts gets every line from the first. */
export type LabStartupPhase =
  | 'programs'
  | 'redis-nodes'
  | 'redis-cluster'
  | 'sentinels'
  | 'secure'
  | 'mongo-members'
  | 'mongo-primary'
  | 'seed-redis'
  | 'seed-mongo'
  | 'load';

export interface LabProgress {
  readonly part: LabStartupPhase;
  readonly state: 'start' | 'step' | 'done' | 'fail';
  readonly detail: Wording;
  /** Since the supervisor started. */
  readonly elapsedMs: number;
}

export type ReportLabProgress = (part: LabStartupPhase, state: LabProgress['state'], detail: Wording) => void;
