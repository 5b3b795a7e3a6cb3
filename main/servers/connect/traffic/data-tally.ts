// What a primary has counted of its data. Two tallies show what was deleted between them, without a backup and without a further command.

/**
 * A server counts commands, but not who sent them. A run that deletes or overwrites data therefore keeps sending one of these, which only read,
 * and which no application has a use for.
 */
export const DATA_CHANGE_MARKERS = { redis: ['LOLWUT', 'VERSION', '0'], mongo: 'features' } as const;

export interface DataTally {
  readonly server: string;
  /** Another one for each process of the server, and in MongoDB for each election. */
  readonly life: string;
  /** Calls of FLUSHALL and FLUSHDB, or of drop and dropDatabase. */
  readonly wipes: number;
  /** Keys that expired or were evicted, or documents that a TTL index deleted. */
  readonly expired: number;
  readonly keys?: number | undefined;
  /** The documents beyond one for each statement. */
  readonly bulkDeleted?: number | undefined;
  readonly bulkUpdated?: number | undefined;
  readonly timedOutCursors?: number | undefined;
  readonly failedGetMores?: number | undefined;
  /** Calls of the marker of Marsad's runs. */
  readonly runMarkers?: number | undefined;
  readonly stream?: ReplicationStream;
}

/** Where a Redis primary stands in its replication stream. */
interface ReplicationStream {
  readonly id: string;
  readonly offset: number;
  /** Since the last snapshot. */
  readonly changes: number;
  /** The stream that it continues, and the last offset that it has of that one. */
  readonly previousId: string | undefined;
  readonly previousOffset: number;
}
