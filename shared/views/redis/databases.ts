// Says which numbered database a view is about, and that others hold keys too.

import type { RedisDatabaseScope } from '../../contract/redis/insight.ts';
import { someOf, type Text } from '../../text.ts';
import { viewText } from '../view.ts';

export function otherRedisDatabases({ database, databases }: RedisDatabaseScope): RedisDatabaseScope['databases'] {
  return databases.filter((each) => each.database !== database);
}

/** Empty where database 0 is the only one in use. */
export function redisDatabaseNotes(view: RedisDatabaseScope): readonly Text[] {
  const { database } = view;
  const others = otherRedisDatabases(view);
  if (others.length === 0) return database === 0 ? [] : [viewText('keys.database', { database })];
  const keys = others.reduce((sum, other) => sum + other.keys, 0);
  return [viewText('keys.database.others', { database, keys, others: someOf(others.map((each) => each.database)) })];
}
