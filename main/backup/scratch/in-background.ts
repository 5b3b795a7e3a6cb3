// Only one set of temporary servers runs at a time, and a restore must never wait for a proof that takes hours.

import type { ScratchTargets } from '../context.ts';

/** The servers that `work` starts run at low priority. When anybody else needs the turn, it is aborted, and begins again after them. */
export async function withPreemptibleScratch<
  Context extends { readonly scratch: ScratchTargets; readonly signal: AbortSignal },
  Result,
>(context: Context, work: (context: Context) => Promise<Result>): Promise<Result> {
  for (;;) {
    const wanted = new AbortController();
    const open: ScratchTargets['open'] = (options) =>
      context.scratch.open({ ...options, onWanted: () => wanted.abort() });
    const signal = AbortSignal.any([context.signal, wanted.signal]);
    try {
      const result = await work({ ...context, scratch: { ...context.scratch, open }, signal });
      signal.throwIfAborted(); // what was cut short may look like a difference
      return result;
    } catch (error) {
      if (context.signal.aborted || !wanted.signal.aborted) throw error;
    }
  }
}
