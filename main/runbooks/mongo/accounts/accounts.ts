// Users of MongoDB as runbooks make, change and drop them.

import type { Document, MongoClient } from 'mongodb';
import { presentIn } from '../../../../shared/model/health.ts';
import { appError } from '../../../kit/app-error.ts';
import { isAdministrator, summariseUserPrivileges } from '../../../mongo/queries/user-powers.ts';
import { readConnectionsByUser, parseLoginHistory, unauthenticatedClientsAt } from '../../../mongo/reading/sign-ins.ts';
import { mongoOf, mongoReading } from '../../../readings/shared-reading.ts';
import type { RunbookContext, StepContext } from '../../../runbook/runbook.ts';
import { MAJORITY, withMongoErrors } from '../primary.ts';

export interface Role {
  readonly role: string;
  readonly db: string;
}

export interface Account {
  readonly name: string;
  /** The user signs in at this database. */
  readonly database: string;
  readonly roles: readonly Role[];
}

export function accountId({ database, name }: Pick<Account, 'database' | 'name'>): string {
  return `${database}.${name}`;
}

export function rolesText(roles: readonly Role[]): string {
  return roles.map(({ role, db }) => `${role}@${db}`).join(', ');
}

/** The server tells them in an order of its own. */
export function haveSameRoles(a: Pick<Account, 'roles'>, b: Pick<Account, 'roles'>): boolean {
  const sorted = ({ roles }: Pick<Account, 'roles'>): string =>
    rolesText(roles.toSorted((x, y) => (rolesText([x]) < rolesText([y]) ? -1 : 1)));
  return sorted(a) === sorted(b);
}

/** `readWrite@shop, read@logs`. Throws `bad_request`. */
export function typedRoles(typed: string): readonly Role[] {
  const names = typed.split(/[\s,]+/).filter((name) => name !== '');
  return names.map((name) => {
    const [role, db, ...rest] = name.split('@');
    if (role && db && rest.length === 0) return { role, db };
    throw appError('bad_request', 'mongo.no-role', { name }, { details: { field: 'roles' } });
  });
}

const ask = (context: RunbookContext, database: string, command: Document): Promise<Document> =>
  withMongoErrors(database, () => mongoOf(context).client().db(database).command(command));

/** `wanted`: a name, or `<database>.<name>` where several databases have one of that name. Throws `not_found`. */
export async function findAccount(
  context: RunbookContext,
  wanted: string,
): Promise<Account & { readonly raw: Document }> {
  const all = ((await ask(context, 'admin', { usersInfo: { forAllDBs: true } }))['users'] ?? []) as readonly Document[];
  const found = all.filter((user) => wanted === user['user'] || wanted === user['_id']);
  if (found.length === 1) {
    // Of all users at once the server does not tell from where each may sign in.
    const which = { user: found[0]!['user'], db: found[0]!['db'] };
    const reported = await ask(context, 'admin', { usersInfo: which, showAuthenticationRestrictions: true });
    const { user, db, roles, ...raw } = (reported['users'] as readonly Document[])[0] ?? found[0]!;
    return { name: String(user), database: String(db), roles: roles as readonly Role[], raw };
  }
  throw appError('not_found', 'mongo.no-such-user', {
    wanted,
    names: all.map(({ _id }) => String(_id)).join(', ') || '–',
  });
}

export async function exists(
  context: RunbookContext,
  { name, database }: Pick<Account, 'name' | 'database'>,
): Promise<boolean> {
  const { users } = await ask(context, database, { usersInfo: { user: name, db: database } });
  return (users as readonly unknown[]).length > 0;
}

/** `more`: what else the new user shall have in common with another. Goes on where an interrupted run ended. */
export async function createAccount(context: StepContext, account: Account, more: Document = {}): Promise<string> {
  const { name, database, roles } = account;
  const id = accountId(account);
  await context.record(createdName(account), true);
  const pwd = await context.passwords.make(id);
  const command = (await exists(context, account)) ? 'updateUser' : 'createUser';
  await ask(context, database, { [command]: name, pwd, roles, ...more, ...MAJORITY });
  return context.passwords.fileOf(id);
}

const createdName = (account: Pick<Account, 'name' | 'database'>): string => `created ${accountId(account)}`;

/** True if it was this run that made the user. */
export function hasCreated(context: StepContext, account: Account): boolean {
  return context.recorded(createdName(account)) === true;
}

