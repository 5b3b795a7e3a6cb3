// What the last watch of each connection saw, in watches.json. It has names of applications, collections and key families, and no values.

import { join } from 'node:path';
import { z } from 'zod';
import type { UsageWatch } from '../../../shared/model/apps/inventory.ts';
import type { SettingsStoreOptions } from '../../kit/settings/settings-store.ts';
import { createJsonFileStore } from '../../kit/settings/stored-file.ts';
import { OBSERVED_WITHIN_MS } from './observed.ts';

const StoredApplication = z.object({
  id: z.string(),
  system: z.enum(['redis', 'mongo']),
  role: z.enum(['application', 'replica', 'sentinel', 'marsad']),
  name: z.string(),
  driver: z.string(),
  user: z.string(),
  hosts: z.array(z.string()).readonly(),
  clients: z.number(),
  connections: z.number(),
});

const StoredWatch: z.ZodType<UsageWatch> = z.object({
  atMs: z.number(),
  uses: z.array(z.object({ application: StoredApplication, database: z.int(), on: z.string(), isTaking: z.boolean() })),
  habits: z.array(z.object({ database: z.int(), pattern: z.string(), habit: z.enum(['refilled', 'updated']) })),
});

const WatchesFile = z.object({ connections: z.record(z.string(), StoredWatch) });
const MAX_HOSTS = 3;

export interface UsageWatches {
  /** Null if there was none within the last day. */
  last(profileId: string, nowMs: number): Promise<UsageWatch | null>;
  save(profileId: string, watch: UsageWatch): Promise<unknown>;
}

export function createUsageWatches({ folder, lifetime, report }: SettingsStoreOptions): UsageWatches {
  const file = createJsonFileStore<z.infer<typeof WatchesFile>>({
    path: join(folder, 'watches.json'),
    schema: WatchesFile,
    initial: { connections: {} },
    report,
  });
  lifetime.add(file.idle);
  const isRecent = ({ atMs }: UsageWatch, nowMs: number): boolean => nowMs - atMs < OBSERVED_WITHIN_MS;
  return {
    async last(profileId, nowMs) {
      const watch = (await file.peek()).connections[profileId];
      return watch && isRecent(watch, nowMs) ? watch : null;
    },
    save(profileId, watch) {
      const uses = watch.uses.map(({ application, ...use }) => ({
        ...use,
        application: { ...application, hosts: application.hosts.slice(0, MAX_HOSTS) },
      }));
      return file.change(({ connections }) => {
        const recent = Object.entries(connections).filter(([, each]) => isRecent(each, watch.atMs));
        return { connections: { ...Object.fromEntries(recent), [profileId]: { ...watch, uses } } };
      });
    },
  };
}
