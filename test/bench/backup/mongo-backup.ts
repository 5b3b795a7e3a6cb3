// A MongoDB backup and restore beside mongodump and mongorestore, in turn on the same set. Ours also hash every file and every
// document, and the restore compares before it puts anything in place. Without the tools, ours alone is shown.

import { spawnSync } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Collection, Document, MongoClient } from 'mongodb';
import type { LabProgramName } from '../../../main/lab/programs/program-sources.ts';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import type { MongoSetHandle } from '../../../main/lab/servers/mongo-set.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { findRclone } from '../../fixtures/test-servers.ts';
import { type BenchRow, turns } from '../bench.ts';
import { measureInTurn, memoryRow, openEngine, runTool, speedRow } from '../measured.ts';

const RUNS = turns(5);
const SCALE = Number(process.env['MARSAD_BENCH_SCALE'] ?? '1');
const SHAPES = {
  'one large collection': { collections: 1, documents: 400_000, gzipBar: 2 },
  'eight collections': { collections: 8, documents: 50_000, gzipBar: 1.5 },
} as const;
const PLAIN_BAR = 0.9;
const RESTORE_BAR = 1.2;
const ONE_LINER = 'mongodump --archive --oplog | zstd -3 -T0 | tee | sha256sum';
const ONE_LINER_BAR = 1.2;
const hasZstd = spawnSync('zstd', ['--version']).status === 0;

interface Shape {
  readonly collections: number;
  readonly documents: number;
  readonly gzipBar: number;
}

export async function* bench(): AsyncGenerator<BenchRow> {
  for (const [shape, size] of Object.entries(SHAPES)) yield* benchShape(shape, size);
}

async function* benchShape(shape: string, { collections, documents, gzipBar }: Shape): AsyncGenerator<BenchRow> {
  const lifetime = new Lifetime('mongo-backup');
  try {
    const servers = await serversIn(lifetime);
    const set = await servers.mongoSet({ members: [{}] });
    const client = await set.connect();
    lifetime.add(() => client.close());
    await fillOrders(client, collections, Math.round((documents * SCALE) / 2_000) * 2_000);
    const bytes = Number((await client.db('bench').stats())['dataSize']);
    const engine = await openEngine(lifetime, {
      folder: join(servers.folder, 'console'),
      mongo: { seeds: set.seeds, name: set.name },
    });
    const mongodump = await toolPath('mongodump');
    const mongorestore = await toolPath('mongorestore');
    const dumpInto =
      (tool: string, folder: string, ...words: string[]) =>
      async () => {
        await rm(folder, { recursive: true, force: true });
        return runTool(tool, ['--quiet', ...words, '--uri', set.uri, '--out', folder]);
      };
    const dump = join(servers.folder, 'dump');
    let newest = '';
    const taking = await measureInTurn(RUNS, {
      async ours() {
        const taken = await engine.run('backup.take', { what: 'mongo' });
        newest = taken.outputs['set']!;
        return taken;
      },
      unread: () => engine.run('backup.take', { what: 'mongo', verify: 'false' }),
      ...(mongodump !== null && {
        gzip: dumpInto(mongodump, dump, '--gzip'),
        plain: dumpInto(mongodump, join(servers.folder, 'plain')),
        ...(hasZstd && {
          oneLiner: () => runTool('sh', ['-c', oneLiner(mongodump, set.uri, join(servers.folder, 'line'))]),
        }),
      }),
    });
    const take = taking.ours!;
    const backup = `MongoDB backup, ${shape}`;
    yield* [
      speedRow({ name: backup, tool: 'mongodump --gzip', bytes, ours: take, peer: taking.gzip, least: gzipBar }),
      ...(hasZstd
        ? [
            speedRow({ name: backup, tool: ONE_LINER, bytes, ours: take, peer: taking.oneLiner, least: ONE_LINER_BAR }),
            // The pipeline does not read back what it wrote. This row compares the same work.
            speedRow({
              name: `${backup}, not read back`,
              tool: ONE_LINER,
              bytes,
              ours: taking.unread!,
              peer: taking.oneLiner,
              least: ONE_LINER_BAR,
            }),
          ]
        : []),
      speedRow({ name: backup, tool: 'mongodump', bytes, ours: take, peer: taking.plain, least: PLAIN_BAR }),
    ];
    const intoBucket = await measureBucket(servers, set, mongodump);
    if (intoBucket !== null)
      yield speedRow({
        name: `${backup}, into a bucket`,
        tool: 'the same pipeline, into rclone rcat',
        bytes,
        ours: intoBucket.ours!,
        peer: intoBucket.rclone,
        least: ONE_LINER_BAR,
      });
    const restoring = await measureInTurn(RUNS, {
      ours: () => engine.run('backup.restore', { set: newest, what: 'mongo', mode: 'in-place', keepOld: 'false' }),
      ...(mongorestore !== null &&
        mongodump !== null && {
          peer: () => runTool(mongorestore, ['--quiet', '--gzip', '--drop', '--uri', set.uri, dump]),
        }),
    });
    const restore = restoring.ours!;
    yield* [
      speedRow({
        name: `MongoDB restore, compared, ${shape}`,
        tool: 'mongorestore --drop',
        bytes,
        ours: restore,
        peer: restoring.peer,
        least: RESTORE_BAR,
      }),
      memoryRow(`MongoDB backup and restore, most memory, ${shape}`, [
        ...take,
        ...restore,
        ...(intoBucket?.ours ?? []),
      ]),
    ];
  } finally {
    await lifetime.dispose();
  }
}

