// Every feature of the engine. A feature is loaded and started by the first call or stream of its contract, unless it works in the background.

import type { Contract } from '../shared/contract/index.ts';
import { discardAs } from '../shared/errors/discard.ts';
import { callCancelledError } from '../shared/wire/wire.ts';
import { EXTENSION_FEATURES, type ExtensionServices } from './extensions.ts';
import type { Engine } from './features/feature.ts';
import { cacheUntilCodeChanges } from './kit/files/code-cache.ts';
import type { RpcDispatcherOptions, RpcService } from './api/rpc/dispatcher.ts';

const FEATURES = {
  alerts: () => import('./features/alerts/feature.ts'),
  applications: () => import('./features/applications/feature.ts'),
  approvals: () => import('./features/approvals/feature.ts'),
  audit: () => import('./features/audit/feature.ts'),
  timeline: () => import('./features/timeline/feature.ts'),
  backups: () => import('./features/backups/feature.ts'),
  cacheAdvice: () => import('./features/cache-advice/feature.ts'),
  compare: () => import('./features/compare/feature.ts'),
  console: () => import('./features/console/feature.ts'),
  continuous: () => import('./features/continuous/feature.ts'),
  exposedSecrets: () => import('./features/exposed-secrets/feature.ts'),
  fleet: () => import('./features/fleet/feature.ts'),
  incidents: () => import('./features/incidents/feature.ts'),
  manual: () => import('./features/manual/feature.ts'),
  masks: () => import('./features/masks/feature.ts'),
  metrics: () => import('./features/metrics/feature.ts'),
  mongoData: () => import('./features/mongo-data/feature.ts'),
  mongoInsight: () => import('./features/mongo-insight/feature.ts'),
  mongoUsers: () => import('./features/mongo-users/feature.ts'),
  monitoring: () => import('./features/monitoring/feature.ts'),
  move: () => import('./features/move/feature.ts'),
  notifications: () => import('./features/notifications/feature.ts'),
  recorder: () => import('./features/recorder/feature.ts'),
  redisExport: () => import('./features/redis-export/feature.ts'),
  redisInsight: () => import('./features/redis-insight/feature.ts'),
  redisSearch: () => import('./features/redis-search/feature.ts'),
  redisWatch: () => import('./features/redis-watch/feature.ts'),
  redisSettings: () => import('./features/redis-settings/feature.ts'),
  rehearsals: () => import('./features/rehearsals/feature.ts'),
  reports: () => import('./features/reports/feature.ts'),
  runbooks: () => import('./features/runbooks/feature.ts'),
  runs: () => import('./features/runs/feature.ts'),
  schedules: () => import('./features/schedules/feature.ts'),
  serverLogs: () => import('./features/server-logs/feature.ts'),
  team: () => import('./features/team/feature.ts'),
  workers: () => import('./features/workers/feature.ts'),
  ...EXTENSION_FEATURES,
};

type FeatureName = keyof typeof FEATURES;

/** The features that work without being asked. They start with the engine, in this order. */
const BACKGROUND: readonly FeatureName[] = ['incidents', 'schedules'];
/** These start with it, too, in a console that stays open. */
const LASTING: readonly FeatureName[] = ['recorder', 'reports', 'classroom', 'continuous', 'move'];

type NamesIn<Module> = Module extends { readonly feature: { readonly contract: infer Part } } ? keyof Part : never;
type Answered = NamesIn<Awaited<ReturnType<(typeof FEATURES)[FeatureName]>>>;

/** Starts the background features, and returns what finds the feature of a call or stream and starts it once. */
export async function startFeatures(engine: Engine & ExtensionServices): Promise<RpcDispatcherOptions['serviceOf']> {
  const calls = await cacheUntilCodeChanges('calls', null, listCalls);
  const featureOf = new Map<string, FeatureName>(calls());
  const services = new Map<FeatureName, Promise<RpcService>>();

  async function start(name: FeatureName): Promise<RpcService> {
    const { feature } = await FEATURES[name]();
    if (engine.lifetime.ended) throw callCancelledError(name);
    return { contract: feature.contract, handlers: await feature.start(engine) };
  }

  function serviceOf(name: FeatureName): Promise<RpcService> {
    let service = services.get(name);
    if (service === undefined) {
      services.set(name, (service = start(name)));
      service.catch(discardAs('reported', () => services.delete(name))); // the caller gets the error, and the next call tries again
    }
    return service;
  }

  for (const name of [...BACKGROUND, ...(engine.host.face === 'command-line' ? [] : LASTING)]) await serviceOf(name);
  return async (call) => {
    if (call === 'history.watch') await serviceOf('recorder'); // charts begin with what was recorded
    const name = featureOf.get(call);
    return name && serviceOf(name);
  };
}

/** Every call and stream with its feature. Does not compile while one of the contract is in no feature. */
async function listCalls(): Promise<
  readonly (readonly [keyof Contract extends Answered ? string : never, FeatureName])[]
> {
  const lists = (Object.keys(FEATURES) as FeatureName[]).map(async (name) => {
    const { feature } = await FEATURES[name]();
    return Object.keys(feature.contract).map((call) => [call, name] as const);
  });
  return (await Promise.all(lists)).flat();
}
