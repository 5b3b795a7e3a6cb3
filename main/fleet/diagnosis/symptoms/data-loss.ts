// Past events as problems: deleted or overwritten data, and primaries that keep changing. Bulk changes are often meant, so only a flush
// or a drop is critical. Pure.

import { inBothLanguages, joinWordings, say, someOf } from '../../../../shared/text.ts';
import { eventsOfLastAccident } from '../../../../shared/timeline/last-accident.ts';
import { describeDataLossEvent, healthOfDataLoss } from '../../../../shared/timeline/marks.ts';
import ar from '../../../../shared/views/ar.json' with { type: 'json' };
import en from '../../../../shared/views/en.json' with { type: 'json' };
import { problemFinding } from '../../areas/finding.ts';
import type { FindCause } from '../evidence.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';
import { isRecurring } from '../../../servers/connect/traffic/recurrence.ts';

export const dataLossProblems: FindCause = ({ state: { losses = [], profile } }) =>
  [...Map.groupBy(eventsOfLastAccident(losses), ({ database }) => database)].map(([database, marks]) => {
    const events = joinWordings(
      marks.map((mark) =>
        inBothLanguages((language) => say({ en, ar }[language], describeDataLossEvent(mark), language)),
      ),
    );
    // Reverting one of several events would leave the others, and a second revert what an undo wrote. The timeline has those offers.
    const parameters = marks.length === 1 && !marks[0]!.undoneBy ? marks[0]!.revert : null;
    const timeline = {
      text: engineText('cure.timeline'),
      command: marsadCommand('backups timeline', [], { profile: profile.id }),
    };
    return {
      ...problemFinding(healthOfDataLoss(marks), `${database}.data-lost`, {
        values: { events },
        ...(parameters ? { runbook: { id: 'backup.revert', parameters } } : { cure: [timeline] }),
      }),
      beganMs: marks.at(-1)!.atMs,
      isDismissible: true,
    };
  });

/** Continuous backup knows more about every command, but nothing about a restart or a failover. */
export const countedLossProblems: FindCause = ({ state: { tallyEvents = [], losses = [], backups, profile } }) => {
  const isSaved = (area: string): boolean =>
    backups?.continuous?.some(({ side }) => side === area) || losses.some(({ database }) => database === area);
  const events = tallyEvents.filter(
    ({ kind, area }) =>
      kind !== 'new-primary' &&
      kind !== 'cursors-lost' &&
      (kind === 'restarted' || kind === 'unreplicated' || !isSaved(area)),
  );
  return [...Map.groupBy(events, ({ area }) => area)].map(([area, all]) => {
    const { kind, count, atMs } = all.at(-1)!;
    const alike = all.filter((event) => event.kind === kind);
    const [servers, names] = (['servers', 'names'] as const).map((field) =>
      someOf([...new Set(alike.flatMap((event) => event[field] ?? []))]),
    );
    return {
      ...problemFinding(
        all.some((event) => event.kind === 'flushed' || event.kind === 'dropped') ? 'critical' : 'attention',
        `${area}.data-deleted`,
        {
          cause: names ? 'named' : kind,
          values: { servers: servers!, names: names!, amount: count, fromMs: alike[0]!.fromMs, atMs },
          cure: [
            // An earlier backup lacks these writes too.
            kind === 'unreplicated'
              ? { text: engineText('cure.repeat-writes') }
              : {
                  text: engineText('cure.earlier-backup', { fromMs: alike[0]!.fromMs }),
                  command: marsadCommand('backups', [], { profile: profile.id }),
                },
          ],
        },
      ),
      beganMs: all[0]!.atMs,
      isDismissible: true,
    };
  });
};

/** One lost cursor ends a whole job, and is too rare to show in an error rate. */
export const lostCursors: FindCause = ({ state: { tallyEvents = [] } }) => {
  const events = tallyEvents.filter(({ kind }) => kind === 'cursors-lost');
  if (events.length === 0) return [];
  const { servers, fromMs, atMs } = events.at(-1)!;
  const finding = problemFinding('attention', 'mongo.cursors-lost', {
    values: { servers: someOf(servers), fromMs, atMs },
    cure: [{ text: engineText('cure.smaller-batches') }],
  });
  return [{ ...finding, beganMs: events[0]!.atMs, isDismissible: true }];
};

const UNSTABLE_MS = { within: 120_000, shown: 45_000 } as const;

/** Between two crashes or elections, every server looks healthy. */
export const unstablePrimaries: FindCause = ({ state: { tallyEvents = [], clock } }) =>
  (['redis', 'mongo'] as const).flatMap((area) => {
    const changes = tallyEvents.filter((event) => event.area === area && event.kind === 'new-primary');
    const timesMs = changes.map(({ atMs }) => atMs);
    if (!isRecurring(timesMs, clock.atMs, UNSTABLE_MS.within) || clock.atMs - timesMs.at(-1)! > UNSTABLE_MS.shown)
      return [];
    const servers = someOf([...new Set(changes.flatMap((event) => event.servers))]);
    return problemFinding('attention', `${area}.unstable-primary`, {
      values: { servers, times: changes.length, fromMs: timesMs[0]! },
    });
  });
