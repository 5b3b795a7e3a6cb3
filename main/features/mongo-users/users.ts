// Every user with its real power, and who works with it: now, by the connections of all members, and before, as far as their logs reach.

import type { Document } from 'mongodb';
import type { MongoUserList, MongoUserRow } from '../../../shared/contract/mongo/users.ts';
import type { Session } from '../../fleet/session.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import { isAdministrator, summariseUserPrivileges } from '../../servers/mongo/queries/user-powers.ts';
import { readClientLogins, parseLoginHistory } from '../../servers/mongo/reading/sign-ins.ts';
import { queryEachMongoMember, requireMongoWithState, MONGO_INSPECT_READ_OPTIONS } from '../ask-members.ts';
import { buildRankedList } from '../server-lists.ts';
import { errorPart } from '../../kit/app-error.ts';

const AT_ONCE = 4;
const MAX_ROWS = 500;
/** People who look after the servers work with these; an application names itself, or its driver. */
const TOOLS =
  /^(?:mongosh|MongoDB (?:Shell|Compass|Automation|Monitoring)|mongodump|mongorestore|mongoexport|mongoimport|mongostat|mongotop|marsad)/i;
/** A user that nobody had for so long may be one that nobody needs. */
const LONG_MS = 7 * 86_400_000;

export async function readMongoUserList(session: Session, atMs: number, signal: AbortSignal): Promise<MongoUserList> {
  const { mongo } = await requireMongoWithState(session);
  const admin = mongo.client().db('admin');
  const asked = await queryEachMongoMember(
    session,
    async (client) => {
      const [now, log] = await Promise.all([
        readClientLogins(client, MONGO_INSPECT_READ_OPTIONS),
        client.db('admin').command({ getLog: 'global' }, MONGO_INSPECT_READ_OPTIONS),
      ]);
      return { now, past: parseLoginHistory((log['log'] ?? []) as readonly string[]) };
    },
    { signal },
  );
  const { users, own } = await withMongoErrors(errorPart('server.primary'), async () => {
    const { authInfo } = await admin.command({ connectionStatus: 1 }, MONGO_INSPECT_READ_OPTIONS);
    const list = (await admin.command({ usersInfo: { forAllDBs: true } }, MONGO_INSPECT_READ_OPTIONS))[
      'users'
    ] as readonly Document[];
    const some = list.slice(0, MAX_ROWS);
    const whole = await mapConcurrently(
      some,
      AT_ONCE,
      async ({ user, db }) => {
        const reported = await admin.command(
          { usersInfo: { user, db }, showPrivileges: true },
          MONGO_INSPECT_READ_OPTIONS,
        );
        return (reported['users'] as readonly Document[])[0] ?? null; // it may have gone meanwhile
      },
      signal,
    );
    const [self] = (authInfo?.['authenticatedUsers'] ?? []) as readonly Document[];
    return {
      users: whole.filter((user) => user !== null),
      own: self && `${String(self['db'])}.${String(self['user'])}`,
    };
  });
  const isWhole = asked.unread.length === 0;
  const logs = asked.answered.map(({ answer }) => answer.past.sinceMs);
  const sinceMs = isWhole && logs.every((since) => since !== null) ? Math.max(...logs) : null;
  const reachesFar = sinceMs !== null && atMs - sinceMs >= LONG_MS;
  const areAllIdentified = asked.answered.every(({ answer }) => answer.now.unidentified.length === 0);
  const rows = users.map((user): MongoUserRow => {
    const id = String(user['_id']);
    const here = asked.answered.flatMap(({ answer }) => answer.now.byUser.get(id) ?? []);
    const applications = [...new Set(here.flatMap((each) => each.applications))].toSorted();
    const seen = asked.answered.flatMap(({ answer }) => answer.past.lastMs.get(id) ?? []);
    const row = {
      id,
      name: String(user['user']),
      database: String(user['db']),
      roles: (user['roles'] as readonly Document[]).map(({ role, db }) => `${String(role)}@${String(db)}`),
      powers: summariseUserPrivileges(user['inheritedPrivileges'] ?? [], user['roles']),
      connections:
        isWhole && (here.length > 0 || areAllIdentified)
          ? here.reduce((sum, { connections }) => sum + connections, 0)
          : null,
      applications,
      lastSeenMs: seen.length === 0 ? null : Math.max(...seen),
      isOwn: id === own,
    };
    return { ...row, finding: findingOf(row, reachesFar) };
  });
  // Without a sign-in the console can do this only where nobody has to sign in.
  const isOpen = own === undefined ? true : null;
  return { ...buildRankedList(asked, rows, hurts, { atMs, most: MAX_ROWS }), isOpen, sinceMs, reachesFar };
}

function findingOf(row: Omit<MongoUserRow, 'finding'>, reachesFar: boolean): MongoUserRow['finding'] {
  if (isAdministrator(row.powers) && row.applications.some((name) => !TOOLS.test(name))) return 'admin-application';
  const isQuiet = row.connections === 0 && row.lastSeenMs === null && !row.isOwn;
  if (isQuiet && reachesFar) return 'unseen';
  const writesAll = row.powers.some(({ kind, databases }) => kind === 'write' && databases === null);
  return !row.isOwn && (writesAll || isAdministrator(row.powers)) ? 'powerful' : null;
}

const WEIGHTS = { 'admin-application': 1e9, powerful: 1e8, unseen: 1e7 } as const;

function hurts({ finding, connections }: MongoUserRow): number {
  return (finding === null ? 0 : WEIGHTS[finding]) + (connections ?? 0);
}
