// Readings of the application servers. `of` is the name of one.

import type { AppServer } from '../../../shared/model/apps/app-tier.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import {
  labelledDetailLine,
  truncateDetailLines,
  lineCountReading,
  maxOrNull,
  readingWords,
  type ReadingDefinition,
  type ReadingValue,
} from './reading.ts';
import { appsReading } from './app-servers.ts';

function reading(
  name: string,
  as: ReadingDefinition['as'],
  valueOf: (servers: readonly AppServer[]) => ReadingValue,
): ReadingDefinition {
  return {
    name,
    as,
    of: as === 'number' ? 'none' : 'optional',
    async read(context, of) {
      const { profile } = context;
      if (profile.apps === undefined) return { value: null, why: errorPart('apps.none', { name: profile.name }) };
      const all = await appsReading(context);
      const servers = all.filter((server) => of === null || server.name === of);
      if (servers.length > 0) return valueOf(servers);
      throw appError('not_found', 'apps.no-such-server', {
        name: of ?? '',
        names: all.map((one) => one.name).join(', '),
      });
    },
  };
}

const count = (servers: readonly AppServer[]): ReadingValue =>
  lineCountReading(servers.map(({ name, why }) => (why === null ? name : labelledDetailLine(name, why))));

/** Nothing can be counted while the upstream file does not tell. */
function countByTraffic(servers: readonly AppServer[], counts: (server: AppServer) => boolean): ReadingValue {
  const why = servers.find(({ trafficWhy }) => trafficWhy !== null)?.trafficWhy;
  return why ? { value: null, why } : count(servers.filter(counts));
}

export const appServerReadings: readonly ReadingDefinition[] = [
  reading('apps.healthy', 'number', (all) => count(all.filter(({ state }) => state === 'healthy'))),
  reading('apps.unhealthy', 'number', (all) => count(all.filter(({ state }) => state !== 'healthy'))),
  reading('apps.serving', 'number', (all) =>
    countByTraffic(all, ({ state, traffic }) => state === 'healthy' && traffic !== 'drained'),
  ),
  reading('apps.drained', 'number', (all) => countByTraffic(all, ({ traffic }) => traffic === 'drained')),
  reading('apps.version', 'text', (all) => {
    const untold = all.find(({ version }) => version === null);
    if (untold)
      return { value: null, why: labelledDetailLine(untold.name, untold.why ?? readingWords('apps.no-version')) };
    return {
      value: [...new Set(all.map(({ version }) => version))].sort().join(', '),
      lines: truncateDetailLines(all.map(({ name, version }) => labelledDetailLine(name, version ?? ''))),
    };
  }),
  reading('apps.latency', 'ms', (all) => {
    const silent = all.find(({ latencyMs }) => latencyMs === null);
    if (silent) return { value: null, why: labelledDetailLine(silent.name, silent.why ?? '') };
    return { value: maxOrNull(all.map(({ latencyMs }) => latencyMs)) };
  }),
];
