import { z } from 'zod';
import { call, Nothing, OnProfile, stream } from './define.ts';
import type { ContinuousStatus } from '../model/continuous.ts';

export const continuousContract = {
  /** The switch and the RPO of each database. Cheap enough to ask every few seconds. */
  'continuous.status': call<ContinuousStatus>()('read', OnProfile),
  /** Turns continuous backup on or off. What was saved stays. */
  'continuous.set': call<ContinuousStatus>()('write', OnProfile.extend({ enabled: z.boolean() })),
  /** The connections that have it on. */
  'continuous.watch': stream<{ readonly profileIds: readonly string[] }>()(Nothing, []),
  /** Makes this console save for the connections that have it on, until it ends. Only the command line needs to be told. */
  'continuous.start': call<null>()('read', z.strictObject({ onProfile: z.string().nullable() })),
};
