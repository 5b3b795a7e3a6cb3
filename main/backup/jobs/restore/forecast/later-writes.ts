// Counts the writes that a restore in place discards, and finds the revert that would undo only the mistake among them.

import { clusterTimeToMs } from '../../../../../shared/backups/moment.ts';
import { Lifetime } from '../../../../../shared/lifetime.ts';
import { matchesWildcard } from '../../../../../shared/name-patterns.ts';
import { textsOf, type Text } from '../../../../../shared/text.ts';
import { isByClients } from '../../../../../shared/timeline/marks.ts';
import { runbookCommand } from '../../../../../shared/writers/marsad-command.ts';
import { namespaceOf, parseNamespace } from '../../../../servers/mongo/collections/names.ts';
import { countWritesSince, MOST_CHANGES } from '../../../../servers/mongo/collections/recent-changes.ts';
import { mapSideBySide } from '../../../../servers/mongo/wire/distance.ts';
import { liveWarning, generalWarning } from '../../../../steps/make-steps.ts';
import { withPrimaryClient } from '../../../../steps/mongo-primary.ts';
import type { JobContext } from '../../../context.ts';
import { collectionsToRestore, restoreTargetNamespace, type RestorePlanData } from '../../../restore/plan/choice.ts';
import { createBackupTimelineReader } from '../../../timeline/read-timeline.ts';
import type { RestoreWords } from '../../word-keys.ts';

const text = textsOf<RestoreWords>();

const DATABASES_AT_ONCE = 4;

export interface LaterWrites {
  readonly count: number;
  readonly isLowerBound: boolean;
  readonly warnings: readonly Text[];
}

export const UNCOUNTED_WRITES: LaterWrites = {
  count: 0,
  isLowerBound: true,
  warnings: [liveWarning(text('warning.later.unknown'))],
};

export async function forecastLaterWrites(context: JobContext, data: RestorePlanData): Promise<LaterWrites> {
  const mongo = data.mongo!;
  const manifest = await context.backups.manifestOf(data.set, data.fetchFrom ?? undefined);
  const chosen = [...collectionsToRestore(manifest, mongo), ...(mongo.younger ?? []).map(parseNamespace)];
  const places = chosen.map((each) => restoreTargetNamespace(mongo, each));
  const moment = mongo.replay?.upTo ?? manifest.mongo!.clusterTime ?? `${Math.floor(manifest.startedMs / 1000)}.0`;
  const counts = await withPrimaryClient((_context, client) =>
    mapSideBySide(client, [...Map.groupBy(places, ({ database }) => database)], DATABASES_AT_ONCE, ([database, some]) =>
      countWritesSince(
        client,
        database,
        moment,
        some.map(({ name }) => name),
      ),
    ),
  )(context);
  const known = counts.filter((count) => count !== null);
  const count = known.reduce((sum, each) => sum + each, 0);
  const isLowerBound = known.length < counts.length || known.includes(MOST_CHANGES);
  if (count === 0 && !isLowerBound) return { count, isLowerBound, warnings: [] };
  const command = await findRevertCommand(context, places.map(namespaceOf), clusterTimeToMs(moment));
  const advice =
    command === null ? generalWarning(text('warning.later.timeline')) : text('warning.later.revert', { command });
  const warnings = [...(count === 0 ? [text('warning.later.unknown')] : []), advice].map(liveWarning);
  return { count, isLowerBound, warnings };
}

/** The revert of the timeline's events that clients caused in these collections since that time. */
async function findRevertCommand(
  { backups, profile, clock }: JobContext,
  namespaces: readonly string[],
  sinceMs: number,
): Promise<string | null> {
  const lifetime = new Lifetime('later writes');
  await using atEnd = new AsyncDisposableStack();
  atEnd.defer(() => lifetime.dispose());
  const read = createBackupTimelineReader({ clock, lifetime });
  const { marks } = await read(backups, { profileId: profile.id, lengthMs: Math.max(1, clock.now() - sinceMs) });
  const isRestored = (pattern: string): boolean => namespaces.some((name) => matchesWildcard(pattern, name));
  const events = marks.filter((mark) => mark.revert && isByClients(mark) && mark.collections?.some(isRestored));
  const revert = events.length > 0 && (await read.offersFor(backups, profile.id, events)).revert;
  return revert ? runbookCommand('run', 'backup.revert', revert, profile.id) : null;
}
