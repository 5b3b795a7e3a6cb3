// MongoDB's own recordings, read from the files of a real member, against what that member answered at the time.

import assert from 'node:assert/strict';
import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { importDiagnostics } from '../../../main/features/diagnostics/import-diagnostics.ts';
import { readFtdcMetrics } from '../../../main/features/diagnostics/read-metrics.ts';
import { openHistoryFile } from '../../../main/features/recorder/history-file.ts';
import { readHistorySeries } from '../../../main/features/recorder/read-history.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

test('the files tell second by second what the member told then, and become its history', async () => {
  const folder = await servers.newFolder('member');
  const set = await servers.mongoSet({ members: [{}] });
  const [member] = set.members;
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  const admin = client.db('admin');
  const { parsed } = await admin.command({ getCmdLineOpts: 1 });
  const diagnostics = join(parsed.storage.dbPath as string, 'diagnostic.data');
  const told = new Map<number, number>();
  await waitFor(
    async () => {
      await client.db('shop').collection<{ _id: number }>('counted').insertOne({ _id: told.size });
      const { localTime, opcounters } = await admin.command({ serverStatus: 1 });
      told.set((localTime as Date).getTime(), Number(opcounters.insert));
      return told.size >= 25;
    },
    { intervalMs: 1000 },
  );
  const names = (await readdir(diagnostics)).filter((name) => name.startsWith('metrics.'));
  const files = await Promise.all(names.map((name) => readFile(join(diagnostics, name))));
  const seen = files.flatMap((file) =>
    [...readFtdcMetrics(file, (name) => /^serverStatus\.(localTime|opcounters\.insert)$/.test(name))].flatMap(
      ({ count, columns }) =>
        Array.from(
          { length: count },
          (_, step) =>
            [
              columns.get('serverStatus.localTime')![step]!,
              columns.get('serverStatus.opcounters.insert')![step]!,
            ] as const,
        ),
    ),
  );
  assert.ok(seen.length >= 10, `${seen.length} readings`);
  for (const [atMs, inserts] of seen) {
    const before = [...told].filter(([ms]) => ms <= atMs).at(-1)?.[1] ?? 0;
    const after = [...told].find(([ms]) => ms >= atMs)?.[1] ?? Number.POSITIVE_INFINITY;
    assert.ok(inserts >= before && inserts <= after, `${inserts} between ${before} and ${after}`);
  }

  const copy = join(folder, 'diagnostic.data');
  await cp(diagnostics, copy, { recursive: true });
  const about = { folder: copy, dataFolder: folder, profileId: 'test', signal: AbortSignal.timeout(30_000) };
  await assert.rejects(() => importDiagnostics({ ...about, member: undefined }), { code: 'not_found' });
  const file = openHistoryFile(join(folder, 'history', 'history.db'));
  file.name('test', `${set.name}/0`, `127.0.0.1:${member!.port}`);
  const { readings, fromMs, toMs } = await importDiagnostics({ ...about, member: undefined });
  assert.ok(readings >= 10);
  const asked = {
    profileId: 'test',
    figure: 'mongo.insertsPerSecond',
    fromMs,
    toMs: toMs + 1000,
    points: 1000,
    most: 10,
  } as const;
  const [line] = readHistorySeries(file, asked).lines;
  assert.ok(Math.max(...line!.mean.map((value) => value ?? 0)) >= 0.5);
  file.close();
});
