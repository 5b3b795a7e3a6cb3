// Exchanges the history of one connection with its stores. Each store has its own queue, and no caller waits long for one: a store that
// fails or hangs only leaves the history behind.

import { hash } from 'node:crypto';
import type { Clock } from '../../shared/clock.ts';
import { AppError, type ErrorData } from '../../shared/errors.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import type { BackupStoreConfig, Profile } from '../../shared/model/profile.ts';
import type { ConnectionHistory } from '../../shared/model/team.ts';
import type { BackupCatalogue } from '../backup/catalogue.ts';
import { originOf } from '../fleet/profiles/known-servers.ts';
import { appError } from '../kit/app-error.ts';
import { withTimeout } from '../kit/within-time.ts';
import type { ChainFile } from './chain-files.ts';
import { HistoryStore } from './history-store.ts';
import type { LocalCopy } from './local-copy.ts';
import { OwnChain } from './own-chain.ts';
import { findGrownLogs } from './own-logs.ts';
import { hasOtherData, isSameDeployment, type Place } from './place.ts';
import { Receiver } from './receiver.ts';
import { followedConsoles } from './shared-logs.ts';
import type { RunBeat } from './team-history.ts';

export interface ExchangeOptions {
  readonly copy: LocalCopy;
  readonly profile: Profile;
  readonly stores: readonly BackupStoreConfig[];
  readonly backups: BackupCatalogue;
  readonly dataFolder: string;
  readonly clock: Clock;
  /** Ends the requests to a bucket, whose client would otherwise keep the process alive for minutes. */
  readonly closed: AbortSignal;
  operator(): string;
  /** False while a password is missing. A sign-in without it would count as a failed one on the servers. */
  canSignIn(): boolean;
  beats(): readonly RunBeat[];
  /** A store has been read or written, or has failed. */
  onExchanged(): void;
  onConsoleChanged(consoleId: string): void;
  report(error: unknown): void;
}

/** A store that has not answered for this long is behind. Its request goes on. */
const PATIENCE_MS = 4000;
/** For whoever has asked about the history itself. */
export const LONG_PATIENCE_MS = 60_000;
const BEAT_EVERY_MS = 10_000;
/** Servers get new ids when they restart. */
const PLACE_LASTS_MS = 3_600_000;
const PLACE_IS_FRESH_MS = 5000;
const ASK_AGAIN_MS = 30_000;

interface Lane {
  readonly store: HistoryStore;
  readonly send: () => Promise<void>;
  readonly receive: () => Promise<void>;
}

export class Exchange {
  readonly options: ExchangeOptions;
  readonly #chain: OwnChain;
  readonly #receiver: Receiver;
  readonly #lanes: readonly Lane[];
  /** Undefined: every journal is looked at. */
  #grownRuns: Set<string> | undefined;
  #beatMs = 0;
  #sealFailure: ErrorData | undefined;
  #askedMs = 0;
  #needsPasswords = false;

