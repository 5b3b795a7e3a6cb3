// What was learnt about a set after it was written: whether it verified, whether a restore compared equal, what the last drill found. The
// file lies beside the manifest and is copied with the set. Losing it loses no data.

import { join } from 'node:path';
import { z } from 'zod';
import { DATABASE_KINDS } from '../../../shared/backups/marks.ts';
import { readPlain, replacePlain } from '../../kit/files/plain-file.ts';
import { storeError } from './errors.ts';
import { isTextNewerThan, newerVersionError } from '../../kit/files/stored-version.ts';

export const VERIFICATION_FILE = 'verification.json';
/** Limits the file however many files have faults. */
export const LARGEST_VERIFICATION_BYTES = 32 * 1024 * 1024;

const ReplayVerdict = z.object({
  outcome: z.enum(['proven', 'failed', 'unproven']),
  reason: z.object({ en: z.string(), ar: z.string() }).optional(),
  from: z.string(),
  fromMs: z.number(),
  toMs: z.number(),
  atMs: z.number(),
  runId: z.string(),
});

const Verification = z.object({
  verified: z
    .object({
      atMs: z.number(),
      ok: z.boolean(),
      by: z.string(),
      faults: z.array(
        z.object({
          file: z.string(),
          reason: z.string(),
          said: z.object({ en: z.string(), ar: z.string() }).optional(),
        }),
      ),
    })
    .nullable(),
  proven: z.object({ atMs: z.number(), by: z.string(), tookMs: z.number() }).nullable(),
  drill: z
    .object({
      startedMs: z.number(),
      endedMs: z.number(),
      ok: z.boolean(),
      by: z.string(),
      runId: z.string(),
      restoredMs: z.number(),
      compared: z.object({
        collections: z.number(),
        documents: z.number(),
        indexes: z.number(),
        accounts: z.number(),
        families: z.number(),
        keys: z.number(),
      }),
      differences: z.number(),
      into: z.string().optional(),
    })
    .nullable()
    .default(null),
  replayed: z.object({ mongo: ReplayVerdict.optional(), redis: ReplayVerdict.optional() }).optional(),
  /** Without it a set that shrank holds retention. */
  accepted: z
    .object({ atMs: z.number(), by: z.string(), runId: z.string(), sides: z.array(z.enum(DATABASE_KINDS)).readonly() })
    .optional(),
});
export type Verification = z.infer<typeof Verification>;

const VERSION = 1;

export const NO_VERIFICATION: Verification = { verified: null, proven: null, drill: null };

/** Empty if the file is missing or cannot be read. */
export async function readVerification(setFolder: string): Promise<Verification> {
  return parseVerification(await contentIn(setFolder));
}

async function contentIn(setFolder: string): Promise<string> {
  const content = readPlain(join(setFolder, VERIFICATION_FILE), { mostBytes: LARGEST_VERIFICATION_BYTES });
  return (await content.catch(() => '')).toString();
}

/** What a change starts from. Throws `damaged` for the file of a newer version, which must not be overwritten. */
export function changeableVerification(content: string, place: string): Verification {
  if (isTextNewerThan(VERSION, content)) throw newerVersionError(place);
  return parseVerification(content);
}

/** Empty if it cannot be read. */
export function parseVerification(content: string): Verification {
  try {
    return isTextNewerThan(VERSION, content) ? NO_VERIFICATION : Verification.parse(JSON.parse(content));
  } catch {
    return NO_VERIFICATION;
  }
}

export function verificationText(verification: Verification): string {
  return `${JSON.stringify({ version: VERSION, ...verification }, null, 1)}\n`;
}

/** Replaces the fields in `change` and keeps the rest. */
export async function writeVerification(setFolder: string, change: Partial<Verification>): Promise<void> {
  const next = { ...changeableVerification(await contentIn(setFolder), join(setFolder, VERIFICATION_FILE)), ...change };
  try {
    await replacePlain(join(setFolder, VERIFICATION_FILE), verificationText(next));
  } catch (error) {
    throw storeError(error, VERIFICATION_FILE);
  }
}
