// Who is connected to a MongoDB member, and which cursors and transactions are open there.

import type { Document, MongoClient } from 'mongodb';
import type { Hold } from '../../shared/model/apps/inventory.ts';
import { readConnections } from '../servers/mongo/reading/sign-ins.ts';
import { applicationId, type ClientConnection } from './applications.ts';
import type { Gaps } from './reading.ts';

export interface MongoConnection extends ClientConnection {
  readonly address: string;
}

export interface MemberClients {
  readonly connections: readonly MongoConnection[];
  readonly holds: readonly Hold[];
  /** The namespaces that connections work on at this moment. */
  readonly seen: readonly { readonly connection: MongoConnection; readonly namespace: string }[];
}

export const MONGO_READ_OPTIONS = { readPreference: 'primaryPreferred', maxTimeMS: 8000 } as const;

const OPEN_WORK: readonly Document[] = [
  { $currentOp: { allUsers: true, idleCursors: true, idleSessions: true } },
  { $match: { ns: { $not: /^local\./ }, appName: { $ne: 'marsad' } } },
  {
    $project: {
      client: 1,
      ns: 1,
      isTailable: '$cursor.tailable',
      isTransaction: { $gt: ['$transaction.parameters.autocommit', null] },
      firstStage: { $arrayElemAt: ['$cursor.originatingCommand.pipeline', 0] },
    },
  },
];

export async function readMemberClients(client: MongoClient, server: string, gaps: Gaps): Promise<MemberClients> {
  const reading = Promise.all([
    readConnections(client, MONGO_READ_OPTIONS),
    client
      .db('admin')
      .aggregate([...OPEN_WORK], MONGO_READ_OPTIONS)
      .toArray(),
  ]);
  const [rows, work] = (await gaps.unlessRefused('$currentOp', 'applications', reading)) ?? [[], []];
  // The connections through which a driver watches the member never sign in, and still belong to the application that does.
  const sameDriver = Map.groupBy(rows, ({ application, host }) => `${application} ${host}`);
  const connections = [...sameDriver.values()].flatMap((own) => {
    const user = own.flatMap(({ users }) => users ?? [])[0] ?? '';
    return own.map(({ address, application, driver, host, isApplication, isWatching, users }): MongoConnection => {
      const isMember = !isApplication && application !== 'marsad' && driver !== '';
      return {
        role: application === 'marsad' ? 'marsad' : isMember ? 'replica' : 'application',
        name: application === driver ? '' : application,
        driver,
        user: users?.[0] ?? user,
        server,
        host,
        address,
        isClient: isWatching,
      };
    });
  });
  const byAddress = new Map(connections.map((connection) => [connection.address, connection]));
  const ofApplications = work
    .map((row): Document & { connection?: MongoConnection | undefined } => ({
      ...row,
      connection: byAddress.get(row['client']),
    }))
    .filter(({ connection }) => (connection?.role ?? 'application') === 'application');
  return {
    connections,
    holds: ofApplications.flatMap(({ connection, ...row }) => {
      const held = holdOf(row);
      const application = connection ? applicationId('mongo', connection) : null;
      return held ? [{ system: 'mongo', application, count: 1, ...held } as const] : [];
    }),
    seen: ofApplications.flatMap(({ connection, ns }) => (connection && ns ? [{ connection, namespace: ns }] : [])),
  };
}

function holdOf({ ns, isTailable, isTransaction, firstStage }: Document): Pick<Hold, 'kind' | 'on'> | null {
  const changeStream: Document | undefined = firstStage?.$changeStream;
  if (changeStream) {
    const on = changeStream.allChangesForCluster ? '*' : String(ns).replace(/\.\$cmd\.aggregate$/, '');
    return { kind: 'change-stream', on };
  }
  if (isTailable) return { kind: 'blocking-read', on: ns };
  return isTransaction ? { kind: 'transaction', on: null } : null;
}
