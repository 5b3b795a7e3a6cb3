// The calls of the recorder.

import { isRested } from '../../../shared/clock.ts';
import type { RecordedLines, recorderContract } from '../../../shared/contract/recorder.ts';
import { isAsked } from '../../../shared/readings/recorded-figures.ts';
import type { Handlers } from '../../kit/handlers.ts';
import type { Engine } from '../feature.ts';
import { figuresThere, type FiguresThere } from '../monitoring/figures-there.ts';
import { dashboardsOf, withChartAt } from './dashboards.ts';
import { ALL_LINES, fillGaps } from './fill-gaps.ts';
import { lookBack } from './look-back.ts';
import { recallFrom } from './recall.ts';
import { createRecorder } from './recorder.ts';
import { readEvents, readLines } from './read-history.ts';
import { readSlow } from './events/slow-events.ts';

const REST_MS = 60_000;

export function recorderHandlers(engine: Engine): Handlers<typeof recorderContract> {
  const recorder = createRecorder(engine);
  engine.recallWith(recallFrom(recorder.file));
  /** When the Prometheus did not answer: the next charts must not wait for it. */
  let failedMs = 0;
  let known: { readonly url: string; readonly there: FiguresThere } | null = null;
  const prometheus = (): FiguresThere | null => {
    const url = engine.notifier.state.get().state.settings.monitoring.prometheus;
    if (url !== known?.url) known = url === null ? null : { url, there: figuresThere(url, engine.clock.now) };
    return known?.there ?? null;
  };
  return {
    'recorder.watch': () => ({ live: recorder.state }),
    'recorder.lines': async (asked) => {
      const session = engine.fleet.sessionOf(asked.profileId);
      const there = prometheus();
      if (session === undefined || there === null) return readLines(recorder.file(), asked);
      const silent = (): RecordedLines => ({ ...readLines(recorder.file(), asked), prometheus: 'silent' });
      if (!isRested(failedMs + REST_MS, REST_MS, engine.clock.now())) return silent();
      const all = readLines(recorder.file(), { ...asked, most: ALL_LINES });
      return fillGaps(all, asked, session, there).catch((error: unknown) => {
        engine.log.warn('prometheus.unread', { error });
        failedMs = engine.clock.now();
        return silent();
      });
    },
    'recorder.slow': ({ profileId, fromMs, toMs }) => readSlow(recorder.file(), profileId, fromMs, toMs),
    'recorder.lookBack': ({ profileId, ...condition }) => {
      const state = engine.fleet.sessionOf(profileId)?.fleet.get().state;
      const isOfRule = (subject: string): boolean => state === undefined || isAsked(condition, subject, state);
      return lookBack(recorder.file(), profileId, condition, engine.clock.now(), isOfRule);
    },
    'recorder.events': ({ profileId, fromMs, toMs, search }) =>
      readEvents(recorder.file(), profileId, fromMs, toMs, engine.clock.now(), search),
    'recorder.dashboard': ({ profileId }) => dashboardsOf(engine).of(profileId),
    'recorder.placeChart': async ({ chart: { profileId, figure }, place }) => {
      await dashboardsOf(engine).change(profileId, (figures) => withChartAt(figures, figure, place));
      return null;
    },
  };
}
