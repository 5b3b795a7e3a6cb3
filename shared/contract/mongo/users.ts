// Who may sign in at MongoDB, what each can really do, and who does. No password or hash of one is ever read.

import { defineRpcCall, ProfileIdInput } from '../define.ts';
import type { MultiServerList } from '../redis/insight.ts';

export type MongoPrivilegeKind = 'everything' | 'users' | 'cluster' | 'write' | 'manage' | 'read' | 'backup' | 'watch';

/** What a user can do, and where. `databases` null: on all of them, also on those that are made later. */
export interface MongoUserPrivilege {
  readonly kind: MongoPrivilegeKind;
  readonly databases: readonly string[] | null;
}

export interface MongoUserRow {
  /** `<database>.<name>`, as the server calls it. */
  readonly id: string;
  readonly name: string;
  /** The user signs in at this database. */
  readonly database: string;
  /** `readWrite@shop` */
  readonly roles: readonly string[];
  readonly powers: readonly MongoUserPrivilege[];
  /** On all members now. Null: not every one of them told. */
  readonly connections: number | null;
  readonly applications: readonly string[];
  /** The logs still tell of a sign-in at this time; null: they tell of none. */
  readonly lastSeenMs: number | null;
  /** The console itself signs in as this user. */
  readonly isOwn: boolean;
  /**
   * `admin-application`: an application works with the rights of an administrator. `unseen`: nobody uses it, as far as the logs reach. `powerful`:
   * by its rights alone it can change everything, whoever works with it.
   */
  readonly finding: 'admin-application' | 'unseen' | 'powerful' | null;
}

export interface MongoUserList extends MultiServerList<MongoUserRow> {
  /** Everybody may do everything, without signing in. Null: not known. */
  readonly isOpen: boolean | null;
  /** The logs of all members reach back to this time. Null: one did not tell. */
  readonly sinceMs: number | null;
  /** They reach back far enough to call a user unused. */
  readonly reachesFar: boolean;
}

export const mongoUsersContract = { 'mongo.users': defineRpcCall<MongoUserList>()('read', ProfileIdInput) };
