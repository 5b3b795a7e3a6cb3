// Everything that a console can tell from its folders alone. A release answers these questions about the files that it wrote, and every
// later version has to give the same answers about the same files.

import type { RpcRequestOf, StreamStateOf, StreamName } from '../../shared/contract/index.ts';
import type { App } from '../../main/terminal/app.ts';

export const PROFILE_ID = 'shop';

export function stateOf<Name extends StreamName>(
  app: Pick<App, 'watch'>,
  name: Name,
  input: RpcRequestOf<Name>,
  holds: (state: StreamStateOf<Name>) => boolean = () => true,
): Promise<StreamStateOf<Name>> {
  return new Promise((resolve, reject) => {
    const stop = app.watch(name, input, {
      onState(state) {
        if (!holds(state)) return;
        resolve(state);
        queueMicrotask(() => stop());
      },
      onEnd: reject,
    });
  });
}

/** `nowMs` is when the files were written. The console's clock stands at that moment. */
export function questions(app: App, nowMs: number): Readonly<Record<string, () => Promise<unknown>>> {
  const onProfile = { profileId: PROFILE_ID };
  const lastHour = { ...onProfile, fromMs: nowMs - 3_600_000, toMs: nowMs };
  const each = async <Row>(rows: Readonly<Record<string, Row>>, ask: (id: string) => Promise<unknown>) =>
    Object.fromEntries(await Promise.all(Object.keys(rows).map(async (id) => [id, await ask(id)])));
  return {
    damage: async () => Object.keys((await stateOf(app, 'settings.damage', {})).files),
    settings: () => stateOf(app, 'settings.watch', {}),
    connections: async () => (await stateOf(app, 'profiles.watch', {})).profiles[PROFILE_ID]?.profile,
    notifications: async () => (await stateOf(app, 'notifications.watch', {})).settings,
    alerts: async () => (await stateOf(app, 'alerts.watch', {})).rules,
    schedules: () => stateOf(app, 'schedules.watch', {}),
    runbookFiles: () => stateOf(app, 'runbookFiles.watch', {}),
    runs: async () =>
      each((await stateOf(app, 'runs.watch', {})).runs, (runId) => stateOf(app, 'run.watch', { runId })),
    continuous: async () => (await app.call('continuous.status', onProfile)).enabled,
    masks: () => app.call('masks.read', { onProfile: PROFILE_ID }),
    // Whether a move is ready depends on the servers.
    moves: async () =>
      (await stateOf(app, 'move.watch', {})).moves.map(({ id, active, startedMs }) => ({ id, active, startedMs })),
    workerRuns: async () => (await stateOf(app, 'workers.watch', {})).runs,
    incidents: async () =>
      each((await stateOf(app, 'incidents.watch', {})).incidents, (incidentId) =>
        stateOf(app, 'incident.watch', { incidentId }),
      ),
    audit: () => app.call('audit.search', { limit: 200 }),
    auditCheck: async () => ({ ...(await app.call('audit.verify', {})), tookMs: undefined }),
    approvalKey: async () => (await app.call('approvals.key', {})).publicKey,
    backupKeys: () => app.call('backupKeys.list', {}),
    figures: () => app.call('recorder.lines', { ...lastHour, figure: 'redis.usedMemoryBytes', points: 60 }),
    events: () => app.call('recorder.events', lastHour),
    dashboard: () => app.call('recorder.dashboard', onProfile),
    scorecard: () => app.call('scorecard.latest', onProfile),
    security: () => app.call('security.last', onProfile),
    cdn: () => app.call('cdn.latest', onProfile),
    vitals: () => app.call('vitals.history', onProfile),
    // Only what people entered: evidence is read again when a later plan asks more of a task.
    async roadmap() {
      const { calendar, obstacles, weeks } = await app.call('roadmap.get', onProfile);
      const tasks = weeks.flatMap(({ stages }) => stages).flatMap((stage) => stage.tasks);
      return { calendar, obstacles, signed: tasks.flatMap(({ id, signed }) => (signed ? [{ id, signed }] : [])) };
    },
    course: () => app.call('course.progress', {}),
    exercises: () => stateOf(app, 'school.watch', {}),
    exam: () => app.call('exam.review', {}),
    certificates: () => app.call('certificate.register', {}),
    class: () => stateOf(app, 'classroom.board', {}),
    seat: () => stateOf(app, 'classroom.seat', {}),
  };
}
