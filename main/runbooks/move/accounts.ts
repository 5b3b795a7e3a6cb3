// The users and roles of a move. It creates those that the target lacks, and never changes one that is there.

import type { Document } from 'mongodb';
import type { MovedSystem } from '../../../shared/model/move.ts';
import { mergeUsersAndRoles } from '../../backup/take.ts';
import { onMongoOf, type Side } from '../../between/side.ts';
import { isRefusal, unknownIf } from '../../kit/evidence.ts';
import { dropCollection } from '../../servers/mongo/collections/create-and-drop.ts';
import { ACCOUNT_DATABASE, ROLES_COLLECTION, USERS_COLLECTION } from '../../servers/mongo/collections/names.ts';
import { insertRawDocuments } from '../../servers/mongo/raw/insert-raw.ts';
import { readRawCursorDocuments } from '../../servers/mongo/raw/raw-batches.ts';
import { decodeDocument, documentToBase64 } from '../../servers/mongo/values/documents.ts';
import { parseAclList, type AclUser } from '../../servers/redis/acl/acl-user.ts';
import { unfencedUsers } from '../../servers/redis/acl/fenced-users.ts';
import { primariesOf } from '../../servers/redis/reading/read-with-retry.ts';
import type { RunbookContext } from '../engine/runbook.ts';
import { RedisFence } from './fences/redis-fence.ts';

/** By name. */
export interface AccountDifferences {
  readonly missing: readonly string[];
  /** The target has them with other rules or another password. */
  readonly different: readonly string[];
}

/** The role `restore` may write only to collections of these names. */
const MONGO_ACCOUNTS = [
  { kept: USERS_COLLECTION, loaded: 'tempusers' },
  { kept: ROLES_COLLECTION, loaded: 'temproles' },
] as const;

async function readRedisUsers({ redis }: Side): Promise<ReadonlyMap<string, AclUser>> {
  const [primary] = await primariesOf(redis!);
  return unfencedUsers(parseAclList(await redis!.command(primary!.id, ['ACL', 'LIST'])));
}

async function readMongoAccounts(side: Side, find: string): Promise<ReadonlyMap<string, Buffer>> {
  const documents = await onMongoOf(side, () =>
    readRawCursorDocuments(side.mongo!.client(), ACCOUNT_DATABASE, { find }),
  );
  return new Map(documents.map((document) => [String(decodeDocument(document)['_id']), document]));
}

/** Each account's name, with a text that is equal for equal accounts. It holds hashes of passwords, so it is never shown. */
async function readAccounts(side: Side, system: MovedSystem): Promise<ReadonlyMap<string, string>> {
  if (system === 'redis') {
    const users = [...(await readRedisUsers(side)).values()];
    return new Map(
      users.map(({ name, isOn, isOpen, passwords, rules }) => [
        name,
        [isOn, isOpen, passwords.toSorted(), rules].join(),
      ]),
    );
  }
  const contentOf = ({ roles, privileges, credentials }: Document): string =>
    documentToBase64({ roles, privileges, credentials });
  const all = await Promise.all(MONGO_ACCOUNTS.map(({ kept }) => readMongoAccounts(side, kept)));
  return new Map(
    all.flatMap((accounts) =>
      Array.from(accounts, ([name, document]) => [name, contentOf(decodeDocument(document))] as const),
    ),
  );
}

/** Null if a side does not show its accounts. */
export async function compareAccounts(
  source: Side,
  target: Side,
  system: MovedSystem,
): Promise<AccountDifferences | null> {
  const both = await Promise.all([readAccounts(source, system), readAccounts(target, system)]).catch(
    unknownIf(isRefusal),
  );
  if (both === null) return null;
  const [here, there] = both;
  const names = [...here.keys()].toSorted();
  return {
    missing: names.filter((name) => !there.has(name)),
    different: names.filter((name) => there.has(name) && there.get(name) !== here.get(name)),
  };
}

const CLOSE_MS = 30_000;

/** Returns how many it has created. A target without a fence gets no Redis users, because it does not let Marsad change any. */
export async function copyAccounts(
  source: Side,
  target: RunbookContext,
  system: MovedSystem,
  isFenced: boolean,
): Promise<number> {
  const { missing = [] } = (await compareAccounts(source, target, system)) ?? {};
  if (missing.length === 0 || (system === 'redis' && !isFenced)) return 0;
  if (system === 'redis') {
    const fence = new RedisFence(target);
    await (
      await fence.prepareToClose([...(await readRedisUsers(source)).values()])
    )(CLOSE_MS);
    await fence.persist();
    return missing.length;
  }
  const client = target.mongo!.client();
  const loaded = MONGO_ACCOUNTS.map(({ loaded: name }) => ({ database: ACCOUNT_DATABASE, name }));
  const dropLoaded = () => Promise.all(loaded.map((at) => dropCollection(client, at)));
  return onMongoOf(target, async () => {
    await dropLoaded();
    try {
      for (const [index, { kept }] of MONGO_ACCOUNTS.entries()) {
        const documents = [...(await readMongoAccounts(source, kept))].flatMap(([name, document]) =>
          missing.includes(name) ? [document] : [],
        );
        await insertRawDocuments(client, loaded[index]!, documents, { validates: true });
      }
      return await mergeUsersAndRoles(client, { users: loaded[0]!.name, roles: loaded[1]!.name });
    } finally {
      await dropLoaded();
    }
  });
}
