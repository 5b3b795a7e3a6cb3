// Sends one command per key to the node that owns the key's slot, many keys at once, to all nodes in parallel. Follows slots that move and
// nodes that fail over: it sends unanswered commands again, wherever they belong then.

import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import { selectError } from '../../../redis/errors.ts';
import type { CommandPipe, RedisAccess } from '../../../redis/redis-access.ts';
import { ErrorReply, encodeCommand, type PlainReply } from '../../../redis/wire/resp.ts';
import { SlotOwners } from './slot-owners.ts';
import { appError } from '../../../kit/app-error.ts';

export interface KeyCommand {
  readonly key: Buffer;
  readonly database: number;
  readonly wire: Buffer;
  /**
   * Gets errors that are answers (BUSYKEY, …), but never those about slots. `again`: the command was sent before, and its answer was lost.
   * It may have been executed then.
   */
  readonly onReply: (reply: PlainReply, again: boolean) => void;
}

/** A command with too many bytes to be held. They are read again each time it is sent. */
export interface LargeKeyCommand extends Omit<KeyCommand, 'wire'> {
  readonly parts: () => AsyncIterable<Buffer>;
}

export interface KeyBatchesOptions {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const BATCH_COMMANDS = 500;
const BATCH_BYTES = 512 * 1024;
/** The server works on one batch while the next arrives. */
const BATCHES_AT_ONCE_PER_NODE = 4;
/** A failover takes the node timeout (15 s by default) and an election. */
const TRIES = 300;
const PAUSE_MS = 200;
const SLOT_ANSWERS = /^(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|LOADING|READONLY|MASTERDOWN)$/;
const ASKING = encodeCommand(['ASKING']);
const select = (database: number): Buffer => encodeCommand(['SELECT', String(database)]);

interface Unanswered {
  readonly command: KeyCommand;
  readonly reply: ErrorReply | null;
  /** The node that refused, or was lost. */
  readonly node: string;
  readonly again: boolean;
  readonly error: AppError;
}

export class KeyBatches {
  readonly #options: KeyBatchesOptions;
  readonly #owners: SlotOwners;
  readonly #open = new Map<string, { owner: string; commands: KeyCommand[]; bytes: number }>();
  readonly #inFlight = new Map<string, Set<Promise<void>>>();
  readonly #pipes = new Map<string, Promise<CommandPipe>>();
  readonly #selectable = new WeakMap<CommandPipe, Set<number>>();
  #lostConnections = 0;
  #failure: unknown;

  private constructor(options: KeyBatchesOptions, owners: SlotOwners) {
    this.#options = options;
    this.#owners = owners;
  }

  static async create(options: KeyBatchesOptions): Promise<KeyBatches> {
    const owners = new SlotOwners(options.redis);
    await owners.refresh();
    return new KeyBatches(options, owners);
  }

  /** Connections that broke so far. If a replica replaced such a node, what the node had answered may be lost. */
  get lostConnections(): number {
    return this.#lostConnections;
  }

  /** If the node has enough to do, returns a promise to wait for. Throws the error of an earlier command. */
  add(command: KeyCommand): Promise<void> | undefined {
    const owner = this.#owners.of(command.key);
    const home = `${owner}/${command.database}`;
    let batch = this.#open.get(home);
    if (!batch) this.#open.set(home, (batch = { owner, commands: [], bytes: 0 }));
    batch.commands.push(command);
    batch.bytes += command.wire.length;
    if (batch.commands.length < BATCH_COMMANDS && batch.bytes < BATCH_BYTES) return undefined;
    this.#open.delete(home);
    return this.#send(owner, batch.commands);
  }

