// Finds the branch of the saved history that a server is on. Its ids alone do not tell: a clone, or a server that came back from a
// snapshot, has the same replicaSetId, and may write other entries with the same time and term. So the entry's content is compared.

import { createHash } from 'node:crypto';
import { type MongoClient, MongoServerError } from 'mongodb';
import { INITIAL_HISTORY_BRANCH, oplogBranchTips, type OplogBranchTip } from '../../../../shared/backups/branches.ts';
import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import type {
  MongoBaseBackup,
  OplogHistoryFork,
  OplogLineage,
  BackupLineage,
  OplogSlice,
} from '../../../../shared/model/coverage.ts';
import { parseRestoreCollectionName, readInternalNamespaces } from '../../../servers/mongo/own-names.ts';
import { parseBsonFields, bsonNumberField, type RawBsonFields } from '../../../servers/mongo/raw/bson.ts';
import { readRawCursorDocuments } from '../../../servers/mongo/raw/raw-batches.ts';
import { isTransientMongoError } from '../../../servers/mongo/transient-errors.ts';
import {
  formatClusterTime,
  canReadOplog,
  lastOplogEntryUpTo,
  oldestOplogEntry,
  OPLOG_NAMESPACE,
  toBsonTimestamp,
} from '../../../servers/mongo/oplog/find-entry.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';

export interface SavedOplogHistory {
  readonly sets: readonly MongoBaseBackup[];
  readonly slices: readonly OplogSlice[];
}

export interface OplogBranchPosition extends Pick<OplogLineage, 'deployment' | 'branch'> {
  /** The server is on none of the saved branches, and `branch` is new. */
  readonly fork?: OplogHistoryFork;
}

/** `upTo`: the member's last write, if it is a secondary, which may lack later ones only because it lags. */
export async function locateOplogBranch(
  client: MongoClient,
  { sets, slices }: SavedOplogHistory,
  upTo?: ClusterTime,
): Promise<OplogBranchPosition> {
  const deployment = await deploymentOf(client);
  const tips = oplogBranchTips(sets, slices, upTo);
  for (const tip of tips) if (await hasEntry(client, tip)) return { deployment, branch: tip.branch };
  const [tip] = tips;
  if (tip === undefined) return { deployment, branch: INITIAL_HISTORY_BRANCH };
  const isOther = deployment !== null && tip.deployment !== null && deployment !== tip.deployment;
  // Nothing is left to compare. All that follows is later than the tip, and begins at a backup of its own.
  if (!isOther && compareClusterTimes((await oldestOplogEntry(client)).at, tip.at) > 0)
    return { deployment, branch: tip.branch };
  const shared = isOther ? null : await lastOplogEntryUpTo(client, tip.at, tip.term);
  // Every console that notices this fork gives it the same name.
  const branch = createHash('sha256').update(`${tip.branch} ${tip.at} ${deployment}`).digest('hex').slice(0, 6);
  const fork = { parent: tip.branch, shared: shared === null || shared.at === tip.at ? null : shared.at, lost: tip.at };
  return { deployment, branch, fork };
}

async function hasEntry(client: MongoClient, { at, term, hash }: OplogBranchTip): Promise<boolean> {
  const entry = await readOplogFingerprintAt(client, at);
  return entry !== null && (term ?? entry.term) === entry.term && (hash ?? entry.hash) === entry.hash;
}

/** Null if the oplog does not have it. */
export async function readOplogFingerprintAt(client: MongoClient, at: ClusterTime): Promise<OplogLineage['entry']> {
  const command = {
    find: OPLOG_NAMESPACE.collection,
    filter: { ts: toBsonTimestamp(at) },
    limit: 1,
    singleBatch: true,
  };
  const [bytes] = await readRawCursorDocuments(client, OPLOG_NAMESPACE.database, command);
  const fields = bytes && parseBsonFields(bytes);
  return fields ? { term: bsonNumberField(fields, 't'), hash: hashOplogEntry(fields) } : null;
}

/** Of the fields that every member has alike. */
export function hashOplogEntry(fields: RawBsonFields): string {
  const hash = createHash('sha256');
  for (const name of ['ts', 't', 'wall', 'op', 'ns', 'ui', 'o', 'o2']) hash.update(fields.get(name)?.bytes ?? '');
  return hash.digest('hex').slice(0, 32);
}

async function deploymentOf(client: MongoClient): Promise<string | null> {
  try {
    const { config } = await client.db('admin').command({ replSetGetConfig: 1 });
    return config.settings?.replicaSetId?.toString() ?? null;
  } catch (error) {
    if (error instanceof MongoServerError && !isTransientMongoError(error)) return null;
    throw error;
  }
}

/** Of a backup that was just read from this member. Undefined if the oplog cannot be read. */
export async function readBackupLineage(
  client: MongoClient,
  saved: SavedOplogHistory,
  { moment, databases }: { readonly moment: ClusterTime; readonly databases: readonly string[] },
): Promise<BackupLineage | undefined> {
  const [hasOplog, hello, own] = await Promise.all([
    canReadOplog(client),
    client.db('admin').command({ hello: 1 }),
    readInternalNamespaces(client),
  ]);
  if (!hasOplog) return undefined;
  const upTo = hello['isWritablePrimary'] === true ? undefined : formatClusterTime(hello['lastWrite'].opTime.ts);
  const omits = new Set<string>();
  const [position, entry] = await Promise.all([
    locateOplogBranch(client, saved, upTo),
    readOplogFingerprintAt(client, moment),
    mapSideBySide(client, databases, 1, async (database) => {
      const filter = { name: /^__(restore|before)_/ };
      for await (const { name } of client.db(database).listCollections(filter, { nameOnly: true }))
        if (own.hasCollection(name)) omits.add(parseRestoreCollectionName(name)!.id);
    }),
  ]);
  return { ...position, entry, ...(omits.size > 0 && { omits: [...omits].sort() }) };
}
