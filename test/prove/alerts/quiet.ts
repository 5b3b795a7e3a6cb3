// A healthy lab under load tells nobody anything, though Marsad fails over both databases, moves slots and takes a backup in it.

import { join } from 'node:path';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import { startLab } from '../../../main/lab/lab.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { setNodeTimeout } from '../crash/node-timeout.ts';
import type { ProofResult } from '../proof.ts';
import { listen } from './told.ts';

const MINUTE_MS = 60_000;

/** `minutes` of a normal day. */
export async function prove(minutes: number): Promise<ProofResult> {
  const lifetime = new Lifetime('quiet');
  try {
    const { folder } = await serversIn(lifetime);
    const ports = await freePorts(9);
    const lab = await startLab({
      paths: { cache: join(folder, 'cache') },
      folder: join(folder, 'lab'),
      redisPorts: ports.slice(0, 6),
      mongoPorts: ports.slice(6),
      load: 'on',
    });
    lifetime.add(() => lab.stop());
    const { redis, mongo } = lab.profile;
    await setNodeTimeout(redis!.seeds);
    const console = await startConsole({
      lifetime,
      folder: join(folder, 'console'),
      redisSeeds: redis!.seeds,
      mongo: { seeds: mongo!.seeds, ...(mongo!.replicaSet !== undefined && { name: mongo!.replicaSet }) },
      face: 'browser',
    });
    const told = listen(console);
    lifetime.add(told.stop);
    let fleet: FleetState | undefined;
    lifetime.add(
      console.app.watch('fleet.watch', { profileId: console.profileId }, { onState: (state) => (fleet = state) }),
    );
    const [beganMs, lastsMs] = [Date.now(), minutes * MINUTE_MS];
    const until = (atMs: number) => new Promise((resolve) => setTimeout(resolve, Math.max(0, atMs - Date.now())));
    const runs = [await runRunbook(console, 'backup.take', { what: 'all' })]; // without one, people are told that there is none
    await until(beganMs + lastsMs / 2);
    const replica = await waitFor(() =>
      Object.values(fleet?.redisNodes ?? {}).find(
        ({ role, replicationLink }) => role === 'replica' && replicationLink === 'up',
      ),
    );
    runs.push(await runRunbook(console, 'redis.failover', { replica: replica.id }));
    const other = Object.values(fleet!.redisNodes).find(
      ({ id, ranges }) => ranges.length > 0 && id !== replica.id && id !== replica.primary,
    )!;
    const { from: first } = other.ranges[0]!;
    runs.push(await runRunbook(console, 'redis.move-slots', { slots: `${first}-${first + 999}`, to: replica.id }));
    runs.push(await runRunbook(console, 'mongo.failover'));
    runs.push(await runRunbook(console, 'backup.take', { what: 'all' }));
    await until(beganMs + lastsMs);
    const heard = told.all();
    return {
      rows: [
        ['minutes', 'runs', 'messages'],
        [String(minutes), runs.map(({ run }) => `${run.runbookId} ${run.status}`).join(', '), String(heard.length)],
        ...heard.map(({ title }) => [title.en]),
      ],
      closing: `${minutes} minutes of a healthy lab, ${heard.length} messages.`,
      holds: heard.length === 0 && runs.every(({ run }) => run.status === 'done'),
    };
  } finally {
    await lifetime.dispose();
  }
}
