// How the parts of a backup run as a Job.

import { z } from 'zod';
import { KubernetesTarget } from '../../../../shared/model/places/kubernetes.ts';

export const BackupPartJobSettings = z.strictObject({
  count: z.int().min(1).max(256),
  place: KubernetesTarget,
  namePrefix: z.string().regex(/^[a-z0-9][a-z0-9-]{0,45}$/),
  /** The `spec` of the Job. Its one container runs `marsad worker part`, and is given the ticket as a further argument. */
  job: z.looseObject({
    template: z.looseObject({
      spec: z.looseObject({ containers: z.tuple([z.looseObject({ args: z.array(z.string()) })]) }),
    }),
  }),
});
export type BackupPartJobSettings = z.infer<typeof BackupPartJobSettings>;
