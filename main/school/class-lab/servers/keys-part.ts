// What exercises do with the keys of the lab's Redis: write some, flush them, and find out who refuses a write.

import { ownTag } from '../faults/redis-tools.ts';
import { openRedis } from '../load/drivers.ts';
import type { LabPart, LabPlatform } from '../platform.ts';
import { onRedis } from './roles.ts';

const PROBE_MS = 1000;

export function keysPart(platform: LabPlatform) {
  let client: ReturnType<typeof openRedis> | undefined;
  return {
    methods: {
      /** `prefix:1` to `prefix:count`, without a TTL. */
      async write(prefix: string, count: number): Promise<void> {
        const redis = (client ??= openRedis(platform));
        await Promise.all(Array.from({ length: count }, (_, index) => redis.set(`${prefix}:${index + 1}`, 'paid')));
      },
      /** Null: every primary. Nothing undoes it. */
      async flush(name: string | null): Promise<void> {
        const servers = name === null ? await platform.withRole('redis-primary') : [platform.server(name)];
        await Promise.all(servers.map((server) => onRedis(platform, server, (redis) => redis.flushall())));
      },
      /** One line for each primary that refuses a write, with its error. */
      async refusals(): Promise<string[]> {
        const primaries = await platform.withRole('redis-primary');
        const lines = primaries.map((server) =>
          onRedis(platform, server, async (redis) => {
            await redis.set(`probe:${await ownTag(redis, server, 4000)}`, 1, 'PX', PROBE_MS);
          }).then(
            () => [],
            (error: Error) => [`${server.name}  ${error.message}`],
          ),
        );
        return (await Promise.all(lines)).flat();
      },
    },
    state: () => ({}),
  } satisfies LabPart;
}
