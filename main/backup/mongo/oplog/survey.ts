// Reads the entries for the first time: which transactions are committed in time, which databases change, and how many documents there are
// in the end. With that, the second reading can apply each operation where it stands.

import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { MARSAD_DATABASE } from '../../../servers/mongo/mongo-access.ts';
import { RESTORES_COLLECTION } from '../../../servers/mongo/own-names.ts';
import { parseBsonFields, bsonStringField } from '../../../servers/mongo/raw/bson.ts';
import { isAccountNamespace, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { DocumentTally, type CountedOperation, type DocumentCounts } from './document-counts.ts';
import { decodeOplogEntry, type OplogOperation } from '../../../servers/mongo/oplog/decode.ts';
import type { OplogPages } from './entries.ts';
import { TransactionAssembler, transactionPartOf } from '../../../servers/mongo/oplog/transactions.ts';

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
  /** The names of unknown commands in `admin`, which are not replayed either. */
  readonly adminCommands: ReadonlySet<string>;
  readonly databases: ReadonlySet<string>;
  readonly renames: readonly CollectionRename[];
  /** Restores that the console noted meanwhile. What they made belongs to nobody. */
  readonly restores: ReadonlySet<string>;
  readonly counts: DocumentCounts;
}

const RESTORES = `${MARSAD_DATABASE}.${RESTORES_COLLECTION}`;

/**
 * `after`: the set holds everything up to this moment, with the numbers of documents in `start`. Throws `unsupported` if the beginning of a
 * transaction is missing.
 */
export async function surveyOplog(
  pages: OplogPages,
  after: ClusterTime,
  start: DocumentCounts = new Map(),
): Promise<OplogSurvey> {
  const transactions = new TransactionAssembler(after, (entry) => decodeOplogEntry(entry).map(withoutBytes));
  const tally = new DocumentTally(start);
  const [committed, adminCommands, restores] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const namespaces = new Set<string>();
  const renames: CollectionRename[] = [];
  let [operations, accountChanges] = [0, 0];
  for await (const page of pages)
    for (const entry of page) {
      if (entry.namespace === RESTORES) restores.add(bsonStringField(parseBsonFields(entry.o2 ?? entry.o), '_id'));
      const part = transactionPartOf(entry);
      const effective = transactions.take(entry, part);
      if (part && effective.length > 0) committed.add(part.id);
      const mayBeInBackup = part !== null && compareClusterTimes(part.visibleAt, after) <= 0;
      for (const operation of effective) {
        const { kind, namespace } = operation;
        tally.take(operation, mayBeInBackup);
        namespaces.add(namespace);
        operations += 1;
        if (kind === 'rename') renames.push({ from: namespace, to: operation.to });
        else if (!namespace.startsWith('admin.')) continue;
        else if (kind === 'unknown') adminCommands.add(operation.name);
        else if (kind === 'write' && isAccountNamespace(namespace)) accountChanges += 1;
      }
    }
  const databases = new Set([...namespaces].map((each) => parseNamespace(each).database));
  return { committed, operations, accountChanges, adminCommands, databases, renames, restores, counts: tally.counts };
}

/** The bytes would keep whole chunks of the slices in memory. */
function withoutBytes(operation: OplogOperation): CountedOperation {
  if (operation.kind !== 'write') return operation;
  const { kind, op, namespace, isAsSent } = operation;
  return { kind, op, namespace, isAsSent };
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
