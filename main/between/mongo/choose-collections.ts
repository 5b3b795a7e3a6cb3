// Chooses collections by their names, and knows whether the user sees all that a pattern may match.

import { retry } from '../../../shared/errors/retry.ts';
import { matchesWildcard, splitCommaList } from '../../../shared/name-patterns.ts';
import type { Wording } from '../../../shared/text.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import {
  listCollections,
  listDatabases,
  userCollectionFilter,
  type ListedCollection,
} from '../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace, type Namespace } from '../../servers/mongo/collections/names.ts';
import { readInternalNamespaces } from '../../servers/mongo/own-names.ts';
import { afterTransientError } from '../../servers/mongo/transient-errors.ts';
import { seesAllDatabases } from '../../servers/mongo/user-privileges.ts';
import { onMongoOf, type Side } from '../side.ts';

/** A word without a dot is a database. */
export const collectionPatterns = (list = ''): readonly string[] =>
  (list.trim() === '' ? ['*'] : splitCommaList(list)).map((word) => (word.includes('.') ? word : `${word}.*`));

const isWildcard = (pattern: string): boolean => /[*\\]/.test(pattern);

/** A copy names each of its collections, and a regular expression for every pair of them would take long. */
const matches = (pattern: string, name: string): boolean =>
  isWildcard(pattern) ? matchesWildcard(pattern, name) : pattern === name;

export const isCollectionChosen = (pattern: string, { database, name }: Namespace): boolean =>
  matches(parseNamespace(pattern).database, database) && matches(parseNamespace(pattern).name, name);

/** The same patterns in another database. Throws unless they all name one. */
export function patternsInDatabase(patterns: readonly string[], database: string | undefined): readonly string[] {
  if (database === undefined) return patterns;
  const [first, ...more] = new Set(patterns.map((pattern) => parseNamespace(pattern).database));
  if (more.length > 0 || first!.includes('*')) throw appError('bad_request', 'between.one-database', { database });
  return patterns.map((pattern) => namespaceOf({ ...parseNamespace(pattern), database }));
}

export interface ChosenCollections {
  /** Those that a pattern matches, and that the server shows to this user. */
  readonly databases: readonly string[];
  /** Those that a pattern names in full, and that the server may hide from this user. */
  readonly unseen: readonly string[];
  /** Null unless a pattern may match further databases. It names the grant. */
  readonly unlisted: Wording | null;
  collectionsOf(database: string): Promise<readonly ListedCollection[]>;
}

/** A user with rights on the databases that the patterns name will do. */
export async function chooseCollections(
  side: Side,
  patterns: readonly string[],
  signal: AbortSignal,
): Promise<ChosenCollections> {
  const client = side.mongo!.client();
  const ask = <Result>(reading: () => Promise<Result>) =>
    onMongoOf(side, () => retry(reading, afterTransientError(signal)));
  const [shown, own, seesAll] = await ask(() =>
    Promise.all([listDatabases(client), readInternalNamespaces(client, [], 'by-name'), seesAllDatabases(client)]),
  );
  const [named, isOfUser] = [patterns.map((each) => parseNamespace(each).database), userCollectionFilter(own)];
  const unseen = seesAll ? [] : named.filter((name) => !shown.includes(name) && !own.hasDatabase(name));
  return {
    databases: shown.filter((name) => !own.hasDatabase(name) && named.some((each) => matches(each, name))),
    unseen: unseen.filter((name) => !isWildcard(name)),
    unlisted: unseen.some(isWildcard) ? errorPart('between.databases-unlisted', { name: side.profile.name }) : null,
    collectionsOf: (database) =>
      ask(() =>
        listCollections(
          client,
          database,
          (entry) =>
            isOfUser(entry) && patterns.some((each) => isCollectionChosen(each, { database, name: entry['name'] })),
        ),
      ),
  };
}
