// `marsad history`: what happened lately, also while nobody looked, and how one figure moved.

import { Option, type Command } from 'commander';
import {
  RECORDED_FIGURE_DEFINITIONS,
  RECORDED_FIGURES,
  type RecordedFigure,
} from '../../../shared/readings/recorded.ts';
import { EVENT_COLUMNS, figureHistoryColumns, historyView } from '../../../shared/views/history.ts';
import { appError } from '../../kit/app-error.ts';
import { findProfile } from '../../terminal/choose-profile.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import { parseDurationOption } from '../../terminal/figures.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface HistoryOptions extends ViewCommandOptions {
  readonly last: string;
  readonly figure?: RecordedFigure;
}

const POINTS = 300;

export function registerHistory(program: Command): void {
  addView(program, {
    name: 'history',
    description: t('help.history'),
    help: t('help.history.more'),
    json: {
      ...jsonOutputFields('fromMs', 'toMs', 'figure', 'stepMs'),
      servers: [{ ...jsonOutputFields('id', 'server', 'lowest', 'mean', 'highest', 'atMs', 'values') }],
      events: [{ ...jsonOutputFields('atMs', 'health', 'event'), untilMs: t('json.until') }],
    },
    async read(session, { last, figure }: HistoryOptions) {
      if (figure !== undefined && !(figure in RECORDED_FIGURE_DEFINITIONS))
        throw appError('bad_request', 'recorder.no-figure', { figure, figures: RECORDED_FIGURES.join(', ') });
      const { app } = session;
      const { profile } = await findProfile(session);
      const toMs = Date.now();
      const span = { profileId: profile.id, fromMs: toMs - parseDurationOption(last), toMs };
      const events = await app.call('recorder.events', span);
      if (figure === undefined) return historyView(span, events);
      return historyView(span, events, figure, await app.call('recorder.lines', { ...span, figure, points: POINTS }));
    },
    lines: (view, draw) => [
      ...(view.figure === null
        ? []
        : draw.section('history.figure', draw.table(figureHistoryColumns(view.figure), view.servers))),
      ...(view.events.length === 0
        ? [t('nothing')]
        : draw.section('history.events', draw.table(EVENT_COLUMNS, view.events))),
    ],
  })
    .addOption(new Option('--last <time>', t('help.history.last')).default('24h'))
    .addOption(new Option('--figure <name>', t('help.history.figure')));
}
