// Reads the definitions from the RDB files of a backup, whichever release took it, or from the RDB that a server sends.

import type { RedisSocketOptions } from '../../../servers/redis/redis-access.ts';
import type { RedisShardManifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { borrowBackupFile } from '../../set/read-file.ts';
import { withReplicationStream } from '../../../servers/redis/replication/replication-stream.ts';
import { RdbReader } from '../rdb/rdb-reader.ts';
import { definitionLabel, distinctDefinitions, type RedisDefinition } from './definition.ts';
import { holdsDefinitions } from './in-rdb.ts';

export interface RedisInventory {
  readonly definitions: readonly RedisDefinition[];
  /** What only a server that loads the RDB gets: the data types of its modules, and the labels that the source told. */
  readonly unread: readonly string[];
}

export async function readBackupInventory(
  set: OpenedBackup,
  shards: readonly RedisShardManifest[],
  signal: AbortSignal,
): Promise<RedisInventory> {
  const all: RedisInventory[] = [];
  for (const { file, modules = {}, definitions: labels } of shards) {
    const mayHold = labels ? labels.length > 0 : Object.keys(modules).some(holdsDefinitions);
    const { definitions, unread } = mayHold
      ? await inventoryOf(borrowBackupFile(set, file), signal)
      : { definitions: [], unread: unreadModuleTypes(modules) };
    const read = new Set(definitions.map(definitionLabel));
    all.push({ definitions, unread: [...(labels ?? []).filter((label) => !read.has(label)), ...unread] });
  }
  return {
    definitions: distinctDefinitions(all.flatMap(({ definitions }) => definitions)),
    unread: [...new Set(all.flatMap(({ unread }) => unread))],
  };
}

/** The server forks, as for a backup. */
export function readSnapshotInventory(socket: RedisSocketOptions, signal: AbortSignal): Promise<RedisInventory> {
  return withReplicationStream(socket, signal, ({ chunks }) => inventoryOf(chunks(), signal));
}

export function unreadModuleTypes(modules: RedisShardManifest['modules'] = {}): readonly string[] {
  return Object.keys(modules).filter((type) => modules[type]!.hasMore);
}

async function inventoryOf(rdb: AsyncIterable<Buffer>, signal: AbortSignal): Promise<RedisInventory> {
  const definitions: RedisDefinition[] = [];
  const reader = new RdbReader({ onDefinition: (each) => definitions.push(each) });
  for await (const bytes of rdb) {
    signal.throwIfAborted();
    reader.push(bytes);
  }
  return { definitions, unread: unreadModuleTypes(reader.end().modules) };
}
