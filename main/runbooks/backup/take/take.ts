// Takes one set: MongoDB as mongodump writes it, Redis as one RDB per shard, and a manifest over all of it. Only reads the
// servers. A set that did not finish is never listed as one.

import { text } from '../../../../shared/text.ts';
import { defineRunbook, type Step } from '../../../runbook/runbook.ts';
import { wordsIn } from '../../parts.ts';
import { copyTaken, keyCheck, othersCheck, readBack, storeCheck, verifyListed } from '../new-set.ts';
import { copyCheck } from '../stored-set.ts';
import { coverageCheck, mongoCheck, spaceCheck } from './checks.ts';
import { compareSize } from './compare-size.ts';
import { consistencyWarnings } from './consistency.ts';
import { holdsOfTake, prepareTake, TAKE_FIELDS, TakeParameters, type TakeData } from './plan.ts';
import { takeMongo, takeRedis } from './read-servers.ts';
import { failedBefore, finishSet } from './unfinished.ts';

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
    return {
      title: text('plan.title'),
      changes: [
        ...stores.map(({ place }) => ({
          where: place,
          now: text('change.now'),
          after: text(mongo && redis ? 'change.all' : mongo ? 'change.mongo' : 'change.redis'),
        })),
        ...failed.map(({ name, sizeBytes }) => ({
          where: `${stores[0]!.place}/${name}`,
          now: text('change.failed', { bytes: sizeBytes }),
          after: text('change.replaced'),
        })),
      ],
      warnings: [
        ...(mongo ? await consistencyWarnings(context, data) : []),
        ...(data.parts === undefined ? [] : [text('warning.parts', { parts: data.parts })]),
        ...(data.encrypts ? [text('warning.encrypted')] : []),
        ...(mongo ? [text('warning.pause')] : []),
        ...(mongo && data.mongoAccounts === 'databases' ? [text('warning.adminAccounts')] : []),
        ...(redis ? [text(data.redisBy === 'scan' ? 'warning.redisScan' : 'warning.redis')] : []),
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
