// Reads the entries for the first time: which transactions are committed in time, how many operations there are, and which databases they
// change. With that, the second reading can apply each operation where it stands.

import { AppError } from '../../../../shared/errors.ts';
import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { MARSAD_DATABASE } from '../../../mongo/mongo-access.ts';
import { RESTORES_COLLECTION } from '../../../mongo/own-names.ts';
import { isAccountNamespace, parseUserNamespace, namespaceOf, parseNamespace } from '../collections/names.ts';
import { parseBsonFields, bsonStringField } from '../bson/bson.ts';
import {
  oplogCommandName,
  operationsInApplyOps,
  partOfTransaction,
  type OplogEntry,
  type OplogOperation,
} from './entries.ts';
import { appError } from '../../../kit/app-error.ts';

/** Both as `database.collection`. */
export interface CollectionRename {
  readonly from: string;
  readonly to: string;
}

export interface OplogSurvey {
  /** Transactions of several entries that are committed after `after` and in time. */
  readonly committed: ReadonlySet<string>;
  readonly operations: number;
  /** Changes of users and roles, which are not replayed. */
  readonly accountChanges: number;
  readonly databases: ReadonlySet<string>;
  readonly renames: readonly CollectionRename[];
  /** Restores that the console noted meanwhile. What they made belongs to nobody. */
  readonly restores: ReadonlySet<string>;
}

/** `after`: the set holds everything up to this moment. Throws `unsupported` if the beginning of a transaction is missing. */
export async function surveyOplog(entries: AsyncIterable<OplogEntry>, after: ClusterTime): Promise<OplogSurvey> {
  const committed = new Set<string>();
  /** Operations of transactions that have not ended yet. */
  const open = new Map<string, number>();
  const databases = new Set<string>();
  const restores = new Set<string>();
  const renames: CollectionRename[] = [];
  let operations = 0;
  let accountChanges = 0;
  for await (const entry of entries) {
    const command = entry.op === 'c' ? oplogCommandName(entry) : '';
    const inner = command === 'applyOps' ? operationsInApplyOps(entry) : [];
    for (const operation of inner.length > 0 ? inner : [entry]) {
      const { namespace } = operation;
      if (operation.op === 'c' && oplogCommandName(operation) === 'renameCollection') renames.push(renameOf(operation));
      databases.add(databaseOfNamespace(namespace));
      if (isAccountNamespace(namespace) && compareClusterTimes(entry.at, after) > 0) accountChanges += 1;
    }
    if (entry.namespace === `${MARSAD_DATABASE}.${RESTORES_COLLECTION}`)
      restores.add(bsonStringField(parseBsonFields(entry.o2 ?? entry.o), '_id'));
    operations += Math.max(inner.length, 1);
    const part = partOfTransaction(entry);
    if (part === null) continue;
    const seen = (open.get(part.id) ?? 0) + inner.length;
    if (part.isOpen) {
      open.set(part.id, seen);
      continue;
    }
    const isCommit = command === 'commitTransaction' || part.count > 0;
    if (isCommit && compareClusterTimes(entry.at, after) > 0) {
      const isWhole = command === 'commitTransaction' ? open.has(part.id) : seen === part.count;
      if (!isWhole) throw beginsEarlier();
      committed.add(part.id);
    }
    open.delete(part.id);
  }
  return { committed, operations, accountChanges, databases, renames, restores };
}

function renameOf({ o }: OplogOperation): CollectionRename {
  const fields = parseBsonFields(o);
  const named = (field: string): string => namespaceOf(parseUserNamespace(bsonStringField(fields, field)));
  return { from: named('renameCollection'), to: named('to') };
}

/** All names that must be followed to get these collections, with the earlier ones. */
export function namespacesAcrossRenames(
  wanted: readonly string[],
  renames: readonly CollectionRename[],
): ReadonlySet<string> {
  const names = new Set(wanted);
  for (let before = 0; before < names.size;) {
    before = names.size;
    for (const { from, to } of renames) if (names.has(to)) names.add(from);
  }
  return names;
}

/** Works for commands, too: `shop.$cmd`. */
export function databaseOfNamespace(namespace: string): string {
  return parseNamespace(namespace).database;
}

function beginsEarlier(): AppError {
  return appError('unsupported', 'backup.transaction-committed-after-set-began');
}
