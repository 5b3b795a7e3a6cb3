// Follows the oplog while a copy runs, and saves into the set the inserts, updates and deletes that a majority has confirmed. It saves only
// those of the databases in the backup, so no credentials. Commands are not saved: the collections are listed again at the end of the copy.

import { setTimeout as sleep } from 'node:timers/promises';
import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import type { BackupWriteContext } from '../../set/file-writer.ts';
import type { ManifestFileEntry } from '../../set/manifest.ts';
import { bsonTimestampOf, buildBsonDocument } from '../../../servers/mongo/raw/bson.ts';
import {
  isServerCollection,
  parseNamespace,
  namespaceOf,
  parseUserNamespace,
} from '../../../servers/mongo/collections/names.ts';
import type { DumpSource } from '../copy/snapshots.ts';
import { BsonFileWriter, EMPTY_COLLECTION_TOTALS } from '../copy/write-documents.ts';
import {
  memberWait,
  MEMBER_PAUSE_MS,
  isTransientMongoError,
  MEMBER_RECONNECT_TIMEOUT_MS,
} from '../../../servers/mongo/transient-errors.ts';
import { type CommittedWrite, writesCommittedByEntry } from '../../../servers/mongo/oplog/committed-writes.ts';
import { OPLOG_FOLDER } from './dump-oplog.ts';
import { collectionUuidOf } from '../../../servers/mongo/oplog/decode.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { isExcludedNamespace } from '../../../../shared/backups/stores/exclusion.ts';
import { OplogGap, readOplog } from '../../../servers/mongo/oplog/read-oplog.ts';

/** The writes between two entries of the oplog. */
export interface OplogPart {
  readonly after: ClusterTime;
  readonly upTo: ClusterTime;
  /** Null if there were none. */
  readonly file: ManifestFileEntry | null;
  readonly documents: number;
  readonly sizeBytes: number;
  readonly contentHash: string;
  /** UUIDs of collections that were created, and of those that were written to for the first time. */
  readonly created: readonly string[];
  readonly written: readonly string[];
}

export interface OplogCaptureOptions {
  readonly source: DumpSource;
  readonly format: BackupWriteContext;
  /** The time of the entry at which the copy began. */
  readonly start: ClusterTime;
  /** What an earlier run saved, without a gap from `start` on. */
  readonly kept: readonly OplogPart[];
  readonly isWanted: (database: string) => boolean;
  /** The patterns of collections whose writes are not saved. */
  readonly exclude?: readonly string[] | undefined;
  readonly onPart: (part: OplogPart) => Promise<void>;
}

const POLL_MS = 1000;
/** A backup that is cut reads this much of the oplog again. */
const PART_MS = 30_000;
const SAVED_FIELDS = ['op', 'ns', 'ui', 'o', 'o2'];

export class OplogCapture {
  readonly parts: OplogPart[];
  /** UUIDs of the collections of which the saved oplog holds every write. */
  readonly created: Set<string>;
  /** UUIDs of the collections to which it holds a write. */
  readonly written: Set<string>;
  /** Namespaces of commands that Marsad does not know. They may have changed documents that were copied already. */
  readonly unknown = new Set<string>();
  readonly #options: OplogCaptureOptions;
  #position: ClusterTime;
  #isOutrun = false;
  #part = newPart();
  #changed = new Set<string>();
  /** Operations of the entry after `#position` that were taken before a reading broke off. */
  #taken = 0;

  constructor(options: OplogCaptureOptions) {
    const { kept, start } = options;
    this.#options = options;
    this.parts = [...kept];
    this.created = new Set(kept.flatMap(({ created }) => created));
    this.written = new Set(kept.flatMap(({ written }) => written));
    this.#position = kept.at(-1)?.upTo ?? start;
  }

  /** The time of the last entry that was read. */
  get position(): ClusterTime {
    return this.#position;
  }

  /** The server dropped entries before they were read. Nothing is saved from then on. */
  get isOutrun(): boolean {
    return this.#isOutrun;
  }

  /** Follows the oplog until `work` has ended. Neither a pause nor a speed limit holds it, because the server does not wait. */
  async during<Result>(signal: AbortSignal, work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const [ended, failed] = [new AbortController(), new AbortController()];
    const stopped = AbortSignal.any([signal, ended.signal]);
    const follow = async (): Promise<void> => {
      while (!this.#isOutrun) {
        await sleep(POLL_MS, undefined, { signal: stopped });
        await this.#read(null, stopped);
      }
    };
    const following = follow().catch((error: unknown) => {
      // What is not the stop itself may have spoilt the file.
      if (error !== stopped.reason && (error as Error).name !== 'AbortError') failed.abort(error);
    });
    const result = await work(AbortSignal.any([signal, failed.signal])).finally(() => {
      ended.abort();
      return following;
    });
    failed.signal.throwIfAborted();
    return result;
  }

