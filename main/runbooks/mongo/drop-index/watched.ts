// How long an index has been hidden, and what was slow since: who misses it shows up there.

import type { MongoClient } from 'mongodb';
import { presentIn } from '../../../../shared/model/health.ts';
import type { Wording } from '../../../../shared/text.ts';
import { errorWordingWithHint } from '../../../kit/app-error.ts';
import { readSlowLog } from '../../../servers/mongo/queries/slow-log.ts';
import { toMongoError } from '../../../servers/mongo/errors.ts';
import { mongoOf, mongoReading } from '../../../steps/shared-reading.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type { Namespace } from '../indexes.ts';
import { noResponseError } from '../../../servers/connect/server-error.ts';

const LOOK_MS = 8_000;

/**
 * A server counts the use of an index anew when it is hidden, and when the server starts. So it was hidden at the oldest of these moments, or
 * before. Null: no member tells.
 */
export async function indexHiddenSinceMs(
  context: RunbookContext,
  { database, collection }: Namespace,
  name: string,
): Promise<number | null> {
  const { found: moments } = await askAll(context, async (client) => {
    const stats = client
      .db(database)
      .collection(collection)
      .aggregate([{ $indexStats: {} }], { maxTimeMS: LOOK_MS });
    const found = (await stats.toArray()).find((index) => index['name'] === name);
    return found === undefined ? [] : [(found['accesses'].since as Date).getTime()];
  });
  return moments.length === 0 ? null : Math.min(...moments);
}

/** Slow queries that read the whole collection, as far back as the members remember them. */
export async function slowCollectionScansSince(
  context: RunbookContext,
  { database, collection }: Namespace,
  sinceMs: number,
): Promise<{ readonly count: number; readonly slowestMs: number; readonly unread: Wording | null }> {
  const { found, unread } = await askAll(context, async (client) => {
    const { entries } = await readSlowLog(client);
    return entries.filter(
      ({ namespace, plan, atMs }) =>
        namespace === `${database}.${collection}` && plan.includes('COLLSCAN') && atMs >= sinceMs,
    );
  });
  return { count: found.length, slowestMs: Math.max(0, ...found.map(({ tookMs }) => tookMs)), unread };
}

/** `unread` says why a member has not told. That member may be the one that serves the queries. */
async function askAll<Answer>(
  context: RunbookContext,
  ask: (client: MongoClient) => Promise<readonly Answer[]>,
): Promise<{ readonly found: readonly Answer[]; readonly unread: Wording | null }> {
  const holding = presentIn((await mongoReading(context)).members).filter(({ arbiter }) => !arbiter);
  let unread: Wording | null = null;
  const answers = holding.map(async ({ key, host, presence }) => {
    try {
      if (presence !== 'live') throw noResponseError(host);
      return await ask(mongoOf(context).member(key));
    } catch (error) {
      unread = errorWordingWithHint(toMongoError(error, host));
      return [];
    }
  });
  return { found: (await Promise.all(answers)).flat(), unread };
}
