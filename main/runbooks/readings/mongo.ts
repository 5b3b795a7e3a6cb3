// Readings of MongoDB: the set as a whole, its primary, its worst member, or one member by its address.

import type { Document } from 'mongodb';
import { mongoFiguresByName, type MongoMember } from '../../../shared/model/mongo.ts';
import { MONGO_READINGS, MONGO_RATIO_READINGS } from '../../../shared/readings/mongo.ts';
import type { MongoReading } from '../../servers/mongo/mongo-access.ts';
import { runMemberCommand, mongoNowMs } from '../../steps/mongo-command.ts';
import { findMember, toMemberName } from '../../servers/mongo/member-name.ts';
import { mongoReading } from '../../steps/shared-reading.ts';
import type { RunbookContext } from '../engine/runbook.ts';
import {
  askDataMembers,
  formatRunningOperation,
  requireMongoPrimary,
  readProfilerEntries,
  profilerStates,
  runningOperations,
  type RunningOperation,
} from '../../steps/mongo-operations.ts';
import { figureCheckReadings } from './checks.ts';
import {
  labelledDetailLine,
  truncateDetailLines,
  lineCountReading,
  type ReadingDefinition,
  type ReadingValue,
  readingWords,
  withUnreadServers,
} from './reading.ts';

const LONG_MS = 1000;
const SLOW_MS = 100;
const SLOW_WINDOW_MS = 15 * 60_000;
const SAMPLE_MS = 1000;
const TIMEOUT_MS = 5000;

const NOT_TOLD: ReadingValue = { value: null, why: readingWords('notTold') };

function membersOf(reading: MongoReading, of: string | null): readonly MongoMember[] {
  if (of !== null) return [findMember(reading, of)];
  return Object.values(reading.members);
}

async function figuresOf(context: RunbookContext, of: string | null) {
  const reading = await mongoReading(context);
  return membersOf(reading, of).map((server) => ({
    server,
    name: toMemberName(server).label,
    isArbiter: server.arbiter,
    figures: mongoFiguresByName(reading.figures[server.key]),
  }));
}

async function serverStatus(context: RunbookContext): Promise<Document> {
  return runMemberCommand(
    context,
    await requireMongoPrimary(context),
    { serverStatus: 1 },
    { signal: context.signal, timeoutMs: TIMEOUT_MS },
  );
}

/** The server tells its own processor time where it runs on Linux. */
async function cpuShare(context: RunbookContext): Promise<ReadingValue> {
  const usedUs = ({ extra_info: info }: Document): number =>
    Number(info?.['user_time_us']) + Number(info?.['system_time_us']);
  const before = usedUs(await serverStatus(context));
  const beganMs = performance.now();
  await context.clock.sleep(SAMPLE_MS, context.signal);
  const after = usedUs(await serverStatus(context));
  const tookMs = performance.now() - beganMs;
  const options = { signal: context.signal, timeoutMs: TIMEOUT_MS };
  const host = await runMemberCommand(context, await requireMongoPrimary(context), { hostInfo: 1 }, options);
  const cores = Number(host['system']?.['numCores']);
  const share = (after - before) / 1000 / tookMs / cores;
  return Number.isFinite(share) ? { value: Math.min(1, Math.max(0, share)) } : NOT_TOLD;
}

async function slowQueries(context: RunbookContext): Promise<ReadingValue> {
  const window = { sinceMs: (await mongoNowMs(context)) - SLOW_WINDOW_MS, minMs: SLOW_MS };
  const { answers, unread } = await askDataMembers(context, async (member) => {
    const on = (await profilerStates(context, member)).flatMap(({ database, level }) => (level > 0 ? database : []));
    return { member, isOn: on.length > 0, entries: await readProfilerEntries(context, member, on, window) };
  });
  if (answers.some(({ isOn }) => isOn)) {
    const entries = answers.flatMap((each) => each.entries).toSorted((a, b) => b.tookMs - a.tookMs);
    const names = answers.flatMap(({ member, isOn }) => (isOn ? [] : member.label)).join(', ');
    const lines = truncateDetailLines(entries.map(({ line }) => line));
    const off = names === '' ? [] : [readingWords('profilerOffOn', { names })];
    return withUnreadServers({ value: entries.length, lines: [...off, ...lines] }, unread);
  }
  return operationsReading(context, SLOW_MS, (running) => ({
    value: running.length,
    lines: [readingWords('profilerOff'), ...truncateDetailLines(running.map(formatRunningOperation))],
  }));
}

