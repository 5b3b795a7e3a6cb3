// One answer of the engine, asked for when a tab opens and whenever somebody wants it anew. The last answer stays until the next is here.

import { useEffect, useState } from 'react';
import type { AppError } from '../../shared/errors.ts';
import { toAppError } from './connection.ts';

export interface Answer<Data> {
  readonly data: Data | undefined;
  readonly error: AppError | undefined;
  readonly isAsking: boolean;
  readonly ask: () => void;
}

/**
 * `about`: asks again when it changes. `page`: the same, but the last answer stays until the next is here. `ask` must not depend on anything
 * else.
 */
export function useAnswer<Data>(about: string, ask: (signal: AbortSignal) => Promise<Data>, page = ''): Answer<Data> {
  const [round, setRound] = useState(0);
  const [answer, setAnswer] = useState<{ readonly about?: string; readonly data?: Data; readonly error?: AppError }>(
    {},
  );
  const [isAsking, setIsAsking] = useState(true);
  useEffect(() => {
    const abort = new AbortController();
    setIsAsking(true);
    ask(abort.signal)
      .then(
        (data) => !abort.signal.aborted && setAnswer({ about, data }),
        (error: unknown) => !abort.signal.aborted && setAnswer({ about, error: toAppError(error) }),
      )
      .finally(() => !abort.signal.aborted && setIsAsking(false));
    return () => abort.abort();
    // oxlint-disable-next-line react-hooks/exhaustive-deps -- `about` and `page` stand for what `ask` closes over
  }, [about, page, round]);
  const isCurrent = answer.about === about;
  return {
    data: isCurrent ? answer.data : undefined,
    error: isCurrent ? answer.error : undefined,
    isAsking,
    ask: () => setRound((before) => before + 1),
  };
}

/** For an answer that takes seconds on large data. A quicker one, asked with `isFirstLook`, is shown until it is here. */
export function useAnswerWithFirstLook<Data>(
  about: string,
  ask: (isFirstLook: boolean, signal: AbortSignal) => Promise<Data>,
): Answer<Data> {
  const first = useAnswer(about, (signal) => ask(true, signal));
  const whole = useAnswer(about, (signal) => ask(false, signal));
  return { ...whole, data: whole.data ?? (whole.error ? undefined : first.data) };
}
