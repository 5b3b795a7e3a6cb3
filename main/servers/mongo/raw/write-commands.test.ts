import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BSON, MongoServerError, type Document, type MongoClient } from 'mongodb';
import { isElectionError, isPerItemMongoError } from '../transient-errors.ts';
import { batchDocumentCount } from '../wire/bulk-connection.ts';
import { sendApplyOps, sendWrites } from './write-commands.ts';

const to = { database: 'shop', name: 'orders' };
const documentOf = (fields: Document): Buffer => Buffer.from(BSON.serialize(fields));
const one = documentOf({ _id: 1 });

/** `reply` gets the number of statements, and how many commands came before. */
function serverThat(reply: (statements: number, nth: number) => Document) {
  const sent: { readonly statements: number; readonly command: Document }[] = [];
  const run = async (command: Document): Promise<Document> => {
    const statements = batchDocumentCount(command['documents'] ?? command['updates'] ?? []);
    return reply(statements, sent.push({ statements, command }) - 1);
  };
  return { sent, client: { db: () => ({ command: run }) } as unknown as MongoClient };
}

test('every command asks for a majority, and keeps within both limits of the server', async () => {
  const large = documentOf({ text: 'x'.repeat(15 * 1024 * 1024) });
  for (const [document, count, most] of [
    [one, 250_000, 100_000],
    [large, 5, 2],
  ] as const) {
    const { client, sent } = serverThat((n) => ({ n }));
    const reply = await sendWrites(client, to, 'insert', [Buffer.alloc(document.length * count, document)]);
    assert.equal(reply.count, count);
    assert.ok(sent.every(({ statements, command }) => statements <= most && command['writeConcern'].w === 'majority'));
  }
});

test('a refusal names its statement among all, is not sent again, and ends an ordered write', async () => {
  const all = [Buffer.alloc(one.length * 200_000, one)];
  const refusing = (nth: number) =>
    serverThat((n, at) => (at === nth ? { n: n - 1, writeErrors: [{ index: 7, code: 11_000 }] } : { n }));
  const unordered = refusing(1);
  const { refused } = await sendWrites(unordered.client, to, 'insert', all);
  assert.deepEqual([refused.map(({ index }) => index), unordered.sent.length], [[100_007], 2]);
  const ordered = refusing(0);
  await sendWrites(ordered.client, to, 'update', all, { isOrdered: true });
  assert.equal(ordered.sent.length, 1);
});

test('an election or a full disk among the write errors is no refusal of a document', async () => {
  for (const [code, isElection] of [
    [11_602, true],
    [14_031, false],
  ] as const) {
    const { client } = serverThat(() => ({ n: 0, writeErrors: [{ index: 0, code }] }));
    await assert.rejects(
      sendWrites(client, to, 'insert', [one]),
      (error) => !isPerItemMongoError(error) && isElectionError(error) === isElection,
    );
  }
});

test('an insert fails if the reply does not account for every document', async () => {
  await assert.rejects(sendWrites(serverThat(() => ({ n: 1 })).client, to, 'insert', [one, one]));
});

test('the entries before a refused one do not count while no majority has them', async () => {
  const { client } = serverThat(() => {
    throw new MongoServerError({ code: 218, results: [true, false], writeConcernError: { code: 189 } });
  });
  await assert.rejects(sendApplyOps(client, []), isElectionError);
});
