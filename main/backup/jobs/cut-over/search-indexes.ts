// A collection gets a new UUID in another database, and mongot keeps search indexes by the UUID.

import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { namespaceOf, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { createSearchIndexes, readSearchIndexSpecs } from '../../../servers/mongo/collections/search-indexes.ts';
import { documentFromBase64, documentToBase64 } from '../../../servers/mongo/values/documents.ts';
import type { StepContext } from '../job.ts';
import { reportIndexFaults } from './restored.ts';

/** `move` brings `live.at` to `side`, which then gets the search indexes of both `live` and `live.at`. */
export async function keepSearchIndexes(
  context: StepContext,
  live: Namespace & { readonly at: Namespace },
  side: Namespace,
  move: () => Promise<void>,
): Promise<void> {
  const client = context.mongo!.client();
  const key = journalKey<readonly string[]>(`search ${namespaceOf(live)}`);
  const read = async (at: Namespace) => (await readSearchIndexSpecs(client, at)).map(documentToBase64);
  const specs = context.recorded(key) ?? [...(await read(live)), ...(await read(live.at))];
  if (specs.length > 0) await context.record(key, specs);
  await move();
  const reasons = await createSearchIndexes(client, side, specs.map(documentFromBase64), context.signal);
  await reportIndexFaults(context, live, { refused: Object.keys(reasons), different: [], reasons });
}
