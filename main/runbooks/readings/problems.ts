// What the console itself finds wrong now, by the same rules as its screens, from one fresh reading.

import { machineNowMs } from '../../../shared/clock.ts';
import { inBothLanguages } from '../../../shared/text.ts';
import { sortProblemsByCause } from '../../../shared/texts/problem-order.ts';
import { type Problem, isDataLoss, type TrafficReport } from '../../../shared/model/health.ts';
import { readNewestBackupHeartbeat, readOplogBackupStatus } from '../../backup/status.ts';
import { hintsIn, probeServers } from '../../fleet/diagnosis/probe.ts';
import { toRunError } from '../engine/step-context.ts';
import { initialFleetState, applyPollToFleetState, withFleetProblems } from '../../fleet/state.ts';
import { appsReading } from './app-servers.ts';
import { redisReading, mongoReading } from '../../steps/shared-reading.ts';
import type { RunbookContext } from '../engine/runbook.ts';
import { truncateDetailLines, readingWords, type ReadingDefinition, type ReadingValue } from './reading.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { isError } from '../../../shared/errors/kinds.ts';

async function findNow(
  context: RunbookContext,
): Promise<{ readonly problems: readonly Problem[]; readonly isUnread: boolean }> {
  const { profile, clock } = context;
  const outcome = async <T>(ask: (() => Promise<T>) | null) => {
    if (ask === null) return { kind: 'same' } as const;
    try {
      return { kind: 'read', reading: await ask() } as const;
    } catch (error) {
      return { kind: 'failed', error: toRunError(error, () => undefined) } as const;
    }
  };
  const startedMs = machineNowMs(clock);
  const hasStore = profile.stores.length > 0;
  const [redis, mongo, backups, oplog, apps, heartbeat] = await Promise.all([
    outcome(
      context.redis === null
        ? null
        : () => redisReading(context).catch(despiteSplit(context.redis!)).then(measured(context.redis!, context)),
    ),
    outcome(
      context.mongo === null
        ? null
        : () => mongoReading(context).catch(despiteSplit(context.mongo!)).then(measured(context.mongo!, context)),
    ),
    outcome(hasStore ? () => context.backups.read() : null),
    outcome(hasStore && context.mongo !== null ? () => readOplogBackupStatus(context.backups, profile.id) : null),
    outcome(profile.apps === undefined ? null : async () => ({ servers: await appsReading(context) })),
    outcome(hasStore ? () => readNewestBackupHeartbeat(context.backups, profile.id, context.clock) : null),
  ]);
  const polled = applyPollToFleetState(initialFleetState(profile, true, 1000), {
    startedMs,
    endedMs: machineNowMs(clock),
    intervalMs: 1000,
    redis,
    mongo,
    backups,
    apps,
    collections: { kind: 'same' },
    backupRunning: false,
  });
  if (heartbeat.kind === 'read' && heartbeat.reading) await context.recollection?.readLosses(true);
  context.recollection?.notice({ redis, mongo }, { ...polled, clock: { ...polled.clock, atMs: startedMs } });
  const state = context.recollection?.addTo(polled) ?? polled;
  const known = {
    backups: backups.kind === 'read' ? backups.reading : null,
    oplog: oplog.kind === 'read' ? oplog.reading : null,
    heartbeat: heartbeat.kind === 'read' ? heartbeat.reading : null,
    hasStore: context.profile.stores.length > 0,
    proofDays: context.proofDays,
    rules: context.alertRules?.() ?? [],
  };
  const look = await probeServers(context, withFleetProblems(state, known), hintsIn({ redis, mongo }));
  const found = withFleetProblems(state, known, look).problems;
  return { problems: sortProblemsByCause(found), isUnread: redis.kind === 'failed' || mongo.kind === 'failed' };
}

/** For `catch`: other steps refuse to read a split, which is a problem to name here. */
function despiteSplit<Reading>(access: { read(options: { readonly allowsSplit: true }): Promise<Reading> }) {
  return (error: unknown): Promise<Reading> =>
    isError(error, 'connect.split') ? access.read({ allowsSplit: true }) : Promise.reject(error);
}

const MAX_MEASURING_POLLS = 5;

/** For `then`: a process that has just started needs a few polls to judge suspicious counters. */
function measured<Reading extends { readonly summary: TrafficReport }>(
  access: { read(options: { readonly allowsSplit: true }): Promise<Reading> },
  { clock, signal }: RunbookContext,
): (first: Reading) => Promise<Reading> {
  return async (first) => {
    let reading = first;
    for (let polls = 0; reading.summary.isMeasuring && polls < MAX_MEASURING_POLLS; polls += 1) {
      await clock.sleep(1000, signal);
      reading = await access.read({ allowsSplit: true });
    }
    return reading;
  };
}

function reported(problems: readonly Problem[]): ReadingValue {
  const lines = problems.map(({ health, title, cure = [] }) =>
    inBothLanguages((language) => {
      const step = cure[0];
      const advice = step
        ? `. ${translateEngineText(step.text, language)}${step.runbook ? ` (${step.runbook.id})` : ''}`
        : '';
      return readingWords(health, { problem: translateEngineText(title, language) + advice })[language];
    }),
  );
  // Most flushes and drops are meant, so they are listed, and fail no check. A lost cursor is also over, so no step can clear it.
  return {
    value: problems.filter((problem) => !isDataLoss(problem) && problem.kind !== 'mongo.cursors-lost').length,
    lines: truncateDetailLines(lines),
  };
}

export const problemReadings: readonly ReadingDefinition[] = [
  {
    name: 'problems.count',
    as: 'number',
    of: 'none',
    read: async (context) => reported((await findNow(context)).problems),
  },
  {
    name: 'problems.critical',
    as: 'number',
    of: 'none',
    async read(context) {
      const { problems, isUnread } = await findNow(context);
      const critical = problems.filter(({ health }) => health === 'critical');
      // Servers that cannot be read may have any problem.
      return critical.length === 0 && isUnread ? { ...reported(problems), value: null } : reported(critical);
    },
  },
];
