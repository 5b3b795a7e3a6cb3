// The smallest forced configuration that can elect a primary. Pure.

import { majorityOf } from '../../parts.ts';
import {
  secondaryDelaySeconds,
  type ConfiguredMember,
  type ReplicaSetConfiguration,
} from '../members/configuration.ts';

export function hasCandidate(members: readonly ConfiguredMember[], ids: readonly number[]): boolean {
  return members.some(
    ({ _id, priority = 1, arbiterOnly }) => ids.includes(_id) && priority > 0 && arbiterOnly !== true,
  );
}

export function isMajority({ members }: ReplicaSetConfiguration, ids: readonly number[]): boolean {
  const voters = members.filter(({ votes = 1 }) => votes > 0);
  return voters.filter(({ _id }) => ids.includes(_id)).length >= majorityOf(voters.length);
}

/**
 * The one member that has to become electable, if none is. `serving`: the ids of the primary and the secondaries, the newest first. A delay is
 * given up last, because the member then applies the writes that it was meant to hold back.
 */
export function memberToMakeElectable(
  { members }: ReplicaSetConfiguration,
  serving: readonly number[],
): ConfiguredMember | undefined {
  if (hasCandidate(members, serving)) return undefined;
  return serving
    .flatMap((id) =>
      members.filter((member) => member._id === id && !member.arbiterOnly && member['buildIndexes'] !== false),
    )
    .toSorted((a, b) => secondaryDelaySeconds(a) - secondaryDelaySeconds(b) || (b.votes ?? 1) - (a.votes ?? 1))[0];
}

export function configurationOfSurvivors(
  now: ReplicaSetConfiguration,
  left: readonly number[],
  electableId: number | null,
): ReplicaSetConfiguration {
  const electable = (member: ConfiguredMember): ConfiguredMember => {
    const delay = 'slaveDelay' in member ? { slaveDelay: 0 } : { secondaryDelaySecs: 0 };
    return { ...member, ...delay, priority: 1, votes: 1, hidden: false };
  };
  const members = now.members.filter(({ _id }) => left.includes(_id));
  return { ...now, members: members.map((each) => (each._id === electableId ? electable(each) : each)) };
}
