// Whom a fault hits: the server that the order names, or one of a role, picked by the seed.

import { FAULT_TARGET_ROLES, type FaultInjectionRequest } from '../../../../shared/model/school/faults.ts';
import { appError } from '../../../kit/app-error.ts';
import { pollUntil } from '../../../lab/servers/until.ts';
import type { LabServer, LabPlatform, ServerRole } from '../platform.ts';
import { withLabRedisClient, readServerRoles } from '../servers/roles.ts';
import { FAULT_INJECTION_RULES } from './catalogue.ts';
import { faultWords } from './fault-words.ts';
import { readRedisInfoField } from './redis-tools.ts';
import { UNREPLICATED_PRIMARY_ROLE } from './scenarios.ts';

const REJOIN_MS = 10_000;

export async function pickFaultTarget(
  platform: LabPlatform,
  { fault, on, seed = 0 }: FaultInjectionRequest,
): Promise<LabServer> {
  const { kinds, roles, needsRole = false } = FAULT_INJECTION_RULES[fault];
  if (needsRole && platform.shape.redis?.mode === 'cluster') await clusterIsWhole(platform);
  const named = on === undefined ? await usualOnes(platform, roles) : await serversCalled(platform, on);
  const able = needsRole
    ? (await Promise.all(roles.map((role) => platform.withRole(role)))).flat()
    : platform
        .servers()
        // A paused server can still crash.
        .filter(({ kind, process }) => kinds.includes(kind) && process !== 'down')
        .filter(({ process }) => process === 'running' || fault === 'kill');
  const candidates = able.filter(({ name }) => named?.some((server) => server.name === name) ?? true);
  if (candidates.length > 0) return candidates[seed % candidates.length]!;
  if (able.length === 0) throw appError('blocked', 'faults.nobody', { fault });
  throw appError('blocked', 'faults.not-on', { fault, on, names: able.map(({ name }) => name).join(', ') });
}

/** Right after an undo a node may still refuse every key. Where that lasts, the fault itself says why it cannot be made. */
async function clusterIsWhole(platform: LabPlatform): Promise<void> {
  const nodes = { ...platform, servers: () => platform.servers('redis') };
  const isWhole = async () => !Object.values(await readServerRoles(nodes)).includes('primary');
  await Promise.allSettled([
    pollUntil(isWhole, { what: faultWords('wait.servers'), timeoutMs: REJOIN_MS, intervalMs: 200 }),
  ]);
}

/** Undefined where nobody has one of the roles, as among empty nodes: any server will do then. */
async function usualOnes(
  platform: LabPlatform,
  roles: readonly ServerRole[],
): Promise<readonly LabServer[] | undefined> {
  for (const role of roles) {
    const servers = await platform.withRole(role);
    if (servers.length > 0) return servers;
  }
  return undefined;
}

async function serversCalled(platform: LabPlatform, on: string): Promise<readonly LabServer[]> {
  if (on === UNREPLICATED_PRIMARY_ROLE) return barePrimaries(platform);
  const role = FAULT_TARGET_ROLES.find((each) => each === on);
  if (role === undefined) return [platform.server(on)];
  return role === 'app' ? platform.servers('app') : platform.withRole(role);
}

async function barePrimaries(platform: LabPlatform): Promise<readonly LabServer[]> {
  const primaries = await platform.withRole('redis-primary');
  const replicas = await Promise.all(
    primaries.map((server) =>
      withLabRedisClient(platform, server, (redis) => readRedisInfoField(redis, 'connected_slaves')),
    ),
  );
  const bare = primaries.filter((_, index) => replicas[index] === '0');
  return bare.length > 0 ? bare : primaries;
}
