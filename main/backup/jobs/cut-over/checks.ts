// Preconditions of a cut-over: no collection has moved since the plan, the restored collections are unchanged and have
// the indexes and validators of the live ones, and the user may rename collections.

import { textsOf } from '../../../../shared/text.ts';
import { isInStagingDatabase, type CutOverPlanData, type CutOverEntry } from '../../mongo/in-place/cut-over-plan.ts';
import { withExpiry } from '../../../servers/mongo/collections/expiry.ts';
import { readCollectionsOfDatabases } from '../../../servers/mongo/collections/list-collections.ts';
import { diffCollectionMetadata } from '../../../servers/mongo/collections/metadata.ts';
import { namespaceOf } from '../../../servers/mongo/collections/names.ts';
import {
  readCollectionTotals,
  readCollectionDefinitions,
} from '../../../servers/mongo/collections/collection-totals.ts';
import { toMemberName } from '../../../servers/mongo/member-name.ts';
import { mongoReading } from '../../../steps/shared-reading.ts';
import type { CheckStep } from '../job.ts';
import type { Reading } from '../../../steps/step.ts';
import { memberWithLeastFreeDisk, checkStepOnPrimary } from '../../../steps/mongo-primary.ts';
import type { CutOverWords } from '../word-keys.ts';
import { sum } from '../../../../shared/backups/rto/restore-time.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';
import { unprovenCheck } from '../../../steps/make-steps.ts';

const text = textsOf<CutOverWords>();

/** The restored and live collections are the same ones as at planning time. */
export const unchangedSincePlanCheck = ({ entries }: CutOverPlanData): CheckStep =>
  checkStepOnPrimary('still', async (_context, client) => {
    const names = await readCollectionsOfDatabases(
      client,
      entries.flatMap(({ database, at }) => [database, at.database]),
    );
    const isOther = ({ database, name, at, uuid, live, type }: CutOverEntry): boolean => {
      const there = names.get(database)?.get(name);
      const waiting = names.get(at.database)?.get(at.name);
      const waits = type === 'view' || waiting?.uuid === uuid;
      return !waits || (there?.type ?? null) !== (live?.type ?? null) || (there?.uuid ?? null) !== (live?.uuid ?? null);
    };
    return judged('still', entries.filter(isOther).map(namespaceOf), entries.length);
  });

/** The document counts of the restored collections are unchanged since the comparison with the backup. */
export const restoredCountsCheck = ({ entries, acceptDifferences }: CutOverPlanData): CheckStep =>
  checkStepOnPrimary('counts', async (_context, client) => {
    const counted = entries.filter(({ documents }) => documents !== null);
    const counts = await mapSideBySide(
      client,
      counted,
      1,
      async ({ at }) => (await readCollectionTotals(client, at)).documents,
    );
    const changed = counted.flatMap((entry, index) =>
      counts[index] === entry.documents ? [] : `${namespaceOf(entry)} (${counts[index]} ≠ ${entry.documents})`,
    );
    return judged('counts', changed, sum(counts), acceptDifferences);
  });

/** The restored collections have the indexes and validators that the application relies on. */
export const indexesAndValidatorsCheck = ({ entries, acceptDifferences }: CutOverPlanData): CheckStep =>
  checkStepOnPrimary('same', async (_context, client) => {
    const both = entries.filter(({ live, type }) => live?.type === 'collection' && type === 'collection');
    const shapes = await readCollectionDefinitions(
      client,
      both.flatMap(({ at, database, name }) => [at, { database, name }]),
    );
    const different = both.flatMap((entry) => {
      const [live, waiting] = [shapes.get(namespaceOf(entry)), shapes.get(namespaceOf(entry.at))];
      const differences = live && waiting ? diffCollectionMetadata(live, withExpiry(waiting, entry.expiry)) : [];
      return differences.length === 0 ? [] : [`${namespaceOf(entry)} (${differences.join(', ')})`];
    });
    return judged('same', different, both.length, acceptDifferences);
  });

/** `<id>.ok` with how many were looked at, `<id>.not` with the names that differ, `<id>.accepted` where that was accepted. */
function judged(id: 'counts' | 'same' | 'still', wrong: readonly string[], count: number, isAccepted = false): Reading {
  if (wrong.length === 0) return { ok: true, text: text(`${id}.ok`, { count }) };
  const key = isAccepted && id !== 'still' ? (`${id}.accepted` as const) : (`${id}.not` as const);
  return { ok: isAccepted, text: text(key, { names: wrong.join(', '), count: wrong.length }) };
}

/** Each collection takes twice its space on every member until its copy is complete. */
export const cutOverDiskSpaceCheck = ({ entries }: CutOverPlanData): CheckStep =>
  checkStepOnPrimary('space', async (context, client) => {
    const totals = await mapSideBySide(client, entries.filter(isInStagingDatabase), 1, ({ at }) =>
      readCollectionTotals(client, at),
    );
    const neededBytes = sum(totals.map(({ sizeBytes }) => sizeBytes));
    const members = Object.values((await mongoReading(context)).members);
    const serving = members.filter(({ presence, arbiter }) => presence === 'live' && !arbiter);
    const least = await memberWithLeastFreeDisk(context, serving.map(toMemberName));
    const ok = !least || least.freeBytes > neededBytes * 1.2;
    if (!least || (ok && least.covers === 'part')) return unprovenCheck(text('space.unknown', { neededBytes }));
    return {
      ok,
      text: text(ok ? 'space.ok' : 'space.short', { ...least, neededBytes }),
    };
  });
