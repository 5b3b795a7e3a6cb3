// The calls of the recorder.

import { isCooldownOver } from '../../../shared/clock.ts';
import type { RecordedSeriesSet, recorderContract } from '../../../shared/contract/recorder.ts';
import { alertRuleAppliesTo } from '../../../shared/readings/recorded-figures.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { createPrometheusHistory, type PrometheusHistory } from '../monitoring/figures-there.ts';
import { getDashboardStore, placeDashboardChart } from './dashboards.ts';
import { ALL_CHART_SERIES_LIMIT, fillGapsFromPrometheus } from './fill-gaps.ts';
import { backtestAlertRule } from './look-back.ts';
import { createChartHistoryLoader } from './recall.ts';
import { createRecorder } from './recorder.ts';
import { readHistoryEvents, readHistorySeries } from './read-history.ts';
import { readRecordedSlowOperations } from './events/slow-events.ts';
import type { RecorderServices } from './services.ts';
import { alertUnlessConsoleDoes, checkStoresForTimer } from './unattended/check-stores.ts';

const REST_MS = 60_000;

export function recorderHandlers(engine: RecorderServices): Handlers<typeof recorderContract> {
  const recorder = createRecorder(engine);
  engine.recallWith(createChartHistoryLoader(recorder.file));
  /** When the Prometheus did not answer: the next charts must not wait for it. */
  let failedMs = 0;
  let known: { readonly url: string; readonly there: PrometheusHistory } | null = null;
  const prometheus = (): PrometheusHistory | null => {
    const url = engine.notifier.state.get().state.settings.monitoring.prometheus;
    if (url !== known?.url)
      known = url === null ? null : { url, there: createPrometheusHistory(url, engine.clock.now) };
    return known?.there ?? null;
  };
  return {
    'recorder.watch': () => ({ live: recorder.state }),
    'recorder.checkStores': ({ onProfile }, { signal }) => checkStoresForTimer(engine, onProfile, signal),
    async 'recorder.checkStoresOf'({ onProfile }) {
      await alertUnlessConsoleDoes(engine, [await engine.fleet.checkStores(onProfile)], () => true);
      return null;
    },
    'recorder.lines': async (asked) => {
      const session = engine.fleet.sessionOf(asked.profileId);
      const there = prometheus();
      if (session === undefined || there === null) return readHistorySeries(recorder.file(), asked);
      const silent = (): RecordedSeriesSet => ({ ...readHistorySeries(recorder.file(), asked), prometheus: 'silent' });
      if (!isCooldownOver(failedMs + REST_MS, REST_MS, engine.clock.now())) return silent();
      const all = readHistorySeries(recorder.file(), { ...asked, most: ALL_CHART_SERIES_LIMIT });
      return fillGapsFromPrometheus(all, asked, session, there).catch((error: unknown) => {
        engine.log.warn('prometheus.unread', { error });
        failedMs = engine.clock.now();
        return silent();
      });
    },
    'recorder.slow': ({ profileId, fromMs, toMs }) =>
      readRecordedSlowOperations(recorder.file(), profileId, fromMs, toMs),
    'recorder.lookBack': ({ profileId, ...condition }) => {
      const state = engine.fleet.sessionOf(profileId)?.fleet.get().state;
      const isOfRule = (subject: string): boolean =>
        state === undefined || alertRuleAppliesTo(condition, subject, state);
      return backtestAlertRule(recorder.file(), profileId, condition, engine.clock.now(), isOfRule);
    },
    'recorder.events': ({ profileId, fromMs, toMs, search }) =>
      readHistoryEvents(recorder.file(), profileId, fromMs, toMs, engine.clock.now(), search),
    'recorder.dashboard': ({ profileId }) => getDashboardStore(engine).of(profileId),
    'recorder.placeChart': async ({ chart: { profileId, figure }, place }) => {
      await getDashboardStore(engine).change(profileId, (figures) => placeDashboardChart(figures, figure, place));
      return null;
    },
  };
}
