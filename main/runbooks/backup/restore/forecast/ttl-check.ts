// The plan's answer to whether a TTL would delete the very documents that a restore is to bring back.

import { AppError } from '../../../../../shared/errors.ts';
import { text } from '../../../../../shared/text.ts';
import { sumFileSizes } from '../../../../backup/set/files.ts';
import type { CheckStep } from '../../../../runbook/runbook.ts';
import { blocks, check, offer } from '../../../parts.ts';
import { collectionsOf, type RestoreData } from '../choice.ts';
import { restoreWork } from '../mongo.ts';
import { withMongoRestored } from '../on-scratch.ts';
import { readByTrial } from './trial.ts';
import { settleTtl } from '../ttl.ts';
import { errorWordingWithHint } from '../../../../kit/app-error.ts';

/** About how much larger an oplog is than its slices. */
const OPLOG_COMPRESSION = 5;
const UNWATCHED = { progress: () => undefined, onWaiting: () => undefined };

export const ttlCheck = (data: RestoreData): CheckStep =>
  check('mongoTtl', async (context) => {
    const { backups, scratch } = context;
    const mongo = data.mongo!;
    const planned = new Set(mongo.replay!.slices.map(({ id }) => id));
    const slices = (await backups.oplog.list()).filter(({ id }) => planned.has(id));
    const loaded = collectionsOf(await backups.manifestOf(data.set, data.fetchFrom ?? undefined), mongo);
    return readByTrial(context, sumFileSizes(loaded) + OPLOG_COMPRESSION * sumFileSizes(slices), async (own) => {
      await scratch.versions({ mongo: true, redis: false }); // a plan downloads no server
      return withMongoRestored(own, { ...data, bytesPerSecond: null }, UNWATCHED, async (inside) => {
        try {
          const documents = await settleTtl(inside, data, await restoreWork(inside, data));
          return { ok: true, text: text('mongoTtl.ok', { documents }) };
        } catch (error) {
          if (!(error instanceof AppError) || error.code !== 'blocked') throw error;
          return {
            ...blocks(errorWordingWithHint(error)),
            offers: [offer('suspendTtl', 'backup.restore', mongo.checksTtl)],
          };
        }
      });
    });
  });
