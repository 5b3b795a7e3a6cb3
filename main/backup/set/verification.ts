// What was learnt about a set after it was written: whether it verified, whether a restore compared equal, what the last drill found. It
// lies beside the manifest (stores/joined/verification-files.ts). Losing it loses no data. Pure.

import { z } from 'zod';
import { DATABASE_KINDS } from '../../../shared/backups/annotations.ts';
import { joinStoreHoles } from '../../../shared/backups/stores/holes.ts';

/** Counts until the first result is added. A backup arrives in a bucket with it, and earlier releases kept all results in it. */
export const FIRST_VERIFICATION_FILE = 'verification.json';

/** Also true for the temporary file of a result that is being written. */
export const isVerificationFile = (path: string): boolean => /^verification\.[^/]+$/.test(path);

const ReplayVerdict = z.object({
  outcome: z.enum(['proven', 'failed', 'unproven']),
  reason: z.object({ en: z.string(), ar: z.string() }).optional(),
  from: z.string(),
  fromMs: z.number(),
  toMs: z.number(),
  atMs: z.number(),
  runId: z.string(),
});

export const BackupVerification = z.object({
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
  /** When a check of the stores last began to read this copy again. */
  rereadMs: z.number().optional(),
  awaitedBy: z.array(z.string()).readonly().optional(),
  holes: z
    .array(z.object({ store: z.string(), sets: z.array(z.string()).readonly() }))
    .readonly()
    .optional(),
  /** Without it a set that shrank holds retention. */
  accepted: z
    .object({ atMs: z.number(), by: z.string(), runId: z.string(), sides: z.array(z.enum(DATABASE_KINDS)).readonly() })
    .optional(),
});
export type BackupVerification = z.infer<typeof BackupVerification>;

/** The fields to replace. A field that builds on its earlier value needs the function, which gets the newest one. */
export type VerificationChange =
  | Partial<BackupVerification>
  | ((before: BackupVerification) => Partial<BackupVerification>);

const VERSION = 1;

export const EMPTY_BACKUP_VERIFICATION: BackupVerification = { verified: null, proven: null, drill: null };

/** The content of {@link FIRST_VERIFICATION_FILE}. */
export function serialiseBackupVerification(verification: BackupVerification): string {
  return `${JSON.stringify({ version: VERSION, ...verification }, null, 1)}\n`;
}

interface Result {
  readonly atMs?: number;
  readonly endedMs?: number;
  readonly ok?: boolean;
  readonly outcome?: string;
}

/** A failure counts before a success whatever their times are, because the clocks of two machines may differ. */
function worseOrLater<Each extends Result | null | undefined>(a: Each, b: Each): Each {
  if (!a || !b) return a ?? b;
  const hasFailed = ({ ok, outcome }: Result): boolean => ok === false || outcome === 'failed';
  if (hasFailed(a) !== hasFailed(b)) return hasFailed(a) ? a : b;
  return (a.atMs ?? a.endedMs!) >= (b.atMs ?? b.endedMs!) ? a : b;
}

/** Joins what two writers have noted without knowing of each other. */
export function joinVerifications(a: BackupVerification, b: BackupVerification): BackupVerification {
  const both = { ...a, ...b };
  const [mongo, redis] = (['mongo', 'redis'] as const).map((side) =>
    worseOrLater(a.replayed?.[side], b.replayed?.[side]),
  );
  return {
    verified: worseOrLater(a.verified, b.verified),
    proven: worseOrLater(a.proven, b.proven),
    drill: worseOrLater(a.drill, b.drill),
    ...(both.replayed && { replayed: { ...(mongo && { mongo }), ...(redis && { redis }) } }),
    ...(both.rereadMs && { rereadMs: Math.max(a.rereadMs ?? 0, b.rereadMs ?? 0) }),
    ...(both.awaitedBy && { awaitedBy: [...new Set([...(a.awaitedBy ?? []), ...(b.awaitedBy ?? [])])] }),
    ...(both.holes && { holes: joinStoreHoles([...(a.holes ?? []), ...(b.holes ?? [])]) }),
    ...(both.accepted && { accepted: worseOrLater(a.accepted, b.accepted) }),
  };
}
