// Plans which collections a restore of MongoDB loads, replays and puts in place.

import { appError } from '../../../kit/app-error.ts';
import { readCollectionsOfDatabases } from '../../../servers/mongo/collections/list-collections.ts';
import { accountCollections } from '../../../servers/mongo/collections/names.ts';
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

/** `taken`: names that cannot be taken over. `direct`: collections that MongoDB cannot rename, which are made under their own names. */
export async function planRestoreCollections(
  context: RecoveryContext,
  manifest: Manifest,
  source: string,
  { what, when, where, keepOld, ttl }: MongoRestoreRequest,
): Promise<{
  readonly data: NonNullable<RestorePlanData['mongo']>;
  readonly taken: readonly string[];
  readonly direct: readonly string[];
}> {
  const replay = when.kind === 'time' ? await planOplogReplay(context, manifest, source, when, what) : undefined;
  const created =
    replay && mayMatchNewerCollections(manifest, what) ? await namespacesCreatedInOplog(context, manifest, replay) : [];
  const chosen = chooseRestoreCollections(manifest, what, created);
  const liveCollectionsOf = (databases: readonly string[]) =>
    withMongoErrors(someOf([...new Set(databases)]), () =>
      readCollectionsOfDatabases(context.mongo!.client(), databases),
    );
  const isInPlace = where.mode === 'in-place';
  const { choice, leftOut, ...named } = isInPlace
    ? await planInPlaceRestore(liveCollectionsOf, collectionsToRestore(manifest, chosen), chosen, replay !== undefined)
    : { choice: chosen, leftOut: [], taken: [], direct: [] };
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
  };
}

function requireAccounts({ id, mongo }: Manifest): void {
  const { users, roles } = accountCollections(mongo?.collections ?? []);
  if (users === null && roles === null)
    throw appError('bad_request', 'backup.set-holds-no-users-roles', { id }, { details: { field: 'accounts' } });
}
