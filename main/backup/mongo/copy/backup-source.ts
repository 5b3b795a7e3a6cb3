// Which member of a replica set a backup reads: the primary, or a secondary by choice, and another one when that goes away.

import type { MongoClient } from 'mongodb';
import { LAG_SEVERE_MS } from '../../../../shared/readings/reading.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import { mongoFigure, type MongoMember } from '../../../../shared/model/mongo.ts';
import type { DumpSource } from './snapshots.ts';
import { withMongoErrors } from '../../../servers/mongo/errors.ts';
import { WHILE_LATE } from '../../../servers/redis/reading/read-with-retry.ts';
import type { MongoAccess, MongoReading } from '../../../servers/mongo/mongo-access.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { joinWordings, type Wording } from '../../../../shared/text.ts';
import { retry } from '../../../../shared/errors/retry.ts';

export interface MongoBackupSource {
  readonly reading: MongoReading;
  readonly member: MongoMember;
  readonly client: MongoClient;
  /** Why it is the primary, where a secondary was preferred. */
  readonly instead: string | null;
}

export const BACKUP_READ_PREFERENCES = ['secondary-preferred', 'primary', 'secondary'] as const;

export interface BackupReadPreference {
  /** `secondary`: never the primary, however few secondaries there are. `secondary-preferred`: the primary where none will do. */
  readonly from: (typeof BACKUP_READ_PREFERENCES)[number];
  /** Of a secondary. Null: any lag, and of one that is only preferred a short one. */
  readonly mostLagSeconds: number | null;
  /** Of a secondary: every one of them, as in the set's configuration. */
  readonly tags: Readonly<Record<string, string>>;
}

/** Who is further behind would make a backup of long ago. */
const PREFERRED_LAG_SECONDS = LAG_SEVERE_MS / 1000;

/** The primary; without one, the secondary that is least behind. */
const ANY: BackupReadPreference = { from: 'primary', mostLagSeconds: null, tags: {} };

/** Throws `blocked` when no member can be read, or none is as it was asked for. */
export async function chooseMongoBackupSource(
  mongo: MongoAccess,
  choice: BackupReadPreference = ANY,
  members: Promise<MongoReading> = readMembers(mongo),
): Promise<MongoBackupSource> {
  const reading = await members;
  const [member, instead] = await chooseMember(mongo, reading, choice);
  return { reading, member, client: mongo.member(member.key), instead };
}

const readMembers = (mongo: MongoAccess): Promise<MongoReading> => retry(() => mongo.read(), WHILE_LATE);
const readings = new WeakMap<object, Promise<MongoReading>>();

/** The same from one reading for all who share the context: a plan and its checks, or one step. */
export function backupSourceOf(
  context: { readonly mongo: MongoAccess | null },
  choice?: BackupReadPreference,
): Promise<MongoBackupSource> {
  if (!readings.has(context)) readings.set(context, readMembers(context.mongo!));
  return chooseMongoBackupSource(context.mongo!, choice, readings.get(context));
}

async function chooseMember(
  mongo: MongoAccess,
  reading: MongoReading,
  choice: BackupReadPreference,
): Promise<readonly [MongoMember, string | null]> {
  if (choice.from === 'primary' || reading.summary.mode === 'standalone') return [primaryOf(reading), null];
  if (choice.from === 'secondary') return [await secondaryOf(mongo, reading, choice), null];
  try {
    const mostLagSeconds = choice.mostLagSeconds ?? PREFERRED_LAG_SECONDS;
    return [await secondaryOf(mongo, reading, { ...choice, mostLagSeconds }), null];
  } catch (error) {
    if (!(error instanceof AppError) || error.code !== 'blocked') throw error;
    return [primaryOf(reading), error.message];
  }
}

function liveMembers({ members }: MongoReading): readonly MongoMember[] {
  return Object.values(members).filter(({ presence, arbiter }) => presence === 'live' && !arbiter);
}

/** Least behind first. */
function secondaries(reading: MongoReading): readonly MongoMember[] {
  const lagOf = ({ key }: MongoMember): number => lagMs(reading, key) ?? Number.MAX_SAFE_INTEGER;
  return liveMembers(reading)
    .filter(({ state, delaySeconds }) => state === 'SECONDARY' && delaySeconds === 0)
    .sort((a, b) => lagOf(a) - lagOf(b));
}

function lagMs({ figures }: MongoReading, key: string): number | null {
  return mongoFigure(figures[key], 'lagMs');
}

function primaryOf(reading: MongoReading): MongoMember {
  const { primary, mode } = reading.summary;
  const live = liveMembers(reading);
  const member =
    live.find(({ key, state }) => key === primary || state === 'PRIMARY' || state === 'STANDALONE') ??
    (mode === 'standalone' ? live[0] : undefined) ??
    secondaries(reading)[0];
  if (member) return member;
  throw appError('blocked', 'backup.no-member-mongodb-readable-primary');
}

async function secondaryOf(
  mongo: MongoAccess,
  reading: MongoReading,
  { mostLagSeconds, tags }: BackupReadPreference,
): Promise<MongoMember> {
  const refused: Wording[] = [];
  for (const member of secondaries(reading)) {
    const lag = lagMs(reading, member.key);
    const address = formatAddress(member);
    if (mostLagSeconds !== null && (lag === null || lag > mostLagSeconds * 1000)) {
      refused.push(
        lag === null
          ? errorPart('backup.lag-unknown', { address })
          : errorPart('backup.lag-too-high', { address, lagMs: lag }),
      );
      continue;
    }
    const wanted = Object.entries(tags);
    if (wanted.length > 0) {
      const own = await withMongoErrors(address, () => tagsOf(mongo.member(member.key)));
      const wrong = wanted.find(([name, value]) => own[name] !== value);
      if (wrong) {
        refused.push(errorPart('backup.lacks-tag', { address, tag: wrong.join(':') }));
        continue;
      }
    }
    return member;
  }
  throw appError('blocked', 'backup.no-secondary-mongodb-can-read', {
    reasons: refused.length === 0 ? '' : errorPart('backup.reasons', { reasons: joinWordings(refused) }),
  });
}

async function tagsOf(client: MongoClient): Promise<Readonly<Record<string, unknown>>> {
  const { tags } = await client.db('admin').command({ hello: 1 });
  return (tags ?? {}) as Readonly<Record<string, unknown>>;
}

/** Follows the choice when the member that is read goes away. */
export function dumpSourceWithFailover(
  mongo: MongoAccess,
  first: MongoBackupSource,
  choice: BackupReadPreference,
): DumpSource {
  let { client } = first;
  return {
    client: () => client,
    primary: () => mongo.client(),
    async renew() {
      try {
        ({ client } = await chooseMongoBackupSource(mongo, choice));
      } catch (error) {
        if (!(error instanceof AppError)) throw error;
        // Nobody answers yet: the next try finds out, until it has waited long enough.
      }
    },
  };
}
