// One reply of a Redis server that is too long to be held: its bytes are handed out as they come, at the pace of whoever reads them.

import { AppError } from '../../../../shared/errors.ts';
import { encodeRespCommand, encodeRespCommands } from './resp.ts';
import { timeoutError, toRedisError } from '../errors.ts';
import { resolveCurrentLogin } from '../../connect/sign-in/credentials.ts';
import { authCommandArgs } from './auth.ts';
import { openSocket } from './open-socket.ts';
import type { RedisSocketOptions } from '../redis-access.ts';
import { appError } from '../../../kit/app-error.ts';

const SILENCE_MS = 60_000;
const LINE_FEED = 10;
const MAX_LINE_BYTES = 64 * 1024;

export interface StreamedBulkReply {
  readonly bytes: number;
  readonly parts: AsyncIterable<Buffer>;
}

/**
 * Sends `commands` together on a socket of its own, and runs `use` on the bulk string that answers the last one, or on null. `earlier` has
 * the words of the other replies. The commands must only read. The socket is gone when it ends. Throws any error reply.
 */
export async function withStreamedBulkReply<Result>(
  options: RedisSocketOptions,
  commands: readonly (readonly (string | Buffer)[])[],
  signal: AbortSignal,
  use: (reply: StreamedBulkReply | null, earlier: readonly (readonly string[])[]) => Promise<Result>,
): Promise<Result> {
  const { database = 0 } = options;
  const user = await resolveCurrentLogin(options);
  const socket = await openSocket(options, { signal }).catch((error: unknown) => {
    throw toRedisError(error, options);
  });
  socket.setTimeout(SILENCE_MS, () => socket.destroy(timeoutError(options, SILENCE_MS)));
  const abort = (): void => void socket.destroy(appError('cancelled', 'redis.reading-cancelled'));
  signal.addEventListener('abort', abort, { once: true });
  try {
    const login = user.password === null ? [] : [['AUTH', ...authCommandArgs(user)]];
    const select = database === 0 ? [] : [['SELECT', String(database)]];
    const portions = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
    const feed = new BufferedSocketReader(async () => {
      const { value, done } = await portions.next();
      if (done) throw toRedisError(new Error('Connection is closed.'), options);
      return value;
    });
    const line = async (): Promise<string> => {
      const text = await feed.line();
      if (text.startsWith('-')) throw toRedisError(new Error(text.slice(1, 200)), options);
      return text;
    };
    for (const command of [...login, ...select]) {
      socket.write(encodeRespCommand(command));
      await line();
    }
    socket.write(encodeRespCommands(commands));
    const earlier: string[][] = [];
    let head = await line();
    for (; earlier.length < commands.length - 1; head = await line()) {
      const words = head.startsWith('*') ? [] : [head.slice(1)];
      // Each word of a list follows a line with its length.
      while (head.startsWith('*') && words.length < Number(head.slice(1))) words.push(await line().then(line));
      earlier.push(words);
    }
    const bytes = Number(head.slice(1));
    if (!head.startsWith('$') || !Number.isSafeInteger(bytes))
      throw appError('unsupported', 'redis.server-answers-another-way-than');
    return await use(bytes < 0 ? null : { bytes, parts: feed.take(bytes) }, earlier);
  } catch (error) {
    throw error instanceof AppError ? error : toRedisError(error, options);
  } finally {
    signal.removeEventListener('abort', abort);
    socket.destroy();
  }
}

/** What comes over a socket, read as lines first and as bytes after. */
export class BufferedSocketReader {
  readonly #receive: () => Promise<Buffer>;
  #rest: Buffer = Buffer.alloc(0);

  /** `receive`: the next portion. Rejects where there is none any more. */
  constructor(receive: () => Promise<Buffer>) {
    this.#receive = receive;
  }

  /** The next line that is not empty: empty ones only keep a connection alive. */
  async line(): Promise<string> {
    for (;;) {
      const end = this.#rest.indexOf(LINE_FEED);
      if (end >= 0) {
        const line = this.#rest.toString('latin1', 0, end).trimEnd();
        this.#rest = this.#rest.subarray(end + 1);
        if (line !== '') return line;
      } else if (this.#rest.length > MAX_LINE_BYTES) {
        throw appError('unsupported', 'redis.server-answers-another-way-than');
      } else this.#rest = Buffer.concat([this.#rest, await this.#receive()]);
    }
  }

  async *take(bytes: number): AsyncGenerator<Buffer> {
    for (let left = bytes; left > 0;) {
      const portion = await this.next();
      const part = portion.subarray(0, left);
      this.#rest = portion.subarray(part.length);
      left -= part.length;
      yield part;
    }
  }

  /** Whatever is here, or comes next. */
  async next(): Promise<Buffer> {
    const portion = this.#rest.length > 0 ? this.#rest : await this.#receive();
    this.#rest = Buffer.alloc(0);
    return portion;
  }
}
