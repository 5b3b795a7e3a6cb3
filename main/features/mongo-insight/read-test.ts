// Which member answers an application, by its read preference: asked as a driver asks. And what the set can still do with one member fewer.

import { formatAddress, parseAddress } from '../../../shared/address.ts';
import type {
  ReadPreferenceTest,
  ReadPreferenceResult,
  MemberFailureImpact,
} from '../../../shared/contract/mongo/insight.ts';
import { mongoFigure, type MongoMember } from '../../../shared/model/mongo.ts';
import type { Session } from '../../fleet/session.ts';
import { toMongoError } from '../../servers/mongo/errors.ts';
import { errorPart, errorWording } from '../../kit/app-error.ts';
import { DEFAULT_MONGO_PORT, type MongoAccess, type MongoReading } from '../../servers/mongo/mongo-access.ts';
import { requireMongoWithState } from '../ask-members.ts';

const WAYS = ['primary', 'primaryPreferred', 'secondary', 'secondaryPreferred', 'nearest'] as const;
const ASKS = 12;
const ANSWER_MS = 4_000;

export async function testReadPreferences(
  session: Session,
  atMs: number,
  signal: AbortSignal,
): Promise<ReadPreferenceTest> {
  const { mongo } = await requireMongoWithState(session);
  const reading = await mongo.read();
  const ways = await Promise.all(WAYS.map((way) => tryWay(mongo, reading, way, signal)));
  return {
    atMs,
    ways,
    without: reading.summary.mode === 'replica-set' ? simulateEachMemberLoss(Object.values(reading.members)) : [],
  };
}

async function tryWay(
  mongo: MongoAccess,
  reading: MongoReading,
  way: ReadPreferenceResult['way'],
  signal: AbortSignal,
): Promise<ReadPreferenceResult> {
  const admin = mongo.client().db('admin');
  const tookMs: number[] = [];
  const answers = new Map<string, number>();
  const { members, summary } = reading;
  // The driver would wait for one until its time is over.
  if (
    way === 'secondary' &&
    summary.mode === 'replica-set' &&
    Object.values(members).every(({ state }) => state !== 'SECONDARY')
  )
    return { way, servers: [], medianMs: null, lagMs: null, why: errorPart('mongo.no-member-answers', { role: way }) };
  try {
    for (let turn = 0; turn < ASKS; turn += 1) {
      signal.throwIfAborted();
      const beganMs = performance.now();
      const { me } = await admin.command({ hello: 1 }, { readPreference: way, maxTimeMS: ANSWER_MS });
      tookMs.push(performance.now() - beganMs);
      const server = String(me ?? mongo.client().options.hosts[0]);
      answers.set(server, (answers.get(server) ?? 0) + 1);
    }
  } catch (error) {
    signal.throwIfAborted();
    return {
      way,
      servers: [],
      medianMs: null,
      lagMs: null,
      why: errorWording(toMongoError(error, reading.summary.name)),
    };
  }
  const servers = [...answers].toSorted(([, a], [, b]) => b - a).map(([server]) => server);
  const lags = servers.map((server) => lagOf(reading, server));
  return {
    way,
    servers,
    medianMs: tookMs.toSorted((a, b) => a - b)[ASKS / 2]!,
    lagMs: lags.some((lag) => lag === null) ? null : Math.max(0, ...(lags as number[])),
    why: null,
  };
}

/** Null: not known. */
function lagOf({ members, figures, summary }: MongoReading, server: string): number | null {
  const name = formatAddress(parseAddress(server, DEFAULT_MONGO_PORT));
  const member = Object.values(members).find((each) => formatAddress(each) === name);
  if (member === undefined) return null;
  return member.key === summary.primary ? 0 : mongoFigure(figures[member.key], 'lagMs');
}

const SERVING: readonly string[] = ['PRIMARY', 'SECONDARY', 'ARBITER'];

/** By the votes that are up now. Where somebody may not read who votes, nothing is said. */
export function simulateEachMemberLoss(members: readonly MongoMember[]): readonly MemberFailureImpact[] {
  if (members.some(({ votes }) => votes === null)) return [];
  const voters = members.filter(({ votes }) => votes! > 0);
  const majority = Math.floor(voters.length / 2) + 1;
  // `w: majority` never asks for more than the voters that have data (manual, "Write Concern").
  const needed = Math.min(majority, voters.filter(({ arbiter }) => !arbiter).length);
  return members.map((gone) => {
    const left = voters.filter((member) => member !== gone && SERVING.includes(member.state));
    return {
      server: formatAddress(gone),
      isPrimary: gone.state === 'PRIMARY',
      keepsPrimary: left.length >= majority && left.some(({ arbiter, priority }) => !arbiter && (priority ?? 1) > 0),
      keepsMajorityWrites:
        left.length >= majority &&
        left.filter(({ arbiter, delaySeconds }) => !arbiter && !(delaySeconds > 0)).length >= needed,
    };
  });
}
