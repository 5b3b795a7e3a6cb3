// Prints advice: its command, and what to put into each parameter that is left to the reader. Nothing else prints one.

import { blanksOf } from '../../shared/advice/advice.ts';
import type { SuggestedRunbook } from '../../shared/model/run.ts';
import { wordingToText } from '../../shared/text.ts';
import type { TerminalRenderer } from './draw.ts';
import { offeredCommand } from './parameters.ts';

type Offer = Pick<SuggestedRunbook, 'runbookId'> & Partial<SuggestedRunbook>;

export function adviceLines(draw: TerminalRenderer, advice: Offer, profileId?: string): readonly string[] {
  return [
    draw.command(offeredCommand(advice, profileId)),
    ...blanksOf(advice).map((words) => `    ${draw.say(wordingToText(words))}`),
  ];
}
