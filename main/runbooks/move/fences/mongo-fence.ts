// Fences a replica set with setUserWriteBlockMode, which outlasts elections and restarts. A document in the database `marsad` says that the block
// belongs to a move. It is written before the block is set, and deleted after it is lifted.

import type { Document, MongoClient } from 'mongodb';
import { AppError } from '../../../../shared/errors.ts';
import { retry } from '../../../../shared/errors/retry.ts';
import { appError } from '../../../kit/app-error.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { onMongoOf, type Side } from '../../../between/side.ts';
import { isWriteConcernTimeout } from '../../../servers/mongo/errors.ts';
import { MOVE_FENCE_MARK } from '../../../servers/mongo/mongo-access.ts';
import { sendWrites } from '../../../servers/mongo/raw/write-commands.ts';
import { parseUserWriteBlock } from '../../../servers/mongo/reading/set-status.ts';
import { encodeDocument } from '../../../servers/mongo/values/documents.ts';
import type { Closing, Fence, FenceState } from './fence.ts';

const { collection: FENCES, document: OWNER } = MOVE_FENCE_MARK;
/** While the block waits for a transaction, it holds up every other write, and even the abort of that transaction. So it waits in short turns. */
const WAIT_MS = { step: 100, most: 1000 };

export async function readWriteBlock(side: Side): Promise<{ readonly isBlocked: boolean; readonly isOfMove: boolean }> {
  const client: MongoClient = side.mongo!.client();
  const [status, owner] = await onMongoOf(side, () =>
    Promise.all([
      client.db('admin').command({ serverStatus: 1, metrics: 0, wiredTiger: 0, locks: 0 }),
      client.db(FENCES.database).collection<typeof OWNER>(FENCES.name).findOne(OWNER),
    ]),
  );
  return { isBlocked: parseUserWriteBlock(status) !== null, isOfMove: owner !== null };
}

/** To lift the block would let both sides of a move take writes. A user who may not read the owner cannot lift a block either. */
export async function requireNoMoveFence(side: Side): Promise<void> {
  const { isBlocked, isOfMove } = await readWriteBlock(side);
  if (isBlocked && isOfMove)
    throw appError('blocked', 'move.owns-fence', { name: side.profile.name, profileId: side.profile.id });
}

export class MongoFence implements Fence {
  readonly #side: Side;

  constructor(side: Side) {
    this.#side = side;
  }

  #write(command: 'update' | 'delete', statement: Document): Promise<unknown> {
    return onMongoOf(this.#side, () =>
      sendWrites(this.#side.mongo!.client(), FENCES, command, [encodeDocument(statement)], { validates: true }),
    );
  }

  /** The server first waits for open transactions, and answers once a majority has the block. */
  async #setBlock(global: boolean, more: Document = {}): Promise<void> {
    await onMongoOf(this.#side, () =>
      this.#side
        .mongo!.client()
        .db('admin')
        .command({ setUserWriteBlockMode: 1, global, ...more }),
    );
  }

  async read(): Promise<FenceState> {
    const { isBlocked, isOfMove } = await readWriteBlock(this.#side);
    return isOfMove ? (isBlocked ? 'closed' : 'lifted') : 'open';
  }

  async prepareToClose(): Promise<Closing> {
    const { isBlocked, isOfMove } = await readWriteBlock(this.#side);
    if (isBlocked && !isOfMove) throw appError('conflict', 'move.other-block', { name: this.#side.profile.name });
    await this.#write('update', { q: OWNER, u: OWNER, upsert: true });
    return (withinMs, signal) =>
      retry((tries) => this.#setBlock(true, { maxTimeMS: Math.min(tries * WAIT_MS.step, WAIT_MS.most) }), {
        clock: monotonicClock,
        signal,
        withinMs,
        pauseMs: 0,
        mayRepeat: (error) => isWriteConcernTimeout(error) || (error instanceof AppError && error.code === 'timeout'),
      });
  }

  async prepareToOpen(): Promise<() => Promise<void>> {
    const { isOfMove } = await readWriteBlock(this.#side);
    return async () => void (isOfMove && (await this.#setBlock(false)));
  }

  async persist(): Promise<readonly string[]> {
    if ((await this.read()) === 'lifted') await this.#write('delete', { q: OWNER, limit: 1 });
    return [];
  }
}
