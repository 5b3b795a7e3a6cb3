// The store of one seed, and how it fails: a bucket's server is killed or frozen, and a folder's disk fills up.

import { rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { BackupStoreConfig } from '../../../shared/model/profile.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { smallDisk } from '../../fixtures/faults.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { available } from '../../fixtures/systems/needs.ts';

export type StoreKind = 'folder' | 'bucket';

export interface FailingStore {
  readonly target: BackupStoreConfig;
  readonly faults: Readonly<Record<string, () => Promise<void>>>;
  /** The faults that this machine cannot make, with the reason. */
  readonly lacking: Readonly<Record<string, string>>;
}

/** Longer than a slice and its retries. */
const AWAY_MS = 9000;
const DISK_BYTES = 256 * 1024 * 1024;

export async function openStore(servers: TestServers, kind: StoreKind): Promise<FailingStore> {
  return kind === 'bucket' ? openBucket(servers) : openFolder(servers);
}

async function openBucket(servers: TestServers): Promise<FailingStore> {
  const server = available(await s3Server(servers));
  process.env['AWS_ACCESS_KEY_ID'] = server.keys.accessKeyId;
  process.env['AWS_SECRET_ACCESS_KEY'] = server.keys.secretAccessKey;
  const faults = {
    async 'store killed'() {
      await server.kill();
      await delay(AWAY_MS);
      await server.restart();
    },
    async 'store frozen'() {
      server.pause();
      await delay(AWAY_MS);
      server.resume();
    },
  };
  return { target: { ...server.target, credentials: 'environment' }, faults, lacking: {} };
}

async function openFolder(servers: TestServers): Promise<FailingStore> {
  const folder = await servers.newFolder('disk');
  const disk = await smallDisk(servers.lifetime, folder, DISK_BYTES);
  const fill = async (): Promise<void> => {
    const { bavail, bsize } = await statfs(folder);
    await writeFile(join(folder, 'ballast'), Buffer.alloc(bavail * bsize + 1e6)).catch(() => undefined);
    await delay(AWAY_MS);
    await rm(join(folder, 'ballast'));
  };
  return {
    target: { kind: 'local', id: 'local', folder: join(folder, 'store') },
    faults: 'unavailable' in disk ? {} : { 'disk full': fill },
    lacking: 'unavailable' in disk ? { 'disk full': disk.unavailable } : {},
  };
}
