// A value that can be watched. A watcher gets it whole once (`get`), and then every change as an ordered patch. Every stream of the console
// is one of these. It never skips a revision, and a failing listener never stops the others.

import { diffStreamState, type StreamStatePatch } from '../../shared/wire/patch.ts';

export type LiveStateListener = (rev: number, patch: StreamStatePatch, isPart: boolean) => void;

export interface Live<S> {
  /** The fields of `S` that are tables: sent row by row. */
  readonly tables: readonly string[];
  get(): { readonly rev: number; readonly state: S };
  /**
   * Nothing is told, and the revision stays, when `change` returns an equal state.
   * `isPart`: another change follows before anything else happens. A page takes this one in meanwhile, and shows both together.
   */
  update(change: (state: S) => S, options?: { readonly isPart: boolean }): void;
  /** Tells of every revision after the one `get` returns now. Returns the function that stops it. */
  subscribe(listener: LiveStateListener): () => void;
}

export function createLiveState<S extends object>(initial: S, tables: readonly (keyof S & string)[]): Live<S> {
  let rev = 0;
  let state = initial;
  const listeners = new Set<{ readonly listener: LiveStateListener; readonly since: number }>();
  const untold: { readonly rev: number; readonly patch: StreamStatePatch; readonly isPart: boolean }[] = [];
  let telling = false;

  /** A listener may itself update: what it changed is told after what is being told now, to everybody in order. */
  function tell(): void {
    if (telling) return;
    telling = true;
    const failures: unknown[] = [];
    try {
      for (let next = untold.shift(); next; next = untold.shift()) {
        for (const subscriber of [...listeners]) {
          if (subscriber.since >= next.rev || !listeners.has(subscriber)) continue;
          try {
            subscriber.listener(next.rev, next.patch, next.isPart);
          } catch (error) {
            failures.push(error);
          }
        }
      }
    } finally {
      telling = false;
    }
    if (failures.length > 0) throw new AggregateError(failures, 'a listener of a live value failed');
  }

  return {
    tables,
    get: () => ({ rev, state }),
    update(change, { isPart } = { isPart: false }) {
      const after = change(state);
      const patch = diffStreamState(state, after, tables);
      if (patch === undefined) return;
      state = after;
      rev += 1;
      untold.push({ rev, patch, isPart });
      tell();
    },
    subscribe(listener) {
      const subscriber = { listener, since: rev };
      listeners.add(subscriber);
      return () => void listeners.delete(subscriber);
    },
  };
}

/**
 * The same live value, for whom watching costs something: `begin` runs when the first subscriber comes,
 * and what it returned runs when the last one leaves.
 */
export function activateWhileSubscribed<S>(value: Live<S>, begin: () => () => void): Live<S> {
  let watchers = 0;
  let end: () => void = () => {};
  return {
    ...value,
    subscribe(listener) {
      const unsubscribe = value.subscribe(listener);
      watchers += 1;
      if (watchers === 1) end = begin();
      let isOver = false;
      return () => {
        if (isOver) return;
        isOver = true;
        unsubscribe();
        watchers -= 1;
        if (watchers === 0) end();
      };
    },
  };
}
