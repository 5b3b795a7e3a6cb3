// Which runbooks cannot work because the servers do not offer a command to anybody, or because a Kubernetes operator would undo them. Managed
// services are known by their host names, because they list some commands that they then refuse. What a user may not do is left to the checks of
// each runbook.

import type { AppError } from '../../../shared/errors.ts';
import { unqualifiedRunbookId } from '../../../shared/runbook-id.ts';
import { appError } from '../../kit/app-error.ts';
import type { RedisAccess } from '../../redis/redis-access.ts';
import type { Runbook, RunbookContext } from '../runbook.ts';
import { nullIfUnreadable } from './sample.ts';

/** A command, and the runbooks that cannot do without it. */
export const RUNBOOKS_NEEDING_COMMAND = {
  CONFIG: ['redis.configure', 'redis.node-password'],
  'ACL SETUSER': ['redis.acl-user'],
  'CLUSTER FAILOVER': ['redis.failover', 'redis.restart-nodes'],
  'CLUSTER SETSLOT': ['redis.move-slots', 'redis.rebalance', 'redis.repair-slots', 'road.spread-slots'],
  'CLUSTER MEET': ['redis.create-cluster', 'redis.add-node', 'redis.meet-nodes', 'road.grow-cluster'],
  'CLUSTER FORGET': ['redis.remove-node', 'redis.give-up-shard'],
  'CLUSTER REPLICATE': ['redis.follow'],
  replSetStepDown: ['mongo.failover', 'mongo.restart-members', 'mongo.roll-index'],
  replSetReconfig: [
    'mongo.add-member',
    'mongo.remove-member',
    'mongo.change-member',
    'mongo.force-reconfigure',
    'road.grow-set',
  ],
  replSetInitiate: ['mongo.initiate', 'road.replica-set'],
  replSetResizeOplog: ['mongo.resize-oplog'],
  rotateCertificates: ['mongo.renew-certificates'],
  createUser: ['mongo.create-users'],
  updateUser: ['mongo.change-user', 'mongo.rotate-password'],
} as const satisfies Readonly<Record<string, readonly string[]>>;
type Command = keyof typeof RUNBOOKS_NEEDING_COMMAND;

/** Members, slots, settings and users are in an operator's resource. Failovers are not: they also happen by themselves. */
export const KUBE_OPERATOR_BLOCKLIST: Readonly<Record<Service['part'], readonly string[]>> = {
  redis: [
    ...RUNBOOKS_NEEDING_COMMAND.CONFIG,
    ...RUNBOOKS_NEEDING_COMMAND['ACL SETUSER'],
    ...RUNBOOKS_NEEDING_COMMAND['CLUSTER SETSLOT'],
    ...RUNBOOKS_NEEDING_COMMAND['CLUSTER MEET'],
    ...RUNBOOKS_NEEDING_COMMAND['CLUSTER FORGET'],
    ...RUNBOOKS_NEEDING_COMMAND['CLUSTER REPLICATE'],
    'redis.sentinel-monitor',
    'redis.sentinel-set',
    'road.cluster-mode',
    'road.plain-redis',
  ],
  mongo: [
    ...RUNBOOKS_NEEDING_COMMAND.replSetReconfig,
    ...RUNBOOKS_NEEDING_COMMAND.replSetInitiate,
    ...RUNBOOKS_NEEDING_COMMAND.replSetResizeOplog,
    ...RUNBOOKS_NEEDING_COMMAND.updateUser,
    'mongo.require-login',
    'mongo.roll-index',
  ],
};

interface Service {
  readonly name: string;
  readonly part: 'redis' | 'mongo';
  readonly host: RegExp;
  readonly withholds: RegExp;
}

const REDIS_ADMINISTRATION = /^(CONFIG|ACL|CLUSTER)/;
const SERVICES: readonly Service[] = [
  {
    name: 'Amazon ElastiCache',
    part: 'redis',
    host: /\.cache\.amazonaws\.com(\.cn)?:/i,
    withholds: REDIS_ADMINISTRATION,
  },
  {
    name: 'Azure Cache for Redis',
    part: 'redis',
    host: /\.redis\.cache\.windows\.net:/i,
    withholds: REDIS_ADMINISTRATION,
  },
  { name: 'MongoDB Atlas', part: 'mongo', host: /\.mongodb\.net:/i, withholds: /^replSet|^rotate|User$/ },
  { name: 'Amazon DocumentDB', part: 'mongo', host: /\.docdb\.amazonaws\.com(\.cn)?:/i, withholds: /^replSet|^rotate/ },
];

/** `rename-command` takes away whole commands, and these are the ones that people take away. */
const OFTEN_RENAMED = /^(CONFIG|ACL)/;
const ASK_MS = 1000;

type Servers = Pick<RunbookContext, 'profile' | 'redis' | 'podOperatorOf'>;

/** Before a runbook is planned, called by another, or resumed. */
export async function requireRunbookAvailable(servers: Servers, runbook: Runbook): Promise<void> {
  if (runbook.origin === 'own') return; // it may have the id of a shipped one
  const id = unqualifiedRunbookId(runbook.id);
  const refusal = (await unavailableRunbooks(servers, id)).get(id);
  if (refusal !== undefined) throw refusal;
}

/** By runbook id: why it cannot work here. `only`: asks the servers nothing that this runbook does not depend on. */
export async function unavailableRunbooks(
  { profile, redis, podOperatorOf }: Servers,
  only?: string,
): Promise<Map<string, AppError>> {
  const services = SERVICES.filter(({ part, host }) =>
    [...(profile[part]?.seeds ?? []), ...Object.keys(profile[part]?.addressMap ?? {})].some((name) => host.test(name)),
  );
  const reasons = new Map<string, AppError>();
  for (const [command, ids] of Object.entries(RUNBOOKS_NEEDING_COMMAND) as [Command, readonly string[]][]) {
    if (only !== undefined && !ids.includes(only)) continue;
    const service = services.find(({ withholds }) => withholds.test(command))?.name;
    const isRemoved = async (): Promise<boolean | null> =>
      redis !== null && OFTEN_RENAMED.test(command) && lacks(redis, command.split(' ')[0]!).catch(nullIfUnreadable);
    if (service === undefined && !(await isRemoved())) continue;
    const key = service === undefined ? 'runbook.command-removed' : 'runbook.service-withholds';
    for (const id of ids) reasons.set(id, appError('unsupported', key, { command, service }));
  }
  for (const part of ['redis', 'mongo'] as const) {
    const ids = KUBE_OPERATOR_BLOCKLIST[part];
    if (podOperatorOf === undefined || (only !== undefined && !ids.includes(only))) continue;
    // Where nobody can tell, the list marks nothing, and a plan fails with the reason.
    const operator = await (only === undefined ? podOperatorOf(part).catch(nullIfUnreadable) : podOperatorOf(part));
    if (operator)
      for (const id of ids) reasons.set(id, appError('blocked', 'runbook.operator-undoes', { owner: operator.owner }));
  }
  return reasons;
}

/** Only if every node says so: a runbook may be about those that have the command. */
async function lacks(redis: RedisAccess, name: string): Promise<boolean> {
  const ids = await redis.leases.nodeIds();
  for (const id of ids) {
    const reply = await redis.command(id, ['COMMAND', 'INFO', name], { timeoutMs: ASK_MS });
    if (!Array.isArray(reply) || reply[0] !== null) return false;
  }
  return ids.length > 0;
}
