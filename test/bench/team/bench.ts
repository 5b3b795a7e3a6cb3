// Five consoles with 10,000 runs in one bucket: how soon a sixth shows them, and what an idle one costs.

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Lifetime } from '../../../shared/lifetime.ts';
import { newMachine } from '../../fixtures/backup/machines.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { httpGateway } from '../../fixtures/network/http-gateway.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { startTeam } from '../../fixtures/team.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { median, scaled, showProgress, timed, turns, type Bench } from '../bench.ts';

const CONSOLES = 5;
const IDLE_MS = 130_000;

export const bench: Bench = async function* () {
  const lifetime = new Lifetime('team');
  try {
    const servers = await serversIn(lifetime);
    const [node, s3] = await Promise.all([servers.redisNode(), s3Server(servers, { program: 'minio' })]);
    const gateway = await httpGateway(lifetime, s3.port);
    const redisSeeds = [`127.0.0.1:${node.port}`];
    const { accessKeyId, secretAccessKey } = s3.keys;
    const secrets = { stores: { offsite: { accessKeyId, secretAccessKey } } };
    const team = await startTeam(servers, { redisSeeds, secrets, profile: { stores: [s3.target] } });
    const each = scaled(10_000) / CONSOLES;
    for (let index = 0; index < CONSOLES; index += 1) {
      showProgress(`console ${index + 1} sends ${each} runs`);
      await sendRuns(await team.add(`dba${index}`), index, each);
    }
    const stores = [{ ...s3.target, endpoint: gateway.url }];
    const name = `${each * CONSOLES} runs of ${CONSOLES} consoles`;

    const machine = await newMachine(servers, {
      redis: { seeds: redisSeeds },
      stores: stores.map((store) => ({ ...store, credentials: 'environment' })),
    });
    Object.assign(machine.env, { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey });
    await machine.marsad('paths');
    const cold = await timed(() => machine.marsad('runs', 'list'));
    const listed = JSON.parse(await machine.marsad('runs', 'list', '--count', '10000', '--json')).length;
    const holds = listed === each * CONSOLES;
    yield { name: `${name}: first runs list`, ours: cold, peer: null, unit: 'ms', bar: null, note: `${listed} listed` };
    const warm: number[] = [];
    for (let turn = 0; turn < turns(5); turn += 1) warm.push(await timed(() => machine.marsad('runs', 'list')));
    yield { name: `${name}: runs list`, ours: median(warm), peer: null, unit: 'ms', bar: '≤ 2000 ms', holds };

    const first = await team.add('desk', { profile: { stores } });
    await first.sync();
    await first.close();
    let desk;
    const opened = await timed(async () => {
      desk = await team.add('desk', { folder: first.folder, profile: { stores }, face: 'browser' });
      await waitFor(() => Object.keys(desk.engine.runbooks.runs.get().state.runs).length >= 200, { intervalMs: 1 });
    });
    yield {
      name: `${name}: a console starts and has its Runs`,
      ours: opened,
      peer: null,
      unit: 'ms',
      bar: '≤ 2000 ms',
      holds,
    };

    await sleep(15_000);
    const times: number[] = [];
    gateway.rule = ({ url }) => {
      if (url.includes('history')) times.push(performance.now());
      return false;
    };
    await sleep(IDLE_MS);
    const perHour = ((times.length - 1) * 3_600_000) / (times.at(-1) - times[0]);
    yield { name: 'requests of an idle console', ours: perHour, peer: null, unit: 'an hour', bar: '≤ 300 an hour' };
  } finally {
    await lifetime.dispose();
  }
};

/** Copies of one real backup's journal, each sent in a batch of its own as a real run's is. */
async function sendRuns(console, index: number, count: number): Promise<void> {
  const { engine, profileId, folder } = console;
  const firstId = await console.start('backup.take');
  await engine.runbooks.settled(firstId);
  const runs = join(folder, 'data', 'runs');
  const journal = await readFile(join(runs, firstId, 'journal.jsonl'), 'utf8');
  for (let run = 1; run < count; run += 1) {
    const runId = `run-2026-01-01T00-00-00Z-${index}-${run}`;
    await mkdir(join(runs, runId));
    await writeFile(join(runs, runId, 'journal.jsonl'), journal.replaceAll(firstId, runId));
    engine.team.noteGrowth(profileId, runId);
    await engine.team.sendAhead(profileId);
  }
  await console.close();
}
