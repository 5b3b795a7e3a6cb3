// Judges each station of the road by what was read, and names the runbook that leads there. Pure.

import { advise, type Advice } from '../../../../shared/advice/advice.ts';
import { ROAD_MILESTONES, type RoadMilestone, type RoadMilestoneId } from '../../../../shared/model/readiness/road.ts';
import { wordingsOf, type Wording } from '../../../../shared/text.ts';
import type { AppDriverModes } from '../../runbooks/road-parts.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const words = wordingsOf(en, ar);

export type ValueOrReadFailure<T> = T | { readonly unread: Wording };

interface MongoFacts {
  /** Null: it runs alone. */
  readonly name: string | null;
  readonly addresses: readonly string[];
  readonly serving: number;
}

interface RedisFacts {
  readonly mode: 'standalone' | 'cluster' | 'sentinel';
  readonly addresses: readonly string[];
  /** Those that answer, and how many of them have a replica that answers. */
  readonly primaries: number;
  readonly copied: number;
  readonly owners: number;
}

export interface ScaleOutFacts {
  /** Its address, where Marsad may change it. */
  readonly nginx: string | null;
  readonly backup: ValueOrReadFailure<{ readonly atMs: number | null }>;
  /** Null: the connection has none. */
  readonly mongo: ValueOrReadFailure<MongoFacts> | null;
  readonly redis: ValueOrReadFailure<RedisFacts> | null;
  readonly apps: readonly {
    readonly name: string;
    readonly address: string;
    readonly isServing: boolean;
    readonly isSilent: boolean;
    readonly uses: AppDriverModes;
  }[];
  /** A run has switched the application since the last restart of a database. */
  readonly wereSwitched: boolean;
  /** Only in the class lab: all its places, used or spare. */
  readonly labPlaces: readonly { readonly kind: string; readonly address: string }[] | null;
}

type Verdict = Pick<RoadMilestone, 'state' | 'seen' | 'offer'>;

const ENOUGH = 3;

const done = (seen: Wording): Verdict => ({ state: 'done', seen, offer: null });
const unknown = (seen: Wording): Verdict => ({ state: 'unknown', seen, offer: null });
const notUsed = (seen: Wording): Verdict => ({ state: 'not-used', seen, offer: null });
const open = (seen: Wording, offer: Advice | null = null): Verdict => ({ state: 'open', seen, offer });

function spares({ labPlaces }: ScaleOutFacts, kind: string, used: readonly string[]): { readonly servers?: string } {
  const free = (labPlaces ?? []).filter((place) => place.kind === kind && !used.includes(place.address));
  return free.length === 0 ? {} : { servers: free.map(({ address }) => address).join(',') };
}

const ofMongo =
  (judge: (mongo: MongoFacts, facts: ScaleOutFacts) => Verdict) =>
  (facts: ScaleOutFacts): Verdict => {
    if (facts.mongo === null) return notUsed(words('no-mongo'));
    return 'unread' in facts.mongo ? unknown(facts.mongo.unread) : judge(facts.mongo, facts);
  };

const ofRedis =
  (judge: (redis: RedisFacts, facts: ScaleOutFacts) => Verdict) =>
  (facts: ScaleOutFacts): Verdict => {
    if (facts.redis === null) return notUsed(words('no-redis'));
    if ('unread' in facts.redis) return unknown(facts.redis.unread);
    return facts.redis.mode === 'sentinel' ? notUsed(words('sentinel')) : judge(facts.redis, facts);
  };

