// Lets one console at a time save for a connection. The lease is kept in the store, not in the servers: it works on read-only connections,
// and no run ever waits for it. A store cannot compare and swap, so two consoles may overlap for a beat. That only writes a slice twice;
// whoever removes something asks `isHeld` first. No two clocks are compared.

import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../shared/clock.ts';
import type { ContinuousBackupDatabase } from '../../../shared/model/continuous.ts';
import { machineName } from '../../kit/platform/process-table.ts';
import { mayProcessBeAlive, ownProcessIdentity } from '../../kit/process/process-identity.ts';
import type { BackupSetCatalogue } from '../catalogue.ts';
import {
  readBackupHeartbeat,
  enabledBackupHeartbeat,
  writeBackupHeartbeat,
  type BackupHeartbeat,
  type HeartbeatByDatabase,
} from './heartbeat.ts';

export const BACKUP_HEARTBEAT_INTERVAL_MS = 2000;
/** Another console takes over after it has seen the beat stand still this many times. */
const SILENT_BEATS = 7;
const CERTAIN_BEATS = 4;

export interface ContinuousBackupLeaseOptions {
  readonly backups: BackupSetCatalogue;
  readonly profileId: string;
  readonly sides: readonly ContinuousBackupDatabase[];
  readonly clock: Clock;
  readonly beatMs: number;
}

export class ContinuousBackupLease {
  readonly #options: ContinuousBackupLeaseOptions;
  readonly #holder = { token: randomUUID(), host: machineName(), ...ownProcessIdentity() };
  #written: BackupHeartbeat | null = null;
  #seen = { beat: '', times: 0 };
  #confirmedMs = Number.NEGATIVE_INFINITY;

  constructor(options: ContinuousBackupLeaseOptions) {
    this.#options = options;
  }

  /** True while no other console can have taken over. */
  get isHeld(): boolean {
    return Math.abs(this.#options.clock.now() - this.#confirmedMs) < CERTAIN_BEATS * this.#options.beatMs;
  }

  /** Call it once a beat. Resolves with the status file if the lease is this console's now. */
  async tryToTake(signal: AbortSignal): Promise<BackupHeartbeat | null> {
    const { backups, profileId, clock, beatMs } = this.#options;
    const found = await readBackupHeartbeat(backups, profileId, { isExact: true });
    if (!this.#isFree(found)) return null;
    await this.#write(found, { holder: this.#holder });
    await clock.sleep(beatMs / 2, signal); // of two that wrote together, both now read the later one
    return (await this.beat({})) ? this.#written : null;
  }

  /** False if another console has taken over. */
  async beat(databases: HeartbeatByDatabase): Promise<boolean> {
    const askedMs = this.#options.clock.now();
    const isOwn = await this.#writeIfOwn(databases, { holder: this.#holder });
    this.#confirmedMs = isOwn ? askedMs : Number.NEGATIVE_INFINITY;
    return isOwn;
  }

  /** Lets the next console take over at once. `on`: false if it was turned off. */
  async giveBack(databases: HeartbeatByDatabase, on: boolean): Promise<void> {
    this.#confirmedMs = Number.NEGATIVE_INFINITY;
    await this.#writeIfOwn(databases, { holder: null, on });
  }

  async #writeIfOwn(databases: HeartbeatByDatabase, change: Partial<BackupHeartbeat>): Promise<boolean> {
    const found = await readBackupHeartbeat(this.#options.backups, this.#options.profileId, { isExact: true });
    if (found?.holder && found.holder.token !== this.#holder.token) return false;
    const own = this.#written;
    await this.#write(own && { ...own, sides: { ...own.sides, ...databases } }, change);
    return true;
  }

  async #write(before: BackupHeartbeat | null, change: Partial<BackupHeartbeat>): Promise<void> {
    const { backups, profileId, sides: databases, clock } = this.#options;
    this.#written = { ...enabledBackupHeartbeat(before, databases, clock.now()), ...change };
    await writeBackupHeartbeat(backups, profileId, this.#written);
  }

  #isFree(found: BackupHeartbeat | null): boolean {
    const holder = found?.holder;
    if (!holder || holder.token === this.#holder.token) return true;
    if (holder.host === machineName() && !mayProcessBeAlive(holder) && this.#seen.times >= 1) return true;
    const beat = `${holder.token} ${found.beat}`;
    this.#seen = { beat, times: beat === this.#seen.beat ? this.#seen.times + 1 : 0 };
    return this.#seen.times >= SILENT_BEATS;
  }
}