  constructor(options: ExchangeOptions) {
    const { copy, profile, backups, clock, operator } = options;
    this.options = options;
    this.#chain = new OwnChain({ copy, profileId: profile.id, clock, operator });
    const isOurs = (place: Place, isNews: boolean): Promise<boolean> => this.isOurs(place, isNews);
    const encrypts = (profile.backup?.encryption ?? 'none') !== 'none';
    this.#receiver = new Receiver({ ...options, profileId: profile.id, keys: backups.keys, encrypts, isOurs });
    this.#lanes = options.stores.map(({ id, kind }) => {
      const open = async () => {
        const { objects, identity } = await backups.find(id);
        return { objects: objects.endedBy?.(options.closed) ?? objects, verify: identity?.verify };
      };
      const store = new HistoryStore({ id, isRemote: kind !== 'local', open });
      const send = inTurns(() => this.#noting(store, 'write', () => this.#publish(store)));
      return { store, send, receive: inTurns(() => this.#noting(store, 'read', () => this.#read(store))) };
    });
  }

  get stores(): readonly HistoryStore[] {
    return this.#lanes.map(({ store }) => store);
  }

  get ownId(): string | null {
    return this.#chain.identity()?.consoleId ?? null;
  }

  /** Without `runId`, every journal is looked at again. */
  noteGrowth(runId?: string): void {
    if (runId === undefined) this.#grownRuns = undefined;
    else this.#grownRuns?.add(runId);
  }

  /** Sends what is new to the stores that work. Never rejects. */
  async send(): Promise<void> {
    await this.#seal();
    await Promise.all(this.#lanes.map(({ store, send }) => (store.failures.has('write') ? null : send())));
  }

  /** Reads the stores, and gives each what it lacks. Resolves when each is done, has failed, or has stopped answering. */
  async sync(stores = this.stores, patienceMs = PATIENCE_MS): Promise<void> {
    const lanes = this.#lanes.filter(({ store }) => stores.includes(store));
    await Promise.all(
      lanes.map(({ store, receive, send }) => this.patiently(store, receive().then(this.#seal).then(send), patienceMs)),
    );
  }

  /** The last sending of a process. */
  async flush(): Promise<void> {
    await this.#seal();
    await Promise.all(
      this.#lanes.map(({ store, send }) => store.failures.has('write') || this.patiently(store, send())),
    );
  }

  /** Waits for `work` as long as the store keeps answering. False if it has stopped. */
  async patiently(store: HistoryStore, work: Promise<unknown>, patienceMs = PATIENCE_MS): Promise<boolean> {
    const { clock, onExchanged } = this.options;
    const done = work.then(() => true);
    for (let answers = -1; answers !== store.answers || !store.isAsked;) {
      answers = store.answers;
      if (await withTimeout(done, { clock, timeoutMs: patienceMs }).catch(discardAs('wait-ended', false))) return true;
    }
    store.failures.set('write', appError('timeout', 'team.store-silent', { limitMs: patienceMs }).toData());
    onExchanged();
    return false;
  }

  view(): ConnectionHistory {
    const { copy, profile } = this.options;
    return {
      profileId: profile.id,
      ownId: this.ownId,
      needsPasswords: this.#needsPasswords,
      consoles: followedConsoles(copy, profile.id),
      behind: this.stores.flatMap(({ id: storeId, failures }) => {
        const error = failures.get('read') ?? failures.get('write') ?? this.#sealFailure;
        return error ? { storeId, error } : [];
      }),
      skipped: [...this.#receiver.skipped].map(([file, error]) => ({ file, error })),
    };
  }

  /** A console that seems to be of another deployment may only have met the servers after their restart, or after they were rebuilt. */
  async isOurs(place: Place, isNews = false): Promise<boolean> {
    const own = (): Place => this.#chain.identity()!.place;
    await this.#settle();
    const mayMatch = place.addresses === own().addresses || !hasOtherData(own(), place);
    if (isNews && mayMatch && !isSameDeployment(own(), place) && this.#placeAgeMs() > PLACE_IS_FRESH_MS)
      await this.#readPlace();
    return isSameDeployment(own(), place);
  }

  /** Waits for the servers only while it does not know them, because they may be down. */
  async #settle(): Promise<void> {
    const place = this.#chain.identity()?.place;
    const isKnown = place?.addresses === this.#addresses() && Object.keys(place.servers).length > 0;
    if (!place || (!isKnown && this.#askedMs === 0)) await this.#readPlace();
    else if (this.#placeAgeMs() > (isKnown ? PLACE_LASTS_MS : ASK_AGAIN_MS))
      this.#readPlace().catch(this.options.report);
  }

  #placeAgeMs(): number {
    return Math.abs(this.options.clock.now() - Math.max(this.#askedMs, this.#chain.identity()!.placeReadMs));
  }

  readonly #readPlace = inTurns(async () => {
    const { profile, backups, clock, canSignIn } = this.options;
    this.#needsPasswords = !canSignIn();
    const servers = this.#needsPasswords ? {} : await (await backups.deployment()).readServerIds();
    this.#chain.settleAt({ profileId: profile.id, addresses: this.#addresses(), servers });
    this.#askedMs = clock.now();
  }, true);

  #addresses(): string {
    return hash('sha256', originOf(this.options.profile).join()).slice(0, 12);
  }

  readonly #seal = inTurns(async () => {
    const { copy, profile, dataFolder, backups, clock, beats } = this.options;
    const runIds = this.#grownRuns;
    this.#grownRuns = new Set();
    try {
      const logs = findGrownLogs(copy, { dataFolder, profileId: profile.id }, runIds);
      const isBeatDue = Math.abs(clock.now() - this.#beatMs) >= BEAT_EVERY_MS && beats().length > 0;
      if (logs.length === 0 && !isBeatDue && !this.#chain.hasNews()) return;
      await this.#settle();
      // A restore may go to servers that were rebuilt a moment ago, and belongs in their history.
      const hasNewRun = logs.some(({ kind, isNew }) => kind === 'run' && isNew);
      if (hasNewRun && this.#placeAgeMs() > ASK_AGAIN_MS) await this.#readPlace();
      await this.#chain.seal(backups.keys, logs, beats);
      [this.#beatMs, this.#sealFailure] = [clock.now(), undefined];
    } catch (error) {
      if (runIds === undefined) this.noteGrowth();
      for (const runId of runIds ?? []) this.noteGrowth(runId);
      this.#sealFailure = this.#dataOf(error);
      this.options.onExchanged();
    }
  });

  async #read(store: HistoryStore): Promise<void> {
    await store.list();
    if (await this.#receiver.receive(store)) return;
    await store.list();
    await this.#receiver.receive(store);
  }

  async #publish(store: HistoryStore): Promise<void> {
    const consoleId = this.ownId;
    if (consoleId === null) return;
    if (!store.isListed) await store.list();
    else if (store.isKnownToHave(this.#chain.files().files)) return;
    const isOwn = (file: ChainFile): boolean => file.consoleId === consoleId && !this.#chain.isForeign(file);
    const foreign = store
      .chains()
      .get(consoleId)
      ?.findLast((file) => !isOwn(file));
    // Anybody can write a file of that name, but only a copy of this data folder can sign it.
    if (foreign && typeof (await store.read(foreign))?.at(-1) === 'object') {
      this.#chain.leaveChain(consoleId);
      this.noteGrowth();
      await this.#seal();
    }
    // Another process of this machine may have added to the chain meanwhile.
    const { files, count } = this.#chain.files();
    await store.complete(files, (file) => file.last <= count && isOwn(file));
  }

  async #noting(store: HistoryStore, what: 'read' | 'write', work: () => Promise<void>): Promise<void> {
    const [answers, hasFailed] = [store.answers, store.failures.has(what)];
    try {
      await work();
      store.failures.delete(what);
    } catch (error) {
      store.failures.set(what, this.#dataOf(error));
    }
    if (store.answers !== answers || hasFailed !== store.failures.has(what)) this.options.onExchanged();
  }

  /** Any other error comes from SQLite, as on a full disk. */
  #dataOf(error: unknown): ErrorData {
    if (error instanceof AppError) return error.toData();
    if (this.#sealFailure === undefined) this.options.report(error);
    return appError('internal', 'team.copy-failed', { message: (error as Error).message }).toData();
  }
}

/** Runs `work` once at a time. All who call while it runs share the next round, or with `isShared` the present one. */
function inTurns(work: () => Promise<void>, isShared = false): () => Promise<void> {
  let [running, next]: (Promise<void> | undefined)[] = [];
  const start = (): Promise<void> => {
    next = undefined;
    return (running = work().finally(() => (running = undefined)));
  };
  return () => next ?? (running === undefined ? start() : isShared ? running : (next = running.then(start, start)));
}
