// Puts the new addresses of members into the configuration. Such members report no status, so each is asked at the address where it runs.

import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import { someOf, textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import type { MemberName } from '../../../servers/mongo/member-name.ts';
import { DEFAULT_MONGO_PORT, movedMemberKey } from '../../../servers/mongo/mongo-access.ts';
import { nullIfUnreadable } from '../../engine/harm/sample.ts';
import type { PlanDraft } from '../../../steps/step.ts';
import type { RunbookContext, Step } from '../../engine/runbook.ts';
import { check } from '../../../steps/make-steps.ts';
import { stepCompletionVerdict } from '../../parts.ts';
import { runMemberCommand } from '../../../steps/mongo-command.ts';
import { mongoOf, mongoReading } from '../../../steps/shared-reading.ts';
import { serverAddressSchema } from '../../server-address.ts';
import type { ReplicaSetConfiguration } from '../members/configuration.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export interface NewHostsData {
  /** The primary, or else a member that has moved. */
  readonly member: MemberName;
  readonly set: string;
  /** Old address → new one. */
  readonly hosts: Readonly<Record<string, string>>;
  readonly isTyped: boolean;
}

const memberAt = (label: string): MemberName => ({ key: movedMemberKey(label), label });
const unreadable = (pair: string): AppError =>
  appError('bad_request', 'mongo.hosts-unreadable', { pair }, { details: { field: 'hosts' } });

/** The usual way asks the primary, and there may be none. */
export async function configurationAt(context: RunbookContext, member: MemberName): Promise<ReplicaSetConfiguration> {
  return (await runMemberCommand(context, member, { replSetGetConfig: 1 }, { timeoutMs: 5000 }))[
    'config'
  ] as ReplicaSetConfiguration;
}

function parseHosts(typed: string): ReadonlyMap<string, string> {
  const hosts = new Map<string, string>();
  for (const pair of typed.split(/[\s,]+/)) {
    const [, old, now] = /^([^=]+)=([^=]+:\d+)$/.exec(pair) ?? [];
    if (old === undefined || now === undefined || hosts.has(old) || [...hosts.values()].includes(now))
      throw unreadable(pair);
    hosts.set(old, serverAddressSchema(DEFAULT_MONGO_PORT, 'hosts').parse(now));
  }
  return hosts;
}

export async function planNewHosts(
  context: RunbookContext,
  typedHosts: string,
  typed: string,
): Promise<PlanDraft<NewHostsData>> {
  const hosts = parseHosts(typedHosts);
  const reading = await mongoReading(context).catch(nullIfUnreadable);
  const primary = reading?.members[reading.summary.primary ?? ''];
  const member = memberAt(primary ? formatAddress(primary) : [...hosts.values()][0]!);
  const { _id: set, members } = await configurationAt(context, member);
  for (const pair of hosts) if (!members.some(({ host }) => host === pair[0])) throw unreadable(pair.join('='));
  return {
    title: text('plan.hosts', { set }),
    changes: [...hosts].map(([old, now]) => ({
      where: now,
      now: text('host.is', { host: old }),
      after: text('host.is', { host: now }),
    })),
    warnings: [text('warning.hosts', { nodes: someOf([...hosts.keys()]) })],
    wayBack: text('wayBack.hosts'),
    data: { member, set, hosts: Object.fromEntries(hosts), isTyped: typed.trim() === set },
  };
}

export function newHostsSteps({ member, set, hosts }: NewHostsData): readonly Step[] {
  const command = `c = rs.conf(); c.members.forEach((m) => { m.host = (${JSON.stringify(hosts)})[m.host] ?? m.host }); rs.reconfig(c, { force: !db.hello().isWritablePrimary })`;
  return [
    check('moved', async (context) => {
      const [before, now] = await Promise.all(
        [Object.keys(hosts), Object.values(hosts)].map((addresses) => mongoOf(context).serverViews(addresses)),
      );
      const serving = before!.find(({ status }) => status?.name === set);
      if (serving) return { ok: false, text: text('moved.serving', { node: serving.address }) };
      const stranger = now!.find(({ isRemoved, config }) => !isRemoved || config?.name !== set);
      return {
        ok: !stranger,
        text: stranger ? text('moved.stranger', { node: stranger.address, set }) : text('moved.ok'),
      };
    }),
    {
      kind: 'act',
      id: 'hosts',
      title: text('act.hosts'),
      commands: [{ where: member.label, command }],
      cancellable: false,
      observe: (context) =>
        stepCompletionVerdict(async () =>
          (await configurationAt(context, member)).members.every(({ host }) => !Object.hasOwn(hosts, host)),
        ),
      async act(context) {
        const now = await configurationAt(context, member);
        const { isWritablePrimary } = await runMemberCommand(context, member, { hello: 1 }, { timeoutMs: 5000 });
        const members = now.members.map((each) => ({ ...each, host: hosts[each.host] ?? each.host }));
        await runMemberCommand(
          context,
          member,
          { replSetReconfig: { ...now, members, version: now.version + 1 }, force: !isWritablePrimary },
          { timeoutMs: 60_000 },
        );
        return undefined;
      },
    },
  ];
}
