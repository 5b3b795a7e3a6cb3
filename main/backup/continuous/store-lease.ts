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
  CERTAIN_BEATS,
  readBackupHeartbeat,
  enabledBackupHeartbeat,
  writeBackupHeartbeat,
  type BackupHeartbeat,
  type HeartbeatByDatabase,
} from './heartbeat.ts';

/** Another console takes over after it has seen the beat stand still this many times. */
const SILENT_BEATS = 7;

export interface ContinuousBackupLeaseOptions {
  readonly backups: BackupSetCatalogue;
  readonly profileId: string;
  /** Default: the first store. */
  readonly storeId?: string | undefined;
  readonly sides: readonly ContinuousBackupDatabase[];
  readonly clock: Clock;
  readonly beatMs: number;
}

export interface LeaseState {
  /** `beating`: another console holds it. `silent`: its beat has not moved, or cannot be read, but not yet for long. */
  readonly is: 'free' | 'beating' | 'silent';
  /** Another console has written since the last reading. */
  readonly hasMoved: boolean;
  readonly found: BackupHeartbeat | null;
  readonly error?: unknown;
}

/** The lease in one store. */
export class ContinuousBackupLease {
  readonly #options: ContinuousBackupLeaseOptions;
  readonly #holder: NonNullable<BackupHeartbeat['holder']>;
  #written: BackupHeartbeat | null = null;
  /** The file as it was last read or written. */
  #known: BackupHeartbeat | null = null;
  #seen = { beat: '', times: 0 };
  #confirmedMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(
    options: ContinuousBackupLeaseOptions,
    holder: NonNullable<BackupHeartbeat['holder']> = {
      token: randomUUID(),
      host: machineName(),
      ...ownProcessIdentity(),
    },
  ) {
    [this.#options, this.#holder] = [options, holder];
  }

  /** The lease of the same console in another store. */
  inStore(storeId: string): ContinuousBackupLease {
    return new ContinuousBackupLease({ ...this.#options, storeId }, this.#holder);
  }

  /** True while no other console can have taken over. */
  get isHeld(): boolean {
    return Math.abs(this.#options.clock.now() - this.#confirmedMs) < CERTAIN_BEATS * this.#options.beatMs;
  }

  get written(): BackupHeartbeat | null {
    return this.#written;
  }

  /** Call it once a beat. */
  async read(): Promise<LeaseState> {
    const found = await this.#readFile();
    const holder = found?.holder;
    if (!holder || holder.token === this.#holder.token) {
      this.#seen = { beat: '', times: 0 };
      return { is: 'free', hasMoved: false, found };
    }
    const isDead = holder.host === machineName() && !mayProcessBeAlive(holder) && this.#seen.times >= 1;
    const hasMoved = this.#seen.beat.startsWith(holder.token) && this.#seen.beat !== `${holder.token} ${found.beat}`;
    const times = this.#see(`${holder.token} ${found.beat}`);
    return { is: isDead || times >= SILENT_BEATS ? 'free' : times < 2 ? 'beating' : 'silent', hasMoved, found };
  }

  /** A file that cannot be read counts as one that stands still, which gives its holder the time to move to another store. */
  noteUnread(error: unknown): LeaseState {
    return { is: this.#see('unread') >= SILENT_BEATS ? 'free' : 'silent', hasMoved: false, found: null, error };
  }

  /** Resolves with the status file if the lease is this console's now. `before`: the file that it continues. */
  async take(
    before: BackupHeartbeat | null,
    change: Pick<BackupHeartbeat, 'fallback'>,
    signal: AbortSignal,
  ): Promise<BackupHeartbeat | null> {
    const { clock, beatMs } = this.#options;
    this.#isStopped = false;
    await this.#write(before, { ...change, holder: this.#holder });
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

  /** A beat that a hanging store answers later must not take the lease again. */
  stopBeating(): void {
    this.#isStopped = true;
  }

  /** Lets the next console take over at once. `on`: false if it was turned off. */
  async giveBack(databases: HeartbeatByDatabase, on: boolean): Promise<void> {
    this.#confirmedMs = Number.NEGATIVE_INFINITY;
    await this.#writeIfOwn(databases, { holder: null, on });
  }

  /** Saving continues in an earlier store. Nothing is written unless this one has a file that could be taken for the current one. */
  async retire(): Promise<void> {
    const { backups, profileId, storeId } = this.#options;
    if (this.#known === null || this.#known.isRetired) return;
    this.#known = { ...this.#known, holder: null, isRetired: true };
    await writeBackupHeartbeat(backups, profileId, this.#known, storeId);
  }

  async #readFile(): Promise<BackupHeartbeat | null> {
    const { backups, profileId, storeId } = this.#options;
    return (this.#known = await readBackupHeartbeat(backups, profileId, { storeId, isExact: true }));
  }

  async #writeIfOwn(databases: HeartbeatByDatabase, change: Partial<BackupHeartbeat>): Promise<boolean> {
    const found = await this.#readFile();
    if ((found?.holder && found.holder.token !== this.#holder.token) || (this.#isStopped && change.holder))
      return false;
    const own = this.#written;
    await this.#write(own && { ...own, sides: { ...own.sides, ...databases } }, change);
    return true;
  }

  async #write(before: BackupHeartbeat | null, change: Partial<BackupHeartbeat>): Promise<void> {
    const { backups, profileId, storeId, sides: databases, clock } = this.#options;
    this.#known = this.#written = { ...enabledBackupHeartbeat(before, databases, clock.now()), ...change };
    await writeBackupHeartbeat(backups, profileId, this.#written, storeId);
  }

  /** Returns how often it has seen the same before. */
  #see(beat: string): number {
    this.#seen = { beat, times: beat === this.#seen.beat ? this.#seen.times + 1 : 0 };
    return this.#seen.times;
  }
}
