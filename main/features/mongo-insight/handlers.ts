import type { mongoInsightContract } from '../../../shared/contract/mongo/insight.ts';
import { readLibraryCollections } from '../../inventory/library-collections.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { explainQuery } from './explain.ts';
import { readIndexes } from './indexes.ts';
import { readRunningOperations } from './operations.ts';
import { readConnectionPools } from './pools.ts';
import { testReadPreferences } from './read-test.ts';
import { readReplicaSetEvents } from './set-events.ts';
import { readSlowQueries } from './slow-queries.ts';
import { readBusiestCollections } from './top.ts';
import type { Services } from '../feature.ts';

export type MongoInsightServices = Services<'clock' | 'fleet' | 'contextOf'>;

export function mongoInsightHandlers({
  fleet,
  clock,
  contextOf,
}: MongoInsightServices): Handlers<typeof mongoInsightContract> {
  return {
    'mongo.slowQueries': ({ profileId }, { signal }) => readSlowQueries(fleet.session(profileId), clock.now(), signal),
    'mongo.explain': ({ profileId, ...query }) => explainQuery(fleet.session(profileId), query, clock.now()),
    'mongo.operations': ({ profileId }, { signal }) =>
      readRunningOperations(fleet.session(profileId), clock.now(), signal),
    'mongo.top': ({ profileId, forMs }, { signal }) =>
      readBusiestCollections(fleet.session(profileId), forMs, clock.now(), signal),
    'mongo.pools': ({ profileId }, { signal }) => readConnectionPools(fleet.session(profileId), clock.now(), signal),
    'mongo.indexes': ({ profileId, isFirstLook }, { signal }) =>
      readIndexes(
        fleet.session(profileId),
        clock.now(),
        signal,
        async (among) => readLibraryCollections(await contextOf(profileId, signal), among),
        { isFirstLook },
      ),
    'mongo.readTest': ({ profileId }, { signal }) => testReadPreferences(fleet.session(profileId), clock.now(), signal),
    'mongo.setEvents': ({ profileId }, { signal }) =>
      readReplicaSetEvents(fleet.session(profileId), clock.now(), signal),
  };
}
