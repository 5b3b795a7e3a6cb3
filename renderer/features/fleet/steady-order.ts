// Keeps a list still while somebody reads it: a new problem must not push the button away that a hand is about to press.

import { useState, type FocusEvent, type PointerEvent } from 'react';
import type { Problem } from '../../../shared/model/health.ts';

export interface ProblemListEntry {
  readonly problem: Problem;
  /** It is over; its place is kept until the reader leaves. */
  readonly isOver: boolean;
}

/** What was shown stays where it was, with its newest words; what is new comes below. */
export function preserveProblemOrder(
  before: readonly ProblemListEntry[],
  now: readonly Problem[],
): readonly ProblemListEntry[] {
  const stayed = before.map(({ problem }) => {
    const current = now.find(({ id }) => id === problem.id);
    return { problem: current ?? problem, isOver: current === undefined };
  });
  const isNew = ({ id }: Problem): boolean => before.every(({ problem }) => problem.id !== id);
  return [...stayed, ...now.filter(isNew).map((problem) => ({ problem, isOver: false }))];
}

/** `reading` belongs on the element that holds the list: the order waits while a pointer or the focus is inside. */
export function useStableProblemOrder(problems: readonly Problem[]) {
  const [held, setHeld] = useState<readonly ProblemListEntry[] | null>(null);
  const shown = held ? preserveProblemOrder(held, problems) : problems.map((problem) => ({ problem, isOver: false }));
  const hold = (): void => setHeld((before) => before ?? shown);
  const reading = {
    onPointerEnter: hold,
    onFocus: hold,
    onPointerLeave: ({ currentTarget }: PointerEvent) => {
      if (!currentTarget.contains(document.activeElement)) setHeld(null);
    },
    onBlur: ({ currentTarget, relatedTarget }: FocusEvent) => {
      if (!currentTarget.contains(relatedTarget) && !currentTarget.matches(':hover')) setHeld(null);
    },
  };
  return { shown, reading };
}
