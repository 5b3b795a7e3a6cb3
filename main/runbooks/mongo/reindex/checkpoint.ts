// From MongoDB 7 a validation in the background reads the last checkpoint, which may be a minute old. It would judge the indexes as they were
// before they were built anew, or not find a young collection at all.

import { majorityTime } from '../../../backup/mongo/copy/moment.ts';
import { isUnauthorized } from '../../../mongo/errors.ts';
import { mongoOf } from '../../../readings/shared-reading.ts';
import type { RunbookContext } from '../../../runbook/runbook.ts';

const WIRE_VERSION_OF_6_0 = 17;
/** A server begins one by itself every minute, and needs a while to write it. */
const NEXT_CHECKPOINT_MS = 90_000;

/** Has the primary write a checkpoint of what it holds now. A user without the role `hostManager` gives it the time for its next one. */
export async function untilCheckpoint(context: RunbookContext): Promise<void> {
  const { clock, signal } = context;
  const client = mongoOf(context).client();
  const { maxWireVersion } = await client.db('admin').command({ hello: 1 });
  if (maxWireVersion <= WIRE_VERSION_OF_6_0) return;
  await majorityTime({ client, signal }); // a checkpoint holds only what a majority has
  try {
    await client.db('admin').command({ fsync: 1 }, { signal });
  } catch (error) {
    if (!isUnauthorized(error)) throw error;
    await clock.sleep(NEXT_CHECKPOINT_MS, signal);
  }
}
