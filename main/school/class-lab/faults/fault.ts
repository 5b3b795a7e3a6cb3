// What makes a fault. It gets its servers from the platform and from nowhere else, so it cannot reach one that the lab did not start.

import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { Wording } from '../../../../shared/text.ts';
import { pollUntil } from '../../../lab/servers/until.ts';
import type { LabServer, LabPlatform } from '../platform.ts';
import { faultWords } from './fault-words.ts';

export interface FaultInjectionContext {
  readonly platform: LabPlatform;
  /** For clients and timers. It ends before the undo, or with the lab. */
  readonly lifetime: Lifetime;
  /**
   * Registers one part of the undo, before the change that it takes back: so a fault that fails halfway is undone, too. Parts run last
   * first. Each looks at what is there, because a trainee may have repaired some or all of it, and each may run twice.
   */
  onUndo(part: () => Promise<unknown>): void;
}

export interface InjectedFault {
  /** What exactly was done. */
  readonly words: Wording;
  /** Where that is known without asking a server: somebody has repaired it. */
  isOver?(): boolean;
}

export type FaultInjector = (context: FaultInjectionContext) => Promise<InjectedFault>;
export type ServerFaultInjector = (context: FaultInjectionContext, server: LabServer) => Promise<InjectedFault>;

/** Servers that were just started again need some seconds to elect a primary. */
const SETTLE_MS = 60_000;

/** Tries until the servers allow it. */
export function retryUntilServersReady<T>(look: () => Promise<T>): Promise<Exclude<T, undefined | false>> {
  return pollUntil(look, { what: faultWords('wait.servers'), timeoutMs: SETTLE_MS, intervalMs: 200 });
}
