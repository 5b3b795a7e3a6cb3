// The MongoDB side of a mirror. It reads and writes by majority, so an election on either side loses nothing that it has copied.

import type { MongoClient } from 'mongodb';
import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { retry } from '../../../../shared/errors/retry.ts';
import { appError } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { requireLastWrite } from '../../../servers/mongo/majority.ts';
import { SYSTEM_DATABASES } from '../../../servers/mongo/mongo-access.ts';
import { writesCommittedByEntry } from '../../../servers/mongo/oplog/committed-writes.ts';
import { decodeOplogEntry, type OplogOperation } from '../../../servers/mongo/oplog/decode.ts';
import { formatClusterTime, type OpTime } from '../../../servers/mongo/oplog/find-entry.ts';
import type { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';
import { OplogGap, opTimeOfEntry, readOplog } from '../../../servers/mongo/oplog/read-oplog.ts';
import { requireDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import {
  afterElection,
  afterTransientError,
  MEMBER_RECONNECT_TIMEOUT_MS,
} from '../../../servers/mongo/transient-errors.ts';
import { sourceWentBack, type Channel, type ChannelOptions, type NameRefusal } from '../channel.ts';
import type { Names } from '../names.ts';
import { copyNamedDocuments, nameOfId } from './document-round.ts';
import { MirroredCollections, type CollectionsState } from './mirrored-collections.ts';
import { findForeignWrite, hasRolledOver } from './oplog-checks.ts';

export interface MongoMirrorState {
  /** The last entry that was read. Null without an oplog. */
  readonly position: OpTime | null;
  /** Up to this entry of the target's oplog, no other client is known to have written there. */
  readonly targetAt: ClusterTime | null;
  readonly collections: CollectionsState;
  readonly comparisonMs: number;
}

const POLL_MS = 100;
const PAGE_NAMES = 2000;
const PAGES_AT_ONCE = 3;

async function readLastWrite(client: MongoClient, which: 'opTime' | 'majorityOpTime'): Promise<OpTime> {
  const { ts, t } = requireLastWrite(await client.db('admin').command({ hello: 1 }))[which];
  return { at: formatClusterTime(ts), term: Number(t) };
}

export async function openMongoChannel(options: ChannelOptions<MongoMirrorState>): Promise<Channel<MongoMirrorState>> {
  const { source, hasLog, isResync } = options;
  const saved = isResync ? undefined : options.saved;
  const position = hasLog.source
    ? (saved?.position ?? (await readLastWrite(source.mongo!.client(), 'majorityOpTime')))
    : null;
  const channel = new MongoChannel(options, position, saved?.targetAt ?? null);
  if (isResync) channel.doubt();
  await channel.confirm();
  return channel;
}

class MongoChannel implements Channel<MongoMirrorState> {
  readUpToMs = -Infinity;
  clientWrites = 0;
  readonly hasPendingWrites = false;
  readonly #options: ChannelOptions<MongoMirrorState>;
  readonly #collections: MirroredCollections;
  #position: OpTime | null;
  #targetAt: ClusterTime | null;
  #reading: Promise<void> | null = null;
  #comparisonMs: number;

  constructor(options: ChannelOptions<MongoMirrorState>, position: OpTime | null, targetAt: ClusterTime | null) {
    this.#targetAt = targetAt;
    [this.#options, this.#position, this.#comparisonMs] = [options, position, options.saved?.comparisonMs ?? 0];
    this.#collections = new MirroredCollections(
      { ...options, untilCommitted: () => this.#readToEnd() },
      options.saved?.collections ?? {},
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#reading?.catch(discardAs('reported'));
  }

  state(): MongoMirrorState {
    return {
      position: this.#position,
      targetAt: this.#targetAt,
      collections: this.#collections.state,
      comparisonMs: this.#comparisonMs,
    };
  }

  async reversed(): Promise<MongoMirrorState> {
    const { target, hasLog } = this.#options;
    const swapped = Object.entries(this.#collections.state).map(([namespace, each]) => [
      namespace,
      { ...each, source: each.target, target: each.source },
    ]);
    const position = hasLog.target ? await readLastWrite(target.mongo!.client(), 'majorityOpTime') : null;
    return {
      ...this.state(),
      position,
      targetAt: this.#position?.at ?? null,
      collections: Object.fromEntries(swapped),
    };
  }

  progress(): ReturnType<Channel['progress']> {
    const { phase, done, obstacles } = this.#collections;
    return { phase, done, obstacles, crossSlot: null };
  }

  get finalWorkMs(): number {
    return this.#collections.finalWorkMs + (this.#position ? 0 : this.#comparisonMs);
  }

  async follow(): Promise<void> {
    for (;;) {
      await this.#read();
      await monotonicClock.sleep(POLL_MS, this.#options.target.signal);
    }
  }

  /** All who ask share one reading. */
  #read(): Promise<void> {
    const { signal } = this.#options.target;
    return (this.#reading ??= retry(() => this.#readOnce(signal), afterTransientError(signal)).finally(
      () => (this.#reading = null),
    ));
  }

  async #readOnce(signal: AbortSignal): Promise<void> {
    const [client, beganMs, from] = [this.#options.source.mongo!.client(), monotonicClock.now(), this.#position];
    try {
      for await (const { entries } of from ? readOplog({ client, from, level: 'majority', signal }) : []) {
        let last: OplogEntry | undefined;
        for (last of entries)
          if (last.op !== 'c')
            for (const operation of last.at === from!.at ? [] : decodeOplogEntry(last)) this.#take(operation);
          else if (last.at !== from!.at)
            for await (const { operation } of writesCommittedByEntry(last, { client, signal })) this.#take(operation);
        if (last) this.#position = opTimeOfEntry(last);
        await this.#options.changes.untilRoom();
      }
    } catch (error) {
      if (!(error instanceof OplogGap)) throw error;
      if (!(await hasRolledOver(client, from!.at))) throw sourceWentBack(this.#options, 'mongo');
      this.#position = await readLastWrite(client, 'majorityOpTime');
      this.doubt();
    }
    this.readUpToMs = beganMs;
  }

  #take(operation: OplogOperation): void {
    const { kind, namespace } = operation;
    const collections = this.#collections;
    const isFollowed = kind === 'write' && collections.followed(namespace) !== undefined;
    if (!isFollowed && SYSTEM_DATABASES.has(parseNamespace(namespace).database) && kind !== 'rename') return;
    if (kind !== 'write' || operation.op !== 'd') this.clientWrites += 1;
    if (kind === 'write') {
      if (isFollowed)
        this.#options.changes.changed(namespace, nameOfId(requireDocumentId(operation.o2 ?? operation.o)));
      else collections.written(namespace);
    } else if (kind === 'rename') for (const each of [namespace, operation.to]) collections.replaced(each);
    else if (kind === 'drop') collections.replaced(namespace);
    else if (kind === 'unknown') collections.doubt();
    else collections.definitionsChanged();
  }

  /** Returns the term of the primary. */
  async #readToEnd(): Promise<number> {
    const { source, target } = this.#options;
    if (this.#position === null) return 0;
    const known = this.#position.at;
    const end = await retry(() => readLastWrite(source.mongo!.client(), 'opTime'), afterTransientError(target.signal));
    if (compareClusterTimes(end.at, known) < 0) throw sourceWentBack(this.#options, 'mongo');
    for (
      let [at, movedMs] = [this.#position.at, monotonicClock.now()];
      compareClusterTimes(this.#position.at, end.at) < 0;
    ) {
      await this.#read();
      if (at !== this.#position.at) [at, movedMs] = [this.#position.at, monotonicClock.now()];
      else if (monotonicClock.now() - movedMs > MEMBER_RECONNECT_TIMEOUT_MS)
        throw appError('blocked', 'backup.majority-set-does-not-confirm');
      else await monotonicClock.sleep(1, target.signal);
    }
    return Math.max(end.term, this.#position.term);
  }

  async readToEnd(isFinal: boolean): Promise<void> {
    await this.#readToEnd();
    if (isFinal && this.#position === null) this.doubt();
    if (isFinal) this.#collections.beginFinalWork();
  }

  get needsUpkeep(): boolean {
    return this.#collections.needsUpkeep;
  }

  async upkeep(): Promise<void> {
    const beganMs = monotonicClock.now();
    await this.#collections.upkeep();
    this.#comparisonMs = Math.max(this.#comparisonMs, Math.round(monotonicClock.now() - beganMs));
  }

  doubt(): void {
    this.#collections.doubt();
  }

  async copy(changed: Names, doubted: Names): Promise<readonly NameRefusal[]> {
    const { source, target } = this.#options;
    const { signal } = target;
    const clients = {
      source: source.mongo!.client(),
      target: target.mongo!.client(),
      after: this.#position?.at ?? null,
      signal,
    };
    const pages = [changed, doubted].flatMap((all) =>
      [...all.pages(PAGE_NAMES)].map((page) => [...page, all === doubted] as const),
    );
    const refusals = await mapConcurrently(pages, PAGES_AT_ONCE, async ([namespace, names, readsBack]) => {
      const known = this.#collections.followed(namespace);
      if (!known) return [];
      const page = { ...clients, at: parseNamespace(namespace), hasValidator: known.hasValidator, readsBack };
      return retry(async (tries) => {
        // The server that answers after an outage may have other data.
        if (tries > 1) await this.#readToEnd();
        return copyNamedDocuments(page, names);
      }, afterElection(signal));
    });
    return refusals.flat();
  }

  /** A majority has every copy already. Throws if another client has written to the target, which later copies could overwrite. */
  async confirm(): Promise<boolean> {
    const { target, hasLog } = this.#options;
    if (!hasLog.target) return true;
    const client = target.mongo!.client();
    await retry(async () => {
      const { at } = await readLastWrite(client, 'opTime');
      // A first copy fills the oplog, and is compared afterwards.
      const after = this.#collections.phase === 'copying' || this.#targetAt === at ? null : this.#targetAt;
      const namespace = after && (await findForeignWrite(client, after, at));
      if (namespace)
        throw appError(
          'conflict',
          'move.foreign-write',
          { name: target.profile.name, namespace },
          { retryable: false },
        );
      this.#targetAt = at;
    }, afterTransientError(target.signal));
    return true;
  }

  /** The last round has read its copies back, and the oplog has named every change of a definition. */
  async requireEqual(): Promise<void> {}
}
