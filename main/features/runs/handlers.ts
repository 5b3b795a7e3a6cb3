// Answers the calls and streams about backups, runbooks and runs.

import type { leasesContract } from '../../../shared/contract/runs.ts';
import type { runsContract } from '../../../shared/contract/runs.ts';
import { runAudited } from '../../kit/audit/audited.ts';
import { NEW_PASSWORDS_SHOWN_MS } from '../../../shared/model/runs/conclusion.ts';
import { appError } from '../../kit/app-error.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { routeToWorkers } from '../workers/route.ts';
import type { Services } from '../feature.ts';

export type RunsServices = Services<
  'host' | 'clock' | 'contextOf' | 'operator' | 'audit' | 'fleet' | 'library' | 'runbooks' | 'workers'
>;

export function runsHandlers(engine: RunsServices): Handlers<typeof runsContract & typeof leasesContract> {
  return routeToWorkers(engine, ownHandlers(engine));
}

function ownHandlers({
  fleet,
  library,
  runbooks,
  operator,
  audit,
  clock,
  contextOf,
}: RunsServices): ReturnType<typeof runsHandlers> {
  const nothing = (work: Promise<void>): Promise<null> => work.then(() => null);
  return {
    'backups.watch': async ({ profileId }) => {
      const stores = await fleet.storesOf(profileId);
      return { live: stores.backupSets, ended: stores.ended };
    },
    'backups.removeUnfinished': async ({ profileId, store, folder }) => {
      const session = fleet.session(profileId);
      const action = { action: 'backup.removeUnfinished', profileId, subject: `${store}/${folder}` };
      await runAudited({ audit, operator }, action, () => session.backups.removeUnfinished(store, folder));
      session.backupsChanged();
      return null;
    },
    'runbooks.list': () => runbooks.list(),
    'runbooks.unavailable': async ({ profileId }) => {
      const { unavailableRunbooks } = await import('../../runbooks/engine/harm/service-limits.ts');
      const reasons = await unavailableRunbooks(fleet.session(profileId), (await library.load()).list());
      return Object.fromEntries([...reasons].map(([id, reason]) => [id, reason.toData()]));
    },
    'runbooks.plan': ({ profileId, runbookId, parameters, from }) =>
      runbooks.plan(profileId, runbookId, parameters, from),
    'runbooks.start': async ({ on: _on, ...request }, { signal }) => {
      const production = fleet.profile(request.profileId).environment === 'production';
      return { runId: await runbooks.start({ ...request, production, signal }) };
    },
    'runs.list': (filter) => runbooks.history(filter),
    'runs.watch': () => ({ live: runbooks.runs }),
    'run.watch': ({ runId }) => ({ live: runbooks.run(runId) }),
    'runs.cancel': ({ runId }) => nothing(runbooks.cancel(runId)),
    'runs.pause': ({ runId }) => nothing(runbooks.pause(runId)),
    'runs.continue': ({ runId }) => nothing(runbooks.continue(runId)),
    'runs.answer': ({ runId, stepId, answer, note }) =>
      nothing(runbooks.answer(runId, { stepId, value: answer, note })),
    'runs.note': ({ runId, stepId, text }) => nothing(runbooks.note(runId, { stepId, text })),
    'runs.handOver': ({ runId, to, note }) => nothing(runbooks.handOver(runId, { to, note })),
    'runs.ways': ({ runId }) => runbooks.ways(runId),
    'runs.resume': ({ runId, hash, reason, takeOver }, { signal }) =>
      nothing(runbooks.resume(runId, { hash, reason, takeOver, signal })),
    'runs.undo': ({ runId, hash, reason, takeOver }, { signal }) =>
      nothing(runbooks.undo(runId, { hash, reason, takeOver, signal })),
    'runs.stop': ({ runId, hash, reason }) => nothing(runbooks.stop(runId, { hash, reason })),
    'leases.list': async ({ profileId }) =>
      (await import('../../runbooks/lease/holders.ts')).readLeaseHolders(fleet.session(profileId)),
    'runs.newPasswords': ({ profileId, runId }, { signal }) =>
      runAudited({ audit, operator }, { action: 'run.passwords', profileId, subject: runId }, async () => {
        const { run, conclusion } = runbooks.run(runId).get().state;
        const { passwords } = await contextOf(profileId, signal);
        const isRecent = clock.now() - (run.endedMs ?? 0) <= NEW_PASSWORDS_SHOWN_MS;
        const shown: Record<string, string> = {};
        for (const user of conclusion?.newUsers ?? []) {
          const file = passwords.fileOf(user);
          if (!isRecent) throw appError('denied', 'runs.passwords-expired', { file });
          const password = await passwords.read(user);
          if (password === null) throw appError('not_found', 'mongo.no-password-file', { file });
          shown[user] = password;
        }
        return shown;
      }),
    'runs.report': ({ runId, format, language }) => runbooks.report(runId, format, language),
  };
}
