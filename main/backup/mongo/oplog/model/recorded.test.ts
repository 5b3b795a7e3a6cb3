// The decoder, the transactions, the catalogue and the tally, on what each supported version really logged. The server's own lists and counts
// after each scene are the judge.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Timestamp, type Document } from 'mongodb';
import { readRecording, RECORDED_VERSIONS, type RecordedScene } from '../../../../../test/fixtures/oplog/recordings.ts';
import { encodeDocument } from '../../../../servers/mongo/values/documents.ts';
import { comparableIndexes, diffCollectionMetadata } from '../../../../servers/mongo/collections/metadata.ts';
import { namespaceOf } from '../../../../servers/mongo/collections/names.ts';
import { collectionsCreatedAfter } from '../new-names.ts';
import { surveyOplog } from '../survey.ts';
import { applyCatalogueEdits, asAppliedByVersion, catalogueEdits, type CollectionDefinition } from './catalogue.ts';
import {
  decodeOplogEntry,
  findUnreplayableOperation,
  holdsOnlyInserts,
  type OplogOperation,
} from '../../../../servers/mongo/oplog/decode.ts';
import { OplogEntry } from '../../../../servers/mongo/oplog/oplog-entry.ts';
import { originOf, TransactionAssembler, transactionPartOf } from '../../../../servers/mongo/oplog/transactions.ts';

const entriesOf = ({ entries }: RecordedScene): OplogEntry[] => entries.map((bytes) => new OplogEntry(bytes));
const isOfUser = (namespace: string): boolean => !/^(admin|config)\.|\.system\.views$/.test(namespace);

async function* streamOf(items) {
  yield* items;
}

function committed(entries: readonly OplogEntry[], after = '0.0'): readonly OplogOperation[] {
  const transactions = new TransactionAssembler(after, (entry) => decodeOplogEntry(entry));
  return entries
    .flatMap((entry) => transactions.take(entry))
    .filter(({ namespace }) => !/^(admin|config)\./.test(namespace));
}

function catalogueAfter(entries: readonly OplogEntry[], version: string): ReadonlyMap<string, CollectionDefinition> {
  const collections = new Map<string, CollectionDefinition>();
  for (const operation of committed(entries)) {
    assert.notEqual(operation.kind, 'unknown');
    if (operation.kind === 'write') assert.ok(collections.has(operation.namespace), operation.namespace);
    else if (operation.kind !== 'unknown')
      applyCatalogueEdits(collections, catalogueEdits(collections, asAppliedByVersion(operation, version)));
  }
  return collections;
}

