// Decides whose each backup and slice is. Retention, `newest`, the check of the stores, the RPO and drills all follow from this. Pure.

import { DATABASE_KINDS } from '../../../shared/backups/annotations.ts';
import { qualifiedSourceName } from '../../../shared/backups/stores/own-sets.ts';
import { type BackupSet, isRescueBackup } from '../../../shared/model/backup.ts';
import type { BackupOwnership, DeploymentIdentity, DeploymentServerIds } from '../../../shared/model/deployment.ts';
import { groupOlderBackups, logsOf, serverIdsOf, type OlderHeader } from './earlier-releases.ts';
import { areOtherServers, matchServers, shortHash, type KnownDeployment } from './identity.ts';

/** A backup as its header describes it. Its `profileId` is that of the connection which took it. */
export type ListedBackup = OlderHeader & Pick<BackupSet, 'id' | 'profileId' | 'deployment' | 'startedMs'>;
/** A slice, or anything else in a store that names its deployment. */
export type ListedItem = OlderHeader & {
  readonly profileId: string;
  readonly deployment?: (Pick<DeploymentIdentity, 'id'> & Partial<DeploymentIdentity>) | undefined;
};
export type OwnershipVerdict = Pick<BackupSet, 'profileId' | 'owner' | 'ownership' | 'sharedWith'>;

/** What one deployment says is its own or not, by the id of another deployment, or of a backup that names none. */
export type Claims = Readonly<Record<string, { readonly isOwn: boolean; readonly atMs: number }>>;

export interface OwnershipEvidence {
  readonly profileId: string;
  /** Absent while this machine has never met the servers. */
  readonly known: KnownDeployment | undefined;
  /** True if the connection has new addresses, and the servers behind them have yet to answer. */
  readonly isUnconfirmed?: boolean;
  /** The full backups in all stores, newest first. */
  readonly sets: readonly ListedBackup[];
  /** By the id of the deployment that made them. */
  readonly claims: ReadonlyMap<string, Claims>;
}

export interface Ownership {
  /** Of the backups of the evidence, by id. */
  readonly sets: ReadonlyMap<string, OwnershipVerdict>;
  /** `items`: oldest first, because a slice of an earlier release may only be linked to a backup through the slices before it. */
  verdictsOn(items: readonly ListedItem[]): readonly OwnershipVerdict[];
  /** The ids under which a source may have files in the stores, the one to write first. Null stands for the names of earlier releases. */
  fileOwnersOf(source: string): readonly (string | null)[];
  /** The other connections whose backups count for a source, the latest to take one first. */
  connectionsSharingWith(source: string): readonly string[];
}

const OLDER_BACKUP_ID = /^\d{4}-/;

