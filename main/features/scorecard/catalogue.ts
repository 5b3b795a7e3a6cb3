// All points, area by area.

import { points as availability } from './areas/availability.ts';
import { points as caching } from './areas/caching.ts';
import { points as data } from './areas/data.ts';
import { points as indexes } from './areas/indexes.ts';
import { points as monitoring } from './areas/monitoring.ts';
import { points as performance } from './areas/performance.ts';
import { points as scalability } from './areas/scalability.ts';
import { points as schema } from './areas/schema.ts';
import { points as security } from './areas/security.ts';
import { points as setup } from './areas/setup.ts';
import type { ScorecardPoint } from './point.ts';

export const POINTS: readonly ScorecardPoint[] = [
  ...schema,
  ...indexes,
  ...setup,
  ...security,
  ...performance,
  ...scalability,
  ...monitoring,
  ...availability,
  ...data,
  ...caching,
];
