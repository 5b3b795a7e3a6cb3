// Finds the collections and views that were created after a backup, so that a restore to a point in time can be asked for them by name.

import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { parseBsonFields, bsonStringField } from '../bson/bson.ts';
import { parseUserNamespace, namespaceOf, parseNamespace } from '../collections/names.ts';
import { oplogCommandName, operationsInApplyOps, type OplogEntry, type OplogOperation } from './entries.ts';

/** Namespaces that were given after `after` and are still in use at the last entry. */
export async function namespacesCreatedAfter(
  entries: AsyncIterable<OplogEntry>,
  after: ClusterTime,
): Promise<ReadonlySet<string>> {
  const names = new Set<string>();
  for await (const entry of entries) if (compareClusterTimes(entry.at, after) > 0) follow(names, entry);
  return names;
}

function follow(names: Set<string>, operation: OplogOperation): void {
  const { op, namespace, o } = operation;
  const isView = namespace.endsWith('.system.views') && parseNamespace(namespace).name === 'system.views';
  if (op !== 'c' && !isView) return;
  const { database } = parseNamespace(namespace);
  const field = (name: string): string => bsonStringField(parseBsonFields(o), name);
  const named = (stored: string): string => namespaceOf(parseUserNamespace(stored));
  switch (isView ? op : oplogCommandName(operation)) {
    case 'i':
      return void names.add(field('_id'));
    case 'd':
      return void names.delete(field('_id'));
    case 'create':
      if (field('create') !== 'system.views') names.add(named(`${database}.${field('create')}`));
      return;
    case 'drop':
      return void names.delete(named(`${database}.${field('drop')}`));
    case 'renameCollection':
      names.delete(named(field('renameCollection')));
      return void names.add(named(field('to')));
    case 'dropDatabase':
      for (const name of names) if (name.startsWith(`${database}.`)) names.delete(name);
      return;
    case 'applyOps':
      for (const inner of operationsInApplyOps(operation)) follow(names, inner);
  }
}
