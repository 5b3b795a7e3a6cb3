// The folder of the class lab. `running` is a lab's folder like the demo's, with its lock and mark, and goes with the supervisor. `snapshots` stays.

import { join, resolve } from 'node:path';
import type { HostPaths } from '../../kit/host.ts';

/** `MARSAD_CLASS_LAB_DIR`, else `class-lab` in the console's cache folder. */
export function classLabFolder(paths: Pick<HostPaths, 'cache'>): string {
  return resolve(process.env['MARSAD_CLASS_LAB_DIR'] || join(paths.cache, 'class-lab'));
}

export const runningLabFolder = (folder: string): string => join(folder, 'running');
