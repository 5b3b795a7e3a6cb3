// Starts and stops the lab's shop, and takes it to the side of a move that is open. A lab without load never loads the shop or its libraries.

import { setTimeout as delay } from 'node:timers/promises';
import type { LabServers } from '../lab-servers.ts';
import type { SampleDataSize } from '../sample/sample-shape.ts';
import type { StopLoad } from './load.ts';

const LOOK_AGAIN_MS = 500;

export interface LabLoadSwitch {
  /** Resolves when it is so. */
  set(wanted: 'on' | 'off'): Promise<void>;
  /** The shop goes there once a move has fenced its servers. */
  addSide(servers: LabServers): void;
}

export function createLabLoadSwitch(
  first: LabServers,
  size: SampleDataSize,
  report: (error: unknown) => void,
): LabLoadSwitch {
  const sides = [first];
  let servers = first;
  let started: Promise<StopLoad> | null = null;
  let looking: Promise<void> | undefined;

  const start = (): Promise<StopLoad> =>
    import('./load.ts').then(({ startLabLoad }) => startLabLoad(servers, size, onFenced));

  function onFenced(): void {
    if (sides.length === 1) return;
    looking ??= goToOpenSide()
      .catch(report)
      .then(() => delay(LOOK_AGAIN_MS, undefined, { ref: false }))
      .finally(() => (looking = undefined));
  }

  async function goToOpenSide(): Promise<void> {
    const open = await (await import('./open-side.ts')).openSideOf(servers, sides);
    if (open.redis === servers.redis && open.mongo === servers.mongo) return;
    servers = open;
    started &&= started.then((stop) => stop()).then(start);
    await started;
  }

  return {
    addSide: (side) => void sides.push(side),
    async set(wanted) {
      if (wanted === 'on') return void (await (started ??= start()));
      const stopping = started?.then((stop) => stop());
      started = null;
      await stopping;
    },
  };
}
