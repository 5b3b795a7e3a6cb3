// Deleted or overwritten data as a problem of each database. Most such writes are meant, so it is never critical. Pure.

import { inBothLanguages, joinWordings, say } from '../../../../shared/text.ts';
import { eventsOfLastAccident } from '../../../../shared/timeline/last-accident.ts';
import { describeDataLossEvent } from '../../../../shared/timeline/marks.ts';
import ar from '../../../../shared/views/ar.json' with { type: 'json' };
import en from '../../../../shared/views/en.json' with { type: 'json' };
import { problemFinding } from '../../areas/finding.ts';
import type { FindCause } from '../evidence.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';

export const dataLossProblems: FindCause = ({ state: { losses = [], profile } }) =>
  [...Map.groupBy(eventsOfLastAccident(losses), ({ database }) => database)].map(([database, marks]) => {
    const events = joinWordings(
      marks.map((mark) =>
        inBothLanguages((language) => say({ en, ar }[language], describeDataLossEvent(mark), language)),
      ),
    );
    // Reverting one of several events would leave the others, so the timeline makes that offer.
    const parameters = marks.length === 1 ? marks[0]!.revert : null;
    const timeline = {
      text: engineText('cure.timeline'),
      command: marsadCommand('backups timeline', [], { profile: profile.id }),
    };
    return {
      ...problemFinding('attention', `${database}.data-lost`, {
        values: { events },
        ...(parameters ? { runbook: { id: 'backup.revert', parameters } } : { cure: [timeline] }),
      }),
      beganMs: marks.at(-1)!.atMs,
      isDismissible: true,
    };
  });
