// What the bars of the timeline draw, in words.

import type { TimelineCoverage } from '../../../../shared/model/timeline.ts';
import { describeTimelineCoverage } from '../../../../shared/timeline/parts.ts';
import { HealthLabel } from '../../../components/Health.tsx';
import { useViewWords } from '../../../views/view-words.ts';

export function TimelineCoverageText({ lanes }: { readonly lanes: readonly TimelineCoverage[] }) {
  const say = useViewWords();
  return (
    <div className="flex flex-wrap gap-x-32 gap-y-8">
      {lanes.map((lane) => (
        <div key={lane.database} className="stack gap-4">
          <p className="font-semibold">{say(`timeline.${lane.database}`)}</p>
          <ul className="stack gap-4">
            {describeTimelineCoverage(lane).map(({ health, words }, index) => (
              <li key={index}>
                <HealthLabel health={health}>{say(words)}</HealthLabel>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </div>
  );
}
