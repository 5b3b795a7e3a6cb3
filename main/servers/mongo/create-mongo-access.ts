// The engine's way to MongoDB: one direct client per member for reading (the console must see every member as it is), and one
// that follows the primary. It only reads; what changes a server goes through the access of a run, on clients of the run's own.

import { once } from 'node:events';
import { connect } from 'node:net';
import type { MongoClient, MongoClientOptions } from 'mongodb';
import type { Clock } from '../../../shared/clock.ts';
import { socketConnectOptions, formatAddress, isSocketPath, parseAddress } from '../../../shared/address.ts';
import { AppError } from '../../../shared/errors.ts';
import { discard, discardAs } from '../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { scanReadPreference, type MongoSummary } from '../../../shared/model/mongo.ts';
import type { MongoTarget } from '../../../shared/model/profile.ts';
import type { Tunnel } from '../connect/tunnel.ts';
import { loadTlsOptions, type CertificateValidity, type ReadFile } from '../connect/tls-files.ts';
import { openRawSocket, type ProbeEndpoint } from '../connect/endpoint.ts';
import { readMongoServerView } from './health/read-views.ts';
import { isFarAway, collectionsAtOnce, openConnectionsForChecks } from './wire/distance.ts';
import { LocalSocksProxy, type ProxyDialer } from './wire/local-proxy.ts';
import {
  mongoClientSettings,
  decodeUnixSocketHost,
  withProxySettings,
  mongoUriForHosts,
  type MongoClientSettings,
  type MongoAuthSecrets,
  withCertificateListener,
} from './wire/client-settings.ts';
import { readOnlySessionError, splitError } from '../connect/server-error.ts';
import { closeMongoClient, createGuardedMongoClient, hasFoundPrimary } from './wire/guarded-client.ts';
import { UnansweredMongoChanges } from './wire/unanswered-changes.ts';
import { MemberAddresses } from './wire/member-addresses.ts';
import {
  DEFAULT_MONGO_PORT,
  MARSAD_DATABASE,
  addressOfNewServerKey,
  addressOfMovedMemberKey,
  type MongoAccess,
  type MongoLogin,
  type MongoReading,
  type MongoRunOptions,
} from './mongo-access.ts';
import { toMongoError } from './errors.ts';
import { CollectionStatsReader } from './reading/read-collections.ts';
import { ReplicaSetPoller } from './reading/set-poller.ts';
import { appError } from '../../kit/app-error.ts';
import { isMongoDriverError } from '../../kit/evidence.ts';
import { withheldMongoCommands } from './withheld.ts';
import { deniedMongoCommands } from './rights.ts';
import { readUserPrivileges } from './user-privileges.ts';
import type { SettledCounterStore } from '../connect/traffic/traffic-watch.ts';
import { LOGIN_TEST_DRIVER } from './reading/sign-ins.ts';

export interface MongoAccessOptions extends MongoAuthSecrets {
  readonly target: MongoTarget;
  /** Member key → `host:port` of the set that the seeds once led to: asked when no seed answers. */
  readonly known?: Readonly<Record<string, string>>;
  readonly settledCounters?: SettledCounterStore | undefined;
  /** Null or absent: the members are reached from here. */
  readonly tunnel?: Tunnel | null;
  readonly lifetime: Lifetime;
  readonly clock: Clock;
  /** Raises every shorter timeout of a reading or of the driver to this. */
  readonly minTimeoutMs?: number;
  /** How PEM files are read; default: from disk. */
  readonly readFile?: ReadFile;
}

/** A tick waits no longer for its slowest member; what answers later counts in the next tick. */
const READ_TIMEOUT_MS = 1000;
/** The first reading also looks for the members, connects and signs in. */
const FIRST_READ_TIMEOUT_MS = 5000;
const CONNECT_MS = 5000;

