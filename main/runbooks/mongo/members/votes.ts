// What a configuration means for the set: how many members may fail before it has no primary, and before writes wait. Arbiters vote, but
// hold no data, so they help the first and not the second.

import type { MongoReading } from '../../../servers/mongo/mongo-access.ts';
import { mongoFigure, memberFailoverBlocker } from '../../../../shared/model/mongo.ts';
import { majorityWriteRequirement, type WriteConcernRequirement } from '../../../../shared/readings/write-concern.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { mongoOf, mongoReading } from '../../../steps/shared-reading.ts';
import type { CheckStep } from '../../engine/runbook.ts';
import type { Reading } from '../../../steps/step.ts';
import { check } from '../../../steps/make-steps.ts';
import { majorityOf } from '../../parts.ts';
import {
  hasCommitInCurrentTerm,
  readReplicaSetConfiguration,
  withMemberConfig,
  type ReplicaSetChange,
  type ConfiguredMember,
} from './configuration.ts';
import { toWriteConcernMember } from './write-concern.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export interface ReplicaSetQuorum {
  readonly voters: number;
  /** So many have to be up for a primary. */
  readonly needed: number;
  /** Voting members with data, and how many of them acknowledge a write with `w: majority`. */
  readonly writers: number;
  readonly writersNeeded: number;
}

/** The server takes no more. */
export const MAX_VOTING_MEMBERS = 7;

export function replicaSetQuorum(members: readonly ConfiguredMember[]): ReplicaSetQuorum {
  const voting = members.filter(({ votes = 1 }) => votes > 0);
  const writes = majorityWriteRequirement(members.map((member) => toWriteConcernMember(member, true)));
  const needed = majorityOf(voting.length);
  return { voters: voting.length, needed, writers: writes.configured, writersNeeded: writes.needed };
}

/** For plans: `3 voting members; 2 keep a primary, 2 with data keep majority writes going`. */
export function describeQuorum(members: readonly ConfiguredMember[]): Text {
  return text('votes.are', { ...replicaSetQuorum(members) });
}

/** For one that came without a vote. Where as many vote as may, it stays so: its copy is worth having all the same. */
export function grantMemberVote({
  address,
  priority,
}: {
  readonly address: string;
  readonly priority: number;
}): ReplicaSetChange {
  return (now) => {
    const member = now.members.find(({ host }) => host === address);
    if (member === undefined) throw appError('conflict', 'mongo.member-changed-meanwhile', { label: address });
    if (member.votes === 1 && member.priority === priority) return null;
    if (member.votes === 0 && replicaSetQuorum(now.members).voters >= MAX_VOTING_MEMBERS) return null;
    return withMemberConfig(now, member._id, { ...member, votes: 1, priority });
  };
}

type IsUp = (id: number) => boolean;

/**
 * Why this configuration would harm the set, or null. `isUp`: by the id of the member. `now`: majority writes may stand still already; then a
 * change is no harm, and may be the way out.
 */
export function unsafeReconfigReason(
  members: readonly ConfiguredMember[],
  isUp: IsUp,
  now: readonly ConfiguredMember[] = [],
): Text | null {
  const { voters, needed } = replicaSetQuorum(members);
  if (voters > MAX_VOTING_MEMBERS) return text('votes.tooMany', { voters, most: MAX_VOTING_MEMBERS });
  if (!members.some(({ priority = 1, arbiterOnly }) => priority > 0 && arbiterOnly !== true))
    return text('votes.nobody');
  const up = members.filter(({ _id, votes = 1 }) => votes > 0 && isUp(_id));
  if (up.length < needed) return text('votes.few', { up: up.length, needed });
  const [before, after] = [now, members].map((some) =>
    majorityWriteRequirement(some.map((member) => toWriteConcernMember(member, isUp(member._id)))),
  ) as [WriteConcernRequirement, WriteConcernRequirement];
  const isWorse = after.needed - after.available > Math.max(0, before.needed - before.available);
  return isWorse ? text('votes.fewWriters', { up: after.available, needed: after.needed }) : null;
}

/** One vote more costs nothing and would not let one member more fail: so an even number is worth a word. */
export function evenVoterCountWarning(members: readonly ConfiguredMember[]): readonly Text[] {
  const { voters } = replicaSetQuorum(members);
  return voters % 2 === 0 && voters > 0 ? [text('warning.even', { voters })] : [];
}

/** For a plan after which this member can no longer be elected. */
export function lastElectableWarning({ members, figures, summary }: MongoReading, key: string): readonly Text[] {
  const standbys = Object.values(members).filter(
    (each) =>
      each.key !== summary.primary && memberFailoverBlocker(each, mongoFigure(figures[each.key], 'lagMs')) === null,
  );
  return standbys.length === 1 && standbys[0]!.key === key ? [text('warning.lastStandby')] : [];
}

export const reconfigQuorumCheck = (change: ReplicaSetChange): CheckStep =>
  check('votes', async (context): Promise<Reading> => {
    const [now, reading] = await Promise.all([readReplicaSetConfiguration(context), mongoReading(context)]);
    const { members } = change(now) ?? now;
    const fault = unsafeReconfigReason(members, (id) => isUpIn(reading, id), now.members);
    if (fault !== null) return { ok: false, text: fault };
    const isTaken = hasCommitInCurrentTerm(
      await mongoOf(context).client().db('admin').command({ replSetGetStatus: 1 }),
    );
    return { ok: isTaken, text: isTaken ? describeQuorum(members) : text('votes.refused') };
  });

/** As the set hears from it, and not only this console. */
function isUpIn({ members }: MongoReading, id: number): boolean {
  const member = Object.values(members).find(({ memberId }) => memberId === id);
  return member !== undefined && ['PRIMARY', 'SECONDARY', 'ARBITER'].includes(member.state);
}
