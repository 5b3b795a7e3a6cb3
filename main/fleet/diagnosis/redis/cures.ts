// The cures of the Redis problems that a poll finds, with their values taken from the servers.

import type { CureStep } from '../../../../shared/model/health.ts';
import {
  SENTINEL_OPTIONS,
  sentinelAgreedPrimary,
  sentinelMasterReports,
  sentinelPreferredReplicas,
  type SentinelSetting,
} from '../../../../shared/sentinel.ts';
import { quoteShellCommand } from '../../../../shared/writers/shell-words.ts';
import type { RedisServerView } from '../../../servers/redis/health/server-view.ts';
import type { ProblemFinding } from '../../areas/finding.ts';
import {
  byHand,
  byRunbook,
  findConnectionsStep,
  otherwise,
  restartSteps,
  serverOfProblem,
  subjectOfProblem,
  type Evidence,
  type FindCure,
  hostOf,
  portOf,
} from '../evidence.ts';
import { setPrimaryStep } from './replication-causes.ts';
import {
  answeringNodes,
  configureStep,
  infoFigure,
  keyCountOf,
  megabytesSetting,
  nodeViewAt,
  ownLineOf,
  sendCommandStep,
  loosenStep,
} from './views.ts';
import { FILL_IN } from '../../../../shared/writers/marsad-command.ts';

/** How much a limit is raised beyond what is used now. */
const HEADROOM = 1.5;

const viewOf = (problem: ProblemFinding, evidence: Evidence): RedisServerView | undefined =>
  nodeViewAt(evidence, serverOfProblem(problem));

/** The value suits the fullest node that has a limit. Nothing is offered that a machine has no memory for. */
export const raiseMemory: FindCure = (_, evidence) => {
  const views = answeringNodes(evidence).filter((view) => infoFigure(view, 'maxmemory') > 0);
  const bytes = Math.max(
    ...views.flatMap((view) => [infoFigure(view, 'used_memory') * HEADROOM, infoFigure(view, 'maxmemory')]),
  );
  const fits = views.length > 0 && views.every((view) => bytes < infoFigure(view, 'total_system_memory'));
  return fits ? [loosenStep('raise-memory', 'maxmemory', megabytesSetting(bytes))] : [];
};

export const freeConnections: FindCure = (problem, evidence) => {
  const limit = infoFigure(viewOf(problem, evidence), 'maxclients');
  if (limit > 0) return [loosenStep('raise', 'maxclients', limit * 2)];
  return evidence.redis.length > 0 ? [findConnectionsStep(serverOfProblem(problem))] : [];
};

export const reloadCertificate: FindCure = (problem, evidence) => {
  const file = viewOf(problem, evidence)?.settings['tls-cert-file'];
  return file
    ? [byHand('replace-file', serverOfProblem(problem), [], { file }), configureStep('set', 'tls-cert-file', file)]
    : [];
};

/** Redis retries an AOF write by itself. */
export const repairFolder: FindCure = (problem, evidence) => {
  const view = viewOf(problem, evidence);
  const folder = view?.settings['dir'];
  if (view === undefined || folder === undefined) return [];
  const save = view.info['rdb_last_bgsave_status'] === 'err' ? [sendCommandStep(view.address, 'BGSAVE')] : [];
  const commands = [
    ['df', '-h', folder],
    ['ls', '-la', folder],
  ];
  return [
    { ...byHand('repair-folder', view.address, [], { folder }), command: commands.map(quoteShellCommand).join('; ') },
    ...save,
  ];
};

export const serveClientsAgain: FindCure = (problem, evidence) => {
  const { code, good } = problem.facts;
  if (code === 'MISCONF') return repairFolder(problem, evidence);
  if (code === 'OOM')
    return [
      ...raiseMemory(problem, evidence),
      otherwise(
        byRunbook('evict', 'redis.configure', { setting: 'maxmemory-policy', value: 'allkeys-lru', impact: 'accept' }),
      ),
    ];
  if (code !== 'NOREPLICAS' || good === undefined) return [];
  return [otherwise(loosenStep('fewer-replicas', 'min-replicas-to-write', String(good)))];
};