/** The best that people write by hand for the same work. */
function oneLiner(mongodump: string, uri: string, file: string): string {
  return `${packedDump(mongodump, uri)} | tee '${file}.zst' | sha256sum > '${file}.sha256'`;
}

function packedDump(mongodump: string, uri: string): string {
  return `'${mongodump}' --quiet --archive --oplog --uri '${uri}' | zstd -q -3 -T0`;
}

/** Null where this machine has no S3 server. */
async function measureBucket(servers: TestServers, set: MongoSetHandle, mongodump: string | null) {
  const s3 = await s3Server(servers);
  if ('unavailable' in s3) return null;
  const { target, keys } = s3;
  const engine = await openEngine(servers.lifetime, {
    folder: join(servers.folder, 'bucket-console'),
    mongo: { seeds: set.seeds, name: set.name },
    profile: { stores: [target] },
    secrets: { stores: { [target.id]: { accessKeyId: keys.accessKeyId, secretAccessKey: keys.secretAccessKey } } },
  });
  const rclone = await findRclone();
  const remote = `:s3,provider=Other,endpoint="${target.endpoint}",access_key_id=${keys.accessKeyId},secret_access_key=${keys.secretAccessKey}`;
  // rclone refuses a custom authority that is set for the AWS SDK when it speaks plain HTTP.
  const upload = `env -u AWS_CA_BUNDLE '${rclone}' --config '' rcat '${remote}:${target.bucket}/line.zst'`;
  const hash = `sha256sum > '${join(servers.folder, 'line.sha256')}'`;
  return measureInTurn(RUNS, {
    ours: () => engine.run('backup.take', { what: 'mongo' }),
    ...(mongodump !== null &&
      rclone !== null &&
      hasZstd && {
        rclone: () =>
          runTool('bash', ['-o', 'pipefail', '-c', `${packedDump(mongodump, set.uri)} | tee >(${hash}) | ${upload}`]),
      }),
  });
}

export async function toolPath(name: LabProgramName): Promise<string | null> {
  try {
    return (await findProgram(name)).path;
  } catch {
    return null; // not on this machine, and its source cannot be reached: the row says so
  }
}

export async function fillOrders(client: MongoClient, collections: number, documents: number): Promise<void> {
  for (let collection = 0; collection < collections; collection += 1) {
    const target = client.db('bench').collection<{ _id: number }>(`orders_${collection}`);
    await insertOrders(target, 0, documents);
    await target.createIndex({ status: 1, at: -1 });
    await target.createIndex({ customer: 1 });
  }
}

export async function insertOrders(target: Collection<{ _id: number }>, from: number, to: number): Promise<void> {
  for (let first = from; first < to; first += 2_000) {
    const batch = Array.from({ length: Math.min(2_000, to - first) }, (_, offset) => orderOf(first + offset));
    await target.insertMany(batch, { ordered: false });
  }
}

const STATUSES = ['pending', 'paid', 'shipped', 'delivered', 'cancelled', 'returned'];

export function orderOf(number: number): { _id: number } & Document {
  return {
    _id: number,
    status: STATUSES[number % STATUSES.length],
    customer: `customer-${(number * 7919) % 5000}`,
    total: ((number * 104_729) % 100_000) / 100,
    at: new Date(1_700_000_000_000 + number * 60_000),
    items: Array.from({ length: 6 }, (_item, item) => ({
      sku: `sku-${(number * 31 + item * 17) % 9000}`,
      quantity: (number + item) % 5,
      price: ((number * 13 + item) % 10_000) / 100,
    })),
    note: `order ${number} ${'lorem ipsum dolor sit amet '.repeat(1 + (number % 4))}`,
  };
}