export function decideOwnership(evidence: OwnershipEvidence): Ownership {
  const { profileId, known, sets, claims } = evidence;
  const owners = ownersOf(evidence);
  const byOwner = Map.groupBy(sets, ({ id }) => owners.get(id)!);
  const family = familyIn(byOwner, claims);
  const ownId = known?.identity.id;
  const own = new Set(known ? family.claimedBy(known.identity.id) : []);
  const denied = claims.get(ownId ?? '') ?? {};
  const isDenied = (owner: string): boolean =>
    [owner, ...(byOwner.get(owner) ?? []).map(({ id }) => id)].some((key) => denied[key]?.isOwn === false);
  const before = known ? family.formerOf(known.identity).filter((owner) => !isDenied(owner)) : [];
  const former = new Set(known && withoutDetours(known, before, byOwner).filter((owner) => !own.has(owner)));

  // Each of the other deployments is listed under its latest id, together with the backups that it has inherited.
  const foreign = [...byOwner.keys()].filter((owner) => !own.has(owner) && !former.has(owner));
  const heads = new Map<string, string>();
  for (const head of foreign)
    if (!heads.has(head))
      for (const owner of family.lineOf(head))
        if (!heads.has(owner) && !own.has(owner) && !before.includes(owner)) heads.set(owner, head);
  const headOf = (owner: string): string => heads.get(owner) ?? owner;
  const headsNamed = (name: string): readonly string[] => [
    ...new Set(foreign.filter((owner) => byOwner.get(owner)!.some((set) => set.profileId === name)).map(headOf)),
  ];
  const isMine = (set: ListedBackup): boolean => !foreign.includes(owners.get(set.id)!);
  const isOther = (head: string): boolean =>
    isDenied(head) || (known !== undefined && livesBeside(known, byOwner.get(head)?.[0]));
  const guessed = guessPredecessor(
    known,
    new Map(headsNamed(profileId).map((head) => [head, byOwner.get(head)!])),
    sets.findLast(isMine),
  );

  function ownershipOf(owner: string, name: string): BackupOwnership {
    if (own.has(owner)) return evidence.isUnconfirmed ? 'presumed' : 'own';
    if (name !== profileId) return 'other';
    if (former.has(owner)) return 'presumed';
    if (isOther(headOf(owner)) || !byOwner.has(owner)) return 'other';
    return headOf(owner) === guessed ? 'presumed' : 'unclear';
  }

  /** The backups of a connection to Redis alone must not become the newest of one that also has MongoDB. */
  function isShared(name: string, owner: string): boolean {
    if (name === profileId || isRescueBackup({ profileId: name })) return false;
    const taken = (byOwner.get(owner) ?? []).filter((set) => set.profileId === name);
    const needed = DATABASE_KINDS.filter((database) => known?.identity.servers[database]);
    return taken.length === 0 || taken.some((set) => needed.every((database) => serversOf(set)[database]));
  }

  const verdicts = new Map<string, OwnershipVerdict>();
  function verdictOn(name: string, owner: string): OwnershipVerdict {
    const key = `${name} ${owner}`;
    if (verdicts.has(key)) return verdicts.get(key)!;
    const ownership = ownershipOf(owner, name);
    const isAlone = (): boolean =>
      name !== profileId &&
      headsNamed(name).every((head) => head === headOf(owner)) &&
      !sets.some((set) => set.profileId === name && isMine(set));
    const isPlain = ownership === 'own' || ownership === 'presumed' || isAlone();
    const verdict = {
      profileId: isPlain ? name : qualifiedSourceName(name, headOf(owner)),
      owner: headOf(owner),
      ownership,
      ...(ownership === 'own' && isShared(name, owner) && { sharedWith: profileId }),
    };
    return verdicts.set(key, verdict).get(key)!;
  }

  /** Servers that were moved may have slices before their first full backup. Those continue the history of the servers before them. */
  function verdictOnSuccessor(
    name: string,
    { id, after = [], sinceMs = 0 }: NonNullable<ListedItem['deployment']>,
  ): OwnershipVerdict | undefined {
    if (byOwner.has(id) || own.has(id) || former.has(id)) return undefined;
    const before = family.formerOf({ after, sinceMs }).find((owner) => byOwner.has(owner));
    if (before === undefined || before === ownId) return undefined;
    const { sharedWith: _, ...verdict } = verdictOn(name, before);
    return verdict.ownership === 'own' ? { ...verdict, ownership: 'presumed' } : verdict;
  }

  const ofSets = new Map(sets.map((set) => [set.id, verdictOn(set.profileId, owners.get(set.id)!)]));
  const older = sets.filter((set) => !set.deployment);
  const claimants = [...claims].flatMap(([id, all]) =>
    Object.keys(all).some((key) => OLDER_BACKUP_ID.test(key) && all[key]!.isOwn) ? [id] : [],
  );

  /** The one owner of a name's older backups. Once those have expired, it is the one that had claimed them. */
  function soleOlderOwner(name: string): string {
    const present = older.filter((set) => set.profileId === name).map(({ id }) => owners.get(id)!);
    const all = present.length > 0 ? present : claimants;
    return new Set(all.map((owner) => JSON.stringify(verdictOn(name, owner).profileId + ownershipOf(owner, name))))
      .size === 1
      ? all[0]!
      : shortHash(name);
  }

  return {
    sets: ofSets,
    connectionsSharingWith: (source) => [
      ...new Set([...ofSets.values()].flatMap((each) => (each.sharedWith === source ? each.profileId : []))),
    ],
    verdictsOn(items) {
      const byLog = new Map<string, string>();
      const note = (item: ListedItem, owner: string): void => {
        for (const key of logsOf(item).map((log) => `${item.profileId} ${log}`))
          byLog.set(key, (byLog.get(key) ?? owner) === owner ? owner : shortHash(item.profileId));
      };
      for (const set of older) note(set, owners.get(set.id)!);
      const sole = new Map<string, string>();
      return items.map((item) => {
        const { profileId: name, deployment } = item;
        if (deployment) return verdictOnSuccessor(name, deployment) ?? verdictOn(name, deployment.id);
        if (!sole.has(name)) sole.set(name, soleOlderOwner(name));
        const linked = logsOf(item).flatMap((log) => byLog.get(`${name} ${log}`) ?? []);
        const owner = sole.get(name) === shortHash(name) ? (linked[0] ?? shortHash(name)) : sole.get(name)!;
        if (linked.length > 0) note(item, owner);
        return verdictOn(name, owner);
      });
    },
    fileOwnersOf(source) {
      const name = source.split('@')[0]!;
      const listed = sets.filter(({ id }) => ofSets.get(id)!.profileId === source);
      const isOwnSource = source === profileId && known !== undefined;
      const ids = isOwnSource ? [...own, ...former] : listed.flatMap(({ deployment }) => deployment?.id ?? []);
      const hasOtherOlder = older.some((set) => set.profileId === name && !listed.includes(set));
      return [...new Set(ids), ...(hasOtherOlder && !listed.some((set) => !set.deployment) ? [] : [null])];
    },
  };
}