/** Marsad cannot sign in there. The command adds a password, so clients that have the node's present one keep working. */
export const restoreLogin: FindCure = (problem) => {
  const server = serverOfProblem(problem);
  const login = ['redis-cli', '-h', hostOf(server), '-p', portOf(server), '--askpass'];
  return [byHand('same-login', server, [...login, 'ACL', 'SETUSER', FILL_IN, 'on', `>${FILL_IN}`])];
};

export const replaceClusterPrimary: FindCure = (problem) => {
  const [server, { runbook }] = [serverOfProblem(problem), problem];
  if (runbook) return [byRunbook('failover', runbook.id, runbook.parameters, { ...problem.facts })];
  if (problem.variant !== 'no-replica') return [];
  return [...restartSteps(server), otherwise(giveUpStep(server))];
};

export function giveUpStep(node: string): CureStep {
  return { ...byRunbook('give-up', 'redis.give-up-shard', { node, consent: '' }), consent: { consent: node } };
}

/** Nothing is offered while Sentinels are about to do it. */
export const replaceLostPrimary: FindCure = (problem, evidence) => {
  const group = evidence.state.redis?.sentinel;
  return group && sentinelPreferredReplicas(group).length > 0
    ? []
    : promoteOrRestart(serverOfProblem(problem), evidence);
};

export function promoteOrRestart(server: string, evidence: Evidence): readonly CureStep[] {
  const replicas = answeringNodes(evidence)
    .filter((view) => view.info['role'] === 'slave' && keyCountOf(view) > 0)
    .toSorted((a, b) => infoFigure(b, 'slave_repl_offset') - infoFigure(a, 'slave_repl_offset'))
    .map(({ address }) => address);
  return replicas.length === 0 ? restartSteps(server) : [setPrimaryStep('promote', replicas[0]!, replicas)];
}

export const forgetNode: FindCure = (problem) => [
  byRunbook(
    'remove-node',
    'redis.remove-node',
    { node: subjectOfProblem(problem) },
    { server: serverOfProblem(problem) },
  ),
];

export const restartNode: FindCure = (problem, evidence) => [
  ...restartSteps(serverOfProblem(problem)),
  ...(evidence.state.redis?.mode === 'cluster' ? forgetNode(problem, evidence).map(otherwise) : []),
];

export const provideReplica: FindCure = (problem, evidence) => {
  if (problem.variant === 'excluded') return [configureStep('set', 'cluster-replica-no-failover', 'no')];
  const spare = answeringNodes(evidence).find(
    (view) => view.map.length === 1 && ownLineOf(view)?.ranges.length === 0 && keyCountOf(view) === 0,
  );
  return spare && problem.variant === 'none'
    ? [byRunbook('add-replica', 'redis.add-node', { server: spare.address, primary: subjectOfProblem(problem) })]
    : [];
};

export const makeReplicaFit: FindCure = (problem, evidence) => {
  return problem.variant === 'memory' ? raiseMemory(problem, evidence) : [];
};

export const restartSentinel: FindCure = (problem) => [
  byHand('start', serverOfProblem(problem)),
  otherwise(byRunbook('reset-sentinels', 'redis.sentinel-reset')),
];

/** For a Sentinel that does not monitor the primary, and for a server that does not follow it. */
export const followAgreedPrimary: FindCure = (problem, { state }) => {
  const primary = state.redis?.sentinel && sentinelAgreedPrimary(state.redis.sentinel);
  return primary
    ? [setPrimaryStep('repoint', primary, problem.kind === 'redis.stray-primary' ? [serverOfProblem(problem)] : [])]
    : [];
};

export const alignSentinelOption: FindCure = (problem, { state }) => {
  const setting = subjectOfProblem(problem) as SentinelSetting;
  const values = sentinelMasterReports(state.redis!.sentinel!)
    .map((opinion) => opinion[setting])
    .toSorted((a, b) => a - b);
  return [
    byRunbook('sentinel-option', 'redis.sentinel-set', {
      option: SENTINEL_OPTIONS[setting],
      value: String(values[values.length >> 1]),
    }),
  ];
};
