// The lab of a class: real servers in a shape, with faults, a shop and load. It runs beside the demo's lab, in a folder of its own.

import type { Wording } from '../../text.ts';
import type { Profile } from '../profile.ts';
import type { ActiveFault, FaultScenarioState } from './faults.ts';
import type { LoadTestState } from '../apps/load.ts';
import type { ShopState } from './shop.ts';

export const LAB_TOPOLOGY_NAMES = [
  /** 6 Redis nodes, 3 members, 4 application servers behind nginx. */
  'platform',
  /** One Redis, one member, 2 application servers behind nginx. */
  'minimal',
  /** 6 Redis nodes in a cluster, and `redis-7`, which is empty and belongs to nothing. */
  'cluster',
  /** 3 members. */
  'set',
  'sentinel',
  /** 2 members and an arbiter. */
  'arbiter',
  /** As `sentinel`, and Redis asks for a password. */
  'sentinel-auth',
  /** Logins and TLS. */
  'secure',
  /** 6 Redis nodes and 3 members that know nothing of each other. */
  'empty',
  /** One Redis, one MongoDB and one application server, with logins. Empty servers wait beside them for the road to a cluster. */
  'single',
] as const;
export type LabTopologyName = (typeof LAB_TOPOLOGY_NAMES)[number];

export type ClassLabServerKind = 'redis' | 'sentinel' | 'mongod' | 'app' | 'nginx';

export interface ClassLabServer {
  /** `redis-1`, `sentinel-1`, `mongo-1`, `app-1`, `nginx`: the same on every machine, whatever ports were free. */
  readonly name: string;
  readonly kind: ClassLabServerKind;
  /** `host:port`, as clients and other servers reach it. */
  readonly address: string;
  readonly pid: number;
  readonly process: 'running' | 'paused' | 'down';
}

export interface ClassLabSnapshot {
  readonly name: string;
  readonly shape: LabTopologyName;
  readonly takenMs: number;
  readonly sizeBytes: number;
}

export interface ClassLabState {
  readonly status: 'off' | 'building' | 'ready' | 'failed';
  readonly shape: LabTopologyName | null;
  /** When it became ready: every build and every restore gives a new one. Null unless it is ready. */
  readonly builtMs: number | null;
  /** What it is doing, or why it failed. */
  readonly doing: Wording | null;
  readonly profile: Profile | null;
  readonly servers: readonly ClassLabServer[];
  readonly snapshots: readonly ClassLabSnapshot[];
  /** When its faults were last all undone or over. */
  readonly undoneMs?: number;
  /** Hidden faults are not among them. */
  readonly faults: readonly ActiveFault[];
  readonly scenario: FaultScenarioState | null;
  readonly shop: ShopState | null;
  readonly load: LoadTestState | null;
}

export const CLASS_LAB_OFF_STATE: ClassLabState = {
  status: 'off',
  shape: null,
  builtMs: null,
  doing: null,
  profile: null,
  servers: [],
  snapshots: [],
  faults: [],
  scenario: null,
  shop: null,
  load: null,
};

/** Letters and digits of any script, with `-`, `_` and spaces between them. */
export const LAB_SNAPSHOT_NAME_PATTERN = /^[\p{L}\p{N}](?:[\p{L}\p{M}\p{N} _-]{0,38}[\p{L}\p{M}\p{N}])?$/u;

export interface ClassPreflightCheck {
  readonly id: 'redis-server' | 'mongod' | 'nginx' | 'openssl' | 'ports' | 'memory' | 'disk';
  /** `warning`: the class can begin, with a limit that the words name. */
  readonly verdict: 'ok' | 'warning' | 'failed' | 'unknown';
  /** What was found, and what to do. */
  readonly words: Wording;
}

/** Before class: can this machine run the full platform? */
export interface ClassPreflightResult {
  /** No row has failed. */
  readonly isReady: boolean;
  readonly rows: readonly ClassPreflightCheck[];
}