/** Takes a user away again that this run made, unless somebody works with it already. */
export async function undoAccount(context: StepContext, account: Account): Promise<void> {
  if (hasCreated(context, account) && (await usersOf(context, account)).length === 0)
    await dropAccount(context, account);
}

/** Throws where the servers refuse it. */
export async function signInAs(context: RunbookContext, account: Pick<Account, 'name' | 'database'>): Promise<void> {
  const id = accountId(account);
  const password = await context.passwords.read(id);
  if (password === null) throw appError('not_found', 'mongo.no-password-file', { file: context.passwords.fileOf(id) });
  await mongoOf(context).signIn({ username: account.name, password, authSource: account.database });
}

export async function dropAccount(context: RunbookContext, account: Pick<Account, 'name' | 'database'>): Promise<void> {
  if (await exists(context, account)) await ask(context, account.database, { dropUser: account.name, ...MAJORITY });
}

/** Asks every member with data. Throws where one does not tell: nobody may be locked out unseen. */
async function onEach<Answer>(
  context: RunbookContext,
  askOne: (client: MongoClient) => Promise<Answer>,
): Promise<readonly Answer[]> {
  const { members } = await mongoReading(context);
  return Promise.all(
    presentIn(members)
      .filter(({ arbiter }) => !arbiter)
      .map(({ key, host }) => withMongoErrors(host, () => askOne(mongoOf(context).member(key)))),
  );
}

const LOOK = { maxTimeMS: 8_000 } as const;

/** A connection that is just being made has not signed in yet. */
const LOOK_AGAIN_MS = 1_500;

/** Applications that work without signing in, on any member. */
export async function unauthenticatedClients(context: RunbookContext): Promise<readonly string[]> {
  const look = async (): Promise<readonly string[]> =>
    (await onEach(context, (client) => unauthenticatedClientsAt(client, LOOK))).flat();
  const found = await look();
  if (found.length === 0) return [];
  await context.clock.sleep(LOOK_AGAIN_MS, context.signal);
  const still = await look();
  return [...new Set(found)].filter((name) => still.includes(name)).toSorted();
}

/** Applications that are signed in as this user, on any member. One that tells no name is a question mark. */
export async function usersOf(
  context: RunbookContext,
  account: Pick<Account, 'name' | 'database'>,
): Promise<readonly string[]> {
  const found = (await onEach(context, (client) => readConnectionsByUser(client, LOOK))).flatMap(
    (each) => each.get(accountId(account)) ?? [],
  );
  return [...new Set(found.flatMap(({ applications }) => (applications.length === 0 ? ['?'] : applications)))];
}

/** When somebody last signed in as this user, as far as the logs still tell. */
export async function lastSignIn(
  context: RunbookContext,
  account: Pick<Account, 'name' | 'database'>,
): Promise<number | null> {
  const logs = await onEach(context, (client) => client.db('admin').command({ getLog: 'global' }, LOOK));
  const times = logs.flatMap(
    ({ log }) => parseLoginHistory(log as readonly string[]).lastMs.get(accountId(account)) ?? [],
  );
  return times.length === 0 ? null : Math.max(...times);
}

/** The console's own user; null where it does not sign in. */
export async function ownAccount(context: RunbookContext): Promise<string | null> {
  const { authInfo } = await ask(context, 'admin', { connectionStatus: 1 });
  const [own] = (authInfo?.['authenticatedUsers'] ?? []) as readonly Document[];
  return own === undefined ? null : `${String(own['db'])}.${String(own['user'])}`;
}

/** True if nobody could manage users any more without this one. */
export async function isLastAdministrator(context: RunbookContext, account: Account): Promise<boolean> {
  const managesUsers = async (user: unknown, db: unknown): Promise<boolean> => {
    const reported = await ask(context, 'admin', { usersInfo: { user, db }, showPrivileges: true });
    const [found] = reported['users'] as readonly Document[];
    return (
      found !== undefined &&
      isAdministrator(summariseUserPrivileges(found['inheritedPrivileges'] ?? [], found['roles']))
    );
  };
  if (!(await managesUsers(account.name, account.database))) return false;
  const { users } = await ask(context, 'admin', { usersInfo: { forAllDBs: true } });
  for (const { user, db } of (users as readonly Document[]).filter(({ _id }) => _id !== accountId(account)))
    if (await managesUsers(user, db)) return false;
  return true;
}
