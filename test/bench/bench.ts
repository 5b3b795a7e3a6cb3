// What a benchmark is: measured in one run, peer and product in turn, so that a noisy machine is noisy for both.

import assert from 'node:assert/strict';

export interface BenchRow {
  readonly name: string;
  /** The product's figure, median of `runs`. */
  readonly ours: number;
  /** The peer's, measured in the same run; null where the bar is absolute. */
  readonly peer: { readonly name: string; readonly value: number } | null;
  readonly unit: string;
  /** The verdict is read from it: `≤ 2 ms` in the row's unit, `≥ 0.9×` of the peer, or `≤ 100 ms more` than the peer. Null: it has no goal. */
  readonly bar: string | null;
  /**
   * The verdict on what the bar asks in other words, such as `no gap`. It cannot make a missed figure hold. Null: it was not measured, and the
   * note says why.
   */
  readonly holds?: boolean | null;
  /** What else is worth knowing: spread, sizes, versions. */
  readonly note?: string;
}

/** A benchmark with several measurements yields each row when it has it. Only `main` is given a commit. */
export type Bench = (against?: string) => Promise<readonly BenchRow[]> | AsyncIterable<BenchRow>;

/** `--short` sets both variables, so that a benchmark of another commit inherits them. */
export const scaled = (size: number): number => Math.ceil(size * Number(process.env['MARSAD_BENCH_SCALE'] ?? 1));
export const turns = (usual: number): number => Number(process.env['MARSAD_BENCH_TURNS'] ?? usual);

export function showProgress(line: string): void {
  console.error(`${(performance.now() / 1000).toFixed(0).padStart(5)} s  ${line}`);
}

export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** Nearest-rank quantile; NaN for nothing. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.max(0, Math.ceil(share * sorted.length) - 1))] ?? Number.NaN;
}

/** Runs both in turn, A B A B …, and gives the figures of each. */
export async function inTurn(
  runs: number,
  a: () => Promise<number>,
  b: () => Promise<number>,
): Promise<{ a: number[]; b: number[] }> {
  const figures = { a: [] as number[], b: [] as number[] };
  for (let run = 0; run < runs; run += 1) {
    figures.a.push(await a());
    figures.b.push(await b());
    showProgress(`turn ${run + 1} of ${runs}`);
  }
  return figures;
}

/** Milliseconds an action takes. */
export async function timed(action: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await action();
  return performance.now() - startMs;
}

/** Null: it was not measured. */
function verdictOf({ name, ours, peer, unit, bar, holds }: BenchRow): boolean | null {
  if (bar === null) return null;
  const [, sign, digits, measure = ''] = /^([<≤≥]) ([\d.]+) ?([^,]*)/.exec(bar) ?? [];
  const theirs = peer?.value ?? Number.NaN;
  const figure = { [unit]: ours, '×': ours / theirs, [`${unit} more`]: ours - theirs }[measure];
  if (holds === null || Number.isNaN(figure)) return null;
  if (figure === undefined) return holds ?? assert.fail(`The bar of "${name}" cannot be read: ${bar}`);
  const limit = Number(digits);
  return holds !== false && (sign === '<' ? figure < limit : sign === '≤' ? figure <= limit : figure >= limit);
}

export function formatRow(row: BenchRow): string[] {
  const { name, ours, peer, unit, bar, note } = row;
  const holds = verdictOf(row);
  const number = (value: number): string =>
    Number.isNaN(value) ? '–' : Math.abs(value) >= 100 ? value.toFixed(0) : value.toPrecision(3);
  return [
    name,
    `${number(ours)} ${unit}`,
    peer ? `${peer.name} ${number(peer.value)} ${unit}` : '',
    peer && peer.value !== 0 ? `${(ours / peer.value).toFixed(2)}×` : '',
    bar ?? '',
    bar === null ? '' : holds === null ? 'not measured' : holds ? 'holds' : 'falls short',
    note ?? '',
  ];
}
