// The way back from cluster mode, for an application that turns out to need what a cluster refuses. It is open while one node has all keys.

import { z } from 'zod';
import { someOf, text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { redisReading } from '../../../readings/shared-reading.ts';
import { defineRunbook, type Step } from '../../../runbook/runbook.ts';
import { check, wordsIn } from '../../parts.ts';
import { readOutsider } from '../../redis/nodes/outsider.ts';
import {
  heldChecks,
  heldData,
  heldLocks,
  heldWarnings,
  HOLD_FIELD,
  HoldLimit,
  restartSteps,
  type HeldData,
} from '../restart/held-restart.ts';
import { keepsWritesCheck, redisRestart } from '../restart/redis-restart.ts';
import { backupCheck, followAct, redisClientsOf } from '../road-parts.ts';

export const roadPlainRedis = defineRunbook({
  id: 'road.plain-redis',
  area: 'redis',
  effect: 'write',
  intends: () => ['stops-servers'],
  needsApps: true,
  restartsRedis: true,
  guided: true,
  texts: wordsIn(import.meta.dirname, '../../apps', '..', '../restart'),
  fields: [HOLD_FIELD],
  parameters: z.strictObject({ hold: HoldLimit }),
  async plan(context, { hold }) {
    const { summary } = await redisReading(context);
    if (summary.mode !== 'cluster') throw appError('unsupported', 'redis.only-for-clusters');
    const data = heldData(context, context.profile.redis!.seeds[0]!, hold);
    return {
      title: text('plan.title', { server: data.server }),
      changes: [{ where: data.server, now: text('now'), after: text('after') }],
      warnings: heldWarnings(data),
      wayBack: text('wayBack'),
      data,
    };
  },
  locks: (data: HeldData) => heldLocks(data),
  steps: (data: HeldData): readonly Step[] => [
    backupCheck('redis'),
    ...heldChecks(data),
    keepsWritesCheck(data),
    check('only', async (context) => {
      const { others, slots } = await readOutsider(context, data.server);
      const ok = others.length === 0 && slots > 0;
      return { ok, text: text(ok ? 'only.ok' : 'only.not') };
    }),
    check('clients', async (context) => {
      const { cluster, untold } = await redisClientsOf(context);
      if (cluster.length > 0) return { ok: false, text: text('clients.cluster', { names: someOf(cluster) }) };
      if (untold.length > 0) return { ok: true, text: text('clients.untold', { names: someOf(untold) }) };
      return { ok: true, text: text('clients.ok') };
    }),
    ...restartSteps(data, redisRestart(data, 'alone')),
    followAct(async () => (profile) => profile), // the address stays, and the next session finds a plain server there
  ],
});
