// Keeps one database of the target equal to that of the source. It replays no command. It takes names from the log, and copies each as the source
// has it now, so a copy that is repeated after a crash doubles nothing.
//
// It works in rounds. A round takes the names so far, and has written all of them before the next begins. A write that a round does not see is
// therefore named to a later one, and an older value never arrives after a newer one.

import type { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { SYSTEM_LABELS, type MovedSystem, type MoveProgress } from '../../../shared/model/move.ts';
import { journalKey } from '../../../shared/model/runs/journal-key.ts';
import { joinWordings, type Wording } from '../../../shared/text.ts';
import { appError } from '../../kit/app-error.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import type { Changes, Channel, ChannelOptions, NameRefusal, OpenChannel } from './channel.ts';
import { Names } from './names.ts';

export interface MirrorCheckpoint<State = unknown> {
  readonly channel: State;
  /** The counts of `MirrorOptions` that the channel has been told of. */
  readonly doubts: number;
  readonly resyncs: number;
  /** The names that the target has refused. */
  readonly refused: readonly (readonly [space: string, name: string])[];
}

export interface MirrorOptions<State> extends Omit<ChannelOptions<State>, 'changes' | 'saved' | 'isResync'> {
  readonly system: MovedSystem;
  readonly open: OpenChannel<State>;
  /** It grows whenever somebody else may have written to the target. */
  doubts(): number;
  readonly resyncs: number;
  toError(thrown: unknown): AppError;
}

/** A key that changes many times in this time is read once. */
const ROUND_EVERY_MS = 50;
const CHECKPOINT_EVERY_MS = 1000;
const MOST_WAITING = 250_000;
const MOST_REFUSED = 10_000;
/** A unique index refuses a document until the one that had its value is copied too, so the first refusals mean nothing. */
const QUICK_TRIES = 5;
const REFUSED_EVERY_MS = 2000;
const FORECAST_ROUNDS = 40;
/** The two fences and the commit take about so long, and the draining so many rounds. */
const PAUSE = { fixedMs: 100, rounds: 3 };

/** Runs from its checkpoint until something fails. */
export class MirrorSession implements Changes {
  channel!: Channel;
  /** What the end of the present round resolves. */
  #round = Promise.withResolvers<void>();
  #wake = new AbortController();
  #changed = new Names();
  #doubted = new Names();
  #refused = new Map<string, NameRefusal & { readonly tries: number }>();
  #refusedMs = 0;
  #doubts = 0;
  #copying = 0;
  #copied = 0;
  #copiedUpToMs = -Infinity;
  #roundsMs: number[] = [];
  #savedMs = 0;
  #waiters = 0;
  #isReplicated = false;
  #isWorking = false;
  #isUpkeeping = false;
  #mode: 'following' | 'final' | 'frozen' = 'following';
  readonly #options: MirrorOptions<unknown>;

  constructor(options: MirrorOptions<unknown>) {
    this.#options = options;
  }

  get #key() {
    return journalKey<MirrorCheckpoint>(this.#options.system);
  }

  changed(space: string, name: string): void {
    this.#changed.add(space, name);
  }

  covered(space: string, name: string): void {
    this.#changed.delete(space, name);
  }

  differs(space: string, name: string): void {
    this.#doubted.add(space, name);
  }

  untilRoom(): Promise<void> | null {
    return this.#changed.size + this.#doubted.size < MOST_WAITING ? null : this.#untilRoundEnds();
  }

  async untilCopied(): Promise<void> {
    this.#waiters += 1;
    try {
      if (this.#isWorking) await this.#untilRoundEnds();
      this.#wake.abort();
      await this.#untilRoundEnds();
    } finally {
      this.#waiters -= 1;
    }
  }

  #untilRoundEnds(): Promise<void> {
    return unlessAborted(this.#options.target.signal, this.#round.promise);
  }

  async open(): Promise<Channel> {
    const saved = this.#options.target.recorded(this.#key);
    this.#doubts = saved?.doubts ?? 0;
    for (const [space, name] of saved?.refused ?? []) this.differs(space, name);
    const isResync = saved?.resyncs !== this.#options.resyncs;
    return (this.channel = await this.#options.open({
      ...this.#options,
      changes: this,
      saved: saved?.channel,
      isResync,
    }));
  }

  async copyInRounds(): Promise<void> {
    const { signal } = this.#options.target;
    while (!signal.aborted) {
      this.#wake = new AbortController();
      if (this.#mode !== 'frozen') await this.#copyRound();
      const ended = this.#round;
      this.#round = Promise.withResolvers();
      ended.resolve();
      const pauseMs = this.#changed.size + this.#doubted.size > MOST_WAITING / 100 ? 0 : ROUND_EVERY_MS;
      await monotonicClock.sleep(pauseMs, this.#wake.signal).catch(discardAs('wait-ended'));
    }
  }

  async #copyRound(): Promise<void> {
    const { channel } = this;
    const beganMs = monotonicClock.now();
    if (this.#doubts !== this.#options.doubts()) channel.doubt();
    this.#doubts = this.#options.doubts();
    const [state, upToMs, retried] = [channel.state(), channel.readUpToMs, this.#dueRefusals(beganMs)];
    const [changed, doubted] = [this.#changed, this.#doubted];
    [this.#changed, this.#doubted, this.#isWorking] = [new Names(), new Names(), true];
    for (const { space, name } of retried) doubted.add(space, name);
    for (const [space, name] of this.#mode === 'final' ? changed : []) doubted.add(space, name);
    for (const [space, name] of doubted) changed.delete(space, name);
    const confirms = this.#waiters > 0 || beganMs - this.#savedMs > CHECKPOINT_EVERY_MS;
    this.#copying = changed.size + doubted.size;
    if (this.#copying > 0 || channel.hasPendingWrites)
      this.#noteRefusals(retried, await channel.copy(changed, doubted));
    [this.#copied, this.#copying, this.#copiedUpToMs] = [this.#copied + this.#copying, 0, upToMs];
    this.#isReplicated = confirms && (await channel.confirm());
    this.#roundsMs = [...this.#roundsMs.slice(1 - FORECAST_ROUNDS), monotonicClock.now() - beganMs];
    if (this.#isReplicated && this.#mode === 'following') await this.#save(state);
    this.#isWorking = false;
  }

  #save(channel: unknown): Promise<void> {
    this.#savedMs = monotonicClock.now();
    const refused = Array.from(this.#refused.values(), ({ space, name }) => [space, name] as const);
    return this.#options.target.record(this.#key, {
      channel,
      refused,
      doubts: this.#doubts,
      resyncs: this.#options.resyncs,
    });
  }

  /** Whoever follows next compares everything. That is safe at any position of the log. */
  async #saveDoubt(): Promise<void> {
    this.channel.doubt();
    await this.#save(this.channel.state());
  }

  #dueRefusals(nowMs: number): readonly NameRefusal[] {
    const areAllDue = this.#waiters > 0 || nowMs - this.#refusedMs > REFUSED_EVERY_MS;
    if (areAllDue) this.#refusedMs = nowMs;
    return [...this.#refused.values()].filter(({ tries }) => areAllDue || tries < QUICK_TRIES);
  }

  #noteRefusals(retried: readonly NameRefusal[], refusals: readonly NameRefusal[]): void {
    const idOf = ({ space, name }: NameRefusal): string => `${space}\0${name}`;
    const now = refusals.map((each) => ({ ...each, tries: (this.#refused.get(idOf(each))?.tries ?? 0) + 1 }));
    for (const each of retried) this.#refused.delete(idOf(each));
    for (const each of now) this.#refused.set(idOf(each), each);
    if (this.#refused.size > MOST_REFUSED) throw this.#refusedError([now[0]!.reason]);
  }

  async keepUp(): Promise<void> {
    const { signal } = this.#options.target;
    while (!signal.aborted) {
      if (this.#mode === 'frozen' || !this.channel.needsUpkeep) await this.#untilRoundEnds();
      else {
        this.#isUpkeeping = true;
        await this.channel.upkeep();
        this.#isUpkeeping = false;
      }
    }
  }

  /** Returns how long the last round trip from the log's end to the target's replicas took. */
  async catchUp(isFinal: boolean, signal: AbortSignal): Promise<number> {
    const { channel } = this;
    if (isFinal) this.#mode = 'final';
    await channel.readToEnd(isFinal);
    for (;;) {
      signal.throwIfAborted();
      const beganMs = monotonicClock.now();
      const isBusy = (): boolean => this.#isUpkeeping || channel.needsUpkeep;
      const wasBusy = isBusy();
      await (wasBusy ? this.#untilRoundEnds() : this.untilCopied());
      if (wasBusy && !isBusy()) await channel.readToEnd(false);
      if (wasBusy || isBusy()) continue;
      const { obstacles } = this.progress();
      if (obstacles.length > 0) throw this.#refusedError(obstacles);
      if (this.#refused.size === 0 && this.#isReplicated) return monotonicClock.now() - beganMs;
      await channel.readToEnd(false);
    }
  }

  /** Copies the last writes of a fenced source, and stops. Returns the first checkpoint of the opposite direction. */
  async drain(signal: AbortSignal): Promise<MirrorCheckpoint> {
    const { channel } = this;
    await channel.readToEnd(false);
    const { clientWrites } = channel;
    await this.catchUp(true, signal);
    // A copy that arrived after the target has opened would overwrite what the applications write there.
    this.#mode = 'frozen';
    if (this.#isWorking) await this.#untilRoundEnds();
    const checking = channel.requireEqual().catch(async (error: unknown) => {
      await this.#saveDoubt();
      throw error;
    });
    const [reversed] = await Promise.all([channel.reversed(), checking, channel.readToEnd(false)]);
    if (channel.clientWrites !== clientWrites || channel.needsUpkeep || this.#isUpkeeping)
      throw appError('conflict', 'move.still-written', {
        system: SYSTEM_LABELS[this.#options.system],
        name: this.#options.source.profile.name,
      });
    return { channel: reversed, refused: [], doubts: this.#doubts, resyncs: this.#options.resyncs };
  }

  #refusedError(reasons: readonly Wording[]): AppError {
    const values = { name: this.#options.target.profile.name, reasons: joinWordings(reasons) };
    return appError('blocked', 'move.refused', values, { retryable: false });
  }

  progress(): Omit<MoveProgress, 'system' | 'error'> {
    const own = this.channel.progress();
    const { phase } = own;
    const isFollowing = phase === 'following' && this.#copiedUpToMs > -Infinity;
    const refused = [...this.#refused.values()].filter(({ tries }) => tries >= QUICK_TRIES).slice(0, 5);
    const usualMs = this.#roundsMs.toSorted((a, b) => b - a)[Math.floor(this.#roundsMs.length / 5)] ?? 0;
    return {
      ...own,
      done: phase === 'following' ? this.#copied : own.done,
      waiting: this.#changed.size + this.#doubted.size + this.#copying + this.#refused.size,
      lagMs: isFollowing ? Math.round(monotonicClock.now() - this.#copiedUpToMs) : null,
      pauseMs: isFollowing ? Math.round(PAUSE.fixedMs + PAUSE.rounds * usualMs + this.channel.finalWorkMs) : null,
      obstacles: [...own.obstacles, ...refused.map(({ reason }) => reason)],
    };
  }
}