for (const version of RECORDED_VERSIONS)
  describe(`MongoDB ${version}`, () => {
    const recording = readRecording(version);
    for (const [name, scene] of Object.entries(recording))
      test(`${name}: collections, options, indexes and counts are the server's`, async () => {
        const entries = entriesOf(scene);
        const [catalogue, names] = [catalogueAfter(entries, version), scene.collections.map(namespaceOf).sort()];
        assert.deepEqual([...catalogue.keys()].sort(), names);
        assert.deepEqual(
          [...(await collectionsCreatedAfter(streamOf([entries]), '0.0')).keys()].filter(isOfUser).sort(),
          names,
        );
        for (const listed of scene.collections) {
          const model = catalogue.get(namespaceOf(listed))!;
          assert.equal(model.type, listed.type);
          // The oplog has the indexes of a time series as they are on its buckets.
          const indexes = listed.type === 'timeseries' ? listed.indexes : model.indexes;
          assert.deepEqual(
            model.indexes.map((spec) => spec['name']).sort(),
            listed.indexes
              .filter(({ clustered }) => !clustered)
              .map((spec) => spec['name'])
              .sort(),
          );
          assert.equal(comparableIndexes(indexes), comparableIndexes(listed.indexes));
          assert.deepEqual(diffCollectionMetadata({ ...model, indexes }, listed), [], namespaceOf(listed));
        }

        const { counts } = await surveyOplog(streamOf([entries]), '0.0');
        const isUncountable = version === '6.0' && name === 'applied';
        const stored = scene.collections.filter(({ type }) => type !== 'view');
        assert.deepEqual(
          new Map([...counts].filter(([namespace]) => isOfUser(namespace))),
          new Map(stored.map((each) => [namespaceOf(each), isUncountable ? null : each.documents])),
        );
      });

    test('a write tells its session, statement and grouping', () => {
      const origins = (scene: RecordedScene, op: string) =>
        entriesOf(scene).flatMap((entry) =>
          decodeOplogEntry(entry)
            .filter((each) => each.kind === 'write' && each.op === op && each.namespace.endsWith('.a'))
            .map(({ raw }) => ({ ...originOf(entry), stmtId: raw.stmtId })),
        );
      const insertMany = origins(recording.writes, 'i').slice(0, 30);
      assert.deepEqual(
        insertMany.map(({ stmtId }) => stmtId),
        [...insertMany.keys()],
      );
      assert.equal(new Set(insertMany.map(({ session, txnNumber }) => `${session} ${txnNumber}`)).size, 1);
      assert.equal(insertMany[0]!.grouping, version < '8' ? 'single' : 'batch');
      assert.ok(insertMany[0]!.wallMs > Date.UTC(2020));
      const [findAndModify, ...deleteMany] = origins(recording.writes, 'd');
      assert.ok(findAndModify!.session !== null && findAndModify!.grouping === 'single');
      assert.deepEqual(
        deleteMany.map(({ session, grouping }) => [session, grouping]),
        Array.from({ length: 15 }, () => [null, version === '6.0' ? 'single' : 'batch']),
      );
      assert.ok(
        origins(recording.transactions, 'i')
          .slice(1)
          .every(({ grouping }) => grouping === 'transaction'),
      );
    });

    test('an entry that only inserts into one collection is known without decoding', () => {
      for (const entry of Object.values(recording).flatMap(entriesOf)) {
        const operations = decodeOplogEntry(entry);
        const namespace = operations[0]?.raw.namespace ?? 'none.none';
        const isOfInserts = operations.every(({ raw }) => raw.op === 'i' && raw.namespace === namespace);
        const isAsSent = operations.some((each) => each.isAsSent);
        const expected = operations.length > 0 && isOfInserts && !isAsSent && transactionPartOf(entry) === null;
        assert.equal(holdsOnlyInserts(entry, namespace), expected, entry.at);
        assert.equal(holdsOnlyInserts(entry, namespace.slice(0, -1)), false);
      }
    });

    test('a transaction takes effect whole and at its commit, and is refused without its beginning', () => {
      for (const [scene, sizes] of [
        [recording.transactions, [8]],
        [recording.prepared, [1, 3]],
      ] as const) {
        const entries = entriesOf(scene);
        const ends = entries.filter((entry) => transactionPartOf(entry)?.state === 'committed');
        assert.equal(ends.length, sizes.length);
        for (const [nth, end] of ends.entries()) {
          const at = entries.indexOf(end);
          const upToEnd = entries.slice(0, at + 1);
          assert.equal(committed(upToEnd, entries[at - 1]!.at).length, sizes[nth]);
          const first = entries.find((entry) => transactionPartOf(entry)?.id === transactionPartOf(end)!.id);
          assert.throws(() => committed(upToEnd.filter((entry) => entry !== first)), /transaction began before/);
        }
      }
    });

    test('a prepared transaction that the backup may hold already leaves its collection uncounted', async () => {
      const entries = entriesOf(recording.prepared);
      const { visibleAt } = entries.map(transactionPartOf).findLast((part) => part?.state === 'committed')!;
      const { counts } = await surveyOplog(
        streamOf([entries]),
        visibleAt,
        new Map([
          ['prepared.a', 5],
          ['prepared.meanwhile', 1],
        ]),
      );
      assert.deepEqual([counts.get('prepared.a'), counts.get('prepared.meanwhile')], [null, 3]);
    });
  });

test('what the decoder does not know is named, also inside applyOps', () => {
  const nameOf = (entry: Document): string | undefined => {
    const found = findUnreplayableOperation(
      new OplogEntry(encodeDocument({ ts: new Timestamp({ t: 1, i: 1 }), ...entry })),
    );
    return found && `${found.name} ${found.namespace}`;
  };
  const command = { op: 'c', ns: 'shop.$cmd', o: { emptycapped: 'log' } };
  assert.equal(nameOf(command), 'emptycapped shop.log');
  assert.equal(nameOf({ op: 'c', ns: 'admin.$cmd', o: { applyOps: [command] } }), 'emptycapped shop.log');
  assert.equal(nameOf({ ...command, o: { later: 1 } }), 'later shop.$cmd');
  assert.equal(nameOf({ ...command, o: { createIndexes: 'log', spec: {} } }), 'createIndexes shop.log');
  assert.equal(nameOf({ op: 'x', ns: 'shop.orders', o: {} }), 'op:x shop.orders');
  assert.equal(
    nameOf({ op: 'u', ns: 'shop.system.views', o: { $v: 2, diff: {} }, o2: { _id: 'shop.v' } }),
    'op:u shop.v',
  );
  assert.equal(nameOf({ ...command, ns: 'config.$cmd' }), undefined);
  assert.equal(nameOf({ ...command, o: { dbCheck: 'log' } }), undefined);
});