  /** `time` is that of an entry which a majority has. Returns the namespaces whose definitions changed since the last call. */
  async saveUpTo(time: ClusterTime, signal: AbortSignal): Promise<ReadonlySet<string>> {
    let [reached, deadlineMs] = [this.#position, performance.now() + MEMBER_RECONNECT_TIMEOUT_MS];
    for (let tries = 0; !this.#isOutrun && compareClusterTimes(this.#position, time) < 0; tries += 1) {
      if (reached !== this.#position)
        [reached, deadlineMs] = [this.#position, performance.now() + MEMBER_RECONNECT_TIMEOUT_MS];
      if (performance.now() > deadlineMs) throw appError('blocked', 'backup.majority-set-does-not-confirm');
      if (tries > 0) await monotonicClock.sleep(memberWait(signal).pauseMs(tries), signal);
      await this.#read(time, signal);
    }
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  /** Finishes the file that is being written. */
  async finishPart(): Promise<void> {
    const { file, created, written } = this.#part;
    const after = this.parts.at(-1)?.upTo ?? this.#options.start;
    const content = (await file?.finish()) ?? { file: null, ...EMPTY_COLLECTION_TOTALS };
    this.#part = newPart();
    if (after === this.#position) return;
    const part = { after, upTo: this.#position, ...content, created, written };
    this.parts.push(part);
    await this.#options.onPart(part);
  }

  /** Removes the file that is being written. */
  async abandon(): Promise<void> {
    await this.#part.file?.abandon();
    this.#part = newPart();
  }

  /** Reads what the member has, through elections. */
  async #read(upTo: ClusterTime | null, signal: AbortSignal): Promise<void> {
    for (let lostAtMs: number | undefined; ;) {
      const before = this.#position;
      try {
        return await this.#readOnce(upTo, signal);
      } catch (error) {
        this.#isOutrun = error instanceof OplogGap;
        if (this.#isOutrun) return;
        if (lostAtMs === undefined || before !== this.#position) lostAtMs = performance.now();
        if (!isTransientMongoError(error) || performance.now() - lostAtMs > MEMBER_RECONNECT_TIMEOUT_MS) throw error;
        await monotonicClock.sleep(MEMBER_PAUSE_MS, signal);
        await this.#options.source.renew();
      }
    }
  }

  async #readOnce(upTo: ClusterTime | null, signal: AbortSignal): Promise<void> {
    const client = this.#options.source.client();
    const range = { from: { at: this.#position }, upTo: upTo ?? undefined, level: 'majority' } as const;
    for await (const { entries } of readOplog({ ...range, client, signal })) {
      for (const entry of entries) {
        if (entry.at === this.#position) continue;
        let index = 0;
        for await (const committed of writesCommittedByEntry(entry, { client, signal })) {
          if ((index += 1) <= this.#taken) continue;
          await this.#take(committed);
          this.#taken = index;
        }
        [this.#position, this.#taken] = [entry.at, 0];
      }
      if (this.#taken === 0 && performance.now() - this.#part.begunMs > PART_MS) await this.finishPart();
    }
  }

  async #take({ operation, visibleAt }: CommittedWrite): Promise<void> {
    const { format, isWanted, exclude } = this.#options;
    const { kind, namespace, raw } = operation;
    const { database, name } = parseNamespace(namespace);
    if (!isWanted(database)) return;
    const isExcluded = (each: string): boolean =>
      exclude !== undefined && isExcludedNamespace(exclude, namespaceOf(parseUserNamespace(each)));
    if (kind === 'unknown') return void (isExcluded(namespace) || this.unknown.add(namespace));
    const [part, uuid] = [this.#part, collectionUuidOf(operation)];
    if (kind !== 'write') this.#changed.add(namespace);
    if (kind === 'rename') this.#changed.add(operation.to);
    if (uuid === null || (isExcluded(namespace) && !this.written.has(uuid))) return;
    if (kind === 'create') {
      this.created.add(uuid);
      part.created.push(uuid);
    }
    // A collection that gets an excluded name may have been copied, and may get another name again. So its writes are still saved.
    const isHidden = kind === 'rename' && isExcluded(operation.to);
    if (!isHidden && (kind !== 'write' || isServerCollection(name))) return;
    if (!this.written.has(uuid)) part.written.push(uuid);
    this.written.add(uuid);
    if (isHidden) return;
    const fields = SAVED_FIELDS.filter((each) => raw.fields.has(each)).map(
      (each) => [each, raw.fields.get(each)!] as const,
    );
    const write = buildBsonDocument([['ts', bsonTimestampOf(visibleAt)], ...fields]);
    part.file ??= await BsonFileWriter.create(format, `${OPLOG_FOLDER}/${this.#position}.bson`);
    await part.file.writeEach(write, [0, write.length]);
  }
}

function newPart() {
  const file = undefined as BsonFileWriter | undefined;
  return { file, created: [] as string[], written: [] as string[], begunMs: performance.now() };
}
