// Where the page is: `#/<screen>/<id>?name=value`. The address is the only place that knows it, so that links, reloads and the
// back button all work.

import { useEffect, useSyncExternalStore } from 'react';
import { parsedOr } from '../shared/errors/discard.ts';

/** In the order of the desktop's menu, whose first nine have keys. A new screen is its folder in features/, its word here and in places.ts. */
export const SCREENS = [
  'fleet',
  'recorder',
  'alerts',
  'topology',
  'slots',
  'lag',
  'cache',
  'redis',
  'mongo',
  'edge',
  'runbooks',
  'backups',
  'schedules',
  'readiness',
  'runs',
  'approvals',
  'audit',
  'incidents',
  'editor',
  'about',
  'school',
  'start',
  'connections',
  'applications',
  'compare',
  'move',
] as const;
export type Screen = (typeof SCREENS)[number];

export interface Route {
  readonly screen: Screen;
  /** A runbook's or a run's id. */
  readonly id: string | undefined;
  readonly parameters: Readonly<Record<string, string>>;
}

/** The address of a screen, as a link's `href`. */
export function href(screen: Screen, id?: string, parameters: Readonly<Record<string, string>> = {}): string {
  const query = new URLSearchParams(parameters).toString();
  const path = id === undefined ? screen : `${screen}/${encodeURIComponent(id)}`;
  return `#/${path}${query === '' ? '' : `?${query}`}`;
}

export function goTo(screen: Screen, id?: string, parameters?: Readonly<Record<string, string>>): void {
  window.location.hash = href(screen, id, parameters);
}

/** Sets parameters of the current address, and removes those that are undefined. `isReplacing`: the back button skips this step. */
export function updateRouteParams(changes: Readonly<Record<string, string | undefined>>, isReplacing = false): void {
  const { screen, id, parameters } = parseRoute(window.location.hash);
  const kept = Object.entries({ ...parameters, ...changes }).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value]],
  );
  window.location[isReplacing ? 'replace' : 'assign'](href(screen, id, Object.fromEntries(kept)));
}

export function parseRoute(hash: string): Route {
  const [path = '', query = ''] = hash.replace(/^#\/?/, '').split('?', 2);
  const [name, id] = path.split('/', 2);
  const screen = SCREENS.find((each) => each === name) ?? 'fleet';
  return {
    screen,
    id: id === undefined || id === '' ? undefined : decode(id),
    parameters: Object.fromEntries(new URLSearchParams(query)),
  };
}

let seen: string | undefined;
let visits = 0;
let current: Route & { readonly visit: number };

/** Looks at the address itself: it may have changed before anybody listened. `visit` counts the navigations. */
export function useRoute(): typeof current {
  return useSyncExternalStore(subscribe, () => {
    const { hash } = window.location;
    if (hash !== seen) current = { ...parseRoute((seen = hash)), visit: ++visits };
    return current;
  });
}

/** Keeps a form's values in the address, for a reload or a sent link. That is no navigation, so the route stays as it is. */
export function useMirroredAddress(address: string): void {
  useEffect(() => {
    if (window.location.hash !== seen) return; // a navigation is under way
    window.history.replaceState(null, '', address);
    seen = window.location.hash;
  }, [address]);
}

const listeners = new Set<() => void>();

/** React draws between two listeners of one event. With one for all, no component is drawn with a route that its parent has not seen. */
function notifyAll(): void {
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  window.addEventListener('hashchange', notifyAll);
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function decode(text: string): string {
  return parsedOr(text, () => decodeURIComponent(text)); // typed by hand, not by us
}
