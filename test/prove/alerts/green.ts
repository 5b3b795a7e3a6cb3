// On the full lab, under its load and with Redis 8.8, the README's story and the most used runbooks end green and say little. The Overview
// is quiet a minute later.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { PROFILE_ID, startConsole } from '../../fixtures/console.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { runMarsad, shellWords } from '../../fixtures/processes/command-runner.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { findTestServer } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { verdictOf, type ProofResult } from '../proof.ts';

const MOST_LINES = 25;

/** `$name` is an output of an earlier run. */
const DAILY_WORK = `
backup.take
backup.verify set=newest
backup.drill set=newest
backup.restore set=newest collections=almashooq.products
backup.cut-over restored=$restored
backup.cut-back restored=$restored
backup.release restored=$restored what=all typed=$restored
redis.failover replica=$replica
mongo.failover
redis.move-slots slots=0-999 to=$primary
redis.rebalance by=slots
redis.configure setting=maxmemory-samples value=7
redis.edit-key key=banner action=create type=string value=open
redis.expire-keys pattern=banner after=1h
redis.delete-keys 'pattern=category:*'
runs.undo run=$run
mongo.create-index namespace=almashooq.products 'keys={note: 1}'
mongo.reindex namespace=almashooq.products index=sku_1
mongo.update-documents namespace=almashooq.users 'filter={}' 'update={$set: {note: 1}}'
mongo.drop-index namespace=almashooq.products index=note_1`;

export async function prove(): Promise<ProofResult> {
  const lifetime = new Lifetime('green');
  try {
    const { folder } = await serversIn(lifetime);
    const env = {
      ...environmentOf(folder, join(folder, 'lab')),
      MARSAD_PROFILE: PROFILE_ID,
      MARSAD_REDIS_SERVER: (await findTestServer('redis-8.8')).path,
    };
    const marsad = (...words: string[]) => runMarsad(words, { env });
    const json = async (...words: string[]) => JSON.parse((await marsad(...words, '--json')).stdout);
    lifetime.add(async () => void (await marsad('lab', 'stop')));
    const { servers } = await json('lab', 'start');
    const seedsOf = (kind: string): string[] =>
      servers.flatMap((each) => (each.kind === kind ? `127.0.0.1:${each.port}` : []));
    const { app, profileId } = await startConsole({
      lifetime,
      folder,
      paths: { settings: join(folder, 'config/marsad'), data: join(folder, 'data/marsad') },
      face: 'browser',
      redisSeeds: seedsOf('redis'),
      mongo: { seeds: seedsOf('mongod'), name: 'almashooq-rs' },
    });
    let fleet!: FleetState;
    lifetime.add(app.watch('fleet.watch', { profileId }, { onState: (state) => (fleet = state) }));
    const problemsNow = (): string[] =>
      Object.values(fleet.problems).flatMap(({ id, health }) => (health === 'unknown' ? [] : id));

    const rows: string[][] = [];
    const named: Record<string, string> = {};
    async function run(line: string): Promise<void> {
      const words = shellWords(line.replaceAll(/(?<==)\$(\w+)/g, (_, name) => named[name]!));
      const { code, stdout, stderr } = await marsad('run', ...words, '--yes');
      // How often a step tells its progress depends on the machine's speed, so only its first line counts.
      const lines = `${stderr}${stdout}`
        .trim()
        .split('\n')
        .filter((each, at, all) => !(each.startsWith('running') && all[at - 1]?.startsWith('running')));
      const runId = /\brun-\S+/.exec(stdout)?.[0];
      const { findings = [], result = {} } = runId ? await json('runs', 'show', runId) : {};
      Object.assign(named, result, { run: runId });
      const warnings = lines.filter((each) => each.startsWith('! ')).length;
      const isGreen = code === 0 && findings.length === 0 && lines.length <= MOST_LINES && warnings <= 3;
      rows.push([words[0]!, String(code), String(lines.length), String(warnings), isGreen ? '' : lines.join('\n')]);
    }

    await app.call('continuous.start', { onProfile: profileId });
    await app.call('continuous.set', { profileId, enabled: true });
    await waitFor(
      async () => {
        const { code, stdout, stderr } = await marsad('backups', 'continuous', 'status');
        assert.equal(code, 0, `${stderr}${stdout}`);
        return true;
      },
      { what: 'continuous backup', intervalMs: 2000 },
    );
    await delay(20_000); // the ledger learns the usual traffic
    await marsad('lab', 'accident');
    await delay(10_000);
    const marks = await waitFor(async () => {
      const found = (await marsad('backups', 'timeline')).stdout.match(/(?<=backup\.revert mark=)\S+/g);
      return found?.length === 3 && found;
    });
    await run(`backup.revert mark=${marks.join()}`);
    const seen = new Map<string, string>();
    for (let second = 0; second < 45; second += 1, await delay(1000))
      if (second > 4) for (const id of problemsNow()) seen.set(id, `${id}, until ${second} s after the revert`);

    const nodes = Object.values(fleet.redisNodes);
    const first = nodes.find(({ ranges }) => ranges[0]?.from === 0)!;
    named['replica'] = nodes.find(({ primary }) => primary === first.id)!.id;
    named['primary'] = nodes.find(({ id, ranges }) => ranges.length > 0 && id !== first.id)!.id;
    for (const line of DAILY_WORK.trim().split('\n')) await run(line);
    await delay(60_000);
    const problems = [
      ...seen.values(),
      ...problemsNow().map((id) => `${id}, at the end`),
      ...(await json('fleet')).problems.map(({ id }) => `${id}, in marsad fleet`),
    ];

    const failed = rows.filter((row) => row.at(-1) !== '').length;
    return {
      rows: [['runbook', 'exit code', 'lines', 'warnings', 'not green'], ...rows, [], ...problems.map((id) => [id])],
      closing: `${rows.length - failed} of ${rows.length} runs ended green, and the Overview had ${problems.length} problems.`,
      ...verdictOf(rows.length, failed + problems.length, []),
    };
  } finally {
    await lifetime.dispose();
  }
}
