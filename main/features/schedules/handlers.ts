// Answers the calls and the stream about schedules.

import { connectionsOfRun } from '../../../shared/model/runs/connections.ts';
import type { schedulesContract } from '../../../shared/contract/schedules.ts';
import { runAudited } from '../../kit/audit/audited.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { findRunbookInfo } from '../../runbooks/engine/runbook.ts';
import { startSchedules } from './start-schedules.ts';
import { appError } from '../../kit/app-error.ts';
import type { SchedulesServices } from './services.ts';
import type { SharedSchedules } from './team/shared-schedules.ts';

export async function schedulesHandlers(engine: SchedulesServices): Promise<Handlers<typeof schedulesContract>> {
  const schedules = await startSchedules(engine);
  const { scheduler } = schedules;
  const own = () => Object.values(scheduler.state.get().state.schedules).map(({ schedule }) => schedule);
  const atStart = own();
  let loading: Promise<SharedSchedules> | undefined;
  // Every command starts this feature, and few need the team.
  const shared = (): Promise<SharedSchedules> =>
    (loading ??= import('./team/shared-schedules.ts').then((module) =>
      module.createSharedSchedules(engine, own, atStart),
    ));
  const post = (): Promise<void> =>
    shared()
      .then((each) => each.post())
      .catch((error: unknown) => engine.log.error('schedules.trouble', { error }));
  // A command posts only what it changes or runs, so that the others need not open the history.
  if (engine.host.face !== 'command-line') {
    engine.lifetime.add(scheduler.state.subscribe(() => void post()));
    void post();
  }

  async function changed<Result>(action: string, id: string, work: () => Promise<Result>): Promise<Result> {
    const { profileId } = await schedules.find(id);
    return runAudited(engine, { action, profileId, subject: id }, work).finally(post);
  }

  return {
    'schedules.watch': async () => {
      await scheduler.look();
      return { live: scheduler.state };
    },
    'schedules.preview': ({ cron, timeZone, count }) => schedules.preview(cron, timeZone, count),
    'schedules.choices': ({ profileId }) => schedules.choices(profileId),
    'schedules.obstacles': async ({ profileId }) =>
      (await import('./policy/obstacles.ts')).findScheduleObstacles(engine, profileId),
    'schedules.keepBackupKey': ({ profileId, recoveryText }) =>
      runAudited(engine, { action: 'backupKey.keep', profileId, subject: profileId }, async () =>
        (await import('./policy/keep-backup-key.ts')).keepBackupKey(engine, profileId, recoveryText),
      ),
    'schedules.shared': async ({ profileId }) =>
      (await shared()).list().filter((each) => each.profileId === (profileId ?? each.profileId)),
    'schedules.save': ({ id, schedule, confirmation, allowDuplicate }) =>
      runAudited(
        engine,
        { action: 'schedule.save', profileId: schedule.profileId, subject: schedule.runbookId },
        async () => {
          if (id === null && !allowDuplicate) (await shared()).requireNoDuplicate(schedule);
          return schedules.save(id, schedule, confirmation);
        },
      ).finally(post),
    'schedules.remove': ({ id }) => changed('schedule.remove', id, () => schedules.remove(id)).then(() => null),
    'schedules.setEnabled': ({ id, enabled }) =>
      changed(enabled ? 'schedule.enable' : 'schedule.disable', id, () => schedules.setEnabled(id, enabled)).then(
        () => null,
      ),
    'schedules.runNow': ({ id }) => schedules.runNow(id),
    'schedules.due': async ({ profileId }) => {
      return (await scheduler.due(profileId)).map((schedule) => ({
        id: schedule.id,
        profileId: schedule.profileId,
        otherProfileIds: connectionsOfRun(
          schedule.parameters,
          findRunbookInfo(engine.library, schedule.runbookId),
        ).flatMap(({ id, isStoresOnly }) => (isStoresOnly ? [] : id)),
      }));
    },
    'schedules.runDue': async ({ onProfile }) => {
      const outcomes = await scheduler.runDue(onProfile);
      if (outcomes.length > 0) await post(); // the file may be an earlier release's, or edited by hand
      await engine.notifier.idle();
      return outcomes;
    },
    'schedules.units': async ({ kind: wanted }) => {
      const { availableSystemSchedulers, buildSchedulerFiles } = await import('./units.ts'); // every command starts this feature
      const kinds = availableSystemSchedulers();
      const kind = wanted ?? kinds[0];
      if (!kinds.includes(kind)) throw appError('unsupported', 'schedules.system-has-no-such', { kind });
      const enabled = (await schedules.list()).filter((schedule) => schedule.enabled);
      return { kind, kinds, ...buildSchedulerFiles(kind, enabled) };
    },
  };
}
