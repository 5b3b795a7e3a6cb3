// The sessions that a change ends, and the counters that it sets back while the data that they number stays. It changes nothing.

import type { MongoClient } from 'mongodb';
import type { DataGroup } from '../../../shared/model/apps/inventory.ts';
import { parseNamespace } from '../../servers/mongo/collections/names.ts';
import { keyFamilyPattern } from '../../servers/redis/keys/key-family.ts';
import type { ServerContext } from '../../steps/step.ts';
import type { SampledCollection } from '../collection-groups.ts';
import { keyGroupFinder } from '../key-groups.ts';
import type { SampledKeys } from '../key-sampler.ts';
import { MONGO_READ_OPTIONS } from '../mongo-clients.ts';
import { wordsOf } from '../names.ts';
import type { Affected, ChangeEffect, CollectionsChange, KeysChange } from './affected.ts';

type Found = Pick<Affected, 'sessions' | 'oldSessions' | 'counters'>;

const ENDS_SESSIONS: ReadonlySet<ChangeEffect> = new Set(['replaces', 'removes', 'drops', 'deletes']);
/** A revert keeps later increments, and a key that is only filled in had no value to lose. */
const SETS_BACK: ReadonlySet<ChangeEffect> = new Set([...ENDS_SESSIONS, 'overwrites', 'mixes']);
const COUNTER_WORDS = new Set(['counter', 'identitycounter', 'sequence', 'seq', 'autoincrement']);
const MOST_COUNTERS = 100;

function speaksOfCounter(name: string): boolean {
  const words = wordsOf(name);
  return words.some((word) => COUNTER_WORDS.has(word)) || (words.at(-1) === 'id' && /next|last|max/i.test(name));
}

/** `changed` has the chosen keys only. Those with a weight are live. */
export function sessionsAndCountersOfKeys(
  { mongo }: Pick<ServerContext, 'mongo'>,
  change: KeysChange,
  groups: readonly DataGroup[],
  changed: SampledKeys,
): Found {
  const { effect, patterns, reachesNewer, old, isWithMongo, isRevert } = change;
  const groupOf = keyGroupFinder(groups);
  const keys = [...changed].flatMap(([database, own]) =>
    own.map((key) => ({ ...key, group: groupOf(database, key.name) })),
  );
  const removesNewer = reachesNewer && effect !== 'fills';
  const sessions = keys.filter(
    ({ group, weight }) => group?.purpose === 'sessions' && weight > 0 && (ENDS_SESSIONS.has(effect) || removesNewer),
  );
  const bringsOld = old !== undefined && !isRevert;
  const oldSessions = keys.flatMap(({ group }) => (bringsOld && group?.purpose === 'sessions' ? group.members : []));
  const keepsKeys = !patterns.includes('*') || (old !== undefined && !reachesNewer);
  const stays = [...(keepsKeys ? ['Redis'] : []), ...(mongo && !isWithMongo ? ['MongoDB'] : [])];
  // A counter that expires limits a rate, and that of a queue goes back with its jobs.
  const counters = (SETS_BACK.has(effect) && !isRevert && stays.length > 0 ? keys : []).filter(
    ({ name, type, hasTtl, group }) =>
      (type === 'string' || type === 'hash') &&
      !hasTtl &&
      (group?.purpose ?? 'unknown') === 'unknown' &&
      speaksOfCounter(String(name)),
  );
  const nameOf = ({ name }: { readonly name: Buffer }): string =>
    /\d/.test(String(name)) ? keyFamilyPattern(name) : String(name);
  return {
    sessions: [...new Set(sessions.flatMap(({ group }) => group!.members))],
    ...(oldSessions.length > 0 && { oldSessions: [...new Set(oldSessions)] }),
    ...(counters.length > 0 && { counters: { names: [...new Set(counters.map(nameOf))], stays } }),
  };
}

/** By its name, or by documents that hold nothing but a sequence number. */
export function isCounterCollection({ namespace, fields }: Omit<SampledCollection, 'documents'>): boolean {
  const own = [...new Set(fields)].filter((field) => field !== '_id' && field !== '__v');
  return speaksOfCounter(parseNamespace(namespace).name) || (own.length === 1 && speaksOfCounter(own[0]!));
}

/** The collections among `others` that the counters name. If none of `all` is named, any of the others may use them. */
export function collectionsNumberedBy(
  labels: readonly string[],
  all: readonly string[],
  others: readonly string[],
): readonly string[] {
  const words = labels.map((label) => ` ${wordsOf(label).join(' ')} `);
  const named = all.filter((each) =>
    words.some((own) => own.includes(` ${wordsOf(parseNamespace(each).name).join(' ')} `)),
  );
  return named.length > 0 ? others.filter((each) => named.includes(each)) : others;
}

/** `orNull` turns a refusal into null. */
export async function sessionsAndCountersOfCollections(
  client: MongoClient,
  { effect, namespaces, added = [] }: CollectionsChange,
  {
    collections,
    groups,
  }: { readonly collections: readonly SampledCollection[]; readonly groups: readonly DataGroup[] },
  orNull: (error: unknown) => null,
): Promise<Found> {
  if (!ENDS_SESSIONS.has(effect)) return {};
  const isReplaced = (namespace: string): boolean => namespaces.includes(namespace) && !added.includes(namespace);
  const liveOf = (namespace: string, limit: number) => {
    const { database, name } = parseNamespace(namespace);
    const options = { ...MONGO_READ_OPTIONS, limit, projection: { _id: 1, id: 1, name: 1, model: 1 } };
    return client.db(database).collection(name).find({}, options).toArray().catch(orNull);
  };
  const sessions: string[] = [];
  for (const namespace of groups.flatMap(({ purpose, members }) => (purpose === 'sessions' ? members : [])))
    if (isReplaced(namespace) && (await liveOf(namespace, 1))?.length !== 0) sessions.push(namespace);

  const [names, stays] = [[] as string[], new Set<string>()];
  for (const { namespace } of collections.filter((each) => isReplaced(each.namespace) && isCounterCollection(each))) {
    const { database } = parseNamespace(namespace);
    const listing = client
      .db(database)
      .listCollections({ type: 'collection' }, { nameOnly: true, authorizedCollections: true });
    const [listed, counters] = await Promise.all([listing.toArray().catch(orNull), liveOf(namespace, MOST_COUNTERS)]);
    const all = (listed ?? []).flatMap(({ name }) => (/^(?:system\.|__)/.test(name) ? [] : `${database}.${name}`));
    const labels = (counters ?? []).flatMap((each) => Object.values(each).filter((value) => typeof value === 'string'));
    const users = collectionsNumberedBy(
      labels,
      all,
      all.filter((each) => !namespaces.includes(each)),
    );
    if (users.length > 0 || listed === null) names.push(namespace);
    for (const each of listed === null ? [database] : users) stays.add(each);
  }
  const oldSessions = effect === 'replaces' ? sessions : [];
  return { sessions, oldSessions, ...(names.length > 0 && { counters: { names, stays: [...stays] } }) };
}
