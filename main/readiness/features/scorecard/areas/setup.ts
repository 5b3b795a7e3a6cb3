// Setup: whether the servers fit their machines, and each other.

import { advise } from '../../../../../shared/advice/advice.ts';
import { suggestedMaxmemory } from '../../../../../shared/advice/memory.ts';
import { cacheRecommendations } from '../../../../../shared/views/redis/cache-advice.ts';
import { keySample, withCacheOffers } from '../reads/keys.ts';
import type { Document } from 'mongodb';
import { presentIn } from '../../../../../shared/model/health.ts';
import type { ScorecardRemedy, ScorecardVerdict } from '../../../../../shared/model/readiness/scorecard.ts';
import { machineHostOfNode } from '../../../../../shared/model/redis.ts';
import { someOf, wordingsOf } from '../../../../../shared/text.ts';
import { bsonToNumber, subdocumentOf } from '../../../../servers/mongo/reading/set-status.ts';
import { numericInfoField as figureIn } from '../../../../servers/redis/reading/parse-info.ts';
import { queryEachRedisNode } from '../../../../features/redis-insight/each-node.ts';
import {
  compareVersions,
  VULNERABILITY_LIST_DATE,
  DATABASE_PRODUCT_NAMES,
  versionSupportStatus,
  type DatabaseProduct,
} from '../../security/versions/known-holes.ts';
import {
  DAY_MS,
  pointEarned,
  pointMissing,
  pointUnknown,
  type ScorecardPoint,
  type ScorecardContext,
} from '../point.ts';
import {
  adminCommand,
  queryMembersForScorecard,
  unreadServerVerdicts,
  memberStatuses,
  readRedisNodeInfos,
  combineServerVerdicts,
  sum,
} from '../reads/servers.ts';
import ar from './setup.ar.json' with { type: 'json' };
import en from './setup.en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

const PROVISIONING = '#/readiness?tab=provisioning';
const MIB = 1024 ** 2;

/** Of sign-in, addresses and certificates: the area of security judges those. */
const OF_SECURITY = /access control|bound to localhost|bind_ip|\b(tls|ssl)|certificate/i;

const startupWarnings: ScorecardPoint = {
  id: 'setup.startup-warnings',
  worth: 2,
  title: w('startup-warnings'),
  risk: w('startup-warnings.risk'),
  effort: 'day',
  remedy: { place: PROVISIONING, says: w('startup-warnings.do') },
  freshMs: DAY_MS,
  needs: 'mongo',
  async read(context) {
    const { answered, gaps } = await queryMembersForScorecard(context, (client) =>
      adminCommand(client, { getLog: 'startupWarnings' }),
    );
    const warnings = answered.flatMap(({ server, answer }) =>
      (answer['log'] as readonly string[])
        .map(messageOf)
        .filter((words) => words !== '' && !OF_SECURITY.test(words))
        .map((words) => ({ server, words })),
    );
    const faults = [...Map.groupBy(warnings, ({ words }) => words)].map(([words, same]) =>
      pointMissing(
        w('startup-warnings.found', { servers: someOf([...new Set(same.map(({ server }) => server))], 3), words }),
      ),
    );
    return combineServerVerdicts(
      [...faults, pointEarned(w('startup-warnings.none', { members: answered.length }))],
      gaps,
    );
  },
};

/** A long line is cut off, and is then no JSON. */
function messageOf(line: string): string {
  return (/"msg":"((?:[^"\\]|\\.)*)/.exec(line)?.[1] ?? line).trim().slice(0, 200);
}

/** MongoDB's own default is half. The rest is for sorts, and for the files that the system keeps in memory. */
const MAX_OF_MONGO = 0.75;

const mongoMemory: ScorecardPoint = {
  id: 'setup.mongo-memory',
  worth: 2,
  title: w('mongo-memory'),
  risk: w('mongo-memory.risk'),
  effort: 'hour',
  remedy: { place: PROVISIONING, says: w('mongo-memory.do') },
  freshMs: DAY_MS,
  needs: 'mongo',
  async read(context) {
    const [statuses, hosts] = await Promise.all([
      context.once(memberStatuses),
      queryMembersForScorecard(context, (client) => adminCommand(client, { hostInfo: 1 })),
    ]);
    const members = statuses.answered.flatMap(({ server, answer }) => {
      const host = hosts.answered.find((each) => each.server === server)?.answer;
      return host === undefined ? [] : [{ server, ...memoryOf(answer, subdocumentOf(host, 'system')) }];
    });
    // A container has a limit of its own. Members without one share their machine.
    const sharing = Map.groupBy(members, ({ server, machine }) => machine ?? server);
    const verdicts = [...sharing.values()].map((same): ScorecardVerdict => {
      const servers = someOf(same.map(({ server }) => server));
      const [needed, limit] = [sum(same.map((each) => each.needed)), same[0]!.limit];
      if (!(needed > 0 && limit > 0)) return pointUnknown(w('untold', { servers }));
      const line = w('mongo-memory.share', { servers, needed, limit, share: needed / limit, most: MAX_OF_MONGO });
      return needed > limit * MAX_OF_MONGO ? pointMissing(line) : pointEarned(line);
    });
    return combineServerVerdicts(verdicts, hosts.gaps.length > 0 ? hosts.gaps : statuses.gaps);
  },
};

