// Sends one command per key to the node that owns the key's slot, many keys at once, to all nodes in parallel. Follows slots that move and
// nodes that fail over: it sends unanswered commands again, wherever they belong then.

import { sum } from '../../../../shared/backups/rto/restore-time.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import { limits } from '../../../../shared/limits.ts';
import { isRedisError, selectDatabaseError } from '../../../servers/redis/errors.ts';
import type { RedisCommand, RedisCommandPipe, RedisAccess } from '../../../servers/redis/redis-access.ts';
import { RespErrorReply, encodeRespCommand, type FlatRespReply } from '../../../servers/redis/wire/resp.ts';
import { KeyCommandBatch, type KeyCommand } from './command-batch.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import { appError } from '../../../kit/app-error.ts';

/**
 * Gets errors that are answers (BUSYKEY, …), but never those about slots. `key` may be called during the call only. `again`: the command was
 * sent before, and its answer was lost. It may have been executed then.
 */
export type KeyReplyHandler<Note> = (reply: FlatRespReply, note: Note, key: () => Buffer, again: boolean) => void;

/** A command with too many bytes to be held. They are read again each time it is sent. */
export interface LargeKeyCommand<Note> extends Pick<KeyCommand<Note>, 'key' | 'database' | 'note'> {
  readonly parts: () => AsyncIterable<Buffer>;
}

export interface KeyCommandBatcherOptions {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Default: they are read now. */
  readonly owners?: SlotOwners;
  /** A command whose answer was lost is not sent again, and gets no answer. */
  readonly sendsOnce?: boolean;
}

/** The server works on one batch while the next arrives. Smaller batches go out in greater numbers, so that they fill a slow link. */
const FULL_BATCHES_PER_NODE = 4;
/** A failover takes the node timeout (15 s by default) and an election. */
const TRIES = 300;
const PAUSE_MS = 200;
const REPLICA_WAIT_MS = 2000;
const SLOT_ANSWERS = /^(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|LOADING|READONLY|MASTERDOWN)$/;
const ASKING = encodeRespCommand(['ASKING']);
const select = (database: number): Buffer => encodeRespCommand(['SELECT', String(database)]);

/** Commands of one batch that go to one node. `indexes` null: all of them. */
interface Sending<Note> {
  readonly batch: KeyCommandBatch<Note>;
  readonly database: number;
  readonly indexes: readonly number[] | null;
}

interface Unanswered {
  /** In its batch. */
  readonly index: number;
  readonly reply: RespErrorReply | null;
  /** The node that refused, or was lost. */
  readonly node: string;
  readonly again: boolean;
  readonly error: AppError;
}

export class KeyCommandBatcher<Note> {
  readonly #options: KeyCommandBatcherOptions;
  readonly #owners: SlotOwners;
  readonly #onReply: KeyReplyHandler<Note>;
  /** By node and database. */
  readonly #open = new Map<string, Map<number, KeyCommandBatch<Note>>>();
  readonly #spare: KeyCommandBatch<Note>[] = [];
  /** By node: the batches that wait for their replies, each with its size as a share of a full one. */
  readonly #inFlight = new Map<string, Map<Promise<void>, number>>();
  readonly #pipes = new Map<string, Promise<RedisCommandPipe>>();
  readonly #selectable = new WeakMap<RedisCommandPipe, Set<number>>();
  #lostConnections = 0;
  #failure: unknown;

  private constructor(options: KeyCommandBatcherOptions, owners: SlotOwners, onReply: KeyReplyHandler<Note>) {
    this.#options = options;
    this.#owners = owners;
    this.#onReply = onReply;
  }

  static async create<Note>(
    options: KeyCommandBatcherOptions,
    onReply: KeyReplyHandler<Note>,
  ): Promise<KeyCommandBatcher<Note>> {
    const owners = options.owners ?? new SlotOwners(options.redis);
    if (!options.owners) await owners.refresh();
    return new KeyCommandBatcher(options, owners, onReply);
  }

  /** Connections that broke so far. If a replica replaced such a node, what the node had answered may be lost. */
  get lostConnections(): number {
    return this.#lostConnections;
  }

