// Measures the lists and consumer groups of a server whose counters suggest a backlog. Counters cannot prove one, because a call may take many
// entries. The names of the keys stay in this file.

import type { Clock } from '../../../../shared/clock.ts';
import type { AppError } from '../../../../shared/errors.ts';
import { SERVER_DOWN_AFTER_MS } from '../../connect/server-watch.ts';
import { isRedisError } from '../errors.ts';
import { keyspaceCountsByDatabase, replyFields, type RedisInfo } from '../reading/parse-info.ts';
import type { RedisBufferReply, RedisCommand } from '../redis-access.ts';
import type { NodeConnection } from '../wire/node-connection.ts';
import type { QueueBacklog } from './server-view.ts';
import { scanPages } from '../keys/scan-pages.ts';

const MAX = { databases: 4, scans: 20, queues: 100 } as const;
const SEARCH_EVERY_MS = 15_000;
const FIRST_PAUSE_MS = 1000;

interface Queues {
  readonly database: number;
  readonly type: 'list' | 'stream';
  readonly keys: readonly Buffer[];
}

type Lengths = ReadonlyMap<string, Omit<QueueBacklog, 'perSecond'>>;
type Send = (commands: readonly RedisCommand[]) => Promise<readonly (RedisBufferReply | AppError)[]>;

/** Of one server. */
export class QueueMeter {
  readonly #clock: Clock;
  #queues: readonly Queues[] = [];
  #searchedMs = -Infinity;
  #last: { readonly atMs: number; readonly lengths: Lengths } = { atMs: -Infinity, lengths: new Map() };
  #isRefused = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The longest queue that has grown since the last call. It changes the database of `connection`. */
  async read(connection: NodeConnection, info: RedisInfo): Promise<QueueBacklog | undefined> {
    const clock = this.#clock;
    // A server counts and logs every refusal.
    const send: Send = async (commands) => {
      const replies =
        this.#isRefused || commands.length === 0
          ? []
          : await connection.send(commands, { timeoutMs: SERVER_DOWN_AFTER_MS });
      this.#isRefused ||= replies.some((reply) => isRedisError(reply, 'NOPERM', 'withheld'));
      return replies;
    };
    if (Math.abs(clock.now() - this.#searchedMs) >= SEARCH_EVERY_MS)
      [this.#queues, this.#searchedMs] = [await findQueues(send, info), clock.now()];
    if (this.#queues.length === 0) return undefined;
    const measure = async () => ({ lengths: await lengthsOf(send, this.#queues), atMs: clock.now() });
    if (Math.abs(clock.now() - this.#last.atMs) >= SEARCH_EVERY_MS) {
      this.#last = await measure();
      await clock.sleep(FIRST_PAUSE_MS);
    }
    const [before, now] = [this.#last, await measure()];
    this.#last = now;
    const seconds = Math.max(1, (now.atMs - before.atMs) / 1000);
    return [...now.lengths]
      .map(([id, queue]) => ({
        ...queue,
        perSecond: (queue.entries - (before.lengths.get(id) ?? queue).entries) / seconds,
      }))
      .filter(({ perSecond }) => perSecond > 0)
      .toSorted((a, b) => b.entries - a.entries)[0];
  }
}

async function findQueues(send: Send, info: RedisInfo): Promise<readonly Queues[]> {
  const found: Queues[] = [];
  for (const { database } of keyspaceCountsByDatabase(info).slice(0, MAX.databases)) {
    await send([['SELECT', String(database)]]);
    for (const type of ['list', 'stream'] as const) {
      const keys: Buffer[] = [];
      let scans = 0;
      for await (const { names } of scanPages(async (scan) => (await send([scan]))[0], { count: 1000, type })) {
        keys.push(...names.borrowAll());
        if ((scans += 1) === MAX.scans || keys.length >= MAX.queues) break;
      }
      if (keys.length > 0) found.push({ database, type, keys: keys.slice(0, MAX.queues) });
    }
  }
  return found;
}

async function lengthsOf(send: Send, queues: readonly Queues[]): Promise<Lengths> {
  const lengths = new Map<string, Omit<QueueBacklog, 'perSecond'>>();
  for (const { database, type, keys } of queues) {
    const commands = keys.map((key): RedisCommand => (type === 'list' ? ['LLEN', key] : ['XINFO', 'GROUPS', key]));
    // The first goes ahead, so that a user without access to keys is refused only once.
    const [, first] = await send([['SELECT', String(database)], commands[0]!]);
    for (const [place, reply] of [first, ...(await send(commands.slice(1)))].entries()) {
      const id = `${database} ${keys[place]!.toString('hex')}`;
      if (type === 'list') lengths.set(id, { kind: 'list', database, entries: Number(reply) });
      for (const group of Array.isArray(reply) ? reply.map(replyFields) : [])
        for (const kind of ['lag', 'pending'] as const)
          lengths.set(`${id} ${kind} ${group.get('name')}`, { kind, database, entries: Number(group.get(kind)) });
    }
  }
  return lengths;
}
