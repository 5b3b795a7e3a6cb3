// Every job against every hazard of its database.

import type { TestServers } from '../../fixtures/servers.ts';
import type { Hazard, Job, Site, Topology } from './cell.ts';
import { MONGO_HAZARDS } from './mongo-hazards.ts';
import { MONGO_JOBS } from './mongo-jobs.ts';
import { openMongoSite } from './mongo-site.ts';
import { REDIS_HAZARDS } from './redis-hazards.ts';
import { REDIS_JOBS } from './redis-jobs.ts';
import { openRedisSite } from './redis-site.ts';
import { openStoreSite, STORE_HAZARDS, STORE_JOBS } from './retention.ts';

export interface Table {
  readonly name: string;
  readonly jobs: Readonly<Record<string, Job>>;
  readonly hazards: Readonly<Record<string, Hazard>>;
  open(servers: TestServers, topology: Topology): Promise<Site>;
}

export const TABLES: readonly Table[] = [
  { name: 'redis', jobs: REDIS_JOBS, hazards: REDIS_HAZARDS, open: openRedisSite },
  { name: 'mongo', jobs: MONGO_JOBS, hazards: MONGO_HAZARDS, open: openMongoSite },
  { name: 'store', jobs: STORE_JOBS, hazards: STORE_HAZARDS, open: openStoreSite },
];

/** Why a job does not meet a hazard. */
function reasonToSpare(job: Job, name: string, hazard: Hazard): string | undefined {
  return job.spared[name] ?? (job.work[hazard.side] ? undefined : 'it has no source');
}

export const CELLS = TABLES.flatMap((table) =>
  Object.entries(table.jobs).flatMap(([row, job]) =>
    Object.entries(table.hazards).flatMap(([column, hazard]) =>
      reasonToSpare(job, column, hazard) ? [] : { name: `${row}/${column}`, row, column, table, job, hazard },
    ),
  ),
);
