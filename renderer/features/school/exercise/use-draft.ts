// An answer that is not sent yet. Steps send the trainee to other screens, so it outlives its page, and a reload. One draft is enough:
// a console has one attempt, and that has one open step.

import { useState } from 'react';

const DRAFT = 'marsad.exercise.draft';
const NAME = `${DRAFT}.name`;

export function clearAnswerDraft(): void {
  sessionStorage.removeItem(NAME);
}

/** `name` tells this step of this attempt from all others. */
export function useAnswerDraft<Value>(name: string, initial: Value): readonly [Value, (value: Value) => void] {
  const [draft, setDraft] = useState(() => {
    const kept = sessionStorage.getItem(NAME) === name ? sessionStorage.getItem(DRAFT) : null;
    return kept === null ? initial : (JSON.parse(kept) as Value);
  });
  const change = (value: Value): void => {
    setDraft(value);
    sessionStorage.setItem(DRAFT, JSON.stringify(value));
    sessionStorage.setItem(NAME, name);
  };
  return [draft, change];
}
