// For a set that cannot help itself: most of its voting members are gone for good, so nobody can be elected; or an arbiter helped to elect a
// primary whose writes nobody else acknowledges. No change can be agreed on. Those that are left make a set of their own, with their data. The server checks nothing when it is forced, so this does:
// it looks twice, some seconds apart, and refuses while a majority answers.

import type { Document } from 'mongodb';
import { z } from 'zod';
import { someOf, textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { toMemberName, type MemberName } from '../../../servers/mongo/member-name.ts';
import { runMemberCommand } from '../../../steps/mongo-command.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import { defineRunbook, type CheckStep, type RunbookContext, type Step } from '../../engine/runbook.ts';
import type { Reading, PlanDraft } from '../../../steps/step.ts';
import { check } from '../../../steps/make-steps.ts';
import { field, majorityOf, stepCompletionVerdict, wordsIn } from '../../parts.ts';
import { formatUtcTime } from '../../../../shared/backups/moment.ts';
import {
  hasCommitInCurrentTerm,
  type ReplicaSetConfiguration,
  type ConfiguredMember,
} from '../members/configuration.ts';
import { evenVoterCountWarning, describeQuorum } from '../members/votes.ts';
import { forcedReconfigWarnings } from '../members/write-concern.ts';
import type en from './en.json';
import { configurationAt, newHostsSteps, planNewHosts, type NewHostsData } from './new-hosts.ts';

const text = textsOf<typeof en>();

interface ForceData {
  /** The one with the newest data: it is told first. */
  readonly member: MemberName;
  readonly set: string;
  /** Ids of those that stay. */
  readonly left: readonly number[];
  /** Those of them that are up. Absent in the journals of earlier releases, where all are. */
  readonly heard?: readonly number[];
  readonly isTyped: boolean;
}

/** What the members that answer say of the set. */
interface Outlook {
  readonly freshest: MemberName;
  readonly newestMs: number;
  /** Ids of all that anybody hears: one that only this console cannot reach is not lost. */
  readonly heard: readonly number[];
  readonly primary: string | null;
  /** There is a primary, and it refuses every change that is not forced. */
  readonly isStuck: boolean;
}

const ANSWER_MS = 5_000;
/** Longer than the pause between two heartbeats of the members. */
const SECOND_LOOK_MS = 5_000;

export const mongoForceReconfigureRunbook = defineRunbook({
  id: 'mongo.force-reconfigure',
  area: 'mongo',
  effect: 'destroy',
  needs: {
    mongoCommands: ['replSetReconfig'],
    mongoPrivileges: ['replSetReconfig'],
    noOperatorOn: ['mongo'],
    bringsPrimary: true,
  },
  intends: () => ['reduces-redundancy'],
  texts: wordsIn(import.meta.dirname, '../../../steps', '../members'),
  fields: [field('typed', 'text'), { ...field('hosts', 'text'), rare: true }],
  parameters: z.strictObject({
    typed: z.string().max(100).default(''),
    hosts: z.string().trim().max(10_000).default(''),
  }),
  async plan(context, { typed, hosts }): Promise<PlanDraft<ForceData | NewHostsData>> {
    if (hosts !== '') return planNewHosts(context, hosts, typed);
    const { freshest, newestMs, heard } = await lookAround(context);
    const now = await configurationAt(context, freshest);
    // A majority lacks only a candidate, so nobody has to leave.
    const left = lacksCandidate(now, heard) ? now.members.map(({ _id }) => _id) : heard;
    const next = without(now, left, heard);
    const lost = now.members.filter(({ _id }) => !left.includes(_id)).map(({ host }) => host);
    const nodes = someOf(lost);
    const data: ForceData = { member: freshest, set: now._id, left, heard, isTyped: typed.trim() === now._id };
    return {
      title: text('plan.title', { set: now._id, count: next.members.length }),
      changes: [
        { where: now._id, now: describeQuorum(now.members), after: describeQuorum(next.members) },
        ...next.members.map((each) => ({
          where: each.host,
          now: text(heard.includes(each._id) ? 'now.answers' : 'now.lost'),
          after: text(now.members.includes(each) ? 'after.stays' : 'after.electable'),
        })),
        ...lost.map((host) => ({ where: host, now: text('now.lost'), after: text('after.gone'), removes: host })),
      ],
      warnings: [
        ...(lost.length === 0
          ? []
          : [
              text('warning.lost', { nodes, at: formatUtcTime(newestMs), node: freshest.label }),
              text('warning.elsewhere', { nodes }),
            ]),
        ...(left.length > heard.length ? [text('warning.rollback', { at: formatUtcTime(newestMs) })] : []),
        ...evenVoterCountWarning(next.members),
        ...forcedReconfigWarnings(await mongoOf(context).read({ timeoutMs: ANSWER_MS }), next),
      ],
      wayBack: text(lost.length > 0 ? 'wayBack' : 'wayBack.priority'),
      data,
    };
  },
  steps: (data: ForceData | NewHostsData): readonly Step[] => [
    check('typed', async () => ({
      ok: data.isTyped,
      text: text(data.isTyped ? 'typed.ok' : 'typed.not', { set: data.set }),
    })),
    ...('hosts' in data ? newHostsSteps(data) : forceSteps(data)),
    {
      kind: 'verify',
      id: 'elected',
      title: text('verify.elected'),
      timeoutMs: 60_000,
      pollMs: 250,
      async read(context) {
        const { primary } = await runMemberCommand(context, data.member, { hello: 1 }, { timeoutMs: ANSWER_MS });
        if (primary === undefined) return { ok: false, text: text('elected.not') };
        return { ok: true, text: text('elected.ok', { node: String(primary) }) };
      },
    },
  ],
});

function forceSteps(data: ForceData): readonly Step[] {
  return [
    noMajority,
    {
      kind: 'act',
      id: 'force',
      title: text('act.force'),
      commands: [{ where: data.member.label, command: commandOf(data) }],
      cancellable: false,
      observe: (context) =>
        stepCompletionVerdict(async () => {
          const { members } = await configurationAt(context, data.member);
          return members.every(({ _id }) => data.left.includes(_id)) && hasCandidate(members, data.heard ?? data.left);
        }),
      async act(context) {
        if (!(await readSilence(context)).ok) throw appError('conflict', 'mongo.set-can-elect'); // this may be hours later
        const { heard } = await lookAround(context);
        if (heard.some((id) => !data.left.includes(id))) throw appError('conflict', 'mongo.member-is-back');
        const now = await configurationAt(context, data.member);
        const replSetReconfig = { ...without(now, data.left, data.heard), version: now.version + 1 };
        await runMemberCommand(context, data.member, { replSetReconfig, force: true }, { timeoutMs: 60_000 });
        return undefined;
      },
    },
  ];
}

async function lookAround(context: RunbookContext): Promise<Outlook> {
  const { members } = await mongoOf(context).read({ timeoutMs: ANSWER_MS });
  const live = Object.values(members).filter(({ presence }) => presence === 'live');
  const asked = await Promise.allSettled(
    live.map(toMemberName).map(async (member) => ({
      member,
      status: await runMemberCommand(context, member, { replSetGetStatus: 1 }, { timeoutMs: ANSWER_MS }),
    })),
  );
  const answers = asked
    .flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []))
    .map((answer) => ({ ...answer, rows: answer.status['members'] as readonly Document[] }));
  const [best] = answers
    .map(({ member, rows }) => ({ member, atMs: Number(rows.find(({ self }) => self === true)?.['optimeDate'] ?? 0) }))
    .toSorted((a, b) => b.atMs - a.atMs);
  if (best === undefined || best.atMs === 0) {
    const refused = asked.find((each) => each.status === 'rejected');
    throw refused?.reason ?? appError('unreachable', 'mongo.no-mongodb-member-profile-could');
  }
  const up = answers.flatMap(({ rows }) => rows.filter(({ health }) => health === 1));
  return {
    freshest: best.member,
    newestMs: best.atMs,
    heard: [...new Set(up.map(({ _id }) => Number(_id)))].toSorted((a, b) => a - b),
    primary: (up.find(({ state }) => state === 1)?.['name'] as string | undefined) ?? null,
    isStuck: answers.some(({ status }) => status['myState'] === 1 && !hasCommitInCurrentTerm(status)),
  };
}

