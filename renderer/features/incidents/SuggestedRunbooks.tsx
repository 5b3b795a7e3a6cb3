// Runbooks that may help now, a press from their plans; runs that start from here belong to the incident.

import { BookOpenCheck } from 'lucide-react';
import type { IncidentSummary } from '../../../shared/model/alerting/incident.ts';
import { HealthIcon } from '../../components/Health.tsx';
import { Panel } from '../../components/Screen.tsx';
import { sayText, useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useProfileId } from '../../stores/profile-store.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { planHref } from '../runbooks/plan-address.ts';
import { emergencyRunbooks, runbooksForProblems, type RunbookSuggestion, stepsByHand } from './suggestions.ts';
import en from './en.json';

export function SuggestedRunbooks({ incident }: { readonly incident: IncidentSummary }) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const problems = useStream('fleet.watch', { profileId: incident.profileId }, ({ data }) => data?.problems);
  const isShown = useProfileId() === incident.profileId;
  const helpful = runbooksForProblems(Object.values(problems ?? {}), runbooks);
  const byHand = stepsByHand(problems ?? {});
  const emergencies = emergencyRunbooks(runbooks);
  // A plan is made for the profile that is shown: another incident's is not.
  if (!isShown) return null;
  return (
    <Panel title={t('runbooks.title')} aside={<a href={href('runbooks')}>{t('runbooks.all')}</a>}>
      <h3 className="small mt-4 mb-6 font-semibold">{t('runbooks.problems')}</h3>
      {byHand.map(({ problem, step }) => (
        <a key={problem.id} className="block -mx-8 px-8 py-7 rounded-small hover:bg-hover" href={href('fleet')}>
          <span className="block font-semibold">{sayText(problem.title)}</span>
          <span className="text-muted text-[12px]">{sayText(step.text)}</span>
        </a>
      ))}
      {helpful.length + byHand.length === 0 && <p className="text-muted text-[12px]">{t('runbooks.none')}</p>}
      <Links suggestions={helpful} incidentId={incident.id} />
      {emergencies.length > 0 && (
        <>
          <h3 className="small mt-4 mb-6 font-semibold">{t('runbooks.emergencies')}</h3>
          <Links suggestions={emergencies} incidentId={incident.id} />
        </>
      )}
    </Panel>
  );
}

function Links({
  suggestions,
  incidentId,
}: {
  readonly suggestions: readonly RunbookSuggestion[];
  readonly incidentId: string;
}) {
  return (
    <ul className="stack gap-2 mb-8">
      {suggestions.map(({ runbook, parameters, problem }) => (
        <li key={`${runbook.id} ${JSON.stringify(parameters)}`}>
          <a
            className="flex items-baseline gap-10 -mx-8 px-8 py-7 rounded-small hover:bg-hover [&>svg]:self-center"
            href={planHref(runbook.id, { parameters, incidentId })}
          >
            {problem === null ? (
              <BookOpenCheck size={14} className="flex-none text-muted" aria-hidden />
            ) : (
              <HealthIcon health={problem.health} />
            )}
            <span>
              <span className="block font-semibold">{sayText({ key: 'title' }, runbook.texts)}</span>
              {problem !== null && <span className="text-muted text-[12px]">{sayText(problem.title)}</span>}
            </span>
          </a>
        </li>
      ))}
    </ul>
  );
}
