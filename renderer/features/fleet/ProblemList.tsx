// What is wrong, the worst first: each a sentence with its cause, since when, and the button that helps. It takes no room while all is well.

import { useState } from 'react';
import { someOf } from '../../../shared/text.ts';
import type { ProblemGroup } from '../../../shared/texts/problem-order.ts';
import { Button } from '../../components/Button.tsx';
import { SearchablePagedList } from '../../views/SearchablePagedList.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { sayText, useWords } from '../../words/words.ts';
import { joinLikeProblems } from './like-problems.ts';
import { ProblemCard } from './ProblemCard.tsx';
import { useStableProblemOrder } from './steady-order.ts';
import en from './en.json';
import styles from './ProblemList.module.css';

/** More rows would push the servers out of sight. */
const MOST_ROWS = 4;
const MOST_NAMES = 3;

export function ProblemList({ groups }: { readonly groups: readonly ProblemGroup[] }) {
  const problems = groups.map(({ problem }) => problem);
  const t = useWords(en);
  const say = useViewWords();
  const { shown, reading } = useStableProblemOrder(problems);
  const [showsAll, setShowsAll] = useState(false);
  if (shown.length === 0) return null;
  const brief = joinLikeProblems(shown).slice(0, MOST_ROWS);
  const rows = showsAll ? shown.map((entry) => ({ ...entry, alike: [] })) : brief;
  const firstWithRunbook = rows.find(({ problem, isOver }) => !isOver && problem.runbook)?.problem.id;
  return (
    <section aria-label={say('fleet.problems')}>
      <SearchablePagedList items={rows} namesOf={({ problem }) => sayText(problem.title)}>
        {(part) => (
          <ul className={styles.list} {...reading}>
            {part.map(({ problem, isOver, alike }) => (
              <ProblemCard
                key={problem.id}
                problem={problem}
                isOver={isOver}
                hasOthers={isOver && problems.some(({ area }) => area === problem.area)}
                effects={groups.find((group) => group.problem === problem)?.effects ?? []}
                isFirst={problem.id === firstWithRunbook}
                alike={alike.length > 0 ? t('alike', { more: alike.length, names: someOf(alike, MOST_NAMES) }) : ''}
              />
            ))}
          </ul>
        )}
      </SearchablePagedList>
      {brief.length < shown.length && (
        <Button kind="quiet" aria-expanded={showsAll} onPress={() => setShowsAll(!showsAll)}>
          {showsAll ? t('problems.fewer') : t('problems.all', { all: problems.length })}
        </Button>
      )}
    </section>
  );
}
