// Ticks in a list of collections, as the words the engine takes: `shop.orders`, and `shop.*` for a whole database.

import { matchesWildcard, splitCommaList } from '../../../../shared/name-patterns.ts';

export interface CollectionChoice {
  readonly namespace: string;
  readonly database: string;
  readonly documents?: number;
  readonly sizeBytes?: number;
}

/** The namespaces that the words name. */
export function selectedNamespaces(value: string, all: readonly CollectionChoice[]): ReadonlySet<string> {
  const patterns = splitCommaList(value);
  return new Set(
    all.flatMap(({ namespace }) => (patterns.some((pattern) => matchesWildcard(pattern, namespace)) ? namespace : [])),
  );
}

/** Words that no collection fits. */
export function unmatchedNamespacePatterns(value: string, all: readonly CollectionChoice[]): readonly string[] {
  return splitCommaList(value).filter((pattern) => !all.some(({ namespace }) => matchesWildcard(pattern, namespace)));
}

export function removeNamespacePattern(value: string, word: string): string {
  return splitCommaList(value)
    .filter((each) => each !== word)
    .join(', ');
}

/** The words for the ticks after these were set or taken away. */
export function updateCollectionSelection(
  value: string,
  all: readonly CollectionChoice[],
  changed: readonly CollectionChoice[],
  isTicked: boolean,
): string {
  const chosen = new Set(selectedNamespaces(value, all));
  for (const { namespace } of changed) {
    if (isTicked) chosen.add(namespace);
    else chosen.delete(namespace);
  }
  const databases = [...new Set(all.map(({ database }) => database))];
  const words = databases.flatMap((database) => {
    const own = all.filter((each) => each.database === database);
    const ticked = own.filter(({ namespace }) => chosen.has(namespace));
    const isWhole = ticked.length === own.length && (own.length > 1 || !own.every(isCollectionSelectable));
    return isWhole ? [`${database}.*`] : ticked.filter(isCollectionSelectable).map(({ namespace }) => namespace);
  });
  return words.join(', ');
}

/** A comma parts words, so a name with one can only be chosen with its whole database. */
export function isCollectionSelectable({ namespace }: CollectionChoice): boolean {
  return !namespace.includes(',');
}
