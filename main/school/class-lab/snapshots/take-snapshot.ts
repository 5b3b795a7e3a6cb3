// Saves running servers. They all stand still while their files are copied, so the copy is of one moment, as after a power cut; then they go on
// with their roles and connections.

import { readFile, writeFile } from 'node:fs/promises';
import type { LabServer, LabPlatform } from '../platform.ts';
import { allSettledOrThrow } from '../servers/server-pool.ts';
import { redisConfigPath } from '../servers/redis-servers.ts';
import { withLabMongoClient, withLabRedisClient, readServerRoles } from '../servers/roles.ts';
import { copyFiles, writeLabSnapshot, type LabSnapshotMetadata } from './snapshot-store.ts';

export async function takeLabSnapshot(
  platform: LabPlatform,
  place: string,
  about: Pick<LabSnapshotMetadata, 'name' | 'ports' | 'madeWith'>,
): Promise<LabSnapshotMetadata> {
  const running = platform.servers().filter(({ process }) => process === 'running');
  const standing = await readServerRoles(platform);
  const note = { ...about, shape: platform.shape.name, size: platform.shape.size, takenMs: Date.now(), standing };
  return writeLabSnapshot(place, note, async (target) => {
    const putBack = await allSettledOrThrow(running.map((server) => flush(platform, server)));
    for (const server of running) server.pause();
    try {
      return await copyFiles(platform.folder, target);
    } finally {
      try {
        await allSettledOrThrow(putBack.flatMap((undo) => undo?.() ?? []));
      } finally {
        for (const server of running) server.resume();
      }
    }
  });
}

/** Gets into its files what it holds in memory only. A server that refuses is saved as its files are. Resolves with what undoes it. */
async function flush(platform: LabPlatform, server: LabServer): Promise<(() => Promise<void>) | null> {
  if (server.kind === 'mongod') {
    const checkpoint = withLabMongoClient(platform, server, (client) =>
      client.db('admin').command({ fsync: 1, maxTimeMS: 60_000 }),
    );
    await checkpoint.catch(platform.report);
  }
  if (server.kind !== 'redis') return null;
  // The running node gets its old file back: a setting that a trainee has not saved is still lost by a restart.
  const before = await readFile(redisConfigPath(server));
  await withLabRedisClient(platform, server, async (client) => {
    await client.call('CONFIG', 'REWRITE');
    if ((await client.info('persistence')).includes('aof_enabled:0')) await client.call('SAVE');
  }).catch(platform.report);
  return () => writeFile(redisConfigPath(server), before);
}