/** The id of each backup's deployment. An older backup has that of its one claimant, or else one that stands for its group. */
function ownersOf({ known, sets, claims }: OwnershipEvidence): ReadonlyMap<string, string> {
  const owners = new Map<string, string>();
  for (const { id, deployment } of sets) {
    const claimants = deployment ? [deployment.id] : [...claims].flatMap(([by, all]) => (all[id]?.isOwn ? [by] : []));
    const owner = claimants.find((each) => each === known?.identity.id) ?? claimants[0];
    if (owner !== undefined) owners.set(id, owner);
  }
  for (const [name, named] of Map.groupBy(
    sets.filter(({ id }) => !owners.has(id)),
    (set) => set.profileId,
  )) {
    const groups = groupOlderBackups(named);
    for (const group of groups) {
      const { lineage, sources = [] } = group[0]!;
      const owner = shortHash(`${name} ${groups.length === 1 ? 'older' : (lineage?.deployment ?? sources.join())}`);
      for (const { id } of group) owners.set(id, owner);
    }
  }
  return owners;
}

/** How deployments descend from one another. `byOwner`: the backups of each, newest first. */
function familyIn(byOwner: ReadonlyMap<string, readonly ListedBackup[]>, claims: OwnershipEvidence['claims']) {
  const newestSince = (id: string, sinceMs: number) =>
    byOwner.get(id)?.find(({ deployment, startedMs }) => deployment && startedMs > sinceMs)?.deployment;

  /** With `id` itself. A claim lapses if both deployments go on taking backups of different servers: it was a mistake then. */
  function claimedBy(id: string): readonly string[] {
    const all = new Set([id]);
    for (const each of all)
      for (const [other, { isOwn, atMs }] of Object.entries(claims.get(each) ?? {})) {
        if (!isOwn || OLDER_BACKUP_ID.test(other) || claims.get(id)?.[other]?.isOwn === false) continue;
        const [ours, theirs] = [newestSince(id, atMs), newestSince(other, atMs)];
        if (!ours || !theirs || !areOtherServers(ours.servers, theirs.servers)) all.add(other);
      }
    return [...all];
  }

  /** A predecessor that is still being backed up was not replaced: the connection was pointed at other servers, or copied. */
  const formerOf = ({
    after,
    sinceMs,
  }: {
    readonly after: readonly string[];
    readonly sinceMs: number;
  }): readonly string[] => after.filter((id) => !newestSince(id, sinceMs)).flatMap(claimedBy);

  function lineOf(id: string): readonly string[] {
    const identity = newestSince(id, -Infinity);
    const former = identity ? formerOf(identity).filter((each) => claims.get(id)?.[each]?.isOwn !== false) : [];
    return [...claimedBy(id), ...former];
  }

  return { claimedBy, formerOf, lineOf };
}

