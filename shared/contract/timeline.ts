import { z } from 'zod';
import { call, OnProfile, stream } from './define.ts';
import type { Mark, PreviewState, Timeline } from '../model/timeline.ts';

export const PreviewRequest = OnProfile.extend({
  database: z.enum(['mongo', 'redis']),
  /** As `until` of a restore. */
  at: z.string().min(1).max(100),
  /** Redis: one key. Without it, all keys are counted. */
  key: z.string().min(1).max(4000).optional(),
  /** Redis: only keys that match this pattern are counted. */
  keys: z.string().min(1).max(1000).optional(),
  redisDatabase: z.number().int().min(0).optional(),
  /** MongoDB: as `collections` of a restore. With `id` it is one collection. */
  collections: z.string().min(1).max(10_000).optional(),
  /** The `_id` of one document, as mongosh takes it. */
  id: z.string().min(1).max(4000).optional(),
});
export type PreviewRequest = z.infer<typeof PreviewRequest>;

export const timelineContract = {
  /** From the headers of sets and slices in all stores. It ends now, unless `toMs` says otherwise. */
  'timeline.read': call<Timeline>()(
    'read',
    OnProfile.extend({
      lengthMs: z.number().int().min(1000),
      toMs: z.number().int().positive().optional(),
      /** How long it waits for the names of collections. Those that come later are in a later reading. */
      patienceMs: z.number().int().min(0).max(60_000).optional(),
    }),
  ),
  /** The flushes and drops of the last half hour that can be undone, newest first. Cheap while there are none, so a board may ask. */
  'timeline.losses': call<readonly Mark[]>()('read', OnProfile),
  /** Restores into scratch servers and compares with the connection's, which are only read. Closing the stream cancels it. */
  'timeline.preview': stream<PreviewState>()(PreviewRequest, []),
};
