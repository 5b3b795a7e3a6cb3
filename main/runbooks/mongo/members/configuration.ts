// The configuration of a replica set, changed one step at a time. It is read anew before every change, because servers make versions of
// their own, and a change is only over when a majority has it.

import type { Document } from 'mongodb';
import { AppError } from '../../../../shared/errors.ts';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { toMongoError } from '../../../servers/mongo/errors.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import type { RunbookContext, StepContext, VerifyStep } from '../../engine/runbook.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

/** A member as the servers store it. Fields that are not named here are kept as they are. */
export interface ConfiguredMember extends Document {
  readonly _id: number;
  readonly host: string;
  readonly priority?: number;
  readonly votes?: number;
  readonly hidden?: boolean;
  readonly arbiterOnly?: boolean;
}

export interface ReplicaSetConfiguration extends Document {
  /** This is the name of the set. */
  readonly _id: string;
  readonly version: number;
  readonly members: readonly ConfiguredMember[];
}

/** Makes the next configuration out of the present one. Null: it is as wanted. */
export type ReplicaSetChange = (now: ReplicaSetConfiguration) => ReplicaSetConfiguration | null;

/** Asks the primary. */
export async function readReplicaSetConfiguration(context: RunbookContext): Promise<ReplicaSetConfiguration> {
  return (await ask(context, { replSetGetConfig: 1 }))['config'] as ReplicaSetConfiguration;
}

export async function isReconfigApplied(context: RunbookContext, change: ReplicaSetChange): Promise<boolean> {
  return change(await readReplicaSetConfiguration(context)) === null;
}

/**
 * False: no majority has acknowledged anything since the present primary was elected, so it refuses every change that is not forced. `status`:
 * its replSetGetStatus. Right after an election this lasts for a moment only.
 */
export function hasCommitInCurrentTerm({ term, optimes }: Document): boolean {
  return Number((optimes as Document | undefined)?.['lastCommittedOpTime']?.t ?? term) >= Number(term);
}

const GIVE_UP_MS = 120_000;
const PAUSE_MS = 500;
/** A change first waits until a majority has the present configuration, for ever if nobody says otherwise. */
const WAIT_MS = 20_000;

/** https://github.com/mongodb/mongo/blob/master/src/mongo/base/error_codes.yml */
const INCOMPATIBLE = 103;
const NODE_NOT_FOUND = 74;
/** Took too long (which does not say that nothing changed), another change under way, the last one not on a majority yet. */
const PASSING: ReadonlySet<unknown> = new Set([50, 109, 308]);

/** Repeats the change until the servers have it, through elections. Throws what they say against it. */
export async function reconfigureReplicaSet(context: StepContext, change: ReplicaSetChange): Promise<void> {
  const deadlineMs = context.clock.now() + GIVE_UP_MS;
  for (;;) {
    const now = await readReplicaSetConfiguration(context).catch((error: unknown) =>
      passing(error, deadlineMs, context),
    );
    if (now !== null) {
      const wanted = change(now);
      if (wanted === null) return;
      const next = grantVotesBeforePriority(now, wanted);
      try {
        await ask(context, { replSetReconfig: { ...next, version: now.version + 1 }, maxTimeMS: WAIT_MS });
        if (next === wanted) return;
      } catch (error) {
        await requireOtherVersion(context, error, now.version);
        passing(error, deadlineMs, context);
      }
    }
    await context.clock.sleep(PAUSE_MS, context.signal);
  }
}

/**
 * A member that gets its vote and may lead at once could win with the vote of an arbiter while it lacks what a majority has acknowledged. So it
 * may lead only after a second change: before that one, the server waits until a majority has everything.
 */
export function grantVotesBeforePriority(
  now: ReplicaSetConfiguration,
  wanted: ReplicaSetConfiguration,
): ReplicaSetConfiguration {
  const voters = new Set(now.members.filter(({ votes = 1 }) => votes > 0).map(({ _id }) => _id));
  const isEarly = ({ _id, votes = 1, priority = 1 }: ConfiguredMember): boolean =>
    votes > 0 && priority > 0 && !voters.has(_id);
  if (!wanted.members.some(isEarly)) return wanted;
  return { ...wanted, members: wanted.members.map((each) => (isEarly(each) ? { ...each, priority: 0 } : each)) };
}

/** Null where it is worth another try. */
function passing(error: unknown, deadlineMs: number, context: StepContext): null {
  if (!(error instanceof AppError) || context.clock.now() > deadlineMs) throw error;
  const code = error.details?.['serverCode'];
  if (!error.retryable && !PASSING.has(code) && code !== INCOMPATIBLE) throw error;
  context.note(text('configuration.waits', { reason: error.message }));
  return null;
}

/** The same code says that the configuration is refused, and that somebody else was faster. */
async function requireOtherVersion(context: StepContext, error: unknown, version: number): Promise<void> {
  if (!(error instanceof AppError) || error.details?.['serverCode'] !== INCOMPATIBLE) return;
  if ((await readReplicaSetConfiguration(context)).version === version) throw error;
}

async function ask(context: RunbookContext, command: Document): Promise<Document> {
  try {
    return await mongoOf(context).client().db('admin').command(command);
  } catch (error) {
    const { code, message } = error as { readonly code?: unknown; readonly message: string };
    const isRefused = 'replSetReconfig' in command && (code === INCOMPATIBLE || code === NODE_NOT_FOUND);
    if (!isRefused) throw toMongoError(error, context.profile.mongo?.replicaSet ?? 'MongoDB');
    const details = { serverCode: code };
    throw appError('bad_request', 'mongo.configuration-refused', { reason: message }, { details, retryable: false });
  }
}

export function withMemberConfig(
  now: ReplicaSetConfiguration,
  id: number,
  member: ConfiguredMember,
): ReplicaSetConfiguration {
  return { ...now, members: now.members.map((each) => (each._id === id ? member : each)) };
}

/** Before MongoDB 5 a delay had another name. */
export function secondaryDelaySeconds(member: ConfiguredMember): number {
  return Number(member['secondaryDelaySecs'] ?? member['slaveDelay'] ?? 0);
}

/** Only a configuration that a majority has survives the loss of the primary. */
export const verifyConfigCommittedStep: VerifyStep = {
  kind: 'verify',
  id: 'majority-has-it',
  title: text('verify.configuration'),
  timeoutMs: 60_000,
  pollMs: 250,
  async read(context) {
    // MongoDB 4.4 and newer tell; older ones refuse the question.
    const reply = await ask(context, { replSetGetConfig: 1, commitmentStatus: true }).catch((error: unknown) => {
      if (error instanceof AppError && error.code === 'bad_request') return {};
      throw error;
    });
    const ok = (reply as Document)['commitmentStatus'] !== false;
    return { ok, text: text(ok ? 'configuration.kept' : 'configuration.spreads') };
  },
};