/**
 * A connection that is pointed elsewhere and back does not descend from the servers in between. Their ids show that. Where servers have no
 * lasting id, the addresses only raise the doubt, and no predecessor is presumed. `before`: newest first.
 */
function withoutDetours(
  { identity, left, addresses }: KnownDeployment,
  before: readonly string[],
  byOwner: ReadonlyMap<string, readonly ListedBackup[]>,
): readonly string[] {
  const matchesOf = (owner: string) =>
    (byOwner.get(owner) ?? []).flatMap((set) =>
      DATABASE_KINDS.flatMap((database) => matchServers(identity.servers, serversOf(set), database) ?? []),
    );
  const isOtherData = (owner: string): boolean => matchesOf(owner).includes('other-data');
  const sameAt = before.findIndex(
    (owner) => !isOtherData(owner) && matchesOf(owner).some((match) => match.startsWith('same')),
  );
  const line = before.filter((owner, index) => index >= sameAt || !isOtherData(owner));
  const returnedAt = line.indexOf(left?.[addresses] ?? '');
  return returnedAt > 0 && line.slice(0, returnedAt).some((owner) => byOwner.has(owner)) ? [] : line;
}

/** True if that backup was taken of other servers while this deployment existed. */
function livesBeside({ identity }: KnownDeployment, newest: ListedBackup | undefined): boolean {
  return (
    newest?.deployment !== undefined &&
    newest.startedMs > identity.sinceMs &&
    areOtherServers(identity.servers, newest.deployment.servers)
  );
}

/**
 * The deployment that these servers seem to replace, as in a recovery on a new machine. Nothing may speak against it, and it must be the
 * only one with this connection's name, or the only one with the same data.
 */
function guessPredecessor(
  known: KnownDeployment | undefined,
  candidates: ReadonlyMap<string, readonly ListedBackup[]>,
  oldestOwn: ListedBackup | undefined,
): string | undefined {
  const matchesWith = ([newest]: readonly ListedBackup[]) =>
    DATABASE_KINDS.flatMap((database) => {
      const match = matchServers(known?.identity.servers ?? {}, serversOf(newest!), database);
      return match === undefined ? [] : known!.wasEmpty.includes(database) ? 'empty' : match;
    });
  const alike = [...candidates].filter(([, sets]) => matchesWith(sets).some((match) => match.startsWith('same')));
  const [only, ...more] = alike.length > 0 ? alike : candidates;
  if (only === undefined || more.length > 0) return undefined;
  const [head, sets] = only;
  const fits = matchesWith(sets).every((match) => match !== 'other-data' && (match !== 'unknown' || alike.length > 0));
  return fits && sets[0]!.startedMs < (oldestOwn?.startedMs ?? Infinity) ? head : undefined;
}

const serversOf = (set: ListedBackup): DeploymentServerIds => set.deployment?.servers ?? serverIdsOf(set);
