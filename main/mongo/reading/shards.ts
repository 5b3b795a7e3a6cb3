// What a router (mongos) knows of its cluster: the shards, each a replica set that can be watched by itself.

import { MongoServerError, type Document, type MongoClient } from 'mongodb';

export interface Shard {
  /** Of its replica set. */
  readonly name: string;
  readonly seeds: readonly string[];
}

/** `reply`: of `listShards`. A host stands there as `rs0/db-1:27018,db-2:27018`. */
export function shardsIn(reply: Document): readonly Shard[] {
  return ((reply['shards'] ?? []) as readonly Document[]).flatMap(({ host }) => {
    const [name = '', hosts = ''] = String(host).split('/');
    return hosts === '' ? [] : [{ name, seeds: hosts.split(',') }];
  });
}

export function shardText({ name, seeds }: Shard): string {
  return `${name} (${seeds.join(', ')})`;
}

/** The role `clusterMonitor` may ask in one way, `backup` and `restore` in the other. False for a user who may do neither. */
export async function isShard(client: MongoClient): Promise<boolean> {
  const admin = client.db('admin');
  const state = await admin.command({ shardingState: 1 }).catch(unlessRefused);
  if (state !== null) return state['enabled'] === true;
  const marks = admin.collection<{ _id: string }>('system.version');
  return (await marks.findOne({ _id: 'shardIdentity' }).catch(unlessRefused)) !== null;
}

/** Managed services refuse commands with errors of their own. */
function unlessRefused(error: unknown): null {
  if (error instanceof MongoServerError) return null;
  throw error;
}
