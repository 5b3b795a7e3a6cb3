// The contract: a capability exists when it is here. Types are inferred from these entries, never restated.

import type { z } from 'zod';
import { appContract, manualContract } from './app.ts';
import { approvalsContract } from './approvals.ts';
import { backupKeysContract } from './backup-keys.ts';
import { auditContract } from './audit.ts';
import { backupsContract, continuousContract } from './backups.ts';
import { timelineContract } from './timeline.ts';
import { cacheAdviceContract } from './redis/cache-advice.ts';
import { cdnContract, vitalsContract } from './web/edge.ts';
import { examContract } from './school/exam.ts';
import { classroomContract } from './school/classroom.ts';
import { exercisesContract } from './school/exercises.ts';
import { courseContract } from './school/course.ts';
import { exposedSecretsContract } from './exposed-secrets.ts';
import { fleetContract } from './fleet.ts';
import { imagesContract } from './web/images.ts';
import { incidentsContract } from './incidents.ts';
import { mongoDataContract } from './mongo/data.ts';
import { mongoInsightContract } from './mongo/insight.ts';
import { mongoUsersContract } from './mongo/users.ts';
import { alertsContract, notificationsContract } from './notifications.ts';
import { loadContract } from './school/load.ts';
import { metricsContract } from './metrics.ts';
import { monitoringContract, recorderContract, reportsContract, serverLogsContract } from './recorder.ts';
import { redisInsightContract } from './redis/insight.ts';
import { redisExportContract } from './redis/export.ts';
import { redisSearchContract } from './redis/search.ts';
import { redisWatchContract } from './redis/watch.ts';
import { redisSettingsContract } from './redis/settings.ts';
import { provisioningContract } from './readiness/provisioning.ts';
import { rehearsalsContract } from './runs/rehearsals.ts';
import { roadmapContract } from './readiness/roadmap.ts';
import { runbookFilesContract } from './runs/runbook-files.ts';
import { leasesContract, runsContract, workersContract } from './runs.ts';
import { roadContract } from './readiness/road.ts';
import { scorecardContract } from './readiness/scorecard.ts';
import { schedulesContract } from './schedules.ts';
import { securityContract } from './readiness/security.ts';
import { teamContract } from './team.ts';
import { shopContract } from './school/shop.ts';
import { classLabContract } from './school/class-lab.ts';
import { applicationsContract } from './applications.ts';
import { compareContract } from './compare.ts';
import { masksContract } from './between/masks.ts';
import { moveContract } from './move.ts';

export const contract = {
  ...alertsContract,
  ...appContract,
  ...approvalsContract,
  ...backupKeysContract,
  ...auditContract,
  ...backupsContract,
  ...teamContract,
  ...moveContract,
  ...timelineContract,
  ...cacheAdviceContract,
  ...applicationsContract,
  ...compareContract,
  ...masksContract,
  ...cdnContract,
  ...vitalsContract,
  ...classLabContract,
  ...classroomContract,
  ...continuousContract,
  ...examContract,
  ...exercisesContract,
  ...courseContract,
  ...exposedSecretsContract,
  ...fleetContract,
  ...imagesContract,
  ...incidentsContract,
  ...leasesContract,
  ...manualContract,
  ...loadContract,
  ...mongoDataContract,
  ...mongoInsightContract,
  ...mongoUsersContract,
  ...metricsContract,
  ...recorderContract,
  ...redisInsightContract,
  ...redisExportContract,
  ...redisSearchContract,
  ...redisWatchContract,
  ...redisSettingsContract,
  ...provisioningContract,
  ...rehearsalsContract,
  ...notificationsContract,
  ...roadmapContract,
  ...runbookFilesContract,
  ...runsContract,
  ...workersContract,
  ...schedulesContract,
  ...roadContract,
  ...scorecardContract,
  ...serverLogsContract,
  ...securityContract,
  ...shopContract,
  ...reportsContract,
  ...monitoringContract,
};

export type Contract = typeof contract;
export type RpcCallName = { [K in keyof Contract]: Contract[K]['type'] extends 'call' ? K : never }[keyof Contract];
export type StreamName = { [K in keyof Contract]: Contract[K]['type'] extends 'stream' ? K : never }[keyof Contract];

/** What a client may send: fields with a default may be left out. */
export type RpcRequestOf<K extends keyof Contract> = z.input<Contract[K]['input']>;
export type RpcOutputOf<K extends RpcCallName> = Contract[K] extends { readonly output?: infer Output }
  ? Exclude<Output, undefined>
  : never;
export type StreamStateOf<K extends StreamName> = Contract[K] extends { readonly state?: infer State }
  ? Exclude<State, undefined>
  : never;
