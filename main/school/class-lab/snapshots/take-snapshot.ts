// Saves running servers. They all stand still while their files are copied, so the copy is of one moment, as after a power cut; then they go on
// with their roles and connections.

import { readFile, writeFile } from 'node:fs/promises';
import type { LabServer, LabPlatform } from '../platform.ts';
import { allEnded } from '../servers/server-pool.ts';
import { configFileOf } from '../servers/redis-servers.ts';
import { onMongo, onRedis, readRoles } from '../servers/roles.ts';
import { copyFiles, writeSnapshot, type SnapshotNote } from './snapshot-store.ts';

export async function takeSnapshot(
  platform: LabPlatform,
  place: string,
  about: Pick<SnapshotNote, 'name' | 'ports' | 'madeWith'>,
): Promise<SnapshotNote> {
  const running = platform.servers().filter(({ process }) => process === 'running');
  const standing = await readRoles(platform);
  const note = { ...about, shape: platform.shape.name, size: platform.shape.size, takenMs: Date.now(), standing };
  return writeSnapshot(place, note, async (target) => {
    const putBack = await allEnded(running.map((server) => flush(platform, server)));
    for (const server of running) server.pause();
    try {
      return await copyFiles(platform.folder, target);
    } finally {
      try {
        await allEnded(putBack.flatMap((undo) => undo?.() ?? []));
      } finally {
        for (const server of running) server.resume();
      }
    }
  });
}

/** Gets into its files what it holds in memory only. A server that refuses is saved as its files are. Resolves with what undoes it. */
async function flush(platform: LabPlatform, server: LabServer): Promise<(() => Promise<void>) | null> {
  if (server.kind === 'mongod') {
    const checkpoint = onMongo(platform, server, (client) =>
      client.db('admin').command({ fsync: 1, maxTimeMS: 60_000 }),
    );
    await checkpoint.catch(platform.report);
  }
  if (server.kind !== 'redis') return null;
  // The running node gets its old file back: a setting that a trainee has not saved is still lost by a restart.
  const before = await readFile(configFileOf(server));
  await onRedis(platform, server, async (client) => {
    await client.call('CONFIG', 'REWRITE');
    if ((await client.info('persistence')).includes('aof_enabled:0')) await client.call('SAVE');
  }).catch(platform.report);
  return () => writeFile(configFileOf(server), before);
}
