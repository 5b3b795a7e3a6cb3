// What can be broken in the lab of a class. Every fault has an undo.

import type { Wording } from '../../text.ts';
import { LAB_OUTAGE_NAMES } from './outages.ts';

export const LAB_FAULT_NAMES = [
  'kill',
  'pause',
  'slow-network',
  'lossy-network',
  'cut-network',
  'partition',
  'new-addresses',
  'full-memory',
  'full-disk',
  'wrong-setting',
  'lost-index',
  'stuck-slot',
  'damaged-backup',
  'hot-key',
  'slow-query',
  'connection-flood',
  'expired-password',
  'expired-certificate',
  ...LAB_OUTAGE_NAMES,
] as const;
export type LabFaultName = (typeof LAB_FAULT_NAMES)[number];

export interface FaultInjectionRequest {
  readonly fault: LabFaultName;
  /** A server's name, or a role of which `seed` picks one: `redis-primary`, `redis-replica`, `mongo-primary`, `mongo-secondary`, `app`. */
  readonly on?: string | undefined;
  readonly seed?: number | undefined;
  /** No screen shows it until it is revealed. */
  readonly hidden?: boolean | undefined;
}

export interface ActiveFault {
  readonly id: string;
  readonly fault: LabFaultName;
  /** The name of the server that it hit; null where it hit none in particular. */
  readonly server: string | null;
  readonly sinceMs: number;
  /** What exactly was done. */
  readonly words: Wording;
}

/** Faults over time. The same seed brings the same ones. */
export interface FaultScenarioState {
  readonly id: string;
  readonly seed: number;
  readonly startedMs: number;
  readonly isRevealed?: boolean;
}

/** Of these, `seed` picks one server. */
export const FAULT_TARGET_ROLES = [
  'redis-primary',
  'redis-replica',
  'mongo-primary',
  'mongo-secondary',
  'app',
] as const;
export type FaultTargetRole = (typeof FAULT_TARGET_ROLES)[number];

export const FAULT_SCENARIO_IDS = [
  'slow-answers',
  'redis-primary-down',
  'system-down',
  'no-writes',
  'mongo-election',
  'locked-out',
  'outage',
] as const;
export type FaultScenarioId = (typeof FAULT_SCENARIO_IDS)[number];

/** What was hidden, told afterwards. */
export interface RevealedFault {
  /** Null where hidden faults belonged to no scenario. */
  readonly scenario: (FaultScenarioState & { readonly story: Wording }) | null;
  /** In the order of time. */
  readonly faults: readonly (ActiveFault & { readonly repair: Wording })[];
  /** Steps of the scenario that could not be made, each with its reason. */
  readonly missed: readonly Wording[];
}
