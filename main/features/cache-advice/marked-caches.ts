// The key families that people have marked as caches, by connection, in caches.json.

import { z } from 'zod';
import { join } from 'node:path';
import { KeyFamilyNames, type KeyFamilyName } from '../../../shared/contract/redis/cache-advice.ts';
import type { SettingsStoreOptions } from '../../kit/settings/settings-store.ts';
import { createJsonFileStore } from '../../kit/settings/stored-file.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';

const CachesFile = z.strictObject({ version: z.literal(1), connections: z.record(z.string(), KeyFamilyNames) });

export interface MarkedCaches {
  of(profileId: string): Promise<readonly KeyFamilyName[]>;
  mark(profileId: string, family: KeyFamilyName, isCache: boolean): Promise<unknown>;
}

export function createMarkedCaches({ folder, lifetime, report }: SettingsStoreOptions): MarkedCaches {
  const file = createJsonFileStore<z.infer<typeof CachesFile>>({
    path: join(folder, 'caches.json'),
    schema: CachesFile,
    initial: { version: 1, connections: {} },
    report,
  });
  lifetime.add(file.idle);
  return {
    of: async (profileId) => (await file.read()).connections[profileId] ?? [],
    mark: (profileId, family, isCache) =>
      file.change(({ connections }) => {
        const others = (connections[profileId] ?? []).filter((each) => !isJsonEqual(each, family));
        return { version: 1, connections: { ...connections, [profileId]: isCache ? [...others, family] : others } };
      }),
  };
}
