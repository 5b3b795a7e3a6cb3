// Gathers the evidence of whose the backups are, for one connection: the ids of its servers, what this machine remembers, its run journals,
// and the claims in the stores. It asks the servers only before a write, or when the stores hold something that is not plainly its own.

import { randomUUID } from 'node:crypto';
import { DATABASE_KINDS, type DatabaseKind } from '../../../shared/backups/annotations.ts';
import type { Clock } from '../../../shared/clock.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { DeploymentIdentity, DeploymentServerIds } from '../../../shared/model/deployment.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import { withTimeout } from '../../kit/within-time.ts';
import type { MongoAccess } from '../../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { decideOwnership, type Claims, type ListedBackup, type Ownership } from './decide.ts';
import {
  deploymentAfterReading,
  joinDeploymentInStores,
  shortHash,
  type ServersReading,
  type KnownDeployment,
} from './identity.ts';
import type { DatabaseReading } from './read-servers.ts';
import {
  addStoredClaims,
  backupsWrittenHere,
  mergeClaims,
  openDeploymentMemory,
  readMachineId,
  readStoredClaims,
  type DeploymentMemory,
} from './records.ts';

/** A database that takes longer is known by its last ids. */
const SERVERS_TIMEOUT_MS = 5000;
/** Slices, and the listings of slices, go by a decision that is at most this old. */
const DECISION_LASTS_MS = 10_000;
/** Servers are asked, and claims are read, at most this often for a listing. */
const EVIDENCE_LASTS_MS = 60_000;
/** Where no full backup is in doubt, claims only concern old slices, and a bucket is spared the request. */
const CLAIMS_LAST_MS = 3_600_000;

export interface DeploymentServers {
  readonly mongo: Pick<MongoAccess, 'client' | 'ready'> | null;
  readonly redis: RedisAccess | null;
}

export interface DeploymentOptions {
  readonly profile: Profile;
  readonly dataFolder: string;
  readonly clock: Clock;
  /** A hash of it tells when the connection was pointed elsewhere. */
  readonly addresses?: readonly string[] | undefined;
  /** `mayConnect`: it is worth connecting only for this, as when this machine has never met the servers at these addresses. */
  readonly withServers?:
    | (<Result>(read: (servers: DeploymentServers) => Promise<Result>, mayConnect: boolean) => Promise<Result>)
    | undefined;
  readonly report?: ((error: unknown) => void) | undefined;
}

/** The full backups in the stores that could be read, newest first, and those stores. */
export interface StoresListing {
  readonly sets: readonly ListedBackup[];
  readonly stores: ReadonlyMap<string, ObjectStore>;
}

export interface BackupDeployment {
  /** What a new backup records. It asks the servers now, and passes this machine's claims on to the stores. */
  identify(): Promise<DeploymentIdentity>;
  /** What a new slice or file records. It waits for the servers only the first time. */
  recentIdentity(): Promise<DeploymentIdentity>;
  /** Connects if need be. Other servers may have taken the place of the known ones, at the same addresses. */
  askServers(): Promise<void>;
  /** The ids of the databases that answer now. Nothing is remembered. */
  readServerIds(): Promise<DeploymentServerIds>;
  decide(listing: StoresListing): Promise<Ownership>;
  /** The last decision, unless it is old. */
  recentDecision(): Promise<Ownership>;
  /** The id in the names of the files that are written for a source. Null: an earlier release's backups name no deployment. */
  fileOwnerOf(source: string): Promise<string | null>;
  /** The ids in the names of the files that count for a source, the best first. */
  fileOwnersOf(source: string): AsyncIterable<string | null>;
  /** Records a person's answer about deployments, or about backups that name none. Resolves with the stores that could not be told. */
  claim(keys: readonly string[], isOwn: boolean): Promise<readonly string[]>;
  /** Those of the backups, finished or not, that a run on this machine has written. */
  writtenHere(ids: readonly string[]): Promise<readonly string[]>;
  expire(): void;
}

