// Answers the calls about rehearsals, and gives them what they need: the target's sessions and plans, and a console of their own on the
// lab.

import type { rehearsalsContract } from '../../../shared/contract/runs/rehearsals.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { createNodeHost } from '../../kit/node-host.ts';
import { createRunbookLibrary, type Runbook, type RunbookLibrary, type Step } from '../../runbooks/engine/runbook.ts';
import { createRehearsals } from './rehearsals.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import type { Services } from '../feature.ts';

export type RehearsalsServices = Services<
  'host' | 'clock' | 'lifetime' | 'report' | 'operator' | 'audit' | 'fleet' | 'library' | 'runbooks' | 'openConsole'
>;

export async function rehearsalsHandlers(engine: RehearsalsServices): Promise<Handlers<typeof rehearsalsContract>> {
  const { host, clock, lifetime, report, fleet, runbooks, audit, operator } = engine;
  const library = await engine.library.load();
  const rehearsals = createRehearsals({
    cacheFolder: host.paths.cache,
    clock,
    lifetime,
    sessionOf: fleet.session,
    runbooks,
    library,
    report,
    open: (paths) =>
      engine.openConsole({
        // Without a keystore and without notifications: nothing of a rehearsal reaches further than its folder.
        host: { ...createNodeHost('command-line'), paths, operator: operator() },
        library: rehearsedLibrary(library),
      }),
    audit: async ({ profileId, runbookId }, result) => {
      const about = { who: operator(), action: 'rehearsal', target: profileId, subject: runbookId };
      await audit.append({ ...about, why: '', runId: null, planHash: null, result });
    },
  });
  return {
    'rehearsals.start': async (order) => ({ rehearsalId: await rehearsals.start(order) }),
    'rehearsal.watch': ({ rehearsalId }) => ({ live: rehearsals.rehearsal(rehearsalId) }),
    'rehearsals.cancel': ({ rehearsalId }) => {
      rehearsals.cancel(rehearsalId);
      return null;
    },
  };
}

const LEFT_OUT = engineText('engine.dry.left-out');

/** What reaches beyond the lab (commands on this machine, HTTP) is left out, and no second person is asked. */
function rehearsedLibrary(library: RunbookLibrary): RunbookLibrary {
  return createRunbookLibrary(() => library.list().map(rehearsed));
}

function rehearsed(runbook: Runbook): Runbook {
  return { ...runbook, asksApproval: false, steps: (data) => runbook.steps(data).map(withoutOutside) };
}

function withoutOutside(step: Step): Step {
  if (step.outside !== true) return step;
  const left = { ...step, when: () => Promise.resolve(false) };
  return left.kind === 'check' ? { ...left, read: () => Promise.resolve({ ok: true, text: LEFT_OUT }) } : left;
}
