// The pace of an application: one round of writes after the other, for as long as its site lives.

import { setTimeout as delay } from 'node:timers/promises';
import type { Lifetime } from '../../../shared/lifetime.ts';

const PAUSE_MS = 50;
const ROUNDS_PER_SIGN_IN = 5;

type Round = () => Promise<unknown>;

/** Like a real fleet of workers, it has lasting connections and now and then a new one. A round does not reject when it is refused. */
export function keepWriting(lifetime: Lifetime, onLastingConnections: Round, onNewConnections: Round): void {
  const over = new AbortController();
  const writing = (async () => {
    for (let round = 1; !over.signal.aborted; round += 1) {
      await (round % ROUNDS_PER_SIGN_IN === 0 ? onNewConnections() : onLastingConnections());
      await delay(PAUSE_MS);
    }
  })();
  lifetime.add(() => {
    over.abort();
    return writing;
  });
}

/** The pace of a neighbour. What it is refused is not judged. */
export function keepRepeating(lifetime: Lifetime, everyMs: number, work: (round: number) => Promise<unknown>): void {
  const over = new AbortController();
  lifetime.add(() => over.abort());
  void (async () => {
    for (let round = 0; !over.signal.aborted; round += 1) {
      await work(round).catch(() => undefined);
      await delay(everyMs, undefined, { signal: over.signal }).catch(() => undefined);
    }
  })();
}
