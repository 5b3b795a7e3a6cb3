// Decides when one connection's history is sent and read. It follows the connection to its present stores and keys.

import type { Clock } from '../../shared/clock.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import type { BackupStoreConfig } from '../../shared/model/profile.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { withTimeout } from '../kit/within-time.ts';
import { Exchange, LONG_PATIENCE_MS, type ExchangeOptions } from './exchange.ts';
import type { HistoryStore } from './history-store.ts';
import type { RunWatcher } from './team-history.ts';

export interface ConnectionSyncOptions extends Omit<ExchangeOptions, 'profile' | 'stores' | 'backups' | 'beats'> {
  readonly profileId: string;
  readonly fleet: Pick<Fleet, 'profile' | 'storesOf'>;
  readonly clock: Clock;
  stores(): readonly BackupStoreConfig[];
  runs(): RunWatcher | undefined;
}

/** 288 listings an hour, and news within 15 seconds. */
const LIST_BUCKET_EVERY_MS = 12_500;
/** For folders, and while a run of another console makes progress. */
const LIST_QUICKLY_EVERY_MS = 3000;
/** Finds what a killed process of this machine did not send. */
const CHECK_JOURNALS_EVERY_MS = 10 * 60_000;
/** A run waits this long for a store at most, and not at all while the store is slower. */
const SEND_AHEAD_MS = 300;

export class ConnectionSync {
  readonly #options: ConnectionSyncOptions;
  #exchange: Exchange | undefined;
  readonly #dueMs = new WeakMap<HistoryStore, number>();
  #checkedMs = 0;
  #isSlow = false;
  #isJudging = false;

  constructor(options: ConnectionSyncOptions) {
    this.#options = options;
  }

  get current(): Exchange | undefined {
    return this.#exchange;
  }

  async exchange(): Promise<Exchange> {
    const { fleet, profileId, stores, runs } = this.#options;
    const { backups } = await fleet.storesOf(profileId);
    if (this.#exchange?.options.backups === backups) return this.#exchange;
    const beats = () => runs()?.beats(profileId) ?? [];
    this.#checkedMs = this.#options.clock.now();
    const profile = fleet.profile(profileId);
    return (this.#exchange = new Exchange({ ...this.#options, profile, stores: stores(), backups, beats }));
  }

  /** Is called every second. It starts what is due, and waits for no store. */
  async tick(reads: boolean): Promise<void> {
    const { clock, runs, profileId, report } = this.#options;
    const [exchange, nowMs] = [await this.exchange(), clock.now()];
    if (Math.abs(nowMs - this.#checkedMs) > CHECK_JOURNALS_EVERY_MS) {
      this.#checkedMs = nowMs;
      exchange.noteGrowth();
    }
    void this.#send(exchange);
    const buckets = exchange.stores.filter(({ isRemote }) => isRemote).length;
    const isBusy = runs()?.isBusyElsewhere(profileId) === true;
    const due = exchange.stores.filter((store) => {
      const everyMs = store.isRemote && !isBusy ? LIST_BUCKET_EVERY_MS * buckets : LIST_QUICKLY_EVERY_MS;
      const lastMs = this.#dueMs.get(store) ?? -Infinity;
      if (Math.abs(nowMs - lastMs) < everyMs) return false;
      // Counted from when it was due, so that late ticks do not add up.
      this.#dueMs.set(store, Math.abs(nowMs - lastMs) < 2 * everyMs ? lastMs + everyMs : nowMs);
      return reads || store.failures.has('write');
    });
    if (due.length > 0) this.sync({ stores: due }).catch(report);
  }

  async sync({
    stores,
    isPatient = false,
  }: { readonly stores?: readonly HistoryStore[]; readonly isPatient?: boolean } = {}): Promise<void> {
    const { copy, runs, profileId, onExchanged } = this.#options;
    const exchange = await this.exchange();
    await exchange.sync(stores, isPatient ? LONG_PATIENCE_MS : undefined);
    await runs()?.refresh();
    // A console that cannot read the stores knows nothing about the others.
    if (this.#isJudging || exchange.stores.every(({ failures, isListed }) => !isListed || failures.has('read'))) return;
    this.#isJudging = true;
    try {
      const abandoned = (await runs()?.findAbandoned(profileId)) ?? [];
      if (abandoned.length === 0) return;
      // A run that has just given its leases back has sent its end before.
      await exchange.sync();
      for (const { consoleId, runId, number } of abandoned)
        copy.run('UPDATE beats SET isGone = 1 WHERE console = ? AND run = ? AND number = ?', consoleId, runId, number);
      onExchanged();
      await runs()?.refresh();
    } finally {
      this.#isJudging = false;
    }
  }

  async sendAhead(): Promise<void> {
    const sent = this.exchange().then((exchange) => this.#send(exchange));
    if (this.#isSlow) return void sent.catch(this.#options.report);
    await withTimeout(sent, { clock: this.#options.clock, timeoutMs: SEND_AHEAD_MS }).catch(
      discardAs('wait-ended', () => (this.#isSlow = true)),
    );
  }

  async #send(exchange: Exchange): Promise<void> {
    const answers = (): number => exchange.stores.reduce((sum, store) => sum + store.answers, 0);
    const [startedMs, before] = [performance.now(), answers()];
    await exchange.send();
    if (answers() > before) this.#isSlow = performance.now() - startedMs > SEND_AHEAD_MS;
  }
}