/** A connection takes up to a megabyte. */
function memoryOf(status: Document, system: Document) {
  const cache =
    bsonToNumber(subdocumentOf(subdocumentOf(status, 'wiredTiger'), 'cache')['maximum bytes configured']) ?? Number.NaN;
  const connections = bsonToNumber(subdocumentOf(status, 'connections')['current']) ?? 0;
  const whole = bsonToNumber(system['memSizeMB']) ?? 0;
  const limit = bsonToNumber(system['memLimitMB']) ?? whole;
  const machine = limit < whole ? null : String(system['hostname']).replace(/:\d+$/, '');
  return { needed: cache + connections * MIB, limit: limit * MIB, machine };
}

/** A save copies the pages that change meanwhile, and replicas have buffers. */
const MAX_OF_REDIS = 0.75;

const NO_ROOM: ScorecardRemedy = { place: '#/cache', says: w('redis-memory.no-room') };

const redisMemory: ScorecardPoint = {
  id: 'setup.redis-memory',
  worth: 3,
  title: w('redis-memory'),
  risk: w('redis-memory.risk'),
  effort: 'minutes',
  remedy: NO_ROOM,
  freshMs: DAY_MS,
  needs: 'redis',
  async read(context) {
    const { answered, gaps } = await context.once(readRedisNodeInfos);
    const nodes = answered.map(({ of, server, answer }) => ({
      server,
      machine: machineHostOfNode(of),
      limit: figureIn(answer, 'maxmemory'),
      used: figureIn(answer, 'used_memory') ?? 0,
      whole: figureIn(answer, 'total_system_memory') ?? 0,
    }));
    const machines = [...Map.groupBy(nodes, ({ machine }) => machine).values()];
    const value = suggestedMaxmemory(
      nodes.map(({ machine, used, whole }) => ({ server: `${machine}:0`, usedBytes: used, machineBytes: whole })),
    );
    const remedy = value === null ? NO_ROOM : advise('redis.limit-memory', { value });
    const verdicts = machines.map((same): ScorecardVerdict => {
      const names = (all: typeof same): string =>
        someOf(
          all.map(({ server }) => server),
          3,
        );
      const open = same.filter(({ limit }) => limit === 0);
      if (open.length > 0) return { ...pointMissing(w('redis-memory.none', { servers: names(open) })), remedy };
      const [limit, whole] = [sum(same.map((each) => each.limit ?? Number.NaN)), same[0]!.whole];
      if (!(limit > 0 && whole > 0)) return pointUnknown(w('untold', { servers: names(same) }));
      const line = w('redis-memory.share', {
        servers: names(same),
        limit,
        whole,
        share: limit / whole,
        most: MAX_OF_REDIS,
      });
      return limit > whole * MAX_OF_REDIS ? { ...pointMissing(line), remedy } : pointEarned(line);
    });
    const verdict = combineServerVerdicts(verdicts, gaps);
    if (verdict.state !== 'missing') return verdict;
    // A first limit puts the eviction policy into effect.
    const advice = cacheRecommendations((await context.once(keySample)).report).find(({ id }) => id === 'noLimit');
    return advice?.doubt ? withCacheOffers(verdict, advice) : verdict;
  },
};

const versions: ScorecardPoint = {
  id: 'setup.versions',
  worth: 2,
  title: w('versions'),
  risk: w('versions.risk'),
  effort: 'day',
  remedy: advise('mongo.upgrade'),
  freshMs: DAY_MS,
  needs: 'servers',
  async read({ once, nowMs }) {
    const [statuses, infos] = await Promise.all([once(memberStatuses), once(readRedisNodeInfos)]);
    const members = statuses.answered.map(({ answer }): Running => ({
      product: 'mongodb',
      version: String(answer['version']),
    }));
    // Valkey also names a Redis that it is compatible with.
    const nodes = infos.answered.map(({ answer }): Running => {
      const product = answer.has('valkey_version') ? 'valkey' : 'redis';
      return { product, version: answer.get(`${product}_version`) ?? '' };
    });
    const isAlone = ({ answered, gaps }: typeof statuses | typeof infos): boolean =>
      answered.length === 1 && gaps.length === 0;
    return combineServerVerdicts(
      [...versionOf(members, isAlone(statuses), nowMs), ...versionOf(nodes, isAlone(infos), nowMs)],
      statuses.gaps,
      infos.gaps,
    );
  },
};

interface Running {
  readonly product: DatabaseProduct;
  readonly version: string;
}

