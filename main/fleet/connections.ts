// How the fleet opens what a profile names. The composition root gives the real makers; nothing here knows a driver.

import type { Clock } from '../../shared/clock.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import type { MongoTarget, Profile, RedisTarget, Secrets, SshHost, StoreKeys } from '../../shared/model/profile.ts';
import type { BackupCatalogue, DeploymentOptions } from '../backup/catalogue.ts';
import type { PodOperatorLookup } from '../servers/kubernetes/pod-access.ts';
import type { MongoAccess } from '../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../servers/redis/redis-access.ts';
import type { Tunnel } from '../servers/connect/tunnel.ts';
import type { KnownAddresses } from './profiles/known-servers.ts';
import { loadSignIn, requireCompleteSignIn, type SignInSource } from './profiles/sign-ins.ts';
import type { SettledCounterStore } from '../servers/connect/traffic/traffic-watch.ts';

export interface DatabaseAccessOptions<Target> extends SignInSource {
  readonly target: Target;
  /** Servers that the seeds once led to, by id: asked when no seed answers. */
  readonly known?: Readonly<Record<string, string>>;
  readonly settledCounters?: SettledCounterStore | undefined;
  readonly password?: string;
  readonly tunnel: Tunnel | null;
  readonly lifetime: Lifetime;
  readonly clock: Clock;
}

type CreateTunnel = (options: {
  readonly target: SshHost;
  readonly password?: string;
  readonly lifetime: Lifetime;
}) => Tunnel;
export type CreateRedisAccess = (
  options: DatabaseAccessOptions<RedisTarget> & { readonly sentinelPassword?: string },
) => RedisAccess;

/** Each `load…` loads a driver. It is called only for a profile that needs that driver. Null: this console leaves such servers alone, unless it `isNeeded`. */
export interface FleetFactories {
  /** Holds the sign-ins that the user has confirmed. Absent: none is. */
  readonly dataFolder?: string;
  loadTunnel(): Promise<CreateTunnel>;
  loadRedis(isNeeded?: boolean): Promise<CreateRedisAccess | null>;
  loadMongo(isNeeded?: boolean): Promise<((options: DatabaseAccessOptions<MongoTarget>) => MongoAccess) | null>;
  createBackupCatalogue(
    options: Omit<DeploymentOptions, 'dataFolder'> & {
      /** Of remote stores, by id. */
      readonly storeKeys: Readonly<Record<string, StoreKeys>>;
      /** Of encrypted sets. */
      readonly passphrase: string | undefined;
      readonly backupKey: string | undefined;
      readonly lifetime: Lifetime;
    },
  ): BackupCatalogue;
}

export interface DriverChoice {
  /** Sessions reach only these kinds of servers: for a command that shows nothing of the others. The default is both. */
  readonly servers?: readonly ('redis' | 'mongo')[] | undefined;
  /** Instead of connections to Redis: a benchmark's cluster that is too large to be started. */
  readonly createRedisAccess?: CreateRedisAccess;
}

export function driverLoaders({
  servers = ['redis', 'mongo'],
  createRedisAccess,
  prometheus,
}: DriverChoice & { prometheus(): string | null }): Pick<FleetFactories, 'loadTunnel' | 'loadRedis' | 'loadMongo'> {
  return {
    async loadTunnel() {
      const { SshTunnel } = await import('../servers/connect/ssh-tunnel.ts');
      return (about) => new SshTunnel(about);
    },
    async loadRedis(isNeeded) {
      if (!isNeeded && !servers.includes('redis')) return null;
      const create = createRedisAccess ?? (await import('../servers/redis/create-redis-access.ts')).createRedisAccess;
      return (about) => create({ ...about, prometheus });
    },
    loadMongo: async (isNeeded) =>
      isNeeded || servers.includes('mongo')
        ? (await import('../servers/mongo/create-mongo-access.ts')).createMongoAccess
        : null,
  };
}

export interface DatabaseAccesses {
  /** Null: the servers are reached from here. */
  readonly tunnel: Tunnel | null;
  readonly redis: RedisAccess | null;
  readonly mongo: MongoAccess | null;
  /** Resolves when the first credentials have come or failed, which takes at most a minute. */
  readonly untilSignedIn?: () => Promise<unknown>;
  readonly podOperatorOf?: PodOperatorLookup | undefined;
}

/** Everything opened ends with `lifetime`. `known`: where to look when the profile's own seeds are silent. */
export type OpenDatabaseAccesses = (
  secrets: Secrets,
  lifetime: Lifetime,
  clock: Clock,
  known?: KnownAddresses,
  settledCounters?: SettledCounterStore,
) => DatabaseAccesses;

/** Loads the drivers that the profile needs, and the passwords that it takes from Kubernetes. */
export async function loadDatabaseDrivers(
  factories: FleetFactories,
  profile: Profile,
  isNeeded = false,
): Promise<OpenDatabaseAccesses> {
  const { ssh, redis, mongo } = profile;
  const createTunnel = ssh && (await factories.loadTunnel());
  const createRedis = redis && (await factories.loadRedis(isNeeded));
  const createMongo = mongo && (await factories.loadMongo(isNeeded));
  requireCompleteSignIn(profile);
  const redisSignIn = await loadSignIn(factories.dataFolder, profile, 'redis');
  const mongoSignIn = await loadSignIn(factories.dataFolder, profile, 'mongo');
  const pods =
    profile.kubernetes &&
    (await (await import('../servers/kubernetes/pod-access.ts')).loadPodAccess(profile, factories.dataFolder));
  return (typed, lifetime, clock, known, settledCounters) => {
    const secrets = pods?.withPasswords(typed) ?? typed;
    const tunnel =
      ssh && createTunnel
        ? createTunnel({ target: ssh, ...password(secrets.sshPassword), lifetime })
        : (pods?.tunnel(lifetime) ?? null);
    const common = { tunnel, lifetime, clock, settledCounters };
    const [ofRedis, ofMongo] = [redisSignIn(clock, lifetime), mongoSignIn(clock, lifetime)];
    return {
      tunnel,
      untilSignedIn: () =>
        Promise.allSettled([ofRedis, ofMongo].map(({ credentials, awsKeys }) => (credentials ?? awsKeys)?.current())),
      podOperatorOf: pods?.operatorOf,
      redis:
        redis && createRedis
          ? createRedis({
              target: redis,
              known: known?.redis ?? {},
              ...password(secrets.redisPassword),
              ...ofRedis,
              ...(secrets.sentinelPassword !== undefined && { sentinelPassword: secrets.sentinelPassword }),
              ...common,
            })
          : null,
      mongo:
        mongo && createMongo
          ? createMongo({
              target: mongo,
              known: known?.mongo ?? {},
              ...password(secrets.mongoPassword),
              ...ofMongo,
              ...common,
            })
          : null,
    };
  };
}

function password(secret: string | undefined): { readonly password?: string } {
  return secret === undefined ? {} : { password: secret };
}
