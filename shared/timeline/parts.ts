// The spans and gaps of one database in words, for the screen and the command line.

import type { Changes, Lane, LaneGap } from '../model/timeline.ts';
import type { Text } from '../text.ts';
import { viewText } from '../views/view.ts';

const MOST_PARTS = 50;

interface Part {
  readonly health: 'healthy' | 'attention';
  readonly words: Text;
}

/** The newest, and those first. */
export function laneParts({ spans, gaps }: Lane): readonly Part[] {
  const covered = spans.map(({ fromMs: from, toMs: to }) => ({
    fromMs: from,
    health: 'healthy' as const,
    words: from === to ? viewText('coverage.moment', { at: from }) : viewText('coverage.span', { from, to }),
  }));
  const missing = gaps.map((gap) => ({ fromMs: gap.fromMs + 1, health: 'attention' as const, words: gapWords(gap) }));
  return [...covered, ...missing].sort((a, b) => b.fromMs - a.fromMs).slice(0, MOST_PARTS);
}

export function gapWords({ reason, fromMs: from, toMs: to }: LaneGap): Text {
  return viewText(`coverage.gap.${reason}`, { from, to });
}

export function changeWords({ created, changed, removed, same }: Changes): Text {
  return viewText('timeline.changes', { created, changed, removed, same });
}
