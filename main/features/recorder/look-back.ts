// Tries an alert rule on what was recorded: how often would it have told somebody? A rule that calls every night is switched off, and then
// it is as if there were none.

import { setImmediate } from 'node:timers/promises';
import type { AlertRuleBacktest } from '../../../shared/contract/recorder.ts';
import { breachesAlertThreshold, type AlertCondition } from '../../../shared/model/alerting/alert.ts';
import { readCompleteHistorySpan, HISTORY_RESOLUTIONS, type HistoryFile } from './history-file.ts';

const DAY_MS = 86_400_000;
const DAYS = 30;
/** Minutes: they go back far enough, and no rule is finer. */
const SCALE = 1;
const { stepMs } = HISTORY_RESOLUTIONS[SCALE]!;

/** `isAsked`: false for a server that the rule is not about. */
export async function backtestAlertRule(
  file: HistoryFile,
  profileId: string,
  { figure, side, limit, minutes }: AlertCondition,
  nowMs: number,
  isAsked: (subject: string) => boolean,
): Promise<AlertRuleBacktest> {
  const series = { profileId, figure };
  const firstMs = Math.max(
    nowMs - DAYS * DAY_MS,
    file.reach(series, SCALE)?.fromMs ?? file.reach(series, 0)?.fromMs ?? nowMs,
  );
  const runs: { fromMs: number; toMs: number }[] = [];
  // Day by day, so that hundreds of servers fit into the memory, and others are answered in between.
  for (let fromMs = firstMs; fromMs < nowMs; fromMs += DAY_MS) {
    const {
      lines,
      steps,
      fromMs: startMs,
    } = readCompleteHistorySpan(file, series, SCALE, fromMs, Math.min(fromMs + DAY_MS, nowMs));
    const isPast = new Uint8Array(steps);
    for (const [subject, { low, high }] of lines) {
      if (!isAsked(subject)) continue;
      // For a minute that counts in full, every reading in it was past the limit; one that tells at once needs a single one.
      const values = (side === 'above') === minutes > 0 ? low : high;
      for (let step = 0; step < steps; step += 1)
        if (!Number.isNaN(values[step]!) && breachesAlertThreshold({ side, limit }, values[step]!)) isPast[step] = 1;
    }
    for (const [step, past] of isPast.entries()) {
      if (past === 0) continue;
      const atMs = startMs + step * stepMs;
      const last = runs.at(-1);
      if (last?.toMs === atMs) last.toMs = atMs + stepMs;
      else if (last === undefined || atMs >= last.toMs) runs.push({ fromMs: atMs, toMs: atMs + stepMs });
    }
    await setImmediate();
  }
  const reported = runs.filter((run) => run.toMs - run.fromMs >= minutes * stepMs);
  return {
    times: reported.length,
    lastMs: reported.at(-1)?.fromMs ?? null,
    longestMs: Math.max(0, ...reported.map((run) => run.toMs - run.fromMs)),
    fromMs: firstMs,
  };
}
