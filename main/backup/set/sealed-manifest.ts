// The manifest of an encrypted set. A clear header says when the set was taken, how much it contains and what its files must be. The
// manifest itself is encrypted and authenticated together with the header. Names are only in the encrypted part.

import { z } from 'zod';
import { INCONSISTENCIES, OMISSIONS } from '../../../shared/backups/marks.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import { ActivityInSet } from '../activity/activity-schema.ts';
import { WrappedKey } from '../keys/wrapped-key.ts';
import { PositionsInSet, StreamInSet } from '../redis/stream/slice-schema.ts';
import { marksOf, marksWithoutNames, type SetMarks } from '../set-marks.ts';
import { damaged } from './errors.ts';
import { contentsOf, sliceHeader, type BackupContents } from './manifest-figures.ts';
import {
  TimeSpan,
  Count,
  manifestText,
  Manifest,
  NEW_MANIFEST,
  OplogInSet,
  RedisShardInSet,
  StoredFile,
  Tool,
} from './manifest.ts';
import { deriveKey, openText, sealText, type SetSeal } from './seal.ts';
import { appError } from '../../kit/app-error.ts';
import { LineageInSet, LineageInSlice, SwapsInSlice } from '../mongo/oplog/lineage-schema.ts';

const Marks = z.strictObject({
  inconsistent: z.array(z.enum(INCONSISTENCIES)).optional(),
  leftOut: z.array(z.strictObject({ kind: z.enum(OMISSIONS), names: z.tuple([]) })),
  sizes: z.strictObject({
    bytes: z.strictObject({ mongo: Count, redis: Count }),
    databases: z.array(z.strictObject({ name: z.null(), documents: Count, isPartial: z.boolean() })),
    shards: z.array(RedisShardInSet.pick({ ranges: true, keys: true, keysWithTtl: true, keysElsewhere: true })),
  }),
  isAdopted: z.literal(true).optional(),
});

const Header = z.strictObject({
  format: z.literal('marsad-set'),
  formatVersion: z.literal([2, 3, 4, NEW_MANIFEST.formatVersion]),
  tool: Tool,
  id: z.string(),
  profileId: z.string(),
  startedMs: Count,
  finishedMs: Count,
  holds: z.strictObject({
    mongo: z
      .strictObject({
        version: z.string(),
        collections: Count,
        documents: Count,
        indexes: Count,
        momentMs: Count.nullable(),
        accounts: Count,
        moment: z.string().nullable().optional(),
        unconfirmed: z.literal(true).optional(),
        missing: Count.optional(),
      })
      .nullable(),
    redis: z.strictObject({ version: z.string(), shards: Count, keys: Count, slotsCovered: Count }).nullable(),
    /** As in the manifest itself. */
    oplog: OplogInSet.pick({
      after: true,
      upTo: true,
      term: true,
      entries: true,
      previous: true,
      gap: true,
      activity: true,
      endsAs: true,
      lineage: true,
      swaps: true,
    }).optional(),
    /** Absent in older sets. */
    checkpoint: TimeSpan.optional(),
    /** Absent before format 4, and in a slice. */
    marks: Marks.optional(),
    stream: StreamInSet.optional(),
    positions: PositionsInSet.optional(),
    lineage: LineageInSet.optional(),
  }),
  files: z.array(StoredFile),
});
type Header = z.infer<typeof Header>;

export const SealedManifest = Header.extend({
  /** Not authenticated: a rotation of keys replaces it and nothing else. */
  key: WrappedKey,
  /** Nonce, encrypted manifest and tag in base64. */
  sealed: z.base64(),
});
export type SealedManifest = z.infer<typeof SealedManifest>;

