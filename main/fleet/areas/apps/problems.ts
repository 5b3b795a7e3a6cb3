// What is wrong with application servers. A drained one may be down or run another version: that is what draining is for.

import { isNoneServing } from '../../../../shared/views/apps.ts';
import { finding, versionProblem, type ProblemFinding, type ProblemRule } from '../finding.ts';

export const appProblems: ProblemRule = ({ state }) => {
  const servers = Object.values(state.appServers);
  const unread = servers.find(({ trafficWhy }) => trafficWhy !== null)?.trafficWhy;
  const ofEach = servers.flatMap(({ name, state: health, traffic, why, latencyMs }): ProblemFinding[] => {
    const about = { subject: name, values: { name, why: why ?? '' } };
    const to = (id: string) => ({ id, parameters: { instance: name } });
    if (traffic === 'drained') return [finding('attention', 'apps.drained', { ...about, runbook: to('apps.undrain') })];
    if (health === 'healthy') return [];
    if (health === 'unknown') return [finding('unknown', latencyMs === null ? 'apps.silent' : 'apps.unclear', about)];
    const runbook = traffic === 'serving' ? to('apps.drain') : undefined;
    return [finding('attention', 'apps.unhealthy', { ...about, runbook })];
  });
  const versions = servers.flatMap(({ traffic, version }) =>
    traffic === 'drained' || version === null ? [] : { version },
  );
  return [
    ...(isNoneServing(servers) ? [finding('critical', 'apps.none-serving')] : []),
    ...ofEach,
    ...(unread ? [finding('unknown', 'apps.upstream', { values: { why: unread } })] : []),
    ...versionProblem('apps.versions-differ', versions),
  ];
};