const JUDGES: Readonly<Record<RoadMilestoneId, (facts: ScaleOutFacts) => Verdict>> = {
  nginx: ({ nginx }) => (nginx === null ? open(words('nginx.open')) : done(words('nginx.done', { address: nginx }))),
  backup({ backup }) {
    if ('unread' in backup) return unknown(backup.unread);
    const { atMs } = backup;
    return atMs === null ? open(words('backup.open'), advise('backup.take')) : done(words('backup.done', { atMs }));
  },
  apps(facts) {
    const { apps } = facts;
    if (apps.length === 0) return unknown(words('no-apps'));
    const serving = apps.filter(({ isServing }) => isServing).length;
    const seen = words('apps.seen', { serving, all: apps.length });
    if (serving >= 2) return done(seen);
    const silent = apps.flatMap(({ name, isSilent }) => (isSilent ? [name] : []));
    // One server is too few, whatever its health.
    if (apps.length >= 2 && silent.length > 0) return unknown(words('apps.silent', { names: silent.join(', ') }));
    const used = apps.map(({ address }) => address);
    return apps.length >= 2
      ? open(words('mend', { seen }))
      : open(seen, advise('road.add-apps', spares(facts, 'app', used)));
  },
  set: ofMongo(({ name }) =>
    name === null ? open(words('set.open'), advise('road.replica-set')) : done(words('set.done', { name })),
  ),
  members: ofMongo(({ name, addresses, serving }, facts) => {
    const seen = name === null ? words('set.open') : words('members.seen', { serving, all: addresses.length });
    if (name !== null && serving >= ENOUGH) return done(seen);
    if (addresses.length >= ENOUGH) return open(words('mend', { seen }));
    return open(seen, advise('road.grow-set', spares(facts, 'mongod', addresses)));
  }),
  cluster: ofRedis(({ mode }) =>
    mode === 'cluster' ? done(words('cluster.done')) : open(words('cluster.open'), advise('road.cluster-mode')),
  ),
  nodes: ofRedis(({ mode, addresses, primaries, copied }, facts) => {
    const seen = mode === 'cluster' ? words('nodes.seen', { primaries, copied }) : words('cluster.open');
    if (primaries >= ENOUGH && copied === primaries) return done(seen);
    if (mode === 'cluster' && addresses.length > 1) return open(seen, advise('redis.add-node'));
    return open(seen, advise('road.grow-cluster', spares(facts, 'redis', addresses)));
  }),
  clients({ apps, mongo, redis, wereSwitched }) {
    if (apps.length === 0) return unknown(words('no-apps'));
    const hasSentinels = redis !== null && 'mode' in redis && redis.mode === 'sentinel';
    const kinds = [...(mongo ? ['mongo' as const] : []), ...(redis && !hasSentinels ? ['redis' as const] : [])];
    const saying = (mode: 'standalone' | undefined): string =>
      apps.flatMap(({ name, uses }) => (kinds.some((kind) => uses[kind] === mode) ? [name] : [])).join(', ');
    const [old, untold] = [saying('standalone'), saying(undefined)];
    if (old !== '') return open(words('clients.open', { names: old }), advise('road.switch-apps'));
    if (untold === '') return done(words('clients.done'));
    if (wereSwitched) return done(words('clients.by-run'));
    return { ...open(words('clients.untold', { names: untold }), advise('road.switch-apps')), state: 'unknown' };
  },
  slots: ofRedis(({ mode, owners }) => {
    const seen = mode === 'cluster' ? words('slots.seen', { owners }) : words('cluster.open');
    return mode === 'cluster' && owners >= ENOUGH ? done(seen) : open(seen, advise('road.spread-slots'));
  }),
};

const OF_DATABASES: readonly RoadMilestoneId[] = ['set', 'members', 'cluster', 'nodes', 'slots'];

export function evaluateScaleOutSteps(facts: ScaleOutFacts): readonly RoadMilestone[] {
  const isOver = OF_DATABASES.every((id) => ['done', 'not-used'].includes(JUDGES[id](facts).state));
  return ROAD_MILESTONES.map((id) => {
    const verdict = JUDGES[id](facts);
    // Who has arrived is not sent back for what only the way there needs.
    const isMeans =
      id === 'nginx' || id === 'backup' || (facts.apps.length === 0 && (id === 'apps' || id === 'clients'));
    const now =
      isOver && isMeans && verdict.state !== 'done'
        ? notUsed(words(facts.apps.length === 0 && id !== 'backup' ? 'no-apps' : 'not-needed'))
        : verdict;
    return { id, title: words(`${id}.title`), felt: words(`${id}.felt`), ...now };
  });
}
