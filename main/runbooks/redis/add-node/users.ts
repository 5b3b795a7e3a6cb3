// Compares a joining server with the cluster, and gives it the ACL users that it lacks: Redis does not replicate them.

import { formatAddress } from '../../../../shared/address.ts';
import { someOf, textsOf } from '../../../../shared/text.ts';
import { clusterReading } from '../../readings/cluster-reading.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { aclAllowsCommand } from '../../../servers/redis/acl/acl-rules.ts';
import { aclSetUserCommand, type AclUser } from '../../../servers/redis/acl/acl-user.ts';
import { aclUserDifferences } from '../../../servers/redis/acl/user-differences.ts';
import type { ActStep, RunbookContext, StepContext } from '../../engine/runbook.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import { slotOwners } from '../failover/plan.ts';
import type { ServerName } from '../nodes/meeting.ts';
import { warningFinding, type WithClientImpactPolicy } from '../parity/findings.ts';
import { readNodeConfigSnapshot } from '../parity/node-traits.ts';
import {
  defineClientImpactCheck,
  compareNodeConfigs,
  findingsUnlessUnreachable,
  type NodeComparisonPair,
} from '../parity/parity.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export interface AddNodePlanData extends WithClientImpactPolicy {
  readonly server: ServerName;
  /** The primary that it will follow; null: it becomes a primary itself. */
  readonly primary: ServerName | null;
}

const SAVE_TIMEOUT_MS = 20_000;

/** Its own primary if that one serves clients, else any primary that does. */
async function pairOf(
  context: RunbookContext,
  { server, primary }: AddNodePlanData,
): Promise<NodeComparisonPair | undefined> {
  const owners = slotOwners(await clusterReading(context))
    .filter(({ presence }) => presence === 'live')
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const own = owners.find(({ id }) => id === primary?.id);
  const serving = own ?? owners[0];
  if (serving === undefined) return undefined;
  return { serving: { id: serving.id, label: formatAddress(serving) }, node: server, role: own ? 'replica' : 'peer' };
}

/** The users that the server lacks, if Marsad may create them there. Users that it has are never overwritten. */
async function usersToCopy(context: RunbookContext, pair: NodeComparisonPair): Promise<readonly AclUser[]> {
  const [{ users }, node] = await Promise.all([
    readNodeConfigSnapshot(context, pair.serving),
    readNodeConfigSnapshot(context, pair.node),
  ]);
  if (users === null || node.users === null) return [];
  if (!aclAllowsCommand(node.users.get(node.marsad ?? '')?.rules ?? '', 'acl|setuser')) return [];
  return aclUserDifferences(users, node.users).flatMap(({ user, kind }) =>
    kind === 'missing' ? [users.get(user)!] : [],
  );
}

export const addNodeClientImpact = defineClientImpactCheck(async (context, data: AddNodePlanData) => {
  const pair = await pairOf(context, data);
  if (pair === undefined) return [];
  return findingsUnlessUnreachable(data.server, async () => {
    const copied = (await usersToCopy(context, pair)).map(({ name }) => name);
    const left = (await compareNodeConfigs(context, [pair]))
      .filter((finding) => !copied.includes(finding.user ?? ''))
      // The offered runbooks reach only members. A primary without slots serves nobody, and a slot move compares it again.
      .map((finding) => ({ text: finding.text, isHarmful: finding.isHarmful && pair.role === 'replica' }));
    const values = { node: data.server.label, serving: pair.serving.label, users: someOf(copied) };
    return copied.length === 0 ? left : [warningFinding('usersCopied', values), ...left];
  });
});

export function copyAclUsersStep(data: AddNodePlanData): ActStep {
  return journalledAct(`users ${data.server.label}`, {
    id: 'users',
    title: text('act.users'),
    cancellable: true,
    async act(context) {
      const pair = await pairOf(context, data);
      const users = pair === undefined ? [] : await usersToCopy(context, pair);
      if (users.length === 0) return text('users.none');
      for (const user of users) await redisOf(context).command(data.server.id, aclSetUserCommand(user));
      const isSaved = await saveUsers(context, data.server);
      return text(isSaved ? 'users.saved' : 'users.unsaved', { users: someOf(users.map(({ name }) => name)) });
    },
  });
}

async function saveUsers(context: StepContext, server: ServerName): Promise<boolean> {
  const { settings, info } = await readNodeConfigSnapshot(context, server);
  const hasAclFile = Boolean(settings?.get('aclfile'));
  if (!hasAclFile && !info.get('config_file')) return false;
  const save = hasAclFile ? ['ACL', 'SAVE'] : ['CONFIG', 'REWRITE'];
  const [reply] = await redisOf(context).pipeline(server.id, [save], { timeoutMs: SAVE_TIMEOUT_MS });
  if (!(reply instanceof Error)) return true;
  await context.missing(`users ${server.label}`, text('users.notSaved', { node: server.label, reason: reply.message }));
  return false;
}
