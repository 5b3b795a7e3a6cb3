// What is wrong, the worst first: each a sentence with its cause, since when, and the button that helps. It takes no room while all is well.

import type { Problem } from '../../../shared/model/health.ts';
import { Scrollable } from '../../components/Screen.tsx';
import { SearchablePagedList } from '../../views/SearchablePagedList.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { sayText } from '../../words/words.ts';
import { ProblemCard } from './ProblemCard.tsx';
import { useStableProblemOrder } from './steady-order.ts';
import styles from './ProblemList.module.css';

export function ProblemList({ problems }: { readonly problems: readonly Problem[] }) {
  const say = useViewWords();
  const { shown, reading } = useStableProblemOrder(problems);
  const firstWithRunbook = shown.find(({ problem, isOver }) => !isOver && problem.runbook)?.problem.id;
  if (shown.length === 0) return null;
  return (
    <section aria-label={say('fleet.problems')}>
      <Scrollable label={say('fleet.problems')} className={styles.frame}>
        <SearchablePagedList items={shown} namesOf={({ problem }) => sayText(problem.title)}>
          {(part) => (
            <ul className={styles.list} {...reading}>
              {part.map(({ problem, isOver }) => (
                <ProblemCard
                  key={problem.id}
                  problem={problem}
                  isOver={isOver}
                  isFirst={problem.id === firstWithRunbook}
                />
              ))}
            </ul>
          )}
        </SearchablePagedList>
      </Scrollable>
    </section>
  );
}
