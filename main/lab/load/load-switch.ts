// Starts and stops the lab's shop. A lab without load never loads the shop or its libraries.

import type { LabServers } from '../lab-servers.ts';
import type { SampleDataSize } from '../sample/sample-shape.ts';
import type { StopLoad } from './load.ts';

export interface LabLoadSwitch {
  /** Resolves when it is so. */
  set(wanted: 'on' | 'off'): Promise<void>;
}

export function createLabLoadSwitch(servers: LabServers, size: SampleDataSize): LabLoadSwitch {
  let started: Promise<StopLoad> | null = null;
  return {
    async set(wanted) {
      if (wanted === 'on') {
        started ??= import('./load.ts').then(({ startLabLoad }) => startLabLoad(servers, size));
        return void (await started);
      }
      const stopping = started?.then((stop) => stop());
      started = null;
      await stopping;
    },
  };
}
