// Every console that watches an incident records what it sees, by its own clock. This finds the lines that tell the same thing again.

import type { ObservedIncidentEvent } from './incident-journal.ts';

/** Two consoles date one event at most this far apart. */
const MAX_SKEW_MS = 15 * 60_000;

interface Shown {
  readonly place: number;
  readonly atMs: number;
  /** Each console repeats a line once: its second one is about something that has happened again. */
  readonly witnesses: Set<object>;
}

/** The function takes all observations in their merged order, each with an object that stands for its console. */
export function createRepeatFinder(): (event: ObservedIncidentEvent, console: object) => boolean {
  const shown = new Map<string, Shown[]>();
  /** The last thing that was shown about each problem and run. */
  const standing = new Map<string, string>();
  const watching = new Map<object, Pick<Shown, 'place' | 'atMs'>>();
  let place = 0;

  return (event, console) => {
    const { subject, entry } = event;
    const { atMs } = entry;
    place += 1;
    if (subject.kind === 'watch' && !subject.isFull) {
      // Each command that connects begins to watch anew.
      const isAgain = atMs - (watching.get(console)?.atMs ?? -Infinity) < MAX_SKEW_MS;
      watching.set(console, { place, atMs });
      return isAgain;
    }
    const what = identityOf(event);
    const watch = watching.get(console);
    const isSame = (first: Shown): boolean => {
      // What a console has seen happen is not what was recorded before it began to watch.
      const isLater = watch !== undefined && first.place < watch.place && atMs > watch.atMs;
      return first.atMs === atMs || (!isLater && Math.abs(first.atMs - atMs) <= MAX_SKEW_MS);
    };
    const earlier = shown.get(what) ?? [];
    const first = earlier.find((each) => !each.witnesses.has(console) && isSame(each));
    first?.witnesses.add(console);
    const thing = subject.kind === 'problem' || subject.kind === 'run' ? `${subject.kind} ${subject.id}` : null;
    if (first || (thing !== null && standing.get(thing) === what)) return true;
    if (thing !== null) standing.set(thing, what);
    earlier.push({ place, atMs, witnesses: new Set([console]) });
    shown.set(what, earlier);
    return false;
  };
}

/** It leaves out what differs between consoles: the time in an event's id, and the number of an audit entry. */
function identityOf({ subject, entry }: ObservedIncidentEvent): string {
  switch (subject.kind) {
    case 'event':
      return `event ${subject.id.replace(/^\d+-/, '')}`;
    case 'problem':
      return `problem ${subject.open !== null} ${subject.id}`;
    case 'run':
      return `run ${subject.status} ${subject.id}`;
    case 'audit':
      return `audit ${JSON.stringify([entry.atMs, entry.by, entry.title])}`;
    case 'watch':
      return 'full';
  }
}