async function operationsReading(
  context: RunbookContext,
  minMs: number,
  summarise: (operations: readonly RunningOperation[]) => ReadingValue,
): Promise<ReadingValue> {
  const { answers, unread } = await askDataMembers(context, (member) => runningOperations(context, minMs, member));
  const operations = answers.flat().toSorted((a, b) => b.runningMs - a.runningMs);
  return withUnreadServers(summarise(operations), unread);
}

export const mongoReadings: readonly ReadingDefinition[] = [
  ...figureCheckReadings(MONGO_READINGS, figuresOf),
  ...figureCheckReadings(MONGO_RATIO_READINGS, figuresOf),
  {
    name: 'mongo.primary',
    as: 'text',
    of: 'none',
    read: async (context) => {
      const reading = await mongoReading(context);
      const key = reading.summary.primary;
      return { value: key === null ? 'none' : toMemberName(findMember(reading, key)).label };
    },
  },
  {
    name: 'mongo.member.state',
    as: 'text',
    of: 'needed',
    read: async (context, of) => {
      const member = membersOf(await mongoReading(context), of)[0];
      return { value: member === undefined ? null : member.presence === 'live' ? member.state : 'DOWN' };
    },
  },
  {
    name: 'mongo.members.down',
    as: 'number',
    of: 'none',
    read: async (context) => {
      const down = membersOf(await mongoReading(context), null).filter((member) => member.presence !== 'live');
      return lineCountReading(
        down.map((member) => labelledDetailLine(toMemberName(member).label, member.trouble ?? member.state)),
      );
    },
  },
  {
    name: 'mongo.votes.lacking',
    as: 'number',
    of: 'needed',
    read: async (context, of) => {
      const reading = await mongoReading(context);
      const [{ voters, votersUp }, { votes, state }] = [reading.summary, membersOf(reading, of)[0]!];
      if (voters === null || votersUp === null) return NOT_TOLD;
      return { value: Math.max(0, Math.floor(voters / 2) + 1 - votersUp + (state === 'DOWN' ? 0 : (votes ?? 1))) };
    },
  },
  {
    name: 'mongo.oplog.window',
    as: 'ms',
    of: 'none',
    read: async (context) => {
      const { oplogWindowMs, oplogFull, shortestOplog } = (await mongoReading(context)).summary;
      if (shortestOplog) return { value: shortestOplog.windowMs };
      if (oplogFull === false)
        return {
          value: Number.MAX_SAFE_INTEGER,
          lines: [readingWords('oplogNotFull')],
        };
      return { value: oplogWindowMs };
    },
  },
  {
    name: 'mongo.cpu.share',
    as: 'percent',
    of: 'none',
    read: cpuShare,
  },
  {
    name: 'mongo.queue',
    as: 'number',
    of: 'none',
    read: async (context) => {
      const total: unknown = (await serverStatus(context))['globalLock']?.['currentQueue']?.['total'];
      return typeof total === 'number' ? { value: total } : NOT_TOLD;
    },
  },
  {
    name: 'mongo.slow-queries',
    as: 'number',
    of: 'none',
    read: slowQueries,
  },
  {
    name: 'mongo.long-operations',
    as: 'number',
    of: 'none',
    read: (context) =>
      operationsReading(context, LONG_MS, (running) => lineCountReading(running.map(formatRunningOperation))),
  },
  {
    name: 'mongo.longest-operation',
    as: 'ms',
    of: 'none',
    read: (context) =>
      operationsReading(context, LONG_MS, ([longest]) =>
        longest ? { value: longest.runningMs, lines: [formatRunningOperation(longest)] } : { value: 0 },
      ),
  },
  {
    name: 'mongo.profiler',
    as: 'text',
    of: 'none',
    read: async (context) => {
      const states = await profilerStates(context);
      const level = Math.max(0, ...states.map((state) => state.level));
      const lines = states.map(({ database, level: one, slowMs }) => `${database}  level ${one}, ${slowMs} ms`);
      return { value: ['off', 'slow', 'all'][level] ?? 'off', lines: truncateDetailLines(lines) };
    },
  },
];
