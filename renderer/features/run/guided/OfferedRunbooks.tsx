// The runbooks a step offers, as ways to their plans, with how the runs they led to stand.

import type { SuggestedRunbook, RunState } from '../../../../shared/model/run.ts';
import { RelativeTime } from '../../../components/RelativeTime.tsx';
import { sayText, useWords } from '../../../words/words.ts';
import { href } from '../../../route.ts';
import { useRunbooks } from '../../../stores/runbooks-store.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { OfferedRunbookLinks } from '../../runbooks/OfferedRunbookLinks.tsx';
import { childRuns } from '../run-list.ts';
import { RunStatusLabel } from '../RunTable.tsx';
import en from './en.json';

export interface OfferedRunbooksProps {
  readonly state: RunState;
  readonly offers: readonly SuggestedRunbook[];
}

export function OfferedRunbooks({ state: { run }, offers }: OfferedRunbooksProps) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const runs = useStream('runs.watch', {}, ({ data }) => data?.runs) ?? {};
  if (offers.length === 0) return null;
  const textsOf = (id: string) => runbooks.find((runbook) => runbook.id === id)?.texts;
  const ids = [...new Set(offers.map((offer) => offer.runbookId))];
  return (
    <section className="stack gap-8">
      <h3 className="small font-semibold">{t('offers')}</h3>
      <OfferedRunbookLinks offers={offers} belongs={{ parentRunId: run.id, incidentId: run.incidentId }} />
      <ul>
        {childRuns(runs, run.id, ids).map((child) => (
          <li key={child.id} className="row flex-wrap gap-x-12 gap-y-2 py-6 border-t border-line">
            <a className="flex-1 min-w-180 font-semibold underline" href={href('runs', child.id)}>
              {sayText(child.title, textsOf(child.runbookId))}
            </a>
            <span className="small">
              <RelativeTime atMs={child.startedMs} />
            </span>
            <RunStatusLabel status={child.status} />
          </li>
        ))}
      </ul>
    </section>
  );
}
