// The lab makes or undoes one fault at a time, and some take a minute. Every panel shows that, and offers no other meanwhile.

import { createStore, useStore } from 'zustand';

const work = createStore<{ readonly doing: string | null }>(() => ({ doing: null }));

export const useFaultWork = (): string | null => useStore(work, ({ doing }) => doing);

export function asFaultWork<Result>(doing: string, request: Promise<Result>): Promise<Result> {
  work.setState({ doing });
  return request.finally(() => work.setState({ doing: null }));
}
