// What the journal keeps of a rolling restart.

import type { OwnRestart } from '../../restarts/own-restart.ts';
import type { FailoverData } from '../failover/plan.ts';
import type { ServerName } from '../nodes/meeting.ts';
import type { WithImpact } from '../parity/findings.ts';
import type { SentinelFailoverData } from '../sentinel-failover/plan.ts';

/** What each node must say of itself after its restart. */
export interface WantedSetting {
  readonly name: string;
  readonly value: string;
}

export interface Restart {
  readonly node: ServerName;
  /** The process that is to end: every start of a server has its own. */
  readonly runId: string;
  /** Takes over before a primary with slots restarts. Null: nobody could. */
  readonly failover?: FailoverData | null;
  /** The same where Sentinels lead. */
  readonly sentinelFailover?: SentinelFailoverData;
  /** Its client-visible settings before the restart. Journals of older versions lack them. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Absent: a person restarts it. */
  readonly own?: OwnRestart | undefined;
}

export interface RestartData extends WithImpact {
  readonly restarts: readonly Restart[];
  readonly setting?: WantedSetting | null;
  /** Which they shall run then. */
  readonly version?: string | undefined;
}
