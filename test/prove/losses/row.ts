// What a row of the table is: a runbook, the servers that it works on, and the moment at which a fault strikes.

import type { TestServers } from '../../fixtures/servers.ts';
import type { Fault as Finding } from '../../fixtures/workload/judge.ts';
import type { Contents } from '../../fixtures/workload/model.ts';
import type { Workload } from '../../fixtures/workload/workload.ts';
import type { Marsad } from '../hazards/marsad.ts';

export type Server = Omit<Awaited<ReturnType<TestServers['mongod']>>, 'options' | 'connect'>;

/** The servers of one cell, with clients at work on them. */
export interface Site {
  readonly database: 'redis' | 'mongo';
  /** The version and the timeout, for the line of the cell. */
  readonly variant: string;
  /** After so long a silence, the other servers take one for dead. */
  readonly timeoutMs: number;
  /** Marsad reaches all of them, including those that have yet to join. */
  readonly servers: readonly Server[];
  readonly workload: Workload;
  /** Its part of a saved connection. */
  profile(addressMap: Readonly<Record<string, string>>): object;
  /** The same for the connection `source`, from which a copy or a move reads. */
  readonly source?: Site['profile'];
  /** The replica answers, but applies no write for this time. It resolves when the lag has begun. */
  lag(replica: Server, ms: number): Promise<void>;
}

/** Marsad's traffic passes a relay, so the moment does not depend on the speed of the machine. */
export interface Moment {
  /** The fault strikes while such a command is on its way, provided that `isNow` holds. */
  readonly before?: RegExp;
  /** Once such a command has passed, the fault strikes as soon as `isNow` holds. */
  readonly after?: RegExp;
  /** It reads the servers. */
  isNow?(): Promise<boolean>;
}

export interface Job<Role extends string = string> {
  /** The parameters of the run. */
  readonly parameters: readonly string[];
  readonly servers: Readonly<Record<Role, Server>>;
  readonly moment: Moment;
  /** Whether the servers show the work as done. Exit code 0 requires it. */
  isDone(): Promise<boolean>;
  /** Does the same with redis-cli or the server's own command. Without it, the control is the fault alone. */
  bare?(): Promise<unknown>;
  /** The runbook that the manual names for a run that has stopped in mid-work. */
  readonly repair?: string;
  /** The job puts an older state in place, and so discards the writes between this time and its own end. */
  readonly discardsFromMs?: number;
  /** What the job is to mend, and may therefore be left by a run that does not end with 0. */
  mends?(finding: Finding): boolean;
  /** What the job does to clients on purpose. */
  intends?(finding: Finding): boolean;
  /** Reads the workload's data, where the job moves it. */
  read?(): Promise<Contents>;
  /** What a person does to a stopped server before starting it again. */
  whileStopped?(server: Server): Promise<void>;
}

export interface Needs {
  readonly servers: TestServers;
  /** It chooses the version and the timeout. */
  readonly turn: number;
  /** False: no server fails in this cell, so a row may do with fewer. */
  readonly failsServer: boolean;
}

export interface Row<Of extends Site = Site, Role extends string = string> {
  readonly runbook: string;
  /** It tells the rows of one runbook apart. */
  readonly variant?: string;
  /** Each of these servers crashes in a cell of its own. */
  readonly crashes: readonly Role[];
  readonly stalls: Role;
  /** Absent: no replica takes part. */
  readonly lags?: Role;
  /** This Redis primary also crashes while the replica of `lags` is behind it. */
  readonly crashesAhead?: Role;
  /** This Redis primary also returns from older files, while a person restarts another server. */
  readonly goesBack?: Role;
  /** The clients have no service when the run begins, so the length of the outage is not judged. */
  readonly endsOutage?: true;
  /** Its scene is the fault, and the person runs whatever the Overview offers. It has one cell. */
  readonly followsOverview?: true;
  open(needs: Needs): Promise<Of>;
  prepare(site: Of, marsad: Marsad): Promise<Job<Role>>;
}

/** It lets the compiler check the roles of a row against those of its job. */
export const row = <Of extends Site, const Role extends string>(definition: Row<Of, Role>): Row => definition;

export const addressOf = ({ port }: { readonly port: number }): string => `127.0.0.1:${port}`;

/** Three turns in a row meet every version and every timeout. Later turns pair them differently. */
export function drawn<Version>(turn: number, versions: readonly Version[], timeouts: readonly number[]) {
  const timeoutMs = timeouts[(turn + Math.floor(turn / 9)) % timeouts.length]!;
  return { version: versions[turn % versions.length]!, timeoutMs };
}

/** An `isNow` that holds from its `count`th call on. */
export function atCommand(count: number): () => Promise<boolean> {
  let seen = 0;
  return async () => (seen += 1) >= count;
}