  /** If the node has enough to do, returns a promise to wait for. Throws the error of an earlier command. */
  add(command: KeyCommand<Note>): Promise<void> | undefined {
    const { key, database } = command;
    const owner = this.#owners.of(key);
    let open = this.#open.get(owner);
    if (!open) this.#open.set(owner, (open = new Map()));
    let batch = open.get(database);
    if (!batch) open.set(database, (batch = this.#spare.pop() ?? new KeyCommandBatch()));
    batch.add(command);
    if (batch.count < limits.pipelineCommands && batch.sizeBytes < limits.pipelineBytes) return undefined;
    open.delete(database);
    return this.#send(owner, { batch, database, indexes: null });
  }

  /** Waits until everything that was added has been answered. */
  async finish(): Promise<void> {
    const open = [...this.#open];
    this.#open.clear();
    for (const [owner, batches] of open)
      for (const [database, batch] of batches) await this.#send(owner, { batch, database, indexes: null });
    await this.#settle();
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Sends one command and waits for its answer. Call this only while nothing else is sent. */
  async sendLarge(command: LargeKeyCommand<Note>): Promise<void> {
    const { clock, signal } = this.#options;
    let node = this.#owners.of(command.key);
    let asking = false;
    for (let attempt = 1, again = false; ; attempt += 1) {
      signal.throwIfAborted();
      let reply: FlatRespReply;
      try {
        const pipe = await this.#pipeFor(node, command.database);
        if (command.database !== 0) await pipe.exchange(select(command.database), 1);
        if (asking) await pipe.exchange(ASKING, 1);
        reply = await pipe.exchangeParts(command.parts());
        if (command.database !== 0) await pipe.exchange(select(0), 1);
        if (!isOfSlot(reply)) return this.#onReply(reply, command.note, () => command.key, again);
      } catch (error) {
        if (!this.#isLost(node, error) || attempt > TRIES) throw error;
        reply = null;
        again = true;
      }
      if (attempt > TRIES) throw slotAnswer(reply, node);
      await clock.sleep(PAUSE_MS, signal);
      await this.#refresh();
      const importer = reply?.word === 'ASK' ? await this.#importerOf(command.key, node) : undefined;
      asking = importer !== undefined;
      node = importer ?? this.#owners.find(command.key) ?? node;
    }
  }

  /** Sends one command to each node that owns a slot, and throws what one of them refuses. */
  async sendToPrimaries(command: RedisCommand): Promise<void> {
    await Promise.all(this.#owners.nodes.map((node) => this.#options.redis.command(node, command)));
  }

  /** Returns how many replicas of each node have what was written to it, or null if a node went away or lost its role meanwhile. */
  async waitForReplicas(wanted: (node: string) => number): Promise<ReadonlyMap<string, number> | null> {
    const waits = Array.from(this.#pipes, async ([node, pipe]) => {
      const command = encodeRespCommand(['WAIT', String(wanted(node)), String(REPLICA_WAIT_MS)]);
      const replies = pipe
        .then((open) => open.exchange(command, 1))
        .catch((error: unknown) => {
          if (!this.#isLost(node, error)) throw error;
          return [];
        });
      return [node, (await replies)[0]] as const;
    });
    const replies = await Promise.all(waits);
    if (this.#lostConnections > 0 || replies.some(([, reply]) => isRedisError(reply, 'UNBLOCKED', 'on-replica')))
      return null;
    // A user who may not run WAIT can write all the same.
    return new Map(replies.map(([node, reply]) => [node, typeof reply === 'number' ? reply : 0]));
  }

  /** Waits until nothing is sent any more, and closes the connections. */
  async close(): Promise<void> {
    await this.#settle();
    for (const pipe of this.#pipes.values()) await pipe.then((each) => each.close()).catch(() => undefined);
    this.#pipes.clear();
  }

  async #settle(): Promise<void> {
    for (const jobs of this.#inFlight.values()) await Promise.all(jobs.keys());
  }

  async #send(owner: string, sending: Sending<Note>): Promise<void> {
    const jobs = this.#inFlight.get(owner) ?? new Map<Promise<void>, number>();
    this.#inFlight.set(owner, jobs);
    while (sum([...jobs.values()]) >= FULL_BATCHES_PER_NODE) await Promise.race(jobs.keys());
    if (this.#failure !== undefined) throw this.#failure;
    const share = Math.min(1, sending.batch.sizeBytes / limits.pipelineBytes);
    const job: Promise<void> = this.#deliver(owner, sending)
      .catch((error: unknown) => void (this.#failure ??= error))
      .finally(() => jobs.delete(job));
    jobs.set(job, share);
  }

  async #deliver(owner: string, sending: Sending<Note>): Promise<void> {
    let left = await this.#exchange(owner, sending);
    for (let attempt = 1; left.length > 0; attempt += 1) {
      if (attempt > TRIES) throw left[0]!.error;
      await this.#options.clock.sleep(PAUSE_MS, this.#options.signal);
      await this.#refresh();
      left = await this.#sendAgain(sending, left);
    }
    const { batch } = sending;
    if (batch.sizeBytes > 2 * limits.pipelineBytes) return; // its memory is more than the next ones need
    batch.clear();
    this.#spare.push(batch);
  }

  /** Sends each unanswered command to its present owner. Returns those whose slot has no owner yet. */
  async #sendAgain(sending: Sending<Note>, unanswered: readonly Unanswered[]): Promise<Unanswered[]> {
    const homes = new Map<string, { node: string; asking: boolean; again: boolean; indexes: number[] }>();
    const left: Unanswered[] = [];
    for (const each of unanswered) {
      const { index, reply, again, node: from } = each;
      const key = sending.batch.keyAt(index);
      const importer = reply?.word === 'ASK' ? await this.#importerOf(key, from) : undefined;
      const node = importer ?? this.#owners.find(key);
      if (node === undefined) {
        left.push(each);
        continue;
      }
      const asking = importer !== undefined;
      const name = `${node}/${asking}/${again}`;
      const home = homes.get(name) ?? { node, asking, again, indexes: [] };
      homes.set(name, home);
      home.indexes.push(index);
    }
    for (const { node, indexes, asking, again } of homes.values())
      left.push(...(await this.#exchange(node, { ...sending, indexes }, asking, again)));
    return left;
  }

  /** Returns the commands that must be sent again. */
  async #exchange(node: string, sending: Sending<Note>, asking = false, again = false): Promise<Unanswered[]> {
    this.#options.signal.throwIfAborted();
    const { batch, database, indexes } = sending;
    const count = indexes?.length ?? batch.count;
    const wires = indexes?.flatMap((each) => [...(asking ? [ASKING] : []), batch.wireAt(each)]) ?? [batch.bytes];
    const sent = database === 0 ? wires : [select(database), ...wires, select(0)];
    const first = database === 0 ? 0 : 1;
    let replies: readonly FlatRespReply[];
    try {
      const pipe = await this.#pipeFor(node, database);
      const bytes = sent.length === 1 ? sent[0]! : Buffer.concat(sent);
      replies = await pipe.exchange(bytes, (asking ? 2 * count : count) + 2 * first);
    } catch (error) {
      if (!this.#isLost(node, error)) throw error;
      if (this.#options.sendsOnce) return [];
      return (indexes ?? [...Array(batch.count).keys()]).map((index) => ({
        index,
        reply: null,
        node,
        again: true,
        error,
      }));
    }
    const unanswered: Unanswered[] = [];
    let index = 0;
    const key = (): Buffer => batch.keyAt(index);
    for (let place = 0; place < count; place += 1) {
      index = indexes?.[place] ?? place;
      const reply = replies[first + (asking ? 2 * place + 1 : place)] ?? null;
      if (isOfSlot(reply)) unanswered.push({ index, reply, node, again, error: slotAnswer(reply, node) });
      else this.#onReply(reply, batch.noteAt(index), key, again);
    }
    return unanswered;
  }

  /** Tries SELECT by itself first: if it failed inside a batch, the commands after it would run in database 0. */
  async #pipeFor(node: string, database: number): Promise<RedisCommandPipe> {
    const pipe = await this.#pipe(node);
    const selectable = this.#selectable.get(pipe) ?? new Set([0]);
    this.#selectable.set(pipe, selectable);
    if (selectable.has(database)) return pipe;
    const [reply] = await pipe.exchange(Buffer.concat([select(database), select(0)]), 2);
    if (reply instanceof RespErrorReply) {
      if (isRedisError(reply, 'cluster-mode'))
        throw appError('unsupported', 'backup.set-holds-keys-database-cluster', { database });
      throw selectDatabaseError(new Error(reply.message), this.#options.redis.endpoint(node), database);
    }
    selectable.add(database);
    return pipe;
  }

  #pipe(node: string): Promise<RedisCommandPipe> {
    const pipe = this.#pipes.get(node) ?? this.#options.redis.openPipe(node);
    this.#pipes.set(node, pipe);
    return pipe;
  }

  /** True if the connection is gone. The next command opens another. */
  #isLost(node: string, error: unknown): error is AppError {
    const pipe = this.#pipes.get(node);
    pipe?.then((open) => open.close()).catch(() => undefined);
    this.#pipes.delete(node);
    const isLost = error instanceof AppError && ['unreachable', 'timeout', 'not_found'].includes(error.code);
    if (isLost) this.#lostConnections += 1;
    return isLost;
  }

  /** While a cluster fails over, its nodes may not be readable. Then the last known map stays. */
  #refresh(): Promise<void> {
    return this.#owners.refresh().catch(unlessAppError);
  }

  /** A node that went away does not answer. Its slots soon have another owner. */
  #importerOf(key: Buffer, node: string): Promise<string | undefined> {
    return this.#owners.importerOf(key, node).catch(unlessAppError);
  }
}

function unlessAppError(error: unknown): undefined {
  if (!(error instanceof AppError)) throw error;
}

/** The error is about the slot, not the key: the command belongs elsewhere, or has to wait. */
function isOfSlot(reply: FlatRespReply): reply is RespErrorReply {
  return reply instanceof RespErrorReply && SLOT_ANSWERS.test(reply.word);
}

function slotAnswer(reply: RespErrorReply | null, node: string): AppError {
  return appError('unreachable', 'backup.node-does-not-take-keys', { node, message: reply?.message ?? 'no answer' });
}
