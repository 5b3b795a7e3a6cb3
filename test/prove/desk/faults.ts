// The columns of the table: what happens to the laptop, its link, its store or a primary while a run is under way.

import assert from 'node:assert/strict';
import { readdir, rename, rm, writeFile } from 'node:fs/promises';
import { mkdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { SMALL_LIMITS_VARIABLE } from '../../../shared/limits.ts';
import { smallDisk } from '../../fixtures/faults.ts';
import { shiftedClocks } from '../../fixtures/processes/shifted-clock.ts';
import { available } from '../../fixtures/systems/needs.ts';
import type { Job, Laptop } from './laptop.ts';
import type { Site } from './sites.ts';

interface Scene {
  readonly laptop: Laptop;
  readonly job: Job;
  readonly primary: Site['all'][number];
}

export interface Fault {
  /** Before the job is prepared. */
  arrange?(laptop: Laptop, lifetime: Lifetime): Promise<void>;
  /** Resolves when the fault is over. */
  strike?(scene: Scene): Promise<void>;
  /** The run need not finish by itself, and may print a command instead. */
  readonly mayStop?: true;
  /** What the run has to say meanwhile. */
  readonly waitsFor?: RegExp;
  readonly onBoard?: RegExp;
  readonly isOfStore?: true;
  /** The application suffers from the fault itself. */
  readonly hitsClients?: true;
}

const DISK_BYTES = 200_000_000;

const untilEnd = ({ ended }: Job, atMostMs: number) =>
  Promise.race([ended, delay(atMostMs, undefined, { ref: false })]);

const drop = (ms: number, ...afterwards: readonly 'broken'[]): Fault => ({
  async strike({ laptop, job }) {
    laptop.link('silent');
    await untilEnd(job, ms);
    for (const state of [...afterwards, 'whole' as const]) laptop.link(state);
  },
});

const clockOff = (seconds: number): Fault => ({
  onBoard: new RegExp(`clock is 5 min ${seconds > 0 ? 'ahead' : 'behind'}`),
  async arrange(laptop) {
    const { LD_PRELOAD, MARSAD_TEST_CLOCK_SHIFT_SECONDS } = available(await shiftedClocks(laptop.folder)).environment(
      seconds,
    );
    Object.assign(laptop.environment, { LD_PRELOAD, MARSAD_TEST_CLOCK_SHIFT_SECONDS });
  },
});

export const FAULTS: Readonly<Record<string, Fault>> = {
  'drop 20 s': drop(20_000),
  // The VPN comes back with another address, so every connection is reset.
  'drop and reset': drop(10_000, 'broken'),
  // With the small limit the drop outlasts the run's wait, as one of more than five minutes would.
  'drop 2 min': {
    ...drop(120_000),
    waitsFor: /Waiting for \w+: no server answers/,
    arrange: async (laptop) => void (laptop.environment[SMALL_LIMITS_VARIABLE] = 'outageWaitMs'),
    mayStop: true,
  },
  sleep: {
    async strike({ job }) {
      job.child.kill('SIGSTOP');
      await delay(20_000);
      job.child.kill('SIGCONT');
    },
  },
  'Ctrl-C': { strike: async ({ job }) => void job.child.kill('SIGINT'), mayStop: true },
  'killed primary': {
    async strike({ primary }) {
      await primary.kill('SIGKILL');
      await delay(13_000);
      if (!primary.running) await primary.restart();
    },
    mayStop: true,
    hitsClients: true,
  },
  'full store': {
    arrange: async ({ store }, lifetime) => void available(await smallDisk(lifetime, dirname(store), DISK_BYTES)),
    async strike({ laptop, job }) {
      const filler = join(dirname(laptop.store), 'filler');
      job.child.kill('SIGSTOP'); // or the run would be over before the disk is full
      await Promise.allSettled([writeFile(filler, Buffer.alloc(DISK_BYTES))]);
      job.child.kill('SIGCONT');
      await untilEnd(job, 30_000);
      await rm(filler);
    },
    mayStop: true,
    isOfStore: true,
  },
  'absent store': {
    async strike({ laptop, job }) {
      const disk = dirname(laptop.store);
      renameSync(disk, `${disk}-away`);
      mkdirSync(disk); // the mount point stays
      await untilEnd(job, 30_000);
      const strays = (await readdir(disk, { recursive: true, withFileTypes: true })).filter((each) => each.isFile());
      await rm(disk, { recursive: true });
      await rename(`${disk}-away`, disk);
      assert.deepEqual(strays, [], 'files were written under the mount point');
    },
    mayStop: true,
    isOfStore: true,
  },
  'clock ahead': clockOff(300),
  'clock behind': clockOff(-300),
};
