// Every refresh keeps the collections that it replaces. A weekly one would fill the disk, so it drops those that no undo needs any more.

import { machineNowMs } from '../../../../shared/clock.ts';
import { UNDO_KEPT_MS } from '../../../../shared/model/runs/undo.ts';
import { textsOf } from '../../../../shared/text.ts';
import { dropRestoreLeftoversJob, readRestoreLeftovers } from '../../../backup/cut-over.ts';
import { onMongoOf } from '../../../between/side.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import type { ActStep, RunbookContext } from '../../engine/runbook.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

async function keptIds(context: RunbookContext): Promise<readonly string[]> {
  const all = await onMongoOf(context, () => readRestoreLeftovers(context.mongo!.client()));
  // After an undo, the leftovers are the refresh's own collections.
  return all.filter(({ kept }) => kept.collections > 0).map(({ id }) => id);
}

export async function readExpiredLeftovers(context: RunbookContext): Promise<readonly string[]> {
  const earlier = (await context.journals?.since('staging.refresh', 0)) ?? [];
  const expired = earlier.flatMap(({ run, outputs }) =>
    run.console?.isTrusted !== false && (run.endedMs ?? Infinity) < machineNowMs(context.clock) - UNDO_KEPT_MS
      ? (outputs['restored'] ?? [])
      : [],
  );
  return expired.length === 0 ? [] : (await keptIds(context)).filter((id) => expired.includes(id));
}

export const releaseStep = (expired: readonly string[]): ActStep =>
  journalledAct<RunbookContext>('released', {
    id: 'release',
    title: text('act.release', { ids: expired.join(', ') }),
    cancellable: true,
    async act(context) {
      for (const id of (await keptIds(context)).filter((each) => expired.includes(each))) {
        const { data } = await dropRestoreLeftoversJob.plan(context, { restored: id, what: 'kept', typed: id });
        for (const step of dropRestoreLeftoversJob.steps(data)) {
          if (step.kind === 'check' && !(await step.read(context)).ok) break;
          if (step.kind === 'act') await step.act({ ...context, progress: () => undefined });
        }
      }
      return undefined;
    },
  });
