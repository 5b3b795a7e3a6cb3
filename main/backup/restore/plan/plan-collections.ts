// Plans which collections a restore of MongoDB loads, replays and puts in place.

import { appError } from '../../../kit/app-error.ts';
import {
  readCollectionsOfDatabases,
  type CollectionsByName,
} from '../../../servers/mongo/collections/list-collections.ts';
import { accountCollections, namespaceOf, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { withMongoErrors } from '../../../servers/mongo/errors.ts';
import type { RecoveryContext } from '../../context.ts';
import type { Manifest } from '../../set/manifest.ts';
import {
  isUnrenamableCollection,
  chooseRestoreCollections,
  collectionsToRestore,
  mayMatchNewerCollections,
  planInPlaceRestore,
  type RestorePlanData,
} from './choice.ts';
import { planOplogReplay } from './oplog-replay.ts';
import type { MongoRestoreRequest } from './request.ts';
import { namespacesCreatedInOplog } from '../run/slices.ts';
import { someOf } from '../../../../shared/text.ts';
import { companionsOf } from '../../../inventory/collection-groups.ts';
import type { ServerContext } from '../../../steps/step.ts';
import { isExcludedNamespace } from '../../../../shared/backups/stores/exclusion.ts';

/** `taken`: names that cannot be taken over. `direct`: collections that MongoDB cannot rename, which are made under their own names. */
export async function planRestoreCollections(
  context: RecoveryContext & Pick<ServerContext, 'readDeclarations'>,
  manifest: Manifest,
  source: string,
  { what, when, where, keepOld, ttl }: MongoRestoreRequest,
): Promise<{
  readonly data: NonNullable<RestorePlanData['mongo']>;
  readonly taken: readonly string[];
  readonly direct: readonly string[];
  /** They were not asked for, and belong together with a collection that was. */
  readonly added: readonly string[];
  /** The live collections of the databases that had to be read for the plan. */
  readonly live: ReadonlyMap<string, CollectionsByName>;
}> {
  const replay = when.kind === 'time' ? await planOplogReplay(context, manifest, source, when, what) : undefined;
  const mayLackHalf = /\.(?:files|chunks)\b/.test(what.collections ?? '');
  const created =
    replay && (mayLackHalf || mayMatchNewerCollections(manifest, what))
      ? await namespacesCreatedInOplog(context, manifest, replay)
      : [];
  const asked = chooseRestoreCollections(manifest, what, created);
  const onto = Object.values(asked.names ?? {}).find((name) =>
    isExcludedNamespace(manifest.mongo?.excluded?.patterns, name),
  );
  if (onto !== undefined)
    throw appError('bad_request', 'backup.rename-to-excluded', { name: onto }, { details: { field: 'rename' } });
  // A collection that gets another name takes no companion along, which would keep its own.
  const added = companionsOf(
    (asked.only ?? []).filter((namespace) => asked.names?.[namespace] === undefined),
    [...(manifest.mongo?.collections.map(namespaceOf) ?? []), ...created],
    (await context.readDeclarations?.()) ?? [],
  ).filter((namespace) => !asked.only!.includes(namespace));
  if (added.length > 0) {
    const databases = what.databases && [what.databases, ...added.map((each) => parseNamespace(each).database)].join();
    const wider = { ...what, databases, collections: [what.collections, ...added].join() };
    const planned = await planRestoreCollections(context, manifest, source, { what: wider, when, where, keepOld, ttl });
    return { ...planned, added: [...added, ...planned.added] };
  }
  let live: ReadonlyMap<string, CollectionsByName> = new Map();
  const liveCollectionsOf = async (databases: readonly string[]) =>
    (live = await withMongoErrors(someOf([...new Set(databases)]), () =>
      readCollectionsOfDatabases(context.mongo!.client(), databases),
    ));
  const isInPlace = where.mode === 'in-place';
  const { choice, leftOut, ...named } = isInPlace
    ? await planInPlaceRestore(liveCollectionsOf, collectionsToRestore(manifest, asked), asked, replay !== undefined)
    : { choice: asked, leftOut: [], taken: [], direct: [] };
  const collections = collectionsToRestore(manifest, choice);
  const accounts = isInPlace && where.accounts;
  const accountsFrom = isInPlace ? where.accountsFrom : undefined;
  const ofAccounts = accountsFrom ? await context.backups.manifestOf(accountsFrom) : manifest;
  if (accounts) requireAccounts(ofAccounts);
  return {
    data: {
      ...choice,
      mode: where.mode,
      keepOld,
      ...(ttl !== 'stop' && { ttl }),
      ...(leftOut.length > 0 && { leftOut }),
      ...(isInPlace && (replay || collections.some(isUnrenamableCollection)) && { makesDirect: true }),
      accounts,
      ...(accountsFrom && { accountsFrom }),
      ...(accounts && ofAccounts.parameters['mongoAccounts'] === 'databases' && { lacksAdminAccounts: true }),
      ...(manifest.mongo?.oplog && (replay || collections.some((each) => each.replay)) && { hasOplog: true }),
      ...(replay && { replay }),
    },
    taken: named.taken,
    direct: named.direct,
    added,
    live,
  };
}

function requireAccounts({ id, mongo }: Manifest): void {
  const { users, roles } = accountCollections(mongo?.collections ?? []);
  if (users === null && roles === null)
    throw appError('bad_request', 'backup.set-holds-no-users-roles', { id }, { details: { field: 'accounts' } });
}