function hasCandidate(members: readonly ConfiguredMember[], heard: readonly number[]): boolean {
  return members.some(
    ({ _id, priority = 1, arbiterOnly }) => heard.includes(_id) && priority > 0 && arbiterOnly !== true,
  );
}

/** A majority is up, and none of them may be elected. */
function lacksCandidate({ members }: ReplicaSetConfiguration, heard: readonly number[]): boolean {
  const voters = members.filter(({ votes = 1 }) => votes > 0);
  return (
    voters.filter(({ _id }) => heard.includes(_id)).length >= majorityOf(voters.length) && !hasCandidate(members, heard)
  );
}

/** Where no member that is up may be elected, all of them that hold data may. */
function without(now: ReplicaSetConfiguration, left: readonly number[], heard = left): ReplicaSetConfiguration {
  const members = now.members.filter(({ _id }) => left.includes(_id));
  if (hasCandidate(members, heard)) return { ...now, members };
  const leading = (member: ConfiguredMember): ConfiguredMember => {
    const delay = 'slaveDelay' in member ? { slaveDelay: 0 } : { secondaryDelaySecs: 0 };
    return { ...member, ...delay, priority: 1, votes: 1, hidden: false };
  };
  return {
    ...now,
    members: members.map((each) => (each.arbiterOnly === true || !heard.includes(each._id) ? each : leading(each))),
  };
}

const noMajority: CheckStep = check('silent', async (context) => {
  const first = await readSilence(context);
  if (!first.ok) return first;
  await context.clock.sleep(SECOND_LOOK_MS, context.signal);
  return readSilence(context);
});

async function readSilence(context: RunbookContext): Promise<Reading> {
  const { freshest, heard, primary, isStuck } = await lookAround(context);
  if (primary !== null && isStuck) return { ok: true, text: text('silent.stuck', { node: primary }) };
  if (primary !== null) return { ok: false, text: text('silent.primary', { node: primary }) };
  const now = await configurationAt(context, freshest);
  if (lacksCandidate(now, heard)) return { ok: true, text: text('silent.noCandidate') };
  const voters = now.members.filter(({ votes = 1 }) => votes > 0);
  const up = voters.filter(({ _id }) => heard.includes(_id)).length;
  const needed = majorityOf(voters.length);
  return { ok: up < needed, text: text(up < needed ? 'silent.ok' : 'silent.majority', { up, needed }) };
}

function commandOf({ left, heard = left }: ForceData): string {
  const raise = `if (${JSON.stringify(heard)}.includes(m._id) && !m.arbiterOnly) Object.assign(m, { priority: 1, votes: 1, hidden: false, secondaryDelaySecs: 0 })`;
  if (heard.length < left.length)
    return `c = rs.conf(); c.members.forEach((m) => { ${raise} }); rs.reconfig(c, { force: true })`;
  const stays = `${JSON.stringify(left)}.includes(m._id)`;
  return `c = rs.conf(); c.members = c.members.filter((m) => ${stays}); rs.reconfig(c, { force: true })`;
}
