import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BSON, MongoServerError, type Document, type MongoClient } from 'mongodb';
import { isElectionError } from '../../../../servers/mongo/transient-errors.ts';
import { applyOps } from './apply-ops.ts';
import type { BatchedOplogOperation } from './lanes.ts';

const place = { database: 'shop', name: 'orders' };
const to = { place, collection: { ...place, type: 'collection' } };
const inserts = [1, 2].map((_id) => ({ op: 'i', to, o: Buffer.from(BSON.serialize({ _id })) }));

/** The server refuses the batch, so its writes go one by one. */
function replay(isElectedAfterFirstWrite: boolean): Promise<void> {
  let electionId = 1;
  const command = async ({ hello, applyOps: entries }: Document): Promise<Document> => {
    if (hello) return { electionId };
    if (entries.length > 1) throw new MongoServerError({ code: 218 });
    if (isElectedAfterFirstWrite) electionId = 2;
    return {};
  };
  const client = { db: () => ({ command }) } as unknown as MongoClient;
  const context = { client, mayLack: () => false, refused: new Map(), skipped: new Map() };
  return applyOps(context, inserts as unknown as BatchedOplogOperation[]);
}

test('writes that went one by one do not count if another primary has confirmed the last', async () => {
  await replay(false);
  await assert.rejects(replay(true), isElectionError);
});
