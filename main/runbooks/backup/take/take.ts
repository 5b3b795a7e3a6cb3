// Takes one set: MongoDB as mongodump writes it, Redis as one RDB per shard, and a manifest over all of it. Only reads the
// servers. A set that did not finish is never listed as one.

import { text, someOf, type Text } from '../../../../shared/text.ts';
import { defineRunbook, type Step, type RunbookContext } from '../../../runbook/runbook.ts';
import { wordsIn } from '../../parts.ts';
import { copyTaken, keyCheck, othersCheck, readBack, storeCheck, verifyListed } from '../new-set.ts';
import { copyCheck } from '../stored-set.ts';
import { coverageCheck, mongoCheck, spaceCheck, mongoBytes, redisBytes } from './checks.ts';
import { compareSize } from './compare-size.ts';
import { consistencyWarnings } from './consistency.ts';
import { holdsOfTake, prepareTake, TAKE_FIELDS, TakeParameters, type TakeData } from './plan.ts';
import { takeMongo, takeRedis } from './read-servers.ts';
import { failedBefore, finishSet } from './unfinished.ts';
import type { Measure } from '../../../../shared/model/run.ts';

export const backupTake = defineRunbook({
  id: 'backup.take',
  area: 'backup',
  effect: 'read',
  copiesContent: true,
  texts: wordsIn(import.meta.dirname, '..'),
  fields: TAKE_FIELDS,
  parameters: TakeParameters,
  async plan(context, parameters) {
    const { data, stores } = await prepareTake(context, parameters);
    const { mongo, redis } = data;
    const failed = await failedBefore(context, data);
    const inconsistencies = mongo ? await consistencyWarnings(context, data) : null;
    const signsIn = (context.profile.mongo?.username ?? context.profile.mongo?.signIn) !== undefined;
    const what = mongo && redis ? 'all' : mongo ? 'mongo' : 'redis';
    const consistent = inconsistencies?.length === 0 ? '.consistent' : '';
    const places = { stores: someOf(stores.map(({ id }) => id)) };
    return {
      title: text('plan.title'),
      outcome: {
        sentence: text(`outcome.${what}${consistent}`, places),
        figures: context.isConfirmed ? [] : await sizesOf(context, data),
      },
      changes: [
        ...stores.map(({ place }) => ({
          where: place,
          now: text('change.now'),
          after: text(`change.${what}`),
        })),
        ...failed.map(({ name, sizeBytes }) => ({
          where: `${stores[0]!.place}/${name}`,
          now: text('change.failed', { bytes: sizeBytes }),
          after: text('change.replaced'),
        })),
      ],
      warnings: [
        ...(inconsistencies ?? []),
        ...(data.parts === undefined ? [] : [text('warning.parts', { parts: data.parts })]),
        ...(data.encrypts ? [text('warning.encrypted')] : []),
        ...(mongo && signsIn && data.mongoAccounts === 'databases' ? [text('warning.adminAccounts')] : []),
        ...(redis ? [redisWarning(data)] : []),
      ],
      wayBack: text('wayBack'),
      data,
    };
  },
  holds: holdsOfTake,
  steps: (data: TakeData): readonly Step[] => [
    ...checksOfTake(data),
    ...(data.encrypts ? [keyCheck(data)] : []),
    ...serverChecks(data),
    ...actsOfTake(data),
  ],
});

/** A size that cannot be read is left out: the checks say why. */
async function sizesOf(context: RunbookContext, { mongo, redis }: TakeData): Promise<readonly Measure[]> {
  const sizes = await Promise.allSettled([mongo ? mongoBytes(context) : 0, redis ? redisBytes(context) : 0]);
  const labels = [text('outcome.mongoBytes'), text('outcome.redisBytes')];
  return sizes.flatMap((size, index) =>
    size.status === 'fulfilled' && size.value > 0 ? [{ label: labels[index]!, value: size.value, unit: 'bytes' }] : [],
  );
}

function redisWarning({ redisBy, commands }: TakeData): Text {
  if (redisBy === 'scan') return text('warning.redisScan');
  return text(commands.redis.length === 1 ? 'warning.fork' : 'warning.redis');
}

export const checksOfTake = (data: TakeData): readonly Step[] => [
  storeCheck(data),
  ...(data.copies ?? []).map(copyCheck),
  othersCheck(data),
];

export const serverChecks = (data: TakeData): readonly Step[] => [
  ...(data.mongo ? [mongoCheck(data)] : []),
  ...(data.redis ? [coverageCheck(data)] : []),
  spaceCheck(data),
];

export const actsOfTake = (data: TakeData): readonly Step[] => [
  ...(data.redis ? [takeRedis(data)] : []),
  ...(data.mongo ? [takeMongo(data)] : []),
  finishSet(data),
  ...(data.verifies ? [readBack(data)] : []),
  ...(data.copies ?? []).map((store) => copyTaken(data, store)),
  verifyListed(data),
  compareSize,
];
