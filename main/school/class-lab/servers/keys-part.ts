// What exercises do with the keys of the lab's Redis: write some, flush them, and find out who refuses a write.

import { findHashTagForNode } from '../faults/redis-tools.ts';
import { openLabRedisClient } from '../load/drivers.ts';
import type { ClassLabModule, LabPlatform } from '../platform.ts';
import { withLabRedisClient } from './roles.ts';

const PROBE_MS = 1000;

export function labRedisKeysModule(platform: LabPlatform) {
  let client: ReturnType<typeof openLabRedisClient> | undefined;
  return {
    methods: {
      /** `prefix:1` to `prefix:count`, without a TTL. */
      async write(prefix: string, count: number): Promise<void> {
        const redis = (client ??= openLabRedisClient(platform));
        await Promise.all(Array.from({ length: count }, (_, index) => redis.set(`${prefix}:${index + 1}`, 'paid')));
      },
      /** Null: every primary. Nothing undoes it. */
      async flush(name: string | null): Promise<void> {
        const servers = name === null ? await platform.withRole('redis-primary') : [platform.server(name)];
        await Promise.all(servers.map((server) => withLabRedisClient(platform, server, (redis) => redis.flushall())));
      },
      /** One line for each primary that refuses a write, with its error. */
      async refusals(): Promise<string[]> {
        const primaries = await platform.withRole('redis-primary');
        const lines = primaries.map((server) =>
          withLabRedisClient(platform, server, async (redis) => {
            await redis.set(`probe:${await findHashTagForNode(redis, server, 4000)}`, 1, 'PX', PROBE_MS);
          }).then(
            () => [],
            (error: Error) => [`${server.name}  ${error.message}`],
          ),
        );
        return (await Promise.all(lines)).flat();
      },
    },
    state: () => ({}),
  } satisfies ClassLabModule;
}
