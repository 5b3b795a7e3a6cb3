// The exports and replies that are being read. The reader asks for each chunk, so a slow reader slows the cursor down instead of filling the memory.

import { randomUUID } from 'node:crypto';
import { discardAs } from '../../shared/errors/discard.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import { appError } from '../kit/app-error.ts';
import { monotonicClock } from '../kit/system-clock.ts';
import { withTimeout } from '../kit/within-time.ts';

const MAX_OPEN = 8;
/** The server closes an idle cursor after the same time. */
const IDLE_MS = 10 * 60_000;

/** A command that ended at once would leave its cursor open. The server may be gone, so the wait is short. */
const CLOSE_MS = 500;

const ERRORS = {
  exports: { tooMany: 'mongo.too-many-exports', closed: 'mongo.export-closed' },
  replies: { tooMany: 'mongo.too-many-cursors', closed: 'mongo.cursor-closed' },
} as const;

interface OpenCursor<Chunk> {
  readonly chunks: AsyncGenerator<Chunk, void>;
  readonly idle: NodeJS.Timeout;
  readonly close: () => Promise<void>;
  isReading: boolean;
}

export class OpenCursors<Chunk> {
  readonly #open = new Map<string, OpenCursor<Chunk>>();
  readonly #lifetime: Lifetime;
  readonly #kind: keyof typeof ERRORS;

  constructor(lifetime: Lifetime, kind: keyof typeof ERRORS) {
    this.#kind = kind;
    this.#lifetime = lifetime;
  }

  open(start: (signal: AbortSignal) => OpenCursor<Chunk>['chunks']): string {
    if (this.#open.size >= MAX_OPEN) throw appError('limited', ERRORS[this.#kind].tooMany, { max: MAX_OPEN });
    const id = randomUUID();
    const ended = new AbortController();
    const chunks = start(ended.signal);
    const idle = setTimeout(() => void (entry.isReading || close()), IDLE_MS).unref();
    const close = this.#lifetime.add(async () => {
      this.#open.delete(id);
      clearTimeout(idle);
      ended.abort(appError('cancelled', 'terminal.cancelled'));
      await withTimeout(chunks.return(), { clock: monotonicClock, timeoutMs: CLOSE_MS }).catch(discardAs('clean-up'));
    });
    const entry: OpenCursor<Chunk> = { chunks, idle, close, isReading: false };
    this.#open.set(id, entry);
    return id;
  }

  /** Null after the last chunk. The cursor is closed then, and also when reading fails or `signal` aborts. */
  async next(id: string, signal: AbortSignal): Promise<Chunk | null> {
    const entry = this.#open.get(id);
    if (entry === undefined) throw appError('timeout', ERRORS[this.#kind].closed, { idleMs: IDLE_MS });
    signal.addEventListener('abort', entry.close);
    entry.isReading = true;
    let chunk: Chunk | null = null;
    try {
      chunk = (await entry.chunks.next()).value ?? null;
      return chunk;
    } finally {
      signal.removeEventListener('abort', entry.close);
      entry.isReading = false;
      if (chunk === null) await entry.close();
      else entry.idle.refresh();
    }
  }

  async close(id: string): Promise<void> {
    await this.#open.get(id)?.close();
  }
}
