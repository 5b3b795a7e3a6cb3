// A generated case: a deployment and a list of lines that are played on it. Any line can be left out, which is how a case shrinks.

import type { Lifetime } from '../../../shared/lifetime.ts';
import type { Secrets } from '../../../shared/model/profile.ts';
import { oneOf, seededRandom } from '../proof.ts';

/** The application, which uses a plain driver and no code of Marsad. It keeps writing until its site is disposed. */
export interface Application {
  /** Signs in anew and writes to every shard. Returns the error codes that it got; none means that it is served. */
  refusals(): Promise<readonly string[]>;
  /** Returns the acknowledged writes that the servers no longer have, and forgets them. */
  takeLosses(): Promise<readonly string[]>;
}

/** Running servers with an application on them. */
export interface Site {
  readonly area: 'redis' | 'mongo';
  readonly application: Application;
  /** The connection address that an operator would give to Marsad now. */
  readonly address: string;
  readonly secrets: Secrets;
  /** Set once an ordinary run could do harm here, so that Marsad may refuse it. */
  isRisky: boolean;
}

/** A run to ask for. */
export interface Order {
  readonly runbookId: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** It has to end "done", unless the site is risky. */
  readonly isHarmless: boolean;
  /** The steps of a user's own runbook file, which is saved and run in place of `runbookId`. */
  readonly ownSteps?: readonly object[];
  /** Tells the application what the run was asked to remove or rename. */
  readonly onDone?: () => void;
}

/** What the board has to say about a fault, and how an operator would repair it. */
export interface Fault {
  /** Matches the kind of a problem, or the server's own words in it. */
  readonly cause: RegExp;
  /** The board has to name it even while the application is served. */
  readonly isAlwaysShown?: boolean;
  readonly remedy?: readonly Order[];
  /** Puts back the settings that only the fault needed. */
  readonly afterRemedy?: () => Promise<void>;
}

/** A line resolves with `undefined` where it does not apply, such as a failover without a replica. */
export type Line<S> = { readonly label: string } & (
  | { readonly kind: 'setup'; apply(site: S): Promise<unknown> }
  | { readonly kind: 'fault'; apply(site: S): Promise<Fault | undefined> }
  | { readonly kind: 'run'; order(site: S): Promise<Order | undefined> }
  | { readonly kind: 'remedy' | 'reconnect' }
);

export interface Case<S extends Site = Site> {
  readonly area: S['area'];
  readonly label: string;
  readonly lines: readonly Line<S>[];
  start(lifetime: Lifetime): Promise<S>;
}

export class Draw {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = seededRandom(Math.imul(seed, 0x9e3779b1));
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  int(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1));
  }

  of<const T>(values: readonly T[]): T {
    return oneOf(this.#random, values);
  }
}

export type Generator<S> = (draw: Draw) => readonly Line<S>[];

/** A way in which a deployment differs from the plain one, with the runs for which that matters. */
export type Trait<S> = (draw: Draw) => {
  readonly lines: readonly Line<S>[];
  readonly related: readonly Generator<S>[];
};

interface Vocabulary<S> {
  readonly traits: readonly Trait<S>[];
  readonly faults: readonly Generator<S>[];
  readonly runs: readonly Generator<S>[];
}

/** Traits first, then runs with at most one fault among them. Runs that are related to a trait are preferred. */
export function drawLines<S>(draw: Draw, { traits, faults, runs }: Vocabulary<S>): Line<S>[] {
  const drawn = [...new Set(Array.from({ length: draw.int(0, 2) }, () => draw.of(traits)))].map((trait) => trait(draw));
  const related = drawn.flatMap((trait) => trait.related);
  const someRuns = (count: number): Line<S>[] =>
    Array.from({ length: count }, () => draw.of(related.length > 0 && draw.chance(0.6) ? related : runs)(draw))
      .flat()
      .map((line) => (draw.chance(0.1) ? throughOwnFile(line) : line));
  const lines = drawn.flatMap((trait) => trait.lines);
  if (draw.chance(0.6) || faults.length === 0) return [...lines, ...someRuns(draw.int(2, 4))];
  lines.push(...someRuns(draw.int(0, 1)));
  // The command line connects to servers that are already sick, whereas an open console sees them fall sick.
  if (draw.chance(0.4)) lines.push({ kind: 'reconnect', label: 'Marsad is closed until after the next line' });
  lines.push(...draw.of(faults)(draw));
  if (draw.chance(0.6)) lines.push({ kind: 'remedy', label: 'the operator repairs it with Marsad' });
  return [...lines, ...someRuns(draw.int(0, 2))];
}

function throughOwnFile<S>(line: Line<S>): Line<S> {
  if (line.kind !== 'run') return line;
  return run(`${line.label}, called by a runbook file`, async (site) => {
    const order = await line.order(site);
    if (order === undefined || order.ownSteps !== undefined) return order;
    const escaped = Object.entries(order.parameters).map(([name, value]) => [name, escapeBraces(value)]);
    const call = { runbook: order.runbookId, with: Object.fromEntries(escaped) as object };
    return { ...order, ownSteps: [{ id: 'call', title: 'Call it', call }] };
  });
}

/** In a runbook file, single braces enclose a parameter. */
export function escapeBraces(text: string): string {
  return text.replaceAll(/[{}]/g, '$&$&');
}

export function setup<S>(label: string, apply: (site: S) => Promise<unknown>): Line<S> {
  return { kind: 'setup', label, apply };
}

export function fault<S>(label: string, apply: (site: S) => Promise<Fault | undefined>): Line<S> {
  return { kind: 'fault', label, apply };
}

export function run<S>(label: string, order: (site: S) => Promise<Order | undefined> | Order | undefined): Line<S> {
  return { kind: 'run', label, order: async (site) => order(site) };
}

export function harmless(runbookId: string, parameters: Order['parameters'] = {}): Order {
  return { runbookId, parameters, isHarmless: true };
}

/** Marsad may refuse it or stop it. If it ends "done", the application must not have suffered. */
export function risky(runbookId: string, parameters: Order['parameters'] = {}): Order {
  return { runbookId, parameters, isHarmless: false };
}

/** Lines are drawn before the servers exist, so they choose among them by a number that wraps around. */
export function nth<T>(values: readonly T[], index: number): T | undefined {
  return values[index % values.length];
}