/** Connects when first asked. */
export function createMongoAccess(options: MongoAccessOptions): MongoAccess {
  const { target, known = {}, tunnel = null, lifetime, clock, readFile, minTimeoutMs = 0 } = options;
  const credentials = options.credentials ?? options.awsKeys;
  const own = lifetime.child('mongo');
  const addresses = new MemberAddresses(target.addressMap);
  /** By `host:port`. The driver hears from a proxy only that it failed. */
  const wayFailures = new Map<string, AppError>();
  const proxy = new LocalSocksProxy(async (host, port) => {
    const name = formatAddress({ host: decodeUnixSocketHost(host), port });
    const place = parseAddress(addresses.reach(name), DEFAULT_MONGO_PORT);
    if (tunnel === null) return reach(place.host, place.port);
    try {
      const far = await tunnel.reach(place.host, place.port);
      wayFailures.delete(name);
      return far;
    } catch (error) {
      if (error instanceof AppError) wayFailures.set(name, error);
      throw error;
    }
  }, own);
  const needsProxy = (): boolean => tunnel !== null || addresses.areOdd || target.seeds.some(isSocketPath);
  const openWay = async (): Promise<void> => void (needsProxy() && (await proxy.listen()));
  const ready = openWay();
  ready.catch(discardAs('reported')); // whoever waits for it hears
  let loaded: MongoClientSettings | undefined;
  const settings = (): MongoClientSettings => {
    loaded ??= mongoClientSettings(target, options, readFile, minTimeoutMs);
    return needsProxy() ? withProxySettings(loaded, proxy.place) : loaded;
  };
  const discovered = Promise.withResolvers<void>();
  let firstMembers: readonly string[] | undefined;
  const poller: ReplicaSetPoller = new ReplicaSetPoller({
    target,
    known: target.replicaSet === undefined ? [] : Object.values(known),
    settledCounters: options.settledCounters,
    settings,
    clock,
    addresses,
    openWay,
    wayFailure: (host) => wayFailures.get(host),
    onMembers() {
      firstMembers ??= poller.seeds;
      discovered.resolve();
    },
  });
  own.add(() => poller.close());
  let hasRead = false;
  let split: MongoSummary['split'];
  let lastMembers: MongoReading['members'] = {};
  let lastWhole: { readonly reading: MongoReading; readonly atMs: number } | undefined;
  let running: Promise<MongoReading> | undefined;
  let runningTimeoutMs = 0;

  /** Opened when first asked for, closed with its owner. */
  function openedOnce(
    owner: Lifetime,
    permit: (database: string) => void,
    changes?: UnansweredMongoChanges,
    passesWriteBlock?: () => boolean,
  ) {
    const opened = new Map<string, MongoClient>();
    return (hosts: readonly string[], options: MongoClientOptions): MongoClient => {
      if (owner.ended || own.ended) throw closedError();
      // Once members turned out to be elsewhere than they say, clients that do not know it are of no use.
      const nameOf = (seeds: readonly string[]): string => `${seeds.join()} ${options.proxyPort ?? ''}`;
      // A client that began at the profile's seeds beside the first reading has found the same members by itself.
      const early = hosts === firstMembers && !opened.has(nameOf(hosts)) && opened.get(nameOf(target.seeds));
      if (early && hasFoundPrimary(early)) opened.set(nameOf(hosts), early);
      const known = opened.get(nameOf(hosts));
      if (known !== undefined) return known;
      const client = createGuardedMongoClient(mongoUriForHosts(hosts), options, permit, changes, passesWriteBlock);
      opened.set(nameOf(hosts), client);
      owner.add(() => closeMongoClient(client));
      return client;
    };
  }

  const readOnly = openedOnce(own, refuse);
  const strangers = openedOnce(own, refuse);
  const movedMembers = openedOnce(own, refuse);
  let expectsChecks = false;
  function follower(): MongoClient {
    // The driver connects only once a member fits the client's read preference, whatever the first read asks for.
    const client = readOnly(poller.seeds, { ...settings().follower, readPreference: 'primaryPreferred' });
    if (expectsChecks) openConnectionsForChecks(client);
    return client;
  }
  let expectsWriteBlock = false;
  const permitLeases = (database: string): void => {
    if (database !== MARSAD_DATABASE) throw readOnlySessionError();
  };
  const lease = openedOnce(own, permitLeases, undefined, () => expectsWriteBlock);
  /** The driver would follow either primary of a split. */
  function writableSeeds(): readonly string[] {
    if (split && !poller.isSideChosen) throw splitError(split);
    return split?.[0]?.servers ?? poller.seeds;
  }
  const leaseClient = (): MongoClient => lease(writableSeeds(), { ...settings().follower, maxPoolSize: 3 });
  const collections = new CollectionStatsReader(follower, target.replicaSet ?? target.seeds[0]!);

  async function read(limits: Parameters<MongoAccess['read']>[0] = {}): Promise<MongoReading> {
    if (own.ended) throw closedError();
    if (lastWhole && performance.now() - lastWhole.atMs < (limits.maxAgeMs ?? 0)) return lastWhole.reading;
    // A program may take longer than a tick waits for a member.
    if (!hasRead && credentials) await credentials.current();
    const timeoutMs = limits.timeoutMs ?? (hasRead ? READ_TIMEOUT_MS : FIRST_READ_TIMEOUT_MS);
    // A tick gives up on a slow member sooner than a plan may.
    if (running !== undefined && runningTimeoutMs < timeoutMs)
      return Promise.allSettled([running]).then(() => read(limits));
    if (running === undefined) runningTimeoutMs = timeoutMs;
    running ??= poller
      .read(Math.max(minTimeoutMs, timeoutMs))
      .catch((error: unknown) => {
        lastWhole = undefined;
        throw tunnel?.trouble ?? credentials?.causeOf(error) ?? error; // the driver only knows that its connections end
      })
      .finally(() => (running = undefined));
    const reading = await running;
    hasRead = true;
    lastMembers = reading.members;
    split = reading.summary.split;
    expectsWriteBlock ||= Object.values(lastMembers).some(({ writeBlock }) => writeBlock);
    collections.readPreference = scanReadPreference(reading);
    const missing = [...reading.summary.missing, ...collections.missing];
    const result = { ...reading, summary: { ...reading.summary, missing } };
    const isWhole = Object.values(lastMembers).every(({ presence }) => presence === 'live');
    lastWhole = isWhole ? { reading: result, atMs: performance.now() } : undefined;
    return result;
  }

  const readUnlessSplit: MongoAccess['read'] = async (limits = {}) => {
    const reading = await read(limits);
    if (reading.summary.split && !limits.allowsSplit && !poller.isSideChosen) throw splitError(reading.summary.split);
    return reading;
  };

  const serverViews: MongoAccess['serverViews'] = async (hosts) => {
    await openWay();
    const look = own.child('views');
    const open = openedOnce(look, refuse);
    try {
      return await Promise.all(
        hosts.map((host) => readMongoServerView(host, open([host], { ...settings().direct, maxPoolSize: 1 }), clock)),
      );
    } finally {
      void look.dispose(); // closing waits for a silent server
    }
  };

  function required<T>(key: string, found: T | undefined): T {
    if (found !== undefined) return found;
    throw appError('not_found', 'mongo.no-mongodb-member-known-here', { key });
  }

  /** The first reading finds out where the members are. */
  const readCollections: MongoAccess['readCollections'] = async (which) => {
    if (!hasRead) await (running ?? read());
    return collections.read(which);
  };
  const readRestored = (): ReturnType<MongoAccess['readRestored']> => collections.readRestored();

  /** Empty if no member answers. */
  async function askLiveMember<Item>(ask: (client: MongoClient) => Promise<Item[]>): Promise<Item[]> {
    try {
      if (!hasRead) await (running ?? read());
      const member = Object.values(lastMembers).find(({ presence, arbiter }) => presence === 'live' && !arbiter);
      const client = member && poller.client(member.key);
      return client ? await ask(client) : [];
    } catch (error) {
      if (error instanceof AppError || isMongoDriverError(error)) return [];
      throw error;
    }
  }
  const withheld: MongoAccess['withheld'] = (commands) =>
    askLiveMember((client) => withheldMongoCommands(client, commands));
  const denied: MongoAccess['denied'] = (commands) =>
    askLiveMember(async (client) => {
      const privileges = await readUserPrivileges(client);
      return privileges === null ? [] : deniedMongoCommands(privileges, commands);
    });

  async function signIn({ username, password: typed, authSource }: MongoLogin): Promise<void> {
    const login = {
      auth: { username, password: typed },
      authSource,
      maxPoolSize: 1,
      driverInfo: { name: LOGIN_TEST_DRIVER },
    };
    const { authMechanism: _own, authMechanismProperties: _ofOwn, ...way } = settings().follower;
    const client = createGuardedMongoClient(
      mongoUriForHosts(poller.seeds),
      { ...way, ...login, renewed: undefined },
      refuse,
    );
    try {
      await client.db('admin').command({ connectionStatus: 1 });
    } catch (error) {
      throw toMongoError(error, poller.seeds[0]!);
    } finally {
      await closeMongoClient(client);
    }
  }

  async function certificate(key: string): Promise<CertificateValidity | null> {
    const host = addressOfNewServerKey(key) ?? required(key, poller.host(key));
    const { unsigned } = settings();
    if (unsigned.tls !== true) return null;
    let life: CertificateValidity | null = null;
    const shown = withCertificateListener(unsigned, (known) => void (life = known));
    const client = createGuardedMongoClient(mongoUriForHosts([host]), { ...shown, maxPoolSize: 1 }, refuse);
    try {
      await client.connect();
      poller.sawCertificate(key, life);
      return life;
    } catch (error) {
      throw toMongoError(error, host);
    } finally {
      await closeMongoClient(client);
    }
  }

  function probeEndpoint(key: string): ProbeEndpoint {
    const name = required(key, poller.host(key));
    return {
      host: parseAddress(name, DEFAULT_MONGO_PORT).host,
      tls: target.tls === undefined ? null : loadTlsOptions(target.tls, readFile),
      open: (signal) => openRawSocket(parseAddress(addresses.reach(name), DEFAULT_MONGO_PORT), tunnel, signal),
    };
  }

  /** Of all runs, because an undo must not be overtaken by a change of the run that it undoes. */
  const unanswered = new UnansweredMongoChanges();

  /** A new client takes four round trips, and eight with TLS and a password. A failure shows again when the client is used. */
  async function connectIfFar(clientOf: (primary: string) => MongoClient): Promise<MongoClient | null> {
    await discovered.promise;
    const { primary } = poller;
    try {
      return primary && isFarAway(primary.client) ? await clientOf(primary.host).connect() : null;
    } catch (error) {
      discard('tried-again', error);
      return null;
    }
  }

  function forRun({ lifetime, permit, passesWriteBlock = false }: MongoRunOptions): MongoAccess {
    // A follower and a direct client may have one and the same address: they are kept apart.
    const clients = () => openedOnce(lifetime, permit, unanswered, () => passesWriteBlock);
    const [following, direct, unsigned] = [clients(), clients(), clients()];
    const run: MongoAccess = {
      ...session,
      client() {
        // The driver finds the other primary even where the connection does not name it.
        if (split) throw splitError(split);
        return following(poller.seeds, settings().follower);
      },
      member(key) {
        const place = addressOfNewServerKey(key);
        if (place !== null) return unsigned([place], settings().unsigned);
        return direct([addressOfMovedMemberKey(key) ?? required(key, poller.host(key))], settings().direct);
      },
      // Only the run's clients wait for unanswered changes, and refuse a split.
      forPlanning: () => (unanswered.isEmpty && !split ? session : run),
    };
    // The client remembers the free connections, for which the first step would have to wait.
    void connectIfFar(run.client).then((client) => (client && !lifetime.ended ? collectionsAtOnce(client, 1) : null));
    void connectIfFar((primary) => direct([primary], settings().direct));
    return run;
  }

  const session: MongoAccess = {
    ready,
    read: readUnlessSplit,
    serverViews,
    readCollections,
    readRestored,
    withheld,
    denied,
    privileges: () => askLiveMember(async (client) => [...((await readUserPrivileges(client)) ?? [])]),
    client: follower,
    member(key) {
      const moved = addressOfMovedMemberKey(key);
      if (moved !== null) return movedMembers([moved], settings().direct);
      const place = addressOfNewServerKey(key);
      return place === null ? required(key, poller.client(key)) : strangers([place], settings().unsigned);
    },
    signIn,
    certificate,
    probeEndpoint,
    leaseClient,
    expectWriteBlock: () => void (expectsWriteBlock = true),
    connectAhead(writes) {
      expectsChecks ||= writes;
      void connectIfFar(follower);
      if (writes) void connectIfFar(leaseClient);
    },
    forRun,
    forPlanning: () => session,
  };
  return session;
}

const reach: ProxyDialer = async (host, port) => {
  const socket = connect({ ...socketConnectOptions({ host, port }), noDelay: true, keepAlive: true });
  socket.setTimeout(CONNECT_MS, () => socket.destroy(new Error('ETIMEDOUT')));
  await once(socket, 'connect');
  socket.setTimeout(0);
  return socket;
};

function refuse(): never {
  throw readOnlySessionError();
}

function closedError(): AppError {
  return appError('cancelled', 'mongo.connection-mongodb-closed');
}
