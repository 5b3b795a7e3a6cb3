// Restores a set. MongoDB is loaded beside what is there, compared, and only then put in place by renames that keep the old
// collections; Redis keys go to whichever node owns their slot now. Never drops before the replacement is proven.

import { text } from '../../../../shared/text.ts';
import { collectionDataFiles } from '../../../backup/mongo/collections/data-files.ts';
import { isInAdminDatabase } from '../../../backup/mongo/collections/names.ts';
import type { BackupSetStore } from '../../../backup/stores/set-store.ts';
import { defineRunbook, type ActStep, type Step, type StepContext } from '../../../runbook/runbook.ts';
import { mongoTargetCheck, needsOfRestore, rightsCheck, needsOfReplay } from '../../mongo/primary.ts';
import { journalledAct, wordsIn } from '../../parts.ts';
import { damagedSet, fetchSet, forgetFetched, openChosen, readBytes, setCheck } from '../stored-set.ts';
import { mongoFormCheck, redisChecks } from './checks.ts';
import { collectionsOf, targetDatabases, type RestoreData } from './choice.ts';
import { isSomethingMissing } from './journalled.ts';
import { compareMongo, indexMongo, loadMongo } from './mongo.ts';
import { replayOwnOplog } from './own-oplog.ts';
import { dropKept, makeDirect, cutOverMongo, restoreAccounts } from './in-place.ts';
import { Parameters, RESTORE_FIELDS } from './parameters.ts';
import { planRestore } from './plan-time.ts';
import { redisAtTime, type RedisSteps } from './redis-at-time.ts';
import { compareRedis, checkKeyConflicts, restoreFunctions, restoreRedis, saveRedis } from './redis.ts';
import { replayMongo, verifySlices } from './replay.ts';
import { timed } from './forecast/duration.ts';
import { ttlCheck } from './forecast/ttl-check.ts';

export const backupRestore = defineRunbook({
  id: 'backup.restore',
  area: 'backup',
  effect: 'destroy',
  mayOnlyAdd: true,
  intends: ({ mongo, redis }: RestoreData) => [
    ...(mongo ? (['changes-collections', 'removes-documents'] as const) : []),
    ...(redis ? (['removes-keys'] as const) : []),
    ...(redis?.whenFull === 'go-on' ? (['evicts-keys'] as const) : []),
  ],
  texts: wordsIn(import.meta.dirname, '../../mongo'),
  fields: RESTORE_FIELDS,
  parameters: Parameters,
  plan: planRestore,
  database: ({ redis }: RestoreData) => redis?.database,
  holds: ({ mongo, redis }: RestoreData) => [
    ...(mongo ? ['mongo' as const] : []),
    ...(redis ? ['redis' as const] : []),
  ],
  about: ({ set, mongo }: RestoreData) => ({
    set,
    ...(mongo && { databases: mongo.databases, ...(mongo.only && { collections: mongo.only }) }),
  }),
  steps(data: RestoreData): readonly Step[] {
    const { mongo, redis } = data;
    const inPlace = mongo?.mode === 'in-place';
    const keys = redis && (redis.time ? redisAtTime(data, redis.time) : redisOfSet(data));
    // A replay of Redis reads bases of its own, and checks every chunk as it does.
    const readsSet = mongo !== null || !redis?.time;
    return [
      ...(readsSet ? [setCheck(data)] : []),
      ...(mongo
        ? [
            mongoTargetCheck(),
            rightsCheck(
              mongo.replay
                ? needsOfReplay(targetDatabases(mongo), inPlace)
                : needsOfRestore(targetDatabases(mongo), inPlace, mongo.hasOplog),
            ),
            mongoFormCheck(data, mongo),
            ...(mongo.checksTtl ? [ttlCheck(data)] : []),
          ]
        : []),
      ...(keys?.checks ?? []),
      ...(data.fetchFrom ? [fetchSet(data.set, data.fetchFrom, 'once')] : []),
      ...(readsSet ? [verifyBeforeRestore(data)] : []),
      ...(mongo?.replay && !mongo.replay.isOfDump ? [verifySlices(data, mongo.replay)] : []),
      ...(mongo ? [loadMongo(data), compareMongo(data)] : []),
      ...(mongo?.hasOplog ? [replayOwnOplog(data)] : []),
      ...(mongo?.replay ? [replayMongo(data, mongo.replay)] : []),
      ...(mongo ? [indexMongo(data)] : []),
      ...(keys?.preparing ?? []),
      ...(inPlace ? [cutOverMongo(data)] : []),
      ...(mongo?.makesDirect ? [makeDirect(data)] : []),
      ...(mongo?.accounts ? [restoreAccounts(data)] : []),
      ...(keys?.writing ?? []),
      ...(redis?.saves ? [saveRedis()] : []),
      ...(readsSet ? [markProven(data)] : []),
      ...(data.fetchFrom ? [forgetFetched(data.set, data.fetchFrom)] : []),
      ...(inPlace && !mongo.keepOld ? [dropKept(data)] : []),
    ].map((step) => timed(step, data));
  },
});

