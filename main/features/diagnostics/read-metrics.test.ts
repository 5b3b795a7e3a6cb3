import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { BSON } from 'mongodb';
import { readFtdcMetadata, readFtdcMetrics } from './read-metrics.ts';

const words = (...numbers: number[]): Buffer => Buffer.from(Uint32Array.from(numbers).buffer);

test('a shard of MongoDB 8.0, which keeps all below `common`, is read like any other member', () => {
  const first = { start: new Date(5), common: { serverStatus: { uptimeMillis: 7 } } };
  const readings = Buffer.concat([BSON.serialize(first), words(2, 0)]);
  const file = Buffer.concat([
    BSON.serialize({ type: 0, doc: { common: { getCmdLineOpts: {} } } }),
    BSON.serialize({ type: 1, data: Buffer.concat([words(readings.length), deflateSync(readings)]) }),
  ]);
  assert.deepEqual(BSON.deserialize(readFtdcMetadata(file)!), { getCmdLineOpts: {} });
  const [read] = readFtdcMetrics(file, () => true);
  assert.deepEqual([...read!.columns.keys()], ['start', 'serverStatus.uptimeMillis']);
});
