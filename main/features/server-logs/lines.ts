// A line of any server's log in one form. How bad it is, is said here: MongoDB logs a rollback of acknowledged writes as mere information.

import type { ServerLogLine } from '../../../shared/contract/recorder.ts';

/** A line as its server has it; `at`: of the first of several that say the same. */
export type RawLogLine = Omit<ServerLogLine, 'count' | 'untilMs'>;

/** Lines that a server repeats all the time while one thing lasts. */
const REPEATED: ReadonlySet<string> = new Set(['23974', '22943', '22944', '51800', '6723801', '20883']);

/** Makes one line of those that only repeat each other, with how many there were and until when. Oldest first. */
export function collapseRepeatedLogLines(lines: readonly RawLogLine[]): readonly ServerLogLine[] {
  const last = new Map<string, number>();
  const out: ServerLogLine[] = [];
  for (const line of lines) {
    const key = `${line.server} ${line.code} ${line.text}`; // of another peer it is another trouble
    const place = last.get(key);
    const isInRow = place === out.length - 1 && line.tookMs === null; // what took time is told each with its own
    if (place !== undefined && (isInRow || REPEATED.has(line.code))) {
      const first = out[place]!;
      out[place] = { ...first, count: first.count + 1, untilMs: line.atMs };
      continue;
    }
    last.set(key, out.length);
    out.push({ ...line, count: 1, untilMs: null });
  }
  return out;
}

/** How long something of one server lasted that one line begins and another ends. */
export class LogDurationTracker {
  readonly #begun: Map<string, number>;
  readonly #server: string;

  /** `before`: what had begun at an earlier look, as `begun` told it. */
  constructor(before: Readonly<Record<string, number>> = {}, server = '') {
    this.#server = server;
    this.#begun = new Map(
      Object.entries(before).flatMap(([name, atMs]) =>
        name.startsWith(`${server} began `) ? [[name.slice(`${server} began `.length), atMs] as const] : [],
      ),
    );
  }

  begin(name: string, atMs: number): void {
    if (!this.#begun.has(name)) this.#begun.set(name, atMs);
  }

  /** Null where nobody saw it begin. */
  end(name: string, atMs: number): number | null {
    const sinceMs = this.#begun.get(name);
    this.#begun.delete(name);
    return sinceMs === undefined ? null : Math.max(0, atMs - sinceMs);
  }

  /** What has not ended yet. */
  begun(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#begun].map(([name, atMs]) => [`${this.#server} began ${name}`, atMs]));
  }
}