function versionOf(servers: readonly Running[], isAlone: boolean, nowMs: number): readonly ScorecardVerdict[] {
  const sorted = servers.toSorted((a, b) => compareVersions(a.version, b.version));
  const newest = sorted.at(-1);
  if (newest === undefined) return [];
  const names = [...new Set(sorted.map(({ product, version }) => `${DATABASE_PRODUCT_NAMES[product]} ${version}`))];
  const name = names.join(', ');
  const upgrade = newest.product === 'mongodb' ? 'mongo.upgrade' : 'redis.upgrade';
  if (names.length > 1)
    return [{ ...pointMissing(w('versions.mixed', { name })), remedy: advise(upgrade, { version: newest.version }) }];
  const { state, lastDay: date } = versionSupportStatus(newest.product, newest.version, nowMs);
  if (state === 'unlisted') return [pointUnknown(w('versions.unlisted', { name, date: VULNERABILITY_LIST_DATE }))];
  if (state === 'supported')
    return [pointEarned(date === null ? w('versions.open', { name }) : w('versions.supported', { name, date }))];
  return [
    {
      ...pointMissing(date === null ? w('versions.old', { name }) : w('versions.ended', { name, date })),
      // A rolling restart needs somebody to take over.
      remedy: isAlone ? { place: '#/backups', says: w('versions.alone') } : advise(upgrade),
    },
  ];
}

/** With these a replica that takes over behaves as its primary did. Others, such as `save`, often differ by intention. */
const SHARED_SETTINGS = [
  'maxmemory',
  'maxmemory-policy',
  'maxclients',
  'timeout',
  'min-replicas-to-write',
  'notify-keyspace-events',
  'cluster-node-timeout',
];

const redisSettings: ScorecardPoint = {
  id: 'setup.redis-settings',
  worth: 1,
  title: w('redis-settings'),
  risk: w('redis-settings.risk'),
  effort: 'minutes',
  remedy: { place: PROVISIONING, says: w('redis-settings.do') },
  freshMs: DAY_MS,
  needs: 'redis',
  async read(context) {
    const infos = await context.once(readRedisNodeInfos);
    const fileless = infos.answered.filter(({ answer }) => answer.get('config_file') === '');
    const { differing, gaps } = await differingSettings(context);
    const faults = [
      ...(await Promise.all(
        differing.map(async (each) => ({
          ...pointMissing(w('redis-settings.differs', { setting: each.setting, values: each.values.join(', ') })),
          remedy: (await likePrimaries(context, each)) ?? {
            place: '#/redis?tab=settings',
            says: w('redis-settings.choose'),
          },
        })),
      )),
      ...fileless.map(({ server }) => pointMissing(w('redis-settings.no-file', { server }))),
    ];
    const untold = infos.answered
      .filter(({ answer }) => !answer.has('config_file'))
      .map(({ server }) => pointUnknown(w('redis-settings.untold', { server })));
    const alike = w(infos.answered.length === 1 ? 'redis-settings.one' : 'redis-settings.same', {
      nodes: infos.answered.length,
      settings: SHARED_SETTINGS.join(', '),
    });
    return combineServerVerdicts([...faults, ...untold, pointEarned(alike)], infos.gaps.length > 0 ? infos.gaps : gaps);
  },
};

interface SettingValues {
  readonly setting: string;
  readonly values: readonly string[];
  readonly nodes: readonly { readonly server: string; readonly isPrimary: boolean; readonly value: string }[];
}

/** Where only replicas differ. The advice for a cache decides about the settings that can evict keys. */
async function likePrimaries(context: ScorecardContext, { setting, nodes }: SettingValues) {
  if (setting.startsWith('maxmemory')) {
    const { report } = await context.once(keySample);
    return cacheRecommendations(report).find(({ id }) => id === `differs.${setting}`)?.runbooks[0];
  }
  const [value, ...others] = new Set(nodes.filter(({ isPrimary }) => isPrimary).map((node) => node.value));
  if (value === undefined || others.length > 0) return undefined;
  const differing = nodes.filter((node) => node.value !== value).map(({ server }) => server);
  return advise('redis.like-primary', { setting, value, nodes: differing.join(',') });
}

async function differingSettings({ session, signal, fleet }: ScorecardContext) {
  if (presentIn(fleet.redisNodes).length === 1) return { differing: [], gaps: [] };
  const { answered, unread } = await queryEachRedisNode(
    session,
    SHARED_SETTINGS.map((name) => ['CONFIG', 'GET', name]),
    signal,
  );
  const settings = SHARED_SETTINGS.map((setting, place): SettingValues => {
    const nodes = answered.flatMap(({ node, server, replies: { [place]: reply } }) =>
      Array.isArray(reply) && reply.length > 1
        ? [{ server, isPrimary: node.role === 'primary', value: String(reply[1]) || '""' }]
        : [],
    );
    return { setting, nodes, values: [...new Set(nodes.map(({ value }) => value))].sort() };
  });
  // A managed server answers with nothing where it hides a setting. Outside a cluster, none may have the last.
  const hiding = answered
    .filter(({ replies }) => replies.slice(0, -1).some((reply) => !Array.isArray(reply) || reply.length < 2))
    .map(({ server }) => pointUnknown(w('redis-settings.untold', { server })));
  return {
    differing: settings.filter(({ values }) => values.length > 1),
    gaps: [...unreadServerVerdicts(unread), ...hiding],
  };
}

export const setupScorecardPoints: readonly ScorecardPoint[] = [
  redisMemory,
  mongoMemory,
  startupWarnings,
  versions,
  redisSettings,
];
