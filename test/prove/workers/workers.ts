// The proof of workers: a bank under transfers is backed up on a jump host while something is killed, restored there, and audited by the
// driver alone. Everything goes through the command line and a real sshd.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MongoClient } from 'mongodb';
import { Lifetime } from '../../../shared/lifetime.ts';
import { nearConsole, type NearConsole } from '../../fixtures/backup/near-console.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { startJumpHost, type JumpHost } from '../../fixtures/network/jump-host.ts';
import { startRelay, type Relay } from '../../fixtures/network/relay.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { findOpenSsh } from '../../fixtures/network/ssh-host.ts';
import { available, needProgram } from '../../fixtures/systems/needs.ts';
import { drawLimits, seededRandom, type Prove } from '../proof.ts';
import { audit, openBank } from '../size/bank.ts';
import { startOnBusyServer } from './busy-server.ts';
import { GUARDS, ON, type Run } from './guards.ts';
import { createTrials } from './trials.ts';

const BANK_BYTES = 4e6;
/** The copy takes about ten seconds. */
const TAKE = ['run', 'backup.take', 'rate=0.4', ...ON];
const FAULTS = ['console killed', 'link cut', 'worker killed'] as const;

interface Rig {
  readonly near: NearConsole;
  readonly jump: JumpHost;
  readonly link: Relay;
  readonly client: MongoClient;
}

export const prove: Prove = async (count, { seed: first = 0, only = '' } = {}) => {
  const lifetime = new Lifetime('workers');
  const { judge, result } = createTrials(only);
  try {
    const servers = await serversIn(lifetime);
    await needProgram('sshd', findOpenSsh());
    const bucket = available(await s3Server(servers));
    const [jump, set] = await Promise.all([startJumpHost(lifetime), servers.mongoSet({ members: [{}] })]);
    const link = await startRelay(lifetime, jump.ssh.port!);
    const client = await set.connect();
    lifetime.add(() => client.close());
    const about = { ssh: { ...jump.ssh, port: link.port }, mongo: { seeds: [...set.seeds], replicaSet: set.name } };
    const near = await nearConsole(servers, { jump, bucket }, about);
    for (let seed = first; seed < first + count; seed += 1) {
      drawLimits(seed);
      const fault = FAULTS[seed % FAULTS.length]!;
      await judge(`seed ${seed}: ${fault}`, () => survive({ near, jump, link, client }, fault, seededRandom(seed)));
    }
    for (const [name, guard] of Object.entries(GUARDS))
      await judge(name, () => guard({ servers, jump, bucket }).then(() => ''));
    await judge('a backup starts although the server stalls and its oplog window changes', () =>
      startOnBusyServer(servers),
    );
  } finally {
    await lifetime.dispose();
  }
  return result();
};

async function survive(rig: Rig, fault: (typeof FAULTS)[number], random: () => number): Promise<string> {
  const { near, client } = rig;
  await client.db('bank').dropDatabase();
  const bank = await openBank(client, BANK_BYTES, random);
  let taken: Run;
  let transfersBefore: number;
  try {
    transfersBefore = await client.db('bank').collection('transfers').countDocuments();
    taken = await takeThrough(rig, fault, 500 + random() * 4000);
  } finally {
    await bank.stop();
  }
  await client.db('bank').dropDatabase();
  await near.json('run', 'backup.restore', `set=${taken.result.set}`, 'mode=in-place', '--yes', ...ON);
  const { transfers, faults } = await audit(client.db('bank'), bank);
  assert.deepEqual(faults, []);
  assert.ok(transfers >= transfersBefore, 'the backup is older than its start');
  return `${transfers} transfers`;
}

async function takeThrough({ near, jump, link }: Rig, fault: (typeof FAULTS)[number], afterMs: number): Promise<Run> {
  const copying = Promise.withResolvers<(signal: NodeJS.Signals) => void>();
  const ended = near.marsad(TAKE, (said, kill) => /^running .*Copy/m.test(said) && copying.resolve(kill));
  const killConsole = await Promise.race([copying.promise, ended.then(({ stderr }) => assert.fail(stderr))]);
  await sleep(afterMs);
  if (fault === 'console killed') killConsole('SIGKILL');
  else if (fault === 'link cut') link.become('broken');
  else process.kill(await jump.newestWorker(), 'SIGKILL');
  const { code, stderr } = await ended;
  assert.notEqual(code, 0, 'the backup ended before the fault');
  if (fault !== 'console killed') assert.match(stderr, /connection to the worker .* was lost/);
  link.become('whole');
  const [{ runId, status }] = await near.json<[Run]>('runs', 'list', ...ON);
  if (fault !== 'worker killed') return near.json('runs', 'follow', runId, ...ON);
  assert.equal(status, 'interrupted');
  return near.json('runs', 'resume', runId, ...ON);
}
