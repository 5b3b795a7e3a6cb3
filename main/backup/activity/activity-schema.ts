// The activity of a slice as manifests and clear headers hold it. Parsing also puts the fields in the order that a seal covers.

import { z } from 'zod';
import { isClusterTime } from '../../../shared/backups/moment.ts';
import { MARK_KINDS, MOST_COUNTS, MOST_MARKS, type Activity } from '../../../shared/timeline/activity.ts';

const Count = z.number().int().nonnegative();

export const WriteActivitySchema: z.ZodType<Activity> = z.strictObject({
  stepMs: Count.min(1000),
  counts: z.array(z.tuple([Count, Count, Count])).max(MOST_COUNTS),
  marks: z
    .array(
      z.strictObject({
        kind: z.enum(MARK_KINDS),
        atMs: Count,
        toMs: Count,
        count: Count,
        before: z.string().refine(isClusterTime, 'seconds.increment').optional(),
      }),
    )
    .max(MOST_MARKS),
});
