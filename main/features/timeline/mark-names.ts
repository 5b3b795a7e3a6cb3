// Finds the collections that a mark of MongoDB is about. Headers name none, so the slices around the mark are read, once.

import { compareMoments, momentOfMs } from '../../../shared/backups/moment.ts';
import type { Slice } from '../../../shared/model/coverage.ts';
import type { Mark } from '../../../shared/model/timeline.ts';
import type { SetCatalogue } from '../../backup/catalogue.ts';

/** For one reading of the timeline. The next one goes on with the marks that were left. */
const MOST_READ_BYTES = 64 * 1024 * 1024;
const MOST_REMEMBERED = 5000;

type Namer = (marks: readonly Mark[], oplog: SetCatalogue, slices: readonly Slice[]) => Promise<readonly Mark[]>;

export function markNamer(): Namer {
  const known = new Map<string, Promise<readonly string[]>>();
  return async (marks, oplog, slices) => {
    if (known.size > MOST_REMEMBERED) known.clear();
    let leftBytes = MOST_READ_BYTES;
    const named: Mark[] = [];
    for (const mark of marks) {
      const id = JSON.stringify(mark);
      if (mark.before !== undefined && !known.has(id) && leftBytes > 0) {
        const around = slicesAround(mark, slices);
        leftBytes -= around.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
        known.set(id, readNames(mark, oplog, around));
      }
      // Without the key, or while the store fails, the mark is shown without names. The next reading tries again.
      const collections = await known.get(id)?.catch(() => void known.delete(id));
      named.push(collections?.length ? { ...mark, collections } : mark);
    }
    return named;
  };
}

const endOf = ({ toMs }: Mark): string => momentOfMs(toMs + 2000);

function slicesAround(mark: Mark, slices: readonly Slice[]): readonly Slice[] {
  return slices
    .filter(({ after, upTo }) => compareMoments(upTo, mark.before!) > 0 && compareMoments(after, endOf(mark)) < 0)
    .sort((a, b) => compareMoments(a.after, b.after));
}

async function readNames(mark: Mark, oplog: SetCatalogue, slices: readonly Slice[]): Promise<readonly string[]> {
  const { entriesOf } = await import('../../backup/mongo/oplog/entries.ts');
  const { MongoActivity } = await import('../../backup/activity/mongo-activity.ts');
  const counts = new Map<string, number>();
  const activity = new MongoActivity((kind, namespace, atMs) => {
    const isOfMark = kind === mark.kind || (kind === 'drop' && mark.kind === 'drop-database');
    // A dropped database is named by its collections. A list of names has no way to hold a comma.
    const name = namespace.replaceAll(',', '*');
    if (isOfMark && kind !== 'drop-database' && atMs <= mark.toMs) counts.set(name, (counts.get(name) ?? 0) + 1);
  });
  const opened = await Promise.all(slices.map(({ id }) => oplog.open(id)));
  for await (const { at, fields } of entriesOf(opened, endOf(mark)))
    if (compareMoments(at, mark.before!) > 0) activity.fields(fields);
  // Other collections have their everyday deletes during a burst, and must not be taken back with it.
  const least = mark.kind === 'deletes' ? mark.count / 10 : 0;
  return [...counts].flatMap(([name, count]) => (count >= least ? [name] : [])).sort();
}
