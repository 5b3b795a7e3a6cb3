// Plays one case and holds Marsad to the properties. What is true is decided by the application alone.

import { setTimeout as delay } from 'node:timers/promises';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { Case, Fault, Line, Order, Site } from './case.ts';
import { Operator, type Board, type Engine, type Outcome } from './marsad.ts';

export interface Violation {
  readonly property: 'cause not named' | 'false alarm' | 'not served' | 'data lost' | 'not done' | 'not played';
  /** Tells violations of one property apart: a runbook, an error code, a kind of problem. */
  readonly subject: string;
  readonly detail: string;
}

/** Counts what happened, by name. */
export type Tally = (what: string) => void;

/** "For long" is counted in readings of the board, so that a slow machine gets more time. */
const LONG_TICKS = 50;
/** The board may remember a refusal for a while after the last one. */
const CLEARING_TICKS = 150;
const MAX_WAIT_MS = 180_000;
const LOOK_EVERY_MS = 400;

/** Kinds of problems that stand for an error code. A problem that quotes the code names it too. */
const KINDS_OF_CODE: Readonly<Record<string, RegExp>> = {
  OOM: /^redis\.memory:/,
  MISCONF: /^redis\.save-failed:/,
  CLUSTERDOWN: /^redis\.(cluster-fail|slots-unowned):/,
  WRONGPASS: /^redis\.refused:/,
  NOPERM: /^redis\.refused:/,
  MAXCLIENTS: /^redis\.rejected:|max number of clients/,
  TIMEOUT: /with PAUSE/,
  UNREACHABLE: /^redis\.(primary-down|primary-lost|unreachable):/,
  NoPrimary: /^mongo\.(no-primary|unreachable):/,
  AuthenticationFailed: /^mongo\.sign-ins:/,
  UnsatisfiableWriteConcern: /write concern/i,
  Timeout: /^mongo\.(majority-writes|no-primary):|write concern/i,
};

/** These are about one document, not about the server: a run must not cause them, but the board need not show them. */
const CODES_OF_DOCUMENTS = new Set(['DocumentValidationFailure', 'DuplicateKey']);

/** Kinds of problems that say that clients are refused or that a server is gone. */
const ALARM = /refus|rejected|cluster-fail|no-primary|unreachable|-lost|-down|without-address|sign-ins|write/;

class Violated extends Error {
  readonly violation: Violation;

  constructor(property: Violation['property'], subject: string, detail: string) {
    super(detail);
    this.violation = { property, subject, detail };
  }
}

/** Resolves with the first violation and the number of lines that were begun. */
export async function play(
  engine: Engine,
  played: Case,
  tally: Tally,
): Promise<(Violation & { readonly linesBegun: number }) | undefined> {
  const lifetime = new Lifetime('case');
  let linesBegun = 0;
  try {
    const site = await played.start(lifetime);
    const operator = new Operator(engine, site);
    lifetime.add(() => operator.disconnect());
    const game = new Game(site, operator, tally);
    for (const line of played.lines) {
      linesBegun += 1;
      await game.play(line);
    }
    await game.judgeBoard();
    return undefined;
  } catch (error) {
    if (error instanceof Violated) return { ...error.violation, linesBegun };
    const subject = played.lines[linesBegun - 1]?.label ?? played.label;
    return { property: 'not played', subject, detail: String(error), linesBegun };
  } finally {
    await lifetime.dispose();
  }
}

class Game {
  readonly #site: Site;
  readonly #operator: Operator;
  readonly #tally: Tally;
  #fault: Fault | undefined;
  /** A run that was stopped half way may have left anything behind. */
  #wasRunStopped = false;
  #staysClosed = false;

  constructor(site: Site, operator: Operator, tally: Tally) {
    this.#site = site;
    this.#operator = operator;
    this.#tally = tally;
  }

  async play(line: Line<Site>): Promise<void> {
    const staysClosed = this.#staysClosed;
    this.#staysClosed = line.kind === 'reconnect';
    if (line.kind === 'reconnect') await this.#operator.disconnect();
    else if (line.kind === 'setup') await line.apply(this.#site);
    else if (line.kind === 'run') await this.#judgeRun(await line.order(this.#site));
    else if (line.kind === 'fault') {
      if (!staysClosed) await this.judgeBoard();
      this.#fault = await line.apply(this.#site);
      await this.judgeBoard();
      // Later runs may remove the sick server, and then there is nothing left to show.
      if (this.#fault) this.#fault = { ...this.#fault, isAlwaysShown: false };
    } else await this.#judgeRemedy();
  }

  /** A refusal that lasts is named with its cause, and none is reported while all is well. */
  async judgeBoard(): Promise<void> {
    await this.#operator.connect();
    const firstTick = this.#operator.board().tick;
    let refusedSince: number | undefined;
    const violated = await this.#lookUntilRight(CLEARING_TICKS, async () => {
      const codes = (await this.#site.application.refusals()).filter((code) => !CODES_OF_DOCUMENTS.has(code));
      const board = this.#operator.board();
      refusedSince = codes.length === 0 ? undefined : (refusedSince ?? board.tick);
      const wrong = codes.length > 0 ? this.#unnamedRefusal(board, codes) : this.#wrongWhileServed(board);
      // The reading that was under way at the start may be older than what is judged.
      if (wrong === undefined) return board.tick > firstTick + 1 ? undefined : 'too early';
      if (wrong.violation.property === 'cause not named' && board.tick > (refusedSince ?? firstTick) + LONG_TICKS)
        throw wrong;
      return wrong;
    });
    if (violated === 'too early') throw new Violated('cause not named', 'no reading', 'the board stands still');
    if (violated) throw violated;
    this.#tally(refusedSince === undefined ? 'boards of served applications' : 'boards that named a refusal');
  }

  #unnamedRefusal(board: Board, codes: readonly string[]): Violated | undefined {
    const names = (code: string, text: string): boolean =>
      text.includes(code) || (this.#fault?.cause.test(text) ?? false) || (KINDS_OF_CODE[code]?.test(text) ?? false);
    const code = codes.find((each) => !board.problems.some(({ text }) => names(each, text)));
    if (code === undefined) return this.#unshownFault(board);
    return new Violated('cause not named', code, `the application gets ${code}; the board has ${problemsOn(board)}`);
  }

  #unshownFault(board: Board): Violated | undefined {
    const fault = this.#fault;
    if (!fault?.isAlwaysShown || board.problems.some(({ text }) => fault.cause.test(text))) return undefined;
    const subject = fault.cause.source.replaceAll(/\d{4,}/g, 'port');
    return new Violated(
      'cause not named',
      subject,
      `nothing matches ${fault.cause}; the board has ${problemsOn(board)}`,
    );
  }

