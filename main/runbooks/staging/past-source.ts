// The source of a refresh with `until`: a backup of that connection on scratch servers. Nothing here reaches the connection's own servers.

import type { DatabaseKind } from '../../../shared/backups/annotations.ts';
import { countsFor, resolveSourceName } from '../../../shared/backups/stores/own-sets.ts';
import { someOf, wordingToText } from '../../../shared/text.ts';
import type { BackupCatalogue } from '../../backup/catalogue.ts';
import { openScratchCopy, planScratchCopy, type ScratchCopyPlan } from '../../backup/drill.ts';
import type { Side } from '../../between/side.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import type { ServerContext } from '../../steps/step.ts';
import { requireOtherServers } from '../copy-from/parts.ts';
import type { OtherStores } from '../engine/other-connections.ts';
import type { RunbookContext, StepContext } from '../engine/runbook.ts';

export interface PastSource extends ScratchCopyPlan {
  /** The id of the source's connection, and its name. */
  readonly from: string;
  readonly name: string;
  /** Whose stores hold the backups. */
  readonly storesOf: 'source' | 'target';
  /** The wanted databases that the connection has, and the backup does not. */
  readonly lacks: readonly DatabaseKind[];
  readonly redisDatabase?: number | undefined;
}

export type PastSide = Side & Pick<ServerContext, 'readDeclarations'> & { close(): Promise<void> };

/** It plans those of the `wanted` databases that the source has, and of which there are backups. */
export async function planPastSource(
  context: RunbookContext,
  from: string,
  until: string,
  wanted: readonly DatabaseKind[],
): Promise<PastSource> {
  const stores = await openStores(context, from);
  try {
    const { name } = stores.profile;
    const own = await backupsOf(stores.backups, from);
    const storesOf = own.length > 0 ? 'source' : 'target';
    const sets = own.length > 0 ? own : await backupsOf(context.backups, from);
    if (sets.length === 0) throw await noBackupError(context, stores);
    const present = wanted.filter((system) => stores.profile[system]);
    const systems = present.filter((system) => sets.some((set) => set[system]));
    if (systems.length === 0)
      throw appError('bad_request', 'past.other-database', { name, target: context.profile.name });
    const unasked = { profile: stores.profile, mongo: null, redis: null };
    for (const system of systems)
      await requireOtherServers(context, unasked, system, sets.find((set) => set[system])!.deployment?.servers ?? {});
    const plan = await planScratchCopy(readingFrom(context, stores, storesOf), { source: from, until, systems });
    const lacks = present.filter((system) => !plan.systems.includes(system));
    return { ...plan, from, name, storesOf, lacks, redisDatabase: stores.profile.redis?.database };
  } finally {
    await stores.close();
  }
}

/** The servers outlast the step that opens them. A run that is resumed opens them anew. */
export async function openPastSource(context: StepContext, past: PastSource): Promise<PastSide> {
  const stores = await openStores(context, past.from);
  const { profile, readDeclarations, readValueFormats } = stores;
  const onWaiting = (): void => context.note(wordingToText(errorPart('past.waiting')));
  context.note(wordingToText(errorPart('past.restoring')));
  const { incomplete, ...servers } = await openScratchCopy(
    readingFrom(context, stores, past.storesOf),
    past,
    onWaiting,
  ).finally(stores.close);
  try {
    if (incomplete.length > 0)
      await context.missing('past-source', wordingToText(errorPart('past.incomplete', { names: someOf(incomplete) })));
  } catch (error) {
    await servers.close();
    throw error;
  }
  return { ...servers, profile, readDeclarations, readValueFormats };
}

function openStores({ otherConnections }: RunbookContext, from: string): Promise<OtherStores> {
  if (otherConnections === undefined) throw appError('not_found', 'fleet.no-profile', { profileId: from });
  return otherConnections.openStores(from);
}

function readingFrom<Context extends RunbookContext>(
  context: Context,
  { profile, backups }: OtherStores,
  storesOf: PastSource['storesOf'],
): Context {
  return storesOf === 'source' ? { ...context, profile, backups } : context;
}

async function backupsOf(backups: BackupCatalogue, from: string) {
  const sets = await backups.list();
  const source = resolveSourceName(from, sets);
  return sets.filter((set) => countsFor(set, source));
}

/** A store that cannot be read lists no backups, so its failure is the cause. */
async function noBackupError(context: RunbookContext, { profile, backups }: OtherStores): Promise<Error> {
  for (const storeId of backups.storeIds) await backups.reach(storeId, (store) => store.read());
  return appError('not_found', 'past.no-backup', { name: profile.name, target: context.profile.name });
}
