// Prints a run that is followed: at its end as one document, or with `--json-lines` also a line for each step that ends.

import type { Command } from 'commander';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import type { AppSession, CommonCliOptions } from '../../terminal/session.ts';
import { terminalWords } from '../../terminal/words.ts';
import { followRun, type PresetStepAnswer } from './follow-run.ts';
import { formatRunSummary, runView, type RunResult } from './run-view.ts';
import { readWaysOn } from './ways-on.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { readCacheAdvice } from './stale-caches.ts';

const t = terminalWords(en, ar);

export interface JsonLinesOption extends CommonCliOptions {
  readonly jsonLines?: boolean;
}

export function addJsonLinesOption(command: Command): Command {
  return command.option('--json-lines', t('help.run.json-lines'));
}

/** Lines are JSON, too. */
export function withImpliedJsonFlag<Options extends JsonLinesOption>(options: Options): Options {
  return { ...options, json: options.json === true || options.jsonLines === true };
}

/** What a command that goes on with a run ends with. */
export function printRunResult(
  { printer }: AppSession,
  { jsonLines = false }: JsonLinesOption,
  value: object,
  human: () => readonly string[],
): void {
  if (jsonLines) printer.line(value);
  else printer.result(value, human);
}

/** Until the run ends, or a script must answer. */
export async function printRun(
  session: AppSession,
  runId: string,
  runbook: RunbookInfo,
  options: JsonLinesOption,
  { given, isUndo = false }: { readonly given?: PresetStepAnswer | undefined; readonly isUndo?: boolean } = {},
): Promise<RunResult> {
  const { texts } = runbook;
  const state = await followRun(session, runId, runbook, {
    given,
    onStep(now, stepId) {
      const step = runView(now, texts).steps.find(({ id }) => id === stepId);
      const hasEnded = step !== undefined && step.endedMs !== null; // one that was interrupted has not
      if (options.jsonLines === true && hasEnded) session.printer.line({ runId, step });
    },
  });
  const view = runView(
    state,
    texts,
    isUndo && !state.canCancel ? null : await readWaysOn(session, state, runbook),
    await readCacheAdvice(session, state),
  );
  printRunResult(session, options, options.jsonLines === true ? { runId, run: view } : view, () =>
    formatRunSummary(view),
  );
  return view;
}