  #wrongWhileServed(board: Board): Violated | undefined {
    if (this.#fault !== undefined || this.#wasRunStopped) return this.#unshownFault(board);
    const alarm = board.problems.find(({ kind }) => ALARM.test(kind));
    return alarm && new Violated('false alarm', alarm.kind, `the application is served, yet: ${alarm.text}`);
  }

  /** A harmless run ends "done". After any run that does, the application is served as before and has its data. */
  async #judgeRun(order: Order | undefined, isRemedy = false): Promise<void> {
    if (order === undefined) return;
    const { application } = this.#site;
    await this.#operator.connect();
    const refusedBefore = await application.refusals();
    await application.takeLosses(); // what a fault or a stopped run lost is not held against this run
    const isWell = !this.#site.isRisky && !this.#wasRunStopped;
    const mustBeDone = isWell && (isRemedy || (order.isHarmless && !this.#fault && refusedBefore.length === 0));
    const { status, reason } = await this.#run(order, mustBeDone);
    const subject = order.runbookId;
    const asked = `${subject} ${JSON.stringify(order.parameters)}`;
    this.#tally(`${subject}\t${status === 'done' || status === 'refused' ? status : 'stopped'}`);
    if (status !== 'done') {
      if (mustBeDone || status === 'endless') throw new Violated('not done', subject, `${asked} ${status}: ${reason}`);
      this.#wasRunStopped ||= status !== 'refused' && status !== 'blocked';
      return;
    }
    order.onDone?.();
    if (!isRemedy) await this.#judgeServed(subject, `${asked} is done`, refusedBefore);
    const losses = await application.takeLosses();
    if (losses.length > 0)
      throw new Violated('data lost', subject, `${asked} is done, and ${losses.length} are lost, such as ${losses[0]}`);
  }

  /** An operator whose plan is blocked by something that passes, such as a replica that catches up, plans again. */
  async #run(order: Order, mustBeDone: boolean): Promise<Outcome> {
    let outcome!: Outcome;
    await this.#lookUntilRight(LONG_TICKS, async () => {
      outcome = await this.#operator.run(order);
      if (!mustBeDone || (outcome.status !== 'refused' && outcome.status !== 'blocked')) return undefined;
      return delay(2 * LOOK_EVERY_MS, outcome);
    });
    return outcome;
  }

  async #judgeServed(subject: string, when: string, refusedBefore: readonly string[]): Promise<void> {
    const code = await this.#lookUntilRight(LONG_TICKS, async () => {
      const codes = await this.#site.application.refusals();
      // An application that was refused before has nothing to lose, whichever error comes first now.
      return refusedBefore.length > 0 ? undefined : codes[0];
    });
    if (code) throw new Violated('not served', `${subject} ${code}`, `${when}, and the application gets ${code}`);
  }

  async #judgeRemedy(): Promise<void> {
    const { remedy, afterRemedy } = this.#fault ?? {};
    if (remedy === undefined || this.#site.isRisky || this.#wasRunStopped) return;
    for (const order of remedy) await this.#judgeRun(order, true);
    await this.#judgeServed(remedy[0]!.runbookId, 'the remedy is done', []);
    this.#fault = undefined;
    await this.judgeBoard();
    await afterRemedy?.();
  }

  /** Resolves with `undefined` as soon as `look` finds nothing wrong, or else with what it found last. */
  async #lookUntilRight<T>(ticks: number, look: () => Promise<T | undefined>): Promise<T | undefined> {
    const lastTick = this.#operator.board().tick + ticks;
    const deadlineMs = performance.now() + MAX_WAIT_MS;
    for (;;) {
      const isLast = this.#operator.board().tick > lastTick || performance.now() > deadlineMs;
      const wrong = await look();
      if (wrong === undefined || isLast) return wrong;
      await delay(LOOK_EVERY_MS);
    }
  }
}

function problemsOn({ problems }: Board): string {
  const texts = new Map(problems.map(({ kind, text }) => [kind, text.slice(0, 240)]));
  return [...texts.values()].join(' | ') || 'no problem';
}
