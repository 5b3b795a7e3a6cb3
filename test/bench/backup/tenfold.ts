// Ten times the data may take at most eleven times as long to back up and to restore, and the engine stays below its memory limit.
// `MARSAD_BENCH_SCALE=0.1` measures with a tenth of the data, and `MARSAD_BENCH_ONLY=keys` one of the three shapes.

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import type { BenchRow } from '../bench.ts';
import { memoryRow, openEngine, type Measured } from '../measured.ts';

const SCALE = Number(process.env['MARSAD_BENCH_SCALE'] ?? '1');
const ONLY = process.env['MARSAD_BENCH_ONLY'] ?? '';
const MAX_RATIO = 11;
const DOCUMENT_BYTES = 2000;
const BATCH = 2000;

interface Source {
  readonly connection: object;
  readonly restore: Readonly<Record<string, string>>;
  /** Removes the data, so that the restore has to bring all of it back. */
  empty(): Promise<unknown>;
  /** What the server holds, in the unit of the shape. */
  count(): Promise<number>;
}

const SHAPES = [
  { unit: 'documents of 2 kB', small: 500_000, start: withDocuments },
  { unit: 'collections', small: 1000, start: withCollections },
  { unit: 'keys', small: 2_000_000, start: withKeys },
];

export async function* bench(): AsyncGenerator<BenchRow> {
  for (const { unit, small, start } of SHAPES.filter((shape) => shape.unit.includes(ONLY))) {
    const count = Math.round(small * SCALE);
    const [once, tenfold] = [await measure(start, count), await measure(start, 10 * count)];
    const size = `${(10 * count).toLocaleString('en')} ${unit}`;
    for (const action of ['backup', 'restore'] as const) {
      yield {
        name: `${action} of ${size}`,
        ours: tenfold[action].ms / 1000,
        peer: { name: 'a tenth', value: once[action].ms / 1000 },
        unit: 's',
        bar: `≤ ${MAX_RATIO}×`,
        holds: tenfold[action].ms <= MAX_RATIO * once[action].ms,
        note: `one run each; processor ${tenfold[action].cpuSeconds!.toFixed(1)} s against ${once[action].cpuSeconds!.toFixed(1)} s`,
      };
      yield memoryRow(`${action} of ${size}, most memory`, [once[action], tenfold[action]]);
    }
  }
}

async function measure(
  start: (servers: TestServers, count: number) => Promise<Source>,
  count: number,
): Promise<{ readonly backup: Measured; readonly restore: Measured }> {
  const lifetime = new Lifetime('tenfold');
  try {
    const servers = await serversIn(lifetime);
    const source = await start(servers, count);
    const engine = await openEngine(lifetime, { folder: join(servers.folder, 'console'), ...source.connection });
    const backup = await engine.run('backup.take');
    await source.empty();
    const restore = await engine.run('backup.restore', { set: backup.outputs['set']!, ...source.restore });
    const restored = await source.count();
    if (restored !== count) throw new Error(`${restored} of ${count} came back`);
    console.error(`  ${count}: backup ${Math.round(backup.ms)} ms, restore ${Math.round(restore.ms)} ms`);
    return { backup, restore };
  } finally {
    await lifetime.dispose();
  }
}

async function startMongo(servers: TestServers) {
  const set = await servers.mongoSet({ members: [{}] });
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  const db = client.db('bench');
  const connection = { mongo: { seeds: set.seeds, name: set.name } };
  return { db, source: { connection, restore: { mode: 'in-place' }, empty: () => db.dropDatabase() } };
}

/** Half of each document is random, so that it compresses about as well as real data does. */
async function withDocuments(servers: TestServers, count: number): Promise<Source> {
  const { db, source } = await startMongo(servers);
  const orders = db.collection<{ _id: number }>('orders');
  const note = 'lorem ipsum '.repeat(DOCUMENT_BYTES).slice(0, DOCUMENT_BYTES / 2);
  const tokenLength = DOCUMENT_BYTES / 2;
  for (let from = 0; from < count; from += BATCH) {
    const tokens = randomBytes((BATCH * tokenLength) / 2).toString('hex');
    const batch = Array.from({ length: Math.min(BATCH, count - from) }, (_, at) => ({
      _id: from + at,
      note,
      token: tokens.slice(at * tokenLength, (at + 1) * tokenLength),
    }));
    await orders.insertMany(batch, { writeConcern: { w: 1 } });
  }
  return { ...source, count: () => orders.estimatedDocumentCount() };
}

async function withCollections(servers: TestServers, count: number): Promise<Source> {
  const { db, source } = await startMongo(servers);
  const documents = Array.from({ length: 10 }, (_, _id) => ({ _id, note: `order ${_id}` }));
  for (let number = 0; number < count; number += 1)
    await db.collection<{ _id: number }>(`tenant_${number}`).insertMany(documents, { writeConcern: { w: 1 } });
  return { ...source, count: async () => (await db.listCollections({}, { nameOnly: true }).toArray()).length };
}

async function withKeys(servers: TestServers, count: number): Promise<Source> {
  const { port } = await servers.redisNode({ settings: { 'enable-debug-command': 'local', appendonly: 'no' } });
  const client = new Redis({ host: '127.0.0.1', port });
  servers.lifetime.add(() => client.disconnect());
  await client.config('SET', 'repl-diskless-sync-delay', '0');
  await client.call('DEBUG', 'POPULATE', count, 'session', 50);
  const connection = { redisSeeds: [`127.0.0.1:${port}`] };
  return { connection, restore: {}, empty: () => client.flushall(), count: () => client.dbsize() };
}
