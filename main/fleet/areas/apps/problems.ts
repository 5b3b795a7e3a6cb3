// What is wrong with application servers. A drained one may be down or run another version: that is what draining is for.

import { isNoAppServerServing } from '../../../../shared/views/apps.ts';
import { problemFinding, versionMismatchProblem, type ProblemFinding, type ProblemRule } from '../finding.ts';

export const appServerProblems: ProblemRule = ({ state }) => {
  const servers = Object.values(state.appServers);
  const unread = servers.find(({ trafficWhy }) => trafficWhy !== null)?.trafficWhy;
  const ofEach = servers.flatMap(({ name, state: health, traffic, why, latencyMs }): ProblemFinding[] => {
    const about = { subject: name, values: { name, why: why ?? '' } };
    const to = (id: string) => ({ id, parameters: { instance: name } });
    if (traffic === 'drained')
      return [problemFinding('attention', 'apps.drained', { ...about, runbook: to('apps.undrain') })];
    if (health === 'healthy') return [];
    if (health === 'unknown')
      return [problemFinding('unknown', latencyMs === null ? 'apps.silent' : 'apps.unclear', about)];
    const runbook = traffic === 'serving' ? to('apps.drain') : undefined;
    return [problemFinding('attention', 'apps.unhealthy', { ...about, runbook })];
  });
  const versions = servers.flatMap(({ traffic, version }) =>
    traffic === 'drained' || version === null ? [] : { version },
  );
  return [
    ...(isNoAppServerServing(servers) ? [problemFinding('critical', 'apps.none-serving')] : []),
    ...ofEach,
    ...(unread ? [problemFinding('unknown', 'apps.upstream', { values: { why: unread } })] : []),
    ...versionMismatchProblem('apps.versions-differ', versions),
  ];
};
