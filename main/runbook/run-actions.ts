// Joins what plans, starts, steers and recovers runs. runbook-engine.ts loads it on first use: to list runs needs none of it.

import type { RunbookEngineOptions, StartRequest } from './engine-options.ts';
import { sendCommand, type RunCommand } from './operator-commands.ts';
import { createPlanner } from './planning.ts';
import { readRecoveryOptions, resumeOrUndo, stopRun, type RecoveryChoice } from './recovery.ts';
import { exportReport } from './records/report.ts';
import type { RunList } from './records/run-list.ts';
import { createRunner } from './runner.ts';
import { startRun, type EngineParts } from './start-run.ts';
import { NEVER_ABORTED } from './step-context.ts';
import { createTargetLocks } from './target-locks.ts';
import type { Language } from '../../shared/text.ts';

export type RunActions = ReturnType<typeof createRunActions>;

export function createRunActions(options: RunbookEngineOptions, list: RunList) {
  const locks = createTargetLocks(options);
  const runner = createRunner(options, locks);
  const planner = createPlanner(options, list);
  const parts: EngineParts = { options, list, planner, runner, locks };
  return {
    runner,
    async plan(
      profileId: string,
      runbookId: string,
      parameters: Readonly<Record<string, string>>,
      from: string | null = null,
    ) {
      const runbook = (await options.library.load()).get(runbookId);
      const context = await options.contextOf(profileId, NEVER_ABORTED);
      return (await planner.plan(runbook, context, { parameters, from })).plan;
    },
    start: (request: StartRequest) => startRun(parts, request),
    send: (runId: string, command: RunCommand) => sendCommand(parts, runId, command),
    ways: (runId: string) => readRecoveryOptions(parts, runId),
    resume: (runId: string, choice: RecoveryChoice) => resumeOrUndo(parts, runId, 'resume', choice),
    undo: (runId: string, choice: RecoveryChoice) => resumeOrUndo(parts, runId, 'undo', choice),
    stop: (runId: string, choice: RecoveryChoice) => stopRun(parts, runId, choice),
    report: (runId: string, format: 'markdown' | 'pdf', language: Language = 'en') =>
      exportReport(options, list.view(runId).record(), format, language),
  };
}