  /** Waits until everything that was added has been answered. */
  async finish(): Promise<void> {
    const open = [...this.#open.values()];
    this.#open.clear();
    for (const { owner, commands } of open) await this.#send(owner, commands);
    await this.#settle();
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Sends one command and waits for its answer. Call this only while nothing else is sent. */
  async sendLarge(command: LargeKeyCommand): Promise<void> {
    const { clock, signal } = this.#options;
    let node = this.#owners.of(command.key);
    let asking = false;
    for (let attempt = 1, again = false; ; attempt += 1) {
      signal.throwIfAborted();
      let reply: PlainReply;
      try {
        const pipe = await this.#pipeFor(node, command.database);
        if (command.database !== 0) await pipe.exchange(select(command.database), 1);
        if (asking) await pipe.exchange(ASKING, 1);
        reply = await pipe.exchangeParts(command.parts());
        if (command.database !== 0) await pipe.exchange(select(0), 1);
        if (!isOfSlot(reply)) return command.onReply(reply, again);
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

  /** Waits until nothing is sent any more, and closes the connections. */
  async close(): Promise<void> {
    await this.#settle();
    for (const pipe of this.#pipes.values()) await pipe.then((each) => each.close()).catch(() => undefined);
    this.#pipes.clear();
  }

  async #settle(): Promise<void> {
    for (const jobs of this.#inFlight.values()) await Promise.all(jobs);
  }

  async #send(owner: string, commands: readonly KeyCommand[]): Promise<void> {
    const jobs = this.#inFlight.get(owner) ?? new Set();
    this.#inFlight.set(owner, jobs);
    while (jobs.size >= BATCHES_AT_ONCE_PER_NODE) await Promise.race(jobs);
    if (this.#failure !== undefined) throw this.#failure;
    const job: Promise<void> = this.#deliver(owner, commands)
      .catch((error: unknown) => void (this.#failure ??= error))
      .finally(() => jobs.delete(job));
    jobs.add(job);
  }

  async #deliver(owner: string, commands: readonly KeyCommand[]): Promise<void> {
    let left = await this.#exchange(owner, commands);
    for (let attempt = 1; left.length > 0; attempt += 1) {
      if (attempt > TRIES) throw left[0]!.error;
      await this.#options.clock.sleep(PAUSE_MS, this.#options.signal);
      await this.#refresh();
      left = await this.#sendAgain(left);
    }
  }

  /** Sends each unanswered command to its present owner. Returns those whose slot has no owner yet. */
  async #sendAgain(unanswered: readonly Unanswered[]): Promise<Unanswered[]> {
    const homes = new Map<string, { node: string; asking: boolean; again: boolean; commands: KeyCommand[] }>();
    const left: Unanswered[] = [];
    for (const each of unanswered) {
      const { command, reply, again, node: from } = each;
      const importer = reply?.word === 'ASK' ? await this.#importerOf(command.key, from) : undefined;
      const node = importer ?? this.#owners.find(command.key);
      if (node === undefined) {
        left.push(each);
        continue;
      }
      const asking = importer !== undefined;
      const name = `${node}/${asking}/${again}`;
      const home = homes.get(name) ?? { node, asking, again, commands: [] };
      homes.set(name, home);
      home.commands.push(command);
    }
    for (const { node, commands, asking, again } of homes.values())
      left.push(...(await this.#exchange(node, commands, asking, again)));
    return left;
  }

  /** Returns the commands that must be sent again. */
  async #exchange(node: string, commands: readonly KeyCommand[], asking = false, again = false): Promise<Unanswered[]> {
    this.#options.signal.throwIfAborted();
    const database = commands[0]!.database;
    const wires = asking ? commands.flatMap(({ wire }) => [ASKING, wire]) : commands.map(({ wire }) => wire);
    const sent = database === 0 ? wires : [select(database), ...wires, select(0)];
    let replies: readonly PlainReply[];
    try {
      const pipe = await this.#pipeFor(node, database);
      replies = await pipe.exchange(Buffer.concat(sent), sent.length);
    } catch (error) {
      if (!this.#isLost(node, error)) throw error;
      return commands.map((command) => ({ command, reply: null, node, again: true, error }));
    }
    const first = database === 0 ? 0 : 1;
    const unanswered: Unanswered[] = [];
    commands.forEach((command, index) => {
      const reply = replies[first + (asking ? 2 * index + 1 : index)] ?? null;
      if (isOfSlot(reply)) unanswered.push({ command, reply, node, again, error: slotAnswer(reply, node) });
      else command.onReply(reply, again);
    });
    return unanswered;
  }

  /** Tries SELECT by itself first: if it failed inside a batch, the commands after it would run in database 0. */
  async #pipeFor(node: string, database: number): Promise<CommandPipe> {
    const pipe = await this.#pipe(node);
    const selectable = this.#selectable.get(pipe) ?? new Set([0]);
    this.#selectable.set(pipe, selectable);
    if (selectable.has(database)) return pipe;
    const [reply] = await pipe.exchange(Buffer.concat([select(database), select(0)]), 2);
    if (reply instanceof ErrorReply) {
      if (/cluster mode/i.test(reply.message))
        throw appError('unsupported', 'backup.set-holds-keys-database-cluster', { database });
      throw selectError(new Error(reply.message), this.#options.redis.endpoint(node), database);
    }
    selectable.add(database);
    return pipe;
  }

  #pipe(node: string): Promise<CommandPipe> {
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
function isOfSlot(reply: PlainReply): reply is ErrorReply {
  return reply instanceof ErrorReply && SLOT_ANSWERS.test(reply.word);
}

function slotAnswer(reply: ErrorReply | null, node: string): AppError {
  return appError('unreachable', 'backup.node-does-not-take-keys', { node, message: reply?.message ?? 'no answer' });
}
