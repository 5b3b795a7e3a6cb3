// What it does to the writes of applications when a member is removed, changed or stopped.

import type { Document } from 'mongodb';
import { membersWithWriteAckState, mongoFigure } from '../../../../shared/model/mongo.ts';
import {
  isWriteShortfallWorse,
  writeConcernShortfall,
  writeConcernText,
  type WriteConcernMember,
  type WriteConcernW,
  type WriteConcernModes,
} from '../../../../shared/readings/write-concern.ts';
import { textsOf, type Text, type Wording } from '../../../../shared/text.ts';
import { describeUnmetWriteConcern } from '../../../../shared/texts/say-server.ts';
import type { MemberName } from '../../../servers/mongo/member-name.ts';
import type { MongoReading } from '../../../servers/mongo/mongo-access.ts';
import { parseWriteConcernModes } from '../../../servers/mongo/reading/set-status.ts';
import { mongoReading } from '../../../steps/shared-reading.ts';
import type { CheckStep } from '../../engine/runbook.ts';
import type { Reading } from '../../../steps/step.ts';
import { check, unprovenCheck } from '../../../steps/make-steps.ts';
import {
  secondaryDelaySeconds,
  readReplicaSetConfiguration,
  type ReplicaSetChange,
  type ReplicaSetConfiguration,
  type ConfiguredMember,
} from './configuration.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

/** The members of the set before and after what is planned. */
interface Transition {
  readonly modes: WriteConcernModes;
  readonly before: readonly WriteConcernMember[];
  readonly after: readonly WriteConcernMember[];
}

/** What this write concern would lack afterwards. Null: it is no worse off. */
function harmTo(w: WriteConcernW, { modes, before, after }: Transition): Wording | null {
  const shortfall = writeConcernShortfall(w, modes, after);
  return isWriteShortfallWorse(shortfall, writeConcernShortfall(w, modes, before))
    ? describeUnmetWriteConcern(w, shortfall!)
    : null;
}

function presentMembers({ members, figures }: MongoReading) {
  return membersWithWriteAckState(Object.values(members), ({ key }) => mongoFigure(figures[key], 'lagMs'));
}

export function toWriteConcernMember(member: ConfiguredMember, isUp: boolean): WriteConcernMember {
  const { arbiterOnly: arbiter = false, votes = 1 } = member;
  return {
    arbiter,
    votes,
    tags: (member['tags'] ?? {}) as Document,
    acknowledges: isUp && secondaryDelaySeconds(member) === 0,
  };
}

function reconfiguring(reading: MongoReading, now: ReplicaSetConfiguration, next: ReplicaSetConfiguration): Transition {
  const present = presentMembers(reading);
  // A member that loses its delay catches up by itself.
  const isUp = ({ _id }: ConfiguredMember): boolean =>
    present.some(
      (each) => each.memberId === _id && (each.acknowledges || (each.delaySeconds > 0 && each.state === 'SECONDARY')),
    );
  const membersOf = ({ members }: ReplicaSetConfiguration) =>
    members.map((member) => toWriteConcernMember(member, isUp(member)));
  return { modes: parseWriteConcernModes(now), before: membersOf(now), after: membersOf(next) };
}

function stopping(reading: MongoReading, { key }: Pick<MemberName, 'key'>): Transition {
  const before = presentMembers(reading);
  const after = before.map((member) => (member.key === key ? { ...member, acknowledges: false } : member));
  return { modes: reading.summary.writeConcernModes ?? {}, before, after };
}

/** What writes that name no write concern would lack while this member is stopped. Null: nothing, or it is not known. */
export function writeConcernGapIfStopped(reading: MongoReading, member: Pick<MemberName, 'key'>): Wording | null {
  const { defaultW = null, writeConcernModes = null } = reading.summary;
  return defaultW === null || writeConcernModes === null ? null : harmTo(defaultW, stopping(reading, member));
}

export function stopsMajorityWrites(reading: MongoReading, member: Pick<MemberName, 'key'>): boolean {
  return harmTo('majority', stopping(reading, member)) !== null;
}

/** For a plan that stops these members, one at a time. */
export function memberStopWarnings(reading: MongoReading, members: readonly MemberName[]): readonly Text[] {
  return members.flatMap((member) => {
    const shortfall = writeConcernGapIfStopped(reading, member);
    if (shortfall !== null) return [text('warning.stopsWrites', { node: member.label, shortfall })];
    const others = namedConcernsHarmed(reading, stopping(reading, member));
    return others.map((other) => text('warning.stopsSomeWrites', { node: member.label, shortfall: other }));
  });
}

/** Applications may name a write concern themselves, which the server does not tell: so those that are not the default only warn. */
function namedConcernsHarmed({ summary }: MongoReading, transition: Transition): readonly Wording[] {
  const names = ['majority', ...Object.keys(transition.modes)].filter((w) => w !== summary.defaultW);
  return names.flatMap((w) => harmTo(w, transition) ?? []);
}

/** For a plan that changes the configuration. */
export function reconfigureWarnings(
  reading: MongoReading,
  now: ReplicaSetConfiguration,
  next: ReplicaSetConfiguration,
): readonly Text[] {
  const harmed = namedConcernsHarmed(reading, reconfiguring(reading, now, next));
  return harmed.map((shortfall) => text('warning.namedConcern', { shortfall }));
}

/** For a forced configuration, which goes ahead whatever the default write concern lacks. */
export function forcedReconfigWarnings(reading: MongoReading, next: ReplicaSetConfiguration): readonly Text[] {
  const { defaultW = null } = reading.summary;
  const members = next.members.map((member) => toWriteConcernMember(member, true));
  const shortfall = defaultW === null ? null : writeConcernShortfall(defaultW, parseWriteConcernModes(next), members);
  return shortfall === null
    ? []
    : [text('warning.forcedConcern', { shortfall: describeUnmetWriteConcern(defaultW!, shortfall) })];
}

/** Blocks a configuration that the default write concern cannot live with. */
export const writeConcernCheck = (change: ReplicaSetChange): CheckStep =>
  check('writeConcern', async (context) => {
    const [now, reading] = await Promise.all([readReplicaSetConfiguration(context), mongoReading(context)]);
    return verdictOn(reading, [reconfiguring(reading, now, change(now) ?? now)]);
  });

/** Blocks work that keeps a member away for long, such as an initial sync, where the default write concern needs that member. */
export const downtimeWriteConcernCheck = (members: readonly MemberName[]): CheckStep =>
  check('writeConcern', async (context) => {
    const reading = await mongoReading(context);
    return verdictOn(
      reading,
      members.map((member) => stopping(reading, member)),
    );
  });

function verdictOn({ summary }: MongoReading, transitions: readonly Transition[]): Reading {
  const { defaultW = null } = summary;
  if (defaultW === null) return unprovenCheck(text('writeConcern.unknown'));
  const [shortfall] = transitions.flatMap((transition) => harmTo(defaultW, transition) ?? []);
  if (shortfall !== undefined) return { ok: false, text: text('writeConcern.not', { shortfall }) };
  const isMet = transitions.every(({ modes, after }) => writeConcernShortfall(defaultW, modes, after) === null);
  return {
    ok: true,
    text: text(isMet ? 'writeConcern.ok' : 'writeConcern.noWorse', { w: writeConcernText(defaultW) }),
  };
}
