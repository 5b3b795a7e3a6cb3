// The queues, file buckets and change streams that a change of MongoDB collections reaches.

import type { Document, MongoClient } from 'mongodb';
import { belongsTogether, type Inventory } from '../../../shared/model/apps/inventory.ts';
import { errorPart } from '../../kit/app-error.ts';
import { parseNamespace } from '../../servers/mongo/collections/names.ts';
import { isRefused, withMongoErrors } from '../../servers/mongo/errors.ts';
import type { ServerContext } from '../../steps/step.ts';
import { groupCollections, likelyQueuesFirst, type SampledCollection } from '../collection-groups.ts';
import { readInventory } from '../inventory.ts';
import { MONGO_READ_OPTIONS } from '../mongo-clients.ts';
import { readFieldsOf } from '../mongo.ts';
import {
  hasApplications,
  labelOf,
  LONGEST_POLL_MS,
  needsWorkersStopped,
  type Affected,
  type AffectedGroup,
  type CollectionsChange,
} from './affected.ts';
import { sessionsAndCountersOfCollections } from './sessions-and-counters.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { unknownIf } from '../../kit/evidence.ts';

const LOOK_EVERY_MS = 250;
const WATCH_FILES_MS = 1000;

export function readAffectedCollections(context: ServerContext, change: CollectionsChange): Promise<Partial<Affected>> {
  return withMongoErrors(errorPart('server.primary'), async () => {
    const client = context.mongo!.client();
    const isReplaced = needsWorkersStopped(change);
    const isRevert = change.effect === 'reverts' || change.effect === 'undoes';
    const [collections, declarations, inventory, hasHadStreams] = await Promise.all([
      sampleChanged(client, change),
      context.readDeclarations?.() ?? [],
      isReplaced || isRevert ? readInventory(context, { depth: 'applications', systems: ['mongo'] }) : null,
      (isReplaced || isRevert) && hasServedChangeStreams(client),
    ]);
    const changed = new Set(change.namespaces);
    const replaced = change.namespaces.filter((namespace) => !change.added?.includes(namespace));
    const all = groupCollections(collections, declarations);
    const beside = await sessionsAndCountersOfCollections(
      client,
      change,
      { collections, groups: all },
      unknownIf(isRefused),
    );
    const reached = all.filter(
      (group) => belongsTogether(group) && group.members.some((member) => changed.has(member)),
    );
    const groups = reached.map(({ system, database, members, purpose }): AffectedGroup => {
      const name = members.filter((member) => changed.has(member)).join(', ');
      const leftOut = members.filter((member) => !changed.has(member));
      const unused = { use: 'none', workers: 0, applications: [] } as const;
      const bringsJobs = change.old?.some(({ namespace, documents }) => documents > 0 && members.includes(namespace));
      const copy = { bringsJobs: bringsJobs === true, hasOwn: members.some((member) => replaced.includes(member)) };
      const ofCopy = change.isCopy && purpose === 'queue' && { copy };
      return { system, database, members, purpose, name, leftOut, isLinked: members.length > 1, ...unused, ...ofCopy };
    });
    if (inventory === null) return { groups, ...beside };
    const isAnyOpen = inventory.holds.some(({ kind }) => kind === 'change-stream');
    if (isRevert) {
      const streams = streamsOn(inventory, change.namespaces).map((stream) => ({ ...stream, isEnded: false }));
      return { groups, ...beside, streams, mayFeedStreams: hasHadStreams && !isAnyOpen };
    }
    const used = groups.length > 0 && hasApplications(inventory) ? await watchUse(context, groups) : new Set();
    return {
      groups: groups.map((group) => ({ ...group, use: used === null ? 'maybe' : used.has(group) ? 'seen' : 'none' })),
      ...beside,
      streams: streamsOn(inventory, replaced),
      spoilsTokens: change.isRecovery === true || (hasHadStreams && !isAnyOpen && replaced.length > 0),
      unread: used === null ? ['top'] : [],
      isUnwatched: replaced.some((namespace) => !groups.some(({ members }) => members.includes(namespace))),
    };
  });
}

/** A collection that the backup shows is not read again. */
async function sampleChanged(
  client: MongoClient,
  { namespaces, old = [], copies = {} }: CollectionsChange,
): Promise<readonly SampledCollection[]> {
  const known = Map.groupBy(old, ({ namespace }) => namespace);
  const fields = new Map<string, readonly string[]>();
  const unknown = likelyQueuesFirst(
    namespaces.filter((each) => !known.get(each)?.some(({ documents }) => documents > 0)),
  );
  for (const placeOf of [(namespace: string) => copies[namespace], (namespace: string) => namespace]) {
    const left = unknown.filter((namespace) => placeOf(namespace) !== undefined && !fields.get(namespace)?.length);
    const found = await readFieldsOf(client, left.map(placeOf) as string[], (_, reading) =>
      reading.catch(unknownIf(isRefused)),
    );
    for (const namespace of left) fields.set(namespace, found.get(placeOf(namespace)!) ?? []);
  }
  return namespaces.map((namespace) => ({
    namespace,
    documents: 0,
    fields: [...(fields.get(namespace) ?? []), ...(known.get(namespace) ?? []).flatMap((each) => each.fields)],
  }));
}

/** A consumer that was stopped for the change holds nothing open, but the server has counted its change stream. */
async function hasServedChangeStreams(client: MongoClient): Promise<boolean> {
  const asking = client.db('admin').command({ serverStatus: 1, wiredTiger: 0, tcmalloc: 0 }, MONGO_READ_OPTIONS);
  return Number((await asking.catch(unknownIf(isRefused)))?.['metrics']?.aggStageCounters?.$changeStream) > 0;
}

function streamsOn(inventory: Inventory, namespaces: readonly string[]): Affected['streams'] {
  return inventory.holds.flatMap(({ kind, on, application }) => {
    if (on === null || (kind !== 'change-stream' && kind !== 'blocking-read')) return [];
    const isEnded = namespaces.includes(on);
    const isAround = on === '*' || namespaces.some((namespace) => parseNamespace(namespace).database === on);
    return isEnded || isAround ? [{ on, isEnded, application: labelOf(inventory, application) }] : [];
  });
}

/** A poll is over before $currentOp can show it, but `top` counts it. Null if that is refused. */
async function watchUse(
  { mongo, signal }: ServerContext,
  groups: readonly AffectedGroup[],
): Promise<ReadonlySet<AffectedGroup> | null> {
  const counts = async (): Promise<readonly number[] | undefined> => {
    const reply = await mongo!.client().db('admin').command({ top: 1 }).catch(unknownIf(isRefused));
    const totals: Readonly<Record<string, Document | undefined>> | undefined = reply?.['totals'];
    // Reading a file does no harm, but a worker may look for a job before it claims one.
    const countOf = ({ members, purpose }: AffectedGroup): number =>
      members
        .flatMap((member) => [totals![member]?.['writeLock'], purpose === 'queue' && totals![member]?.['queries']])
        .reduce((sum: number, counter) => sum + Number(counter?.count ?? 0), 0);
    return totals && groups.map(countOf);
  };
  const watchMs = groups.some(({ purpose }) => purpose === 'queue') ? LONGEST_POLL_MS : WATCH_FILES_MS;
  const first = await counts();
  for (const endMs = performance.now() + watchMs; first;) {
    await systemClock.sleep(LOOK_EVERY_MS, signal);
    const now = await counts();
    if (now === undefined) break;
    const used = groups.filter((_, index) => now[index] !== first[index]);
    if (used.length === groups.length || performance.now() >= endMs) return new Set(used);
  }
  return null;
}