export function sealedManifestText(manifest: Manifest, key: WrappedKey, seal: SetSeal): string {
  const { format, tool, id, profileId, startedMs, finishedMs } = manifest;
  const { mongo, redis, checkpoint, stream, positions, lineage } = contentsOf(manifest);
  const oplog = manifest.oplog && sliceOf(manifest.oplog);
  const header: Header = {
    format,
    formatVersion: NEW_MANIFEST.formatVersion,
    tool,
    id,
    profileId,
    startedMs,
    finishedMs,
    holds: {
      mongo: mongo && withoutNames(mongo),
      redis,
      ...(oplog && { oplog }),
      ...(checkpoint && { checkpoint: { fromMs: checkpoint.fromMs, toMs: checkpoint.toMs } }),
      // Parsing puts the fields in the order in which a reader gets them.
      ...((mongo ?? redis) && { marks: Marks.parse(marksWithoutNames(marksOf(manifest))) }),
      ...(stream && { stream: StreamInSet.parse(stream) }),
      ...(positions && { positions: PositionsInSet.parse(positions) }),
      ...(lineage && { lineage: LineageInSet.parse(lineage) }),
    },
    files: manifest.files.map(({ path, sizeBytes, sha256 }) => ({ path, sizeBytes, sha256 })),
  };
  const sealed = sealText(JSON.stringify(manifest), manifestKey(seal), JSON.stringify(header));
  return manifestText({ ...header, key, sealed });
}

/** Throws `damaged` if header, seal and content were not written together. */
export function openManifest({ key: _key, sealed, ...header }: SealedManifest, seal: SetSeal): Manifest {
  const text = openText(sealed, manifestKey(seal), JSON.stringify(header));
  const parsed = Manifest.safeParse(JSON.parse(text));
  if (!parsed.success || parsed.data.id !== header.id) throw damaged('damage.sealed-manifest-no-manifest-this');
  return parsed.data;
}

/** For the catalogue: without names, which only the key reveals. */
export function sealedContentsOf({ id, holds, files }: SealedManifest): BackupContents {
  const { mongo, redis, oplog, stream, positions, lineage, checkpoint = null } = holds;
  return {
    mongo: mongo && { ...mongo, moment: mongo.moment ?? null, replicaSet: '', databases: [] },
    redis,
    checkpoint,
    ...(holds.marks ?? olderMarks(holds)),
    ...(oplog && { oplog: sliceHeader(id, oplog, files) }),
    ...(stream && { stream }),
    ...(positions && { positions }),
    ...(lineage && { lineage }),
  };
}

/** An older header tells only that MongoDB has no common moment. */
function olderMarks({ mongo }: Header['holds']): SetMarks {
  if (mongo?.momentMs !== null) return {};
  return { inconsistent: [mongo.unconfirmed ? 'no-majority' : 'several-times'] };
}

/** Without names. The order of the fields matters: the seal covers the text of the header. */
function sliceOf({ after, upTo, term, entries, previous, gap, activity, endsAs, lineage, swaps }: OplogInSet) {
  return {
    after,
    upTo,
    term,
    entries,
    previous,
    gap,
    ...(activity && { activity: ActivityInSet.parse(activity) }),
    ...(endsAs && { endsAs }),
    ...(lineage && { lineage: LineageInSlice.parse(lineage) }),
    ...(swaps && { swaps: SwapsInSlice.parse(swaps) }),
  };
}

/** Without names. The order of the fields matters here, too. */
function withoutNames(mongo: NonNullable<BackupSet['mongo']>) {
  const { version, collections, documents, indexes, momentMs, accounts, moment = null, unconfirmed, missing } = mongo;
  const figures = { version, collections, documents, indexes, momentMs, accounts, moment };
  return { ...figures, ...(unconfirmed && { unconfirmed }), ...(missing && { missing }) };
}

function manifestKey({ dataKey, setId }: SetSeal): Buffer {
  return deriveKey(dataKey, Buffer.from(setId), 'marsad set manifest');
}

/** The content of the manifest's file, clear or sealed. */
export type SetDocument = { readonly manifest: Manifest } | { readonly sealed: SealedManifest };

/** Throws `bad_request` if the set is not encrypted. */
export function sealedDocumentOf(document: SetDocument): SealedManifest {
  if ('sealed' in document) return document.sealed;
  throw appError('bad_request', 'backup.set-not-encrypted', { id: document.manifest.id });
}

/** The text of the same manifest with its key wrapped anew. */
export function withKey(sealed: SealedManifest, key: WrappedKey): string {
  return manifestText({ ...sealed, key });
}
