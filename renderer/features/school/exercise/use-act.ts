// One thing that a button asks of the engine: whether it is under way, and why it failed.

import { useState } from 'react';
import { isCancelled, type AppError } from '../../../../shared/errors.ts';
import { toAppError } from '../../../rpc/connection.ts';

export interface AsyncActionState {
  readonly isPending: boolean;
  readonly error: AppError | undefined;
  run(asked: Promise<unknown>): void;
}

export function useAsyncAction(): AsyncActionState {
  const [isPending, setPending] = useState(false);
  const [error, setError] = useState<AppError>();
  return {
    isPending,
    error,
    run(asked) {
      setPending(true);
      setError(undefined);
      asked
        .catch((failure: unknown) => !isCancelled(failure) && setError(toAppError(failure)))
        .finally(() => setPending(false));
    },
  };
}
