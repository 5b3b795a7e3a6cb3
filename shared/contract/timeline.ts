import { z } from 'zod';
import { defineRpcCall, ProfileIdInput, defineRpcStream } from './define.ts';
import type { EventOffers, RunningWrite, TimelineMark, BackupPreviewState, BackupTimeline } from '../model/timeline.ts';
import type {
  DeletedValues,
  RevertedFamily,
  RevertLedger,
  RevertPreview,
  RevertRow,
  ValueHistory,
} from '../model/revert.ts';

export const PointInTimePreviewRequest = ProfileIdInput.extend({
  database: z.enum(['mongo', 'redis']),
  /** As `until` of a restore. */
  at: z.string().min(1).max(100),
  /** As in a restore. */
  branch: z.string().min(1).max(100).optional(),
  /** Redis: `at` is the time of a mark, as with `redisStop=mark`. */
  isMark: z.boolean().optional(),
  /** Redis: one key. Without it, all keys are counted. */
  key: z.string().min(1).max(4000).optional(),
  /** Redis: only keys that match this pattern are counted. */
  keys: z.string().min(1).max(1000).optional(),
  redisDatabase: z.number().int().min(0).optional(),
  /** MongoDB: as `collections` of a restore. With `id` it is one collection. */
  collections: z.string().min(1).max(10_000).optional(),
  /** The `_id` of one document, as mongosh takes it. */
  id: z.string().min(1).max(4000).optional(),
});
export type PointInTimePreviewRequest = z.infer<typeof PointInTimePreviewRequest>;

const ValueHistoryTarget = z.union([
  /** The bytes of the key's name, in base64. */
  z.strictObject({ key: z.base64().max(6000), redisDatabase: z.number().int().min(0).optional() }),
  /** The `_id` as mongosh takes it. */
  z.strictObject({ collection: z.string().min(1).max(300), id: z.string().min(1).max(4000) }),
]);
export type ValueHistoryTarget = z.infer<typeof ValueHistoryTarget>;

const ValueHistoryRequest = ProfileIdInput.extend({
  of: ValueHistoryTarget,
  /** How far it looks back. Default: 7. */
  days: z.number().int().min(1).max(99_999).optional(),
  /** How many of the newest changes it lists. Default: 100. */
  limit: z.number().int().min(1).max(10_000).optional(),
});
export type ValueHistoryRequest = z.infer<typeof ValueHistoryRequest>;

const DeletedValuesTarget = z.union([
  /** As MATCH of SCAN takes it. */
  z.strictObject({ pattern: z.string().min(1).max(4000), redisDatabase: z.number().int().min(0).optional() }),
  /** A query as mongosh takes it, which the last value of a document has to match. */
  z.strictObject({ collection: z.string().min(1).max(300), filter: z.string().max(10_000) }),
]);
export type DeletedValuesTarget = z.infer<typeof DeletedValuesTarget>;

const DeletedValuesRequest = ValueHistoryRequest.extend({
  of: DeletedValuesTarget,
  /** After this time it answers with what it has found. Default: 120. */
  seconds: z.number().int().min(1).max(3600).optional(),
});
export type DeletedValuesRequest = z.infer<typeof DeletedValuesRequest>;

const RevertRun = ProfileIdInput.extend({ runId: z.string().regex(/^[\w-]{1,100}$/) });
const RevertRequest = ProfileIdInput.extend({ parameters: z.record(z.string().max(100), z.string().max(20_000)) });

export const timelineContract = {
  /** From the headers of sets and slices in all stores. It ends now, unless `toMs` says otherwise. */
  'timeline.read': defineRpcCall<BackupTimeline>()(
    'read',
    ProfileIdInput.extend({
      lengthMs: z.number().int().min(1000),
      toMs: z.number().int().positive().optional(),
      /** How long it waits for the names of collections. Those that come later are in a later reading. */
      patienceMs: z.number().int().min(0).max(60_000).optional(),
    }),
  ),
  /** The flushes, drops and bulk changes of the last half hour that can be undone, newest first. Cheap while there are none, so a board may ask. */
  'timeline.losses': defineRpcCall<readonly TimelineMark[]>()('read', ProfileIdInput),
  /** What undoes several of those at once. `marks` are their ids. */
  'timeline.offers': defineRpcCall<EventOffers>()(
    'read',
    ProfileIdInput.extend({ marks: z.array(z.string().max(200)).min(1).max(100) }),
  ),
  /** The long operations that are writing to these collections now. Null if the primary does not tell. */
  'timeline.running': defineRpcCall<readonly RunningWrite[] | null>()(
    'read',
    ProfileIdInput.extend({ collections: z.array(z.string().max(600)).max(10_000) }),
  ),
  /** Restores into scratch servers and compares with the connection's, which are only read. Closing the stream cancels it. */
  'timeline.preview': defineRpcStream<BackupPreviewState>()(PointInTimePreviewRequest, []),
  /** The saved changes of one document or key. */
  'timeline.history': defineRpcStream<BackupPreviewState<ValueHistory>>()(ValueHistoryRequest, []),
  /** The deleted documents that matched a filter, or the deleted keys that match a pattern, with their last values. */
  'timeline.deleted': defineRpcStream<BackupPreviewState<DeletedValues>>()(DeletedValuesRequest, []),
  /** What `backup.revert` would do with these parameters, for each database. It only reads. */
  'timeline.revert': defineRpcStream<BackupPreviewState<readonly RevertPreview[]>>()(RevertRequest, []),
  /** The writes in the window of that revert, in groups that are taken back, kept or unsure. It needs no replay. */
  'timeline.ledger': defineRpcStream<BackupPreviewState<readonly RevertLedger[]>>()(RevertRequest, []),
  /** What a run of `backup.revert` did, the largest family first. It is empty for a run of an earlier release. */
  'timeline.reverted': defineRpcCall<readonly RevertedFamily[]>()('read', RevertRun),
  /** What a run of `backup.revert` did not revert. Pages count from 1, and the first empty one is the end. */
  'timeline.conflicts': defineRpcCall<readonly RevertRow[]>()(
    'read',
    RevertRun.extend({ page: z.number().int().min(1) }),
  ),
};
