// The places of the navigation. A place is one screen, or a few that stand in it as tabs; its link leads to the first.

import type { Screen } from './route.ts';

export const NAVIGATION_GROUPS = ['observe', 'operate', 'improve'] as const;

export interface NavigationItem {
  readonly group: (typeof NAVIGATION_GROUPS)[number] | 'foot';
  /** `place.<name>` in the words of the shell. Without one, it has the name of its first screen. */
  readonly name?: 'overview' | 'history';
  readonly screens: readonly [Screen, ...Screen[]];
  /** Screens that a button of the first one opens. They have no tab. */
  readonly untabbed?: readonly Screen[];
  /** Its screens draw the tabs, among those of their own. */
  readonly hasOwnTabs?: true;
}

export const NAVIGATION_ITEMS: readonly NavigationItem[] = [
  {
    group: 'observe',
    name: 'overview',
    screens: ['fleet', 'applications', 'topology', 'lag', 'connections', 'compare', 'move'],
    untabbed: ['compare', 'move'],
  },
  { group: 'observe', screens: ['redis', 'slots', 'cache'], hasOwnTabs: true },
  { group: 'observe', screens: ['mongo'] },
  { group: 'observe', name: 'history', screens: ['recorder', 'audit'] },
  { group: 'operate', screens: ['backups'] },
  { group: 'operate', screens: ['runbooks', 'runs', 'schedules', 'approvals', 'editor'], untabbed: ['editor'] },
  { group: 'operate', screens: ['alerts', 'incidents'] },
  { group: 'improve', screens: ['readiness', 'edge'], hasOwnTabs: true },
  { group: 'improve', screens: ['school'] },
  { group: 'foot', screens: ['start'] },
  { group: 'foot', screens: ['about'] },
];

export function navigationItemOfScreen(screen: Screen): NavigationItem {
  return NAVIGATION_ITEMS.find(({ screens }) => screens.includes(screen))!;
}