function redisOfSet(data: RestoreData): RedisSteps {
  const { conflict, functions } = data.redis!;
  return {
    checks: redisChecks(data),
    preparing: conflict === 'fail' ? [checkKeyConflicts(data)] : [],
    writing: [restoreRedis(data), compareRedis(data), ...(functions ? [restoreFunctions(data)] : [])],
  };
}

function readFrom({ backups }: StepContext, set: string, fetchFrom: RestoreData['fetchFrom']): Promise<BackupSetStore> {
  return fetchFrom ? backups.find(fetchFrom) : backups.holderOf(set);
}

const verifyBeforeRestore = ({ set, fetchFrom, mongo, redis }: RestoreData): ActStep =>
  journalledAct('set-verified', {
    id: 'verify-set',
    title: text('act.verify'),
    cancellable: true,
    async act(context) {
      const startedMs = context.clock.now();
      const { files: source, manifest } = await openChosen(context, { set, fetchFrom });
      const shards = new Set(redis && !redis.time ? manifest.redis?.shards.map(({ file }) => file) : []);
      const used = new Set([
        ...(mongo
          ? [
              ...collectionsOf(manifest, mongo),
              ...(mongo.accounts ? (manifest.mongo?.collections.filter(isInAdminDatabase) ?? []) : []),
            ].flatMap((each) => [each.metadataFile, ...collectionDataFiles(each).map(({ file }) => file)])
          : []),
        ...(mongo?.replay?.isOfDump ? [manifest.mongo?.dump?.oplog?.file] : []),
        ...(mongo?.hasOplog ? (manifest.mongo?.oplog?.parts ?? []).map(({ file }) => file) : []),
        ...shards,
      ]);
      const { faults, files, bytes } = await readBytes(context, source, {
        only: ({ path }) => used.has(path),
        // Documents are loaded beside, and compared before they count. Keys go among those in use.
        onlyBytesOf: ({ path }) => !shards.has(path),
      });
      if (faults.length > 0) {
        const by = `backup.restore · ${context.operator}`;
        await (
          await readFrom(context, set, fetchFrom)
        ).recordVerification(set, {
          verified: { atMs: context.clock.now(), ok: false, by, faults: [...faults] },
        });
        throw damagedSet(set, faults);
      }
      await context.record('started', startedMs);
      return text('verify.done', { files, bytes });
    },
  });

const markProven = ({ set, fetchFrom, isWhole, mongo, redis }: RestoreData): ActStep => ({
  kind: 'act',
  id: 'prove',
  title: text('act.prove'),
  cancellable: false,
  observe: async (context) => (context.recorded('proof') !== undefined ? 'done' : 'not-done'),
  async act(context) {
    const isMongoEqual = mongo === null || context.recorded('mongo-equal') === true;
    const isRedisEqual = redis === null || context.recorded('redis-equal') === true;
    const keepsFunctions = Number(context.recorded('redis-functions-left') ?? 0) > 0;
    const isMissing = isSomethingMissing(context) || context.recorded('redis-in-part') === true;
    const isUncompared = context.recorded('redis-uncompared') === true;
    const isProof = !isUncompared && isWhole && isMongoEqual && isRedisEqual && !keepsFunctions && !isMissing;
    if (isProof) {
      const atMs = context.clock.now();
      const startedMs = Number(context.recorded('started') ?? atMs);
      const proven = { atMs, by: `backup.restore · ${context.operator}`, tookMs: atMs - startedMs };
      await (await readFrom(context, set, fetchFrom)).recordVerification(set, { proven });
    }
    await context.record('proof', isProof);
    if (isProof) return text(mongo?.lacksAdminAccounts ? 'prove.noAdminAccounts' : 'prove.done');
    if (isMissing) return text('prove.missing');
    if (isMongoEqual && context.recorded('redis-kept') === true) return text('prove.kept.keys');
    if (isMongoEqual && context.recorded('redis-written') === true) return text('prove.clients');
    if (!isMongoEqual || !isRedisEqual) return text('prove.differs');
    if (isUncompared) return text('prove.uncompared');
    return text(keepsFunctions ? 'prove.kept.functions' : 'prove.part');
  },
});
