// Whether a store holds a fresh, verified backup, as the screen and the command line say it.

import type { StoreFreshness } from '../model/backup.ts';
import type { Health } from '../model/health.ts';
import type { Text } from '../text.ts';
import { viewText } from './view.ts';

export function describeStoreFreshness({ state }: StoreFreshness): { readonly health: Health; readonly words: Text } {
  const health = state === 'fresh' ? 'healthy' : state === 'waiting' ? 'unknown' : 'attention';
  return { health, words: viewText(`store.state.${state}`) };
}

/** Null if the store got every backup that was meant for it, or still can. */
export function describeStoreHole(lost: readonly string[] = []): Text | null {
  return lost.length === 0 ? null : viewText('store.hole', { count: lost.length, first: lost[0]!, last: lost.at(-1)! });
}
