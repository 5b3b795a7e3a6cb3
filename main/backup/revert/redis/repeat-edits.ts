// Has the temporary server repeat later writes on the value before the mistake, and on the value after it. The first result is what the key
// would hold without the mistake. The second must equal the live value, which proves that no write is missing.

import { limits } from '../../../../shared/limits.ts';
import type { RedisBufferReply, RedisCommand } from '../../../servers/redis/redis-access.ts';
import { formatStreamId } from '../../../servers/redis/rdb/stream-entries.ts';
import { STREAM_WRITES, replayableStreamWrite } from '../../redis/replay/stream-options.ts';
import { hyperLogLogRegisters } from '../../redis/values/hyperloglog.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';
import { isSameContent } from './key-value.ts';
import { isRedisError } from '../../../servers/redis/errors.ts';

/** Sends commands to an empty server, and returns their replies. */
export type TemporaryRedis = (commands: readonly RedisCommand[]) => Promise<readonly (RedisBufferReply | Error)[]>;

type Content = RedisValue | null;
type Words = readonly Buffer[];

export interface KeyEdits {
  readonly key: Buffer;
  /** The value before the first change, with the writes since then. */
  readonly twin: readonly [Content, readonly Words[]];
  /** The value after the last change, with the writes since then. */
  readonly actual: readonly [Content, readonly Words[]];
  readonly live: Content;
}

/** Returns null if the server refuses one of the writes on the old value. */
export async function repeatEdits(
  server: TemporaryRedis,
  { key, twin, actual, live }: KeyEdits,
): Promise<{ readonly twin: Content; readonly actual: Content } | null> {
  let result: { twin: Content; actual: Content } | null = null;
  // A trim with ~ is replicated as an exact one, also where it took nothing. Those count only if the live stream shows that they did.
  for (const keepsTrims of live?.kind === 'stream' ? [false, true] : [true]) {
    const run = ([value, commands]: KeyEdits['twin'], more: readonly RedisCommand[] = []) =>
      valueAfter(server, key, value, [...commands.flatMap((words) => repeatable(words, keepsTrims)), ...more]);
    const saved = await run(actual);
    if (saved === undefined) return null;
    const unsaved = isSameContent(saved, live) ? [] : unsavedAdditions(key, actual[0], saved, live);
    const [ofTwin, ofActual] = [
      await run(twin, unsaved),
      unsaved.length === 0 ? saved : await run([saved, []], unsaved),
    ];
    if (ofTwin === undefined || ofActual === undefined) return null;
    result ??= { twin: ofTwin, actual: ofActual };
    if (isSameContent(ofActual, live)) return { twin: ofTwin, actual: ofActual };
  }
  return result;
}

function repeatable(words: Words, keepsTrims: boolean): readonly Words[] {
  const own = STREAM_WRITES.includes(String(words[0]).toUpperCase()) ? replayableStreamWrite(words, keepsTrims) : words;
  return own ? [own] : [];
}

/** The saved stream is some seconds behind. What clients have added to a stream or a HyperLogLog since then is in the live value. */
function unsavedAdditions(key: Buffer, bad: Content, saved: Content, live: Content): readonly RedisCommand[] {
  if (live?.stream && saved?.stream) {
    const added = live.stream.entries.filter(({ id }) => id > saved.stream!.lastId);
    return added.map(({ id, fields }) => ['XADD', key, formatStreamId(id), ...fields]);
  }
  if (bad !== null || !live?.bytes || !hyperLogLogRegisters(live.bytes)) return [];
  const other = Buffer.concat([key, Buffer.of(0)]);
  return [
    ['SET', other, live.bytes],
    ['PFMERGE', key, other],
    ['DEL', other],
  ];
}

function isRefusal([name]: RedisCommand, reply: RedisBufferReply | Error): boolean {
  // JSON.SET replies nil if the member has no parent, and TS.MADD and BF.MADD have an error for each item.
  if (reply === null) return String(name).toUpperCase() === 'JSON.SET';
  if (Array.isArray(reply)) return reply.some((item) => item instanceof Error);
  // An application creates its consumer group again when it finds none.
  return reply instanceof Error && !isRedisError(reply, 'BUSYGROUP');
}

async function valueAfter(
  server: TemporaryRedis,
  key: Buffer,
  value: Content,
  writes: readonly RedisCommand[],
): Promise<Content | undefined> {
  const commands: RedisCommand[] = [
    ...(value ? [['RESTORE', key, '0', value.dump]] : []),
    ...writes,
    ['DUMP', key],
    ['DEL', key],
  ];
  let replies: readonly (RedisBufferReply | Error)[] = [];
  let isRefused = false;
  for (let from = 0; from < commands.length; from += limits.pipelineCommands) {
    const more = await server(commands.slice(from, from + limits.pipelineCommands));
    isRefused ||= more.some((reply, at) => isRefusal(commands[from + at]!, reply));
    replies = [...replies.slice(-1), ...more];
  }
  const dump = replies.at(-2);
  return isRefused ? undefined : Buffer.isBuffer(dump) ? new RedisValue(dump) : null;
}
