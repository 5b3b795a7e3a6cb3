// The warnings of an in-place restore of MongoDB: what becomes of newer writes, and of documents that are past their TTL.

import { momentText } from '../../../../shared/backups/moment.ts';
import { text, type Text } from '../../../../shared/text.ts';
import { expiryOf } from '../../../backup/mongo/collections/expiry.ts';
import { readMetadata } from '../../../backup/mongo/restore/load-collection.ts';
import type { Manifest, MongoCollectionInSet } from '../../../backup/set/manifest.ts';
import type { RunbookContext } from '../../../runbook/runbook.ts';
import { openChosen } from '../stored-set.ts';
import { collectionsOf, type RestoreData } from './choice.ts';

/** Each is a request to the store, and a plan must come quickly. */
const MAX_METADATA_READS = 20;

export async function inPlaceWarnings(
  context: RunbookContext,
  manifest: Manifest,
  data: RestoreData,
): Promise<readonly Text[]> {
  const { mongo } = data;
  if (mongo?.mode !== 'in-place') return [];
  const { replay, keepOld } = mongo;
  const key = `warning.inPlace${replay ? '.until' : ''}${keepOld ? '' : '.dropped'}`;
  // The oplog may create a TTL index that the backup does not have.
  const mayExpire = replay !== undefined || (await mayHaveTtl(context, data, collectionsOf(manifest, mongo)));
  return [
    replay ? text(key, { moment: momentText(replay.upTo) }) : text(key),
    ...(mayExpire ? [text('warning.ttl')] : []),
    ...(replay && mongo.ttl === 'suspend' ? [text('warning.ttl.suspend')] : []),
  ];
}

/** False only if the definitions were read, and none has a TTL. */
async function mayHaveTtl(
  context: RunbookContext,
  data: RestoreData,
  collections: readonly MongoCollectionInSet[],
): Promise<boolean> {
  const candidates = collections.filter(({ type }) => type !== 'view');
  if (candidates.length > MAX_METADATA_READS) return true;
  try {
    const set = await openChosen(context, data);
    const definitions = await Promise.all(candidates.map((collection) => readMetadata(set, collection)));
    return definitions.some((metadata) => expiryOf(metadata) !== null);
  } catch {
    return true; // the run's checks and its verification report a backup that cannot be read
  }
}