export function createBackupDeployment(
  options: DeploymentOptions,
  list: () => Promise<StoresListing>,
): BackupDeployment {
  const { profile, dataFolder, clock, withServers, report = () => undefined } = options;
  const file = openDeploymentMemory(dataFolder, profile.id, report);
  const databases = DATABASE_KINDS.filter((database) => profile[database] !== undefined);
  const addresses = shortHash(JSON.stringify(options.addresses ?? []));
  const viewpoint = readMachineId(dataFolder).then((machine) => ({ machine, addresses }));
  const randomId = shortHash(randomUUID());
  /** Stands in for the file while that cannot be written. */
  let unsaved: DeploymentMemory | undefined;
  let asked: { readonly atMs: number; readonly about: string; readonly done: Promise<unknown> } | undefined;
  let decided: { readonly atMs: number; readonly ownership: Promise<Ownership> } | undefined;
  let identified: { readonly atMs: number; readonly identity: Promise<DeploymentIdentity> } | undefined;
  const storedClaims = new Map<string, { readonly atMs: number; readonly claims: Promise<Claims> }>();
  /** Backups of earlier releases whose place in the servers' logs shows that they are theirs. */
  const ofTheseServers = new Set<string>();
  const writtenHere = new Map<string, boolean>();
  const isRecent = (last: { readonly atMs: number } | undefined, forMs: number): boolean =>
    Math.abs(clock.now() - (last?.atMs ?? Infinity)) < forMs;

  /** Stands in for the file while that cannot be read. */
  let last: DeploymentMemory = { claims: {} };
  const peek = async (): Promise<DeploymentMemory | null> => unsaved ?? file.peek().catch(discardAs('unknown', null));
  const recall = async (): Promise<DeploymentMemory> => (last = (await peek()) ?? last);

  async function remember(change: (memory: DeploymentMemory) => DeploymentMemory): Promise<DeploymentMemory> {
    const found = await peek();
    const before = found ?? last;
    const after = change(before);
    if (isJsonEqual(before, after)) return before;
    // A full or damaged disk must stop neither a backup nor a restore.
    const saved = await file.change((stored) => change(unsaved ?? stored)).catch(discardAs('optional'));
    unsaved = saved || found === null ? undefined : after; // what was made without the file must never replace it
    return (last = saved ?? after);
  }

  const withReading = async (reading: ServersReading) => {
    const from = await viewpoint;
    const context = { nowMs: clock.now(), randomId };
    return (memory: DeploymentMemory): DeploymentMemory => ({
      ...memory,
      known: deploymentAfterReading(memory.known, reading, from, context),
    });
  };
  const NO_ANSWER: ServersReading = { servers: {}, empty: [], silent: databases };
  const isUnconfirmed = (known: KnownDeployment | undefined): boolean =>
    known !== undefined &&
    known.addresses !== addresses &&
    databases.some((database) => known.identity.servers[database]);

  async function readServers(known: KnownDeployment | undefined, older: readonly ListedBackup[], mayConnect: boolean) {
    const { readMongoIds, readRedisIds } = await import('./read-servers.ts');
    const inTime = (work: Promise<DatabaseReading> | null) =>
      work && withTimeout(work, { clock, timeoutMs: SERVERS_TIMEOUT_MS }).catch(discardAs('unknown', null));
    const read = ({ mongo, redis }: DeploymentServers) =>
      Promise.all([
        inTime(mongo && readMongoIds(mongo, known?.identity.servers.mongo, older)),
        inTime(redis && readRedisIds(redis)),
      ]);
    const [mongo, redis] = (await withServers?.(read, mayConnect).catch(discardAs('unknown'))) ?? [];
    const found: Record<DatabaseKind, DatabaseReading | null | undefined> = { mongo, redis };
    return { found, servers: { ...(mongo && { mongo: mongo.ids }), ...(redis && { redis: redis.ids }) } };
  }

  async function meetServers(sets: readonly ListedBackup[] = [], mayConnect = false): Promise<void> {
    if (!withServers) return;
    const older = sets.filter(({ deployment }) => !deployment);
    const { known } = await recall();
    const isFirst =
      known?.machine !== (await viewpoint).machine || databases.some((database) => !known.identity.servers[database]);
    const { found, servers } = await readServers(known, older, mayConnect || isFirst || isUnconfirmed(known));
    if (!found.mongo && !found.redis) return;
    for (const set of older) {
      const held = DATABASE_KINDS.filter((database) => set[database]);
      if (held.length > 0 && held.every((database) => found[database]?.hasTaken(set))) ofTheseServers.add(set.id);
    }
    const empty = databases.filter((database) => found[database]?.isEmpty);
    await remember(await withReading({ servers, empty, silent: databases.filter((database) => !found[database]) }));
  }

  /** A listing waits for the servers only when it holds something new. Otherwise their answer counts for the next one. */
  async function meetServersIfInDoubt({ sets }: StoresListing): Promise<void> {
    const [{ known }, { machine }] = await Promise.all([recall(), viewpoint]);
    const isMoved = known?.machine !== machine || known.addresses !== addresses;
    const about = sets.find(({ deployment }) => isMoved || deployment?.id !== known.identity.id)?.id ?? '';
    if (asked?.about !== about)
      asked = { atMs: clock.now(), about, done: about === '' ? Promise.resolve() : meetServers(sets) };
    else if (!isRecent(asked, EVIDENCE_LASTS_MS)) {
      asked = { ...asked, atMs: clock.now() };
      meetServers(sets).catch(report);
    }
    await asked.done;
  }

  function claimsIn({ stores, sets }: StoresListing, id: string): Promise<Claims> {
    const key = `${id} ${[...stores.keys()].join()}`;
    const isAlone = sets.every(({ deployment }) => deployment?.id === id);
    if (!isRecent(storedClaims.get(key), isAlone ? CLAIMS_LAST_MS : EVIDENCE_LASTS_MS)) {
      // Without a claim, its backups are only in doubt. A store that has failed is asked again at the next listing.
      const askAgain = discardAs('unknown', () => void storedClaims.delete(key));
      const all = Promise.all([...stores.values()].map((objects) => readStoredClaims(objects, id).catch(askAgain)));
      storedClaims.set(key, { atMs: clock.now(), claims: all.then((each) => mergeClaims(...each)) });
    }
    return storedClaims.get(key)!.claims;
  }

  async function readClaims(listing: StoresListing, { known, claims }: DeploymentMemory): Promise<Map<string, Claims>> {
    const all = new Map(Object.entries(claims));
    const ids = new Set([
      ...(known ? [known.identity.id] : []),
      ...listing.sets.flatMap(({ deployment }) => deployment?.id ?? []),
    ]);
    await Promise.all([...ids].map(async (id) => all.set(id, mergeClaims(await claimsIn(listing, id), claims[id]))));
    return all;
  }

  function withClaims(memory: DeploymentMemory, keys: readonly string[], isOwn: boolean): DeploymentMemory {
    const [{ id }, atMs] = [memory.known!.identity, clock.now()];
    const added = Object.fromEntries(keys.map((key) => [key, { isOwn, atMs }]));
    return keys.length === 0
      ? memory
      : { ...memory, claims: { ...memory.claims, [id]: { ...memory.claims[id], ...added } } };
  }

  async function findWrittenHere(ids: readonly string[]): Promise<readonly string[]> {
    const unknown = ids.filter((id) => !writtenHere.has(id));
    const written = new Set(unknown.length > 0 ? await backupsWrittenHere(dataFolder, unknown) : []);
    for (const id of unknown) writtenHere.set(id, written.has(id));
    return ids.filter((id) => writtenHere.get(id));
  }

  async function olderBackupsToClaim(
    { sets }: StoresListing,
    { known, claims: own }: DeploymentMemory,
    claims: ReadonlyMap<string, Claims>,
  ) {
    const isAnswered = (id: string): boolean =>
      [...claims].some(([by, each]) => each[id] && (each[id].isOwn || by === known?.identity.id));
    const unclaimed = sets.filter(({ id, deployment }) => !deployment && !isAnswered(id));
    const isUsed = (id: string): boolean => id in own || sets.some(({ deployment }) => deployment?.id === id);
    // The journals speak for the deployment that this machine had when it was upgraded, and for none that came after it.
    const named = known?.identity.after.some(isUsed)
      ? []
      : unclaimed.filter(({ profileId }) => profileId === profile.id);
    const written = await findWrittenHere(named.map(({ id }) => id));
    return unclaimed.flatMap(({ id }) => (written.includes(id) || ofTheseServers.has(id) ? id : []));
  }

  async function weigh(
    listing: StoresListing,
  ): Promise<{ readonly memory: DeploymentMemory; readonly ownership: Ownership }> {
    const { sets } = listing;
    const unanswered = await withReading(NO_ANSWER);
    const { machine } = await viewpoint;
    let memory = await remember((before) => {
      if (before.known?.machine !== machine) return before;
      const { known, alsoOwn } = joinDeploymentInStores(before.known, sets, databases);
      return withClaims(
        { ...before, known },
        alsoOwn.filter((id) => !before.claims[known.identity.id]?.[id]),
        true,
      );
    });
    // What a copied machine remembers is not its own, but it gets an identity only when it writes or meets its servers.
    if (memory.known) memory = unanswered(memory);
    let claims = await readClaims(listing, memory);
    const written = await olderBackupsToClaim(listing, memory, claims);
    if (written.length > 0) {
      memory = await remember((before) => withClaims(unanswered(before), written, true));
      claims = await readClaims(listing, memory);
    }
    const { known } = memory;
    return {
      memory,
      ownership: decideOwnership({ profileId: profile.id, known, isUnconfirmed: isUnconfirmed(known), sets, claims }),
    };
  }

  function decide(listing: StoresListing | Promise<StoresListing>): Promise<Ownership> {
    const ownership = (async () => {
      await meetServersIfInDoubt(await listing);
      return (await weigh(await listing)).ownership;
    })();
    decided = { atMs: clock.now(), ownership };
    return ownership;
  }

  /** Resolves with the stores that lack some of the claims afterwards. */
  async function publish({ stores }: StoresListing, { known, claims }: DeploymentMemory): Promise<readonly string[]> {
    const { id } = known!.identity;
    const own = claims[id];
    if (own === undefined) return [];
    const results = await Promise.allSettled([...stores.values()].map((objects) => addStoredClaims(objects, id, own)));
    const told = [...stores.keys()].filter((_, index) => results[index]!.status === 'fulfilled');
    return profile.stores.map((store) => store.id).filter((store) => !told.includes(store));
  }

  async function identify(): Promise<{ readonly memory: DeploymentMemory; readonly listing: StoresListing }> {
    const [listing] = await Promise.all([list(), meetServers()]);
    await remember(await withReading(NO_ANSWER));
    const { memory, ownership } = await weigh(listing);
    decided = { atMs: clock.now(), ownership: Promise.resolve(ownership) };
    identified = { atMs: clock.now(), identity: Promise.resolve(memory.known!.identity) };
    return { memory, listing };
  }

  function recentIdentity(): Promise<DeploymentIdentity> {
    if (identified && isRecent(identified, DECISION_LASTS_MS)) return identified.identity;
    const next = identify().then(({ memory }) => memory.known!.identity);
    next.catch(report);
    identified = { atMs: clock.now(), identity: identified?.identity ?? next };
    return identified.identity;
  }

  const recentDecision = (): Promise<Ownership> =>
    decided && isRecent(decided, DECISION_LASTS_MS) ? decided.ownership : decide(list());

  return {
    recentIdentity,
    recentDecision,
    fileOwnerOf: async (source) =>
      source === profile.id ? (await recentIdentity()).id : ((await recentDecision()).fileOwnersOf(source)[0] ?? null),
    async *fileOwnersOf(source) {
      // The status file is read every two seconds, and is usually found without a listing.
      const { known } = await recall();
      const isKnown = source === profile.id && known?.machine === (await viewpoint).machine;
      if (isKnown) yield known.identity.id;
      yield* (await recentDecision()).fileOwnersOf(source).filter((id) => !isKnown || id !== known.identity.id);
    },
    async identify() {
      const { memory, listing } = await identify();
      await publish(listing, memory);
      return memory.known!.identity;
    },
    async askServers() {
      if ((await recall()).known?.addresses === addresses) await meetServers([], true); // otherwise the listing asks them
    },
    readServerIds: async () => (await readServers((await recall()).known, [], true)).servers,
    decide,
    async claim(keys, isOwn) {
      const { listing } = await identify();
      const memory = await remember((before) => {
        const known = before.known!;
        const others = keys.filter((key) => key !== known.identity.id);
        // An answer about the deployment's own backups stands in for the servers at the new addresses.
        return withClaims(
          others.length < keys.length ? { ...before, known: { ...known, addresses } } : before,
          others,
          isOwn,
        );
      });
      decided = undefined;
      return publish(listing, memory);
    },
    writtenHere: findWrittenHere,
    expire() {
      decided = undefined;
      storedClaims.clear();
    },
  };
}
