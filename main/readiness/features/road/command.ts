// `marsad scale-out`: where a connection stands on the road to a replica set and a cluster, and the command that leads on.

import { blanksOf } from '../../../../shared/advice/advice.ts';
import type { Command } from 'commander';
import type { RoadToClusterProgress } from '../../../../shared/model/readiness/road.ts';
import { wordingToText } from '../../../../shared/text.ts';
import { connectProfile } from '../../../terminal/choose-profile.ts';
import type { TerminalRenderer } from '../../../terminal/draw.ts';
import { jsonOutputFields } from '../../../terminal/json-shape.ts';
import { escapeMessageForTerminal } from '../../../terminal/printable.ts';
import { addView } from '../../../terminal/view-command.ts';
import { withFollowUpOptions, terminalWords } from '../../../terminal/words.ts';
import { offeredCommand } from '../../../terminal/parameters.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

type Shown = RoadToClusterProgress & { readonly command: string | null };

const SIGNS = { done: '✓', open: '·', unknown: '?', 'not-used': '–' } as const;

export function registerRoad(program: Command): void {
  addView<Shown>(program, {
    name: 'scale-out',
    alias: 'road',
    description: t('help'),
    json: {
      ...jsonOutputFields('atMs', 'next', 'command', 'unfinishedRunId'),
      stations: [
        { ...jsonOutputFields('id', 'title', 'seen', 'felt', 'offer'), state: 'done, open, unknown, not-used' },
      ],
    },
    async read(session) {
      const { id: profileId } = (await connectProfile(session)).profile;
      const road = await session.app.call('road.read', { profileId });
      const offer = road.stations.find(({ id }) => id === road.next)?.offer;
      const command = offer ? offeredCommand(offer, profileId) : null;
      return { ...road, command };
    },
    lines,
  });
}

function lines({ stations, next, command, unfinishedRunId }: Shown, draw: TerminalRenderer): string[] {
  const coming = stations.find(({ id }) => id === next);
  const rows = stations.flatMap(({ id, state, title, seen }) => [
    `${id === next ? '→' : SIGNS[state]} ${draw.say(wordingToText(title))} (${t(`state.${state}`)})`,
    `    ${draw.say(wordingToText(seen))}`,
  ]);
  if (unfinishedRunId !== null) return [...rows, '', t('unfinished', { runId: unfinishedRunId })];
  if (coming === undefined) return [...rows, '', t('arrived')];
  return [
    ...rows,
    '',
    t('next', { title: coming.title[draw.language] }),
    draw.say(wordingToText(coming.felt)),
    ...(command === null ? [] : [`    ${withFollowUpOptions(escapeMessageForTerminal(command))}`]),
    ...(coming.offer ? blanksOf(coming.offer) : []).map((words) => `    ${draw.say(wordingToText(words))}`),
  ];
}
