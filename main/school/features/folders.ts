// Where a console keeps what it knows of classes.

import { join } from 'node:path';
import type { SchoolEngine } from './school-engine.ts';

export function schoolFoldersOf({ host }: SchoolEngine) {
  const school = join(host.paths.data, 'school');
  return {
    classes: join(school, 'classes'),
    seat: join(school, 'seat.json'),
    /** The exam's register, which has the marks of the practical. */
    marks: join(school, 'certificates.json'),
  };
}
