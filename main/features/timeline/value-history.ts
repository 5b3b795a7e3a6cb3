// Every saved change of one document or key. It is the search of a revert, with a selection of all writes to that one value.

import { parseMongoshValue } from '../../mongo/values/parse.ts';
import { resolveRedisDatabase } from '../../../shared/model/profile.ts';
import type { PreviewProgressCallback } from './preview.ts';
import { DATABASE_KIND_LABELS } from '../../../shared/backups/marks.ts';
import { minClusterTime, maxClusterTime, msToClusterTime, clusterTimeToMs } from '../../../shared/backups/moment.ts';
import type { ValueHistoryTarget, ValueHistoryRequest } from '../../../shared/contract/timeline.ts';
import { WRITE_KINDS, type ValueChange, type ValueHistory } from '../../../shared/model/revert.ts';
import { readMongoPitrCoverage } from '../../backup/read-coverage.ts';
import { readRedisPitrCoverage } from '../../backup/redis/stream/read-stream.ts';
import { documentMergeStrategy } from '../../backup/revert/mongo/document-model.ts';
import { MongoRevertChangeSet } from '../../backup/revert/mongo/mongo-mistake.ts';
import { END_OF_OPLOG } from '../../backup/revert/mongo/oplog-reader.ts';
import type { TemporaryMongo } from '../../backup/revert/mongo/replay-documents.ts';
import { changedFields } from '../../backup/revert/preview.ts';
import { keyMergeStrategy } from '../../backup/revert/redis/key-model.ts';
import { REVERT_KEY_TABLES_SQL } from '../../backup/revert/redis/key-survey.ts';
import { RedisRevertChangeSet } from '../../backup/revert/redis/redis-mistake.ts';
import type { RedisRevertSelection } from '../../backup/revert/selection.ts';
import { RevertWriteIndex } from '../../backup/revert/write-index.ts';
import { appError } from '../../kit/app-error.ts';
import { toBsonElement } from '../../mongo/values/documents.ts';
import { exactKeyPattern } from '../../redis/keys/key-pattern.ts';
import type { RunbookContext } from '../../runbook/runbook.ts';
import { planMongoRevertHistory, planRedisRevertHistory } from '../../runbooks/backup/revert/histories.ts';
import { withTemporaryMongo } from '../../runbooks/backup/revert/open-mistake.ts';

const DAY_MS = 86_400_000;
const ANY_WRITE = { fromMs: 0, toMs: Infinity, kinds: WRITE_KINDS };

export function valueHistory(
  context: RunbookContext,
  { of, days = 7, limit = 100 }: ValueHistoryRequest,
  report: PreviewProgressCallback,
): Promise<ValueHistory> {
  const sinceMs = Math.max(0, Math.floor(context.clock.now() - days * DAY_MS));
  report('replaying');
  return 'key' in of
    ? keyHistory(context, of, sinceMs, limit)
    : withTemporaryMongo(
        context,
        () => report('waiting'),
        (server) => documentHistory(context, of, sinceMs, limit, server),
      );
}

async function documentHistory(
  context: RunbookContext,
  { collection, id }: Extract<ValueHistoryTarget, { id: string }>,
  sinceMs: number,
  limit: number,
  server: TemporaryMongo,
): Promise<ValueHistory> {
  const { backups, profile, mongo } = context;
  if (mongo === null) throw appError('not_found', 'readings.profile-no-mongodb', { name: profile.name });
  const wanted = toBsonElement(parseMongoshValue(id, 'id'));
  const { spans } = await readMongoPitrCoverage(backups, profile.id);
  const span =
    spans.findLast(({ slices, branch }) => slices.length > 0 && branch === spans.at(-1)!.branch) ?? spans.at(-1);
  if (span === undefined) throw appError('not_found', 'revert.never-saved', { database: DATABASE_KIND_LABELS.mongo });
  const after = minClusterTime(span.to, maxClusterTime(span.from, msToClusterTime(sinceMs)));
  const selection = {
    rules: [{ ...ANY_WRITE, after, upTo: END_OF_OPLOG }],
    hasCollection: (name: string) => name === collection,
    id: wanted,
  };
  using index = new RevertWriteIndex();
  const writes = new MongoRevertChangeSet(
    await (await planMongoRevertHistory(context, after, after)).open(),
    selection,
    index,
    server,
  );
  await writes.load({ isHistory: true });
  if (!writes.knows(collection)) throw appError('not_found', 'revert.no-such-collection', { name: collection });
  const { changes, more } = await writes.lastChanges(limit);
  const listed = changes.map((change): ValueChange => {
    const { atMs, moment, operation } = change.write;
    const from = moment.replace(/\d+$/, (increment) => String(Number(increment) - 1));
    return {
      atMs,
      operation,
      ...changedFields(documentMergeStrategy, change),
      revert: { from, to: moment, collections: collection.replaceAll(',', '*'), id },
    };
  });
  return { fromMs: clusterTimeToMs(after), changes: listed.reverse(), moreChanges: more };
}

async function keyHistory(
  context: RunbookContext,
  of: Extract<ValueHistoryTarget, { key: string }>,
  sinceMs: number,
  limit: number,
): Promise<ValueHistory> {
  const { backups, profile, clock, redis } = context;
  if (redis === null) throw appError('not_found', 'readings.profile-no-redis', { name: profile.name });
  const [key, database] = [Buffer.from(of.key, 'base64'), resolveRedisDatabase(profile, of.redisDatabase)];
  const { spans, reaches } = await readRedisPitrCoverage(backups, profile.id);
  const reach = reaches.find(({ toMs }) => toMs === reaches.at(-1)!.toMs);
  const wantedMs = reach ? Math.min(reach.toMs, Math.max(sinceMs, reach.base.atMs)) : Infinity;
  const span = spans.find(({ toMs }) => toMs >= wantedMs);
  if (span === undefined) throw appError('not_found', 'revert.never-saved', { database: DATABASE_KIND_LABELS.redis });
  const fromMs = Math.max(wantedMs, span.fromMs);
  const selection: RedisRevertSelection = {
    rules: [{ ...ANY_WRITE, fromMs }],
    hasKey: (name, db = database) => db === database && name.equals(key),
  };
  using index = new RevertWriteIndex(REVERT_KEY_TABLES_SQL);
  const writes = new RedisRevertChangeSet(
    await planRedisRevertHistory(context, { fromMs, toMs: fromMs, isFlush: false }, Math.floor(clock.now())),
    selection,
    index,
  );
  await writes.load(limit);
  const { changes, more } = writes.lastChanges();
  const listed = changes.map((change): ValueChange => {
    const { atMs, command } = change;
    const revert = {
      from: new Date(atMs).toISOString(),
      to: new Date(atMs + 1).toISOString(),
      redisKeys: exactKeyPattern(key),
      redisDatabase: String(database),
    };
    return { atMs, operation: command, ...changedFields(keyMergeStrategy(clock, 0), change), revert };
  });
  return { fromMs, changes: listed.reverse(), moreChanges: more };
}
