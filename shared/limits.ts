// The batch sizes, budgets and thresholds of backup, recovery, marks and import. A result must be right whatever their values are, so the
// proofs set them very small: thirty documents then take the paths of thirty million. A number that a stored format or a server fixes is
// no limit in this sense, and stays beside its code.

const KIB = 1024;
const MIB = 1024 * KIB;

/** Each limit has its usual value, and the small value that tests give it. */
export const LIMIT_VALUES = {
  /** A run waits so long for its link, a primary or its bucket. Then it is interrupted. */
  outageWaitMs: [300_000, 20_000],
  /** Continuous backup merges its slices, and copies them to the other stores, at this interval. */
  housekeepingEveryMs: [60_000, 3000],

  // Files of a set, and stores
  /** Files up to this size are read and written many at a time. */
  smallFileBytes: [256 * KIB, 64],
  gunzipPieceBytes: [256 * KIB, 64],
  /** A smaller chunk takes less time than the way to a worker and back, and thousands of small collections start no thread. */
  mainThreadChunkBytes: [32 * KIB, 1],
  /** S3 takes no more in one request. */
  s3KeysPerDelete: [1000, 2],
  /** Larger slices would save few requests, and cost much rewriting. */
  mergedSliceBytes: [256 * MIB, 16 * KIB],

  // Backup and restore of MongoDB
  /** A batch is so large that the round trip counts little, and so small that it stays in the processor's cache. */
  cursorBatchBytes: [2 * MIB, 2 * KIB],
  /** Reading by _id costs a server twice as much as reading in storage order. It pays where several cursors read, or reading again would take long. */
  idRangeBytes: [256 * MIB, 256 * KIB],
  /** A server accepts 100,000 documents and 48 MB at once; the last document adds at most 16 MB. */
  insertBatchBytes: [2 * MIB, KIB],
  insertBatchDocuments: [10_000, 7],
  /** The writes that a backup saved during its copy are sent when so many wait. */
  pendingWrites: [20_000, 2],
  pendingWriteBytes: [8 * MIB, 200],

  // The oplog
  /** One reading of the timeline reads so much of the slices to check the names in its offers. */
  offerReadBytes: [64 * MIB, 64 * KIB],
  oplogSliceBatchEntries: [5000, 3],
  oplogBatchEntries: [2000, 3],
  oplogExportPieceBytes: [MIB, 200],
  replayBatchOperations: [4000, 5],
  replayBatchBytes: [4 * MIB, KIB],
  /** One `applyOps` stays far below what an entry of the target's own oplog may hold. */
  applyOpsOperations: [1000, 2],
  /** Fewer writes are not worth another lane. */
  replayLaneWrites: [250, 1],
  /** A checkpoint lists the collections if they changed. A replay may list this many at first, and one more for every ten operations. */
  replayCheckpointCollections: [20_000, 4],
  /** The server idles at a checkpoint, so checkpoints begin this far apart and grow 16 times further apart. */
  replayCheckpointOperations: [2000, 2],

  // Backup and restore of Redis
  /** A larger value is never held in memory: it is skipped as it arrives, and streamed from its file. */
  largeValueBytes: [4 * MIB, 4 * KIB],
  pipelineCommands: [1000, 3],
  pipelineBytes: [512 * KIB, 512],
  compareBatchKeys: [500, 3],
  compareBatchBytes: [4 * MIB, 512],
  estimateBatchKeys: [1000, 3],
  scanPageKeys: [1000, 5],
  dumpBatchKeys: [200, 3],
  scanPipelineKeys: [1000, 3],
  /** Replies wait in the memory of the server, so one pipeline asks for about this much. */
  scanPipelineBytes: [2 * MIB, 512],
  /** A copy of keys waits for the target and records its cursor at this interval. */
  copyCheckpointMs: [1000, 0],
  movedSlotKeyNames: [50_000, 5],
  /** One pass over adopted files holds 32 MB of fingerprints. */
  surveyPassKeys: [4_000_000, 200],

  // Redis' replication stream
  /** A slice is closed early at this size. */
  streamSliceBytes: [16 * MIB, 64 * KIB],
  /** The result of a replay is checked against at least this much of the end of each shard's stream. */
  replayCheckedBytes: [64 * KIB, 100],
  aofWriteBytes: [MIB, 100],
  revertArrivalBytes: [256 * KIB, 100],
  revertSnapshotPieceBytes: [64 * KIB, 37],

  // Marks of the timeline
  /** The smallest bulk change that gets a mark. Single writes of MongoDB need more, because applications send many of those. */
  bulkWrites: [200, 60],
  bulkSingleWrites: [1000, 100],
  /** So many keys or documents, deleted within a second, are a burst. */
  burstDeletes: [1000, 100],
  /** A slice with more marks joins some of them. The format has room for 60. */
  marksInSlice: [60, 8],

  // Revert and preview
  /** The timeline, and the plan of a revert, read five minutes on each side of an event, or fewer if they hold this many writes. */
  ledgerBaselineWrites: [100_000, 2000],
  ledgerPeriodWrites: [1_000_000, 20_000],
  /** To tell expiries from deletes, a ledger follows the TTLs of this many keys. */
  ledgerDueKeys: [500_000, 5000],
  ledgerShapes: [2000, 50],
  /** Beyond this many documents or keys, a ledger looks for second writes in a sample of them. */
  ledgerSampledSubjects: [100_000, 4000],
  /** A search among deleted keys replays at most this many keys, and as many of their removals, at a time. */
  deletedSearchKeys: [20_000, 200],
  /** So much of the slices stays in memory between the readings of a plan, a preview and a run. */
  revertKeptSliceBytes: [16 * MIB, 64 * KIB],
  revertBatchSubjects: [1000, 4],
  /** Those that come straight from the backup cost so little that the waits of a batch would take most of the time. */
  revertGoneSubjects: [10_000, 6],
  /** A batch of those packs the ids and values that are smaller than this. */
  revertPackedBytes: [2 * KIB, 48],
  /** The text of an undo page is made so many rows at a time. */
  undoRowsAtOnce: [100, 2],
  /** Each page of a run's undo log costs an fsync, or a request to a bucket. */
  undoPageEdits: [5000, 4],
  undoPageBytes: [4 * MIB, 512],
  /** DUMP blocks Redis for about a second at this size, and a page holds the value twice. */
  savedKeyBytes: [128 * MIB, 128 * MIB],
  /** Restored keys are held until the stream shows them, which takes a few seconds. The table has four bytes for each, and works best half empty. */
  revertRestoredKeys: [1_000_000, 8],
  /** Documents that wait for another try are held in memory. */
  revertPostponedSubjects: [20_000, 2],
  /** One call of the script changes this many members of a key. */
  revertScriptMembers: [5000, 2],
  /** The later writes to one key are held in memory while a server repeats them. A key with more keeps its newer value. */
  revertRepeatedBytes: [32 * MIB, MIB],
  revertBatchBytes: [4 * MIB, 512],
  /** Atlas Free and Flex take 50 stages in a pipeline, and the first one supplies the documents. */
  revertPipelineStages: [49, 2],
  revertCommandBytes: [8 * MIB, KIB],
  /** One document takes at most this much of a shared statement, so that a whole batch fits. */
  revertSharedStatementBytes: [2048, 100],
  /** The server searches the `_id`s of such a statement for each of its documents, so the cost grows with the square of this. */
  revertSharedDocuments: [100, 3],
  previewBatchDocuments: [500, 3],

  // Import
  /** The plan shows examples from these first rows. A column that has text in them is text. */
  importSampleRows: [1000, 5],
  importPartBytes: [256 * KIB, 37],
  importBatchBytes: [MIB, 200],
  /** The server explains the errors of one batch only up to a megabyte of text. */
  importBatchRows: [5000, 3],

  /** If even the fastest reply of MongoDB takes longer, batches are compressed and small collections are worked on side by side. */
  slowLinkMs: [10, 0],
  /** Smaller collections share the memory that two large ones would take, and a restore creates their indexes first. */
  largeCollectionBytes: [4 * MIB, 4 * KIB],
} as const satisfies Readonly<Record<string, readonly [usual: number, small: number]>>;

export type LimitName = keyof typeof LIMIT_VALUES;
export type Limits = Readonly<Record<LimitName, number>>;

/** This variable names the limits that are small, with commas between them. Threads and child processes inherit it. */
export const SMALL_LIMITS_VARIABLE = 'MARSAD_SMALL_LIMITS';

/** The page has no process, and always uses the usual values. */
const environment = (): Record<string, string | undefined> =>
  (globalThis as { process?: { env: {} } }).process?.env ?? {};

/** Read a limit where it is used, and never into a constant of a module: a proof changes the limits for each seed. */
export const limits: Limits = limitsWithSmall(environment()[SMALL_LIMITS_VARIABLE]?.split(',') ?? []);

/** Makes these limits small and all others usual, in this process and in those that it starts from now on. */
export function setSmallLimits(names: readonly LimitName[]): void {
  environment()[SMALL_LIMITS_VARIABLE] = names.join(',');
  Object.assign(limits, limitsWithSmall(names));
}

function limitsWithSmall(names: readonly string[]): Limits {
  const values = Object.entries(LIMIT_VALUES).map(([name, [usual, small]]) => [
    name,
    names.includes(name) ? small : usual,
  ]);
  return Object.fromEntries(values) as Limits;
}
