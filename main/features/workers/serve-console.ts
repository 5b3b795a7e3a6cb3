// The worker's end: a whole engine that serves one console. When the console goes away, the engine finishes its runs, follows its move to the end, and ends.
// Later consoles find those runs by their journals, as any two consoles of one machine do.

import type { RunsState } from '../../../shared/model/run.ts';
import type { Wire } from '../../../shared/wire/wire.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { toClientSafeError } from '../../kit/handlers.ts';
import { parseInput } from '../../kit/issue-wording.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import type { AppSession, Session } from '../../terminal/session.ts';
import { openApp } from '../../terminal/app.ts';
import { MARSAD_VERSION } from '../../runbooks/remote/greeting.ts';
import { waitForWireFrame } from '../../runbooks/remote/line-wire.ts';
import { applyWorkerSetup, WorkerSetup } from '../../runbooks/remote/setup.ts';

/** Composes the engine that a console has asked for, or throws why not. */
export type WorkerEngineFactory = (setup: WorkerSetup) => Promise<AppSession['app']>;

export const engineAsAsked =
  (session: Session): WorkerEngineFactory =>
  async (setup) =>
    openApp({ ...session, host: await applyWorkerSetup(session.host, setup) });

export async function serveConsole(
  { signal, log }: Session,
  wire: Wire,
  openEngine: WorkerEngineFactory,
): Promise<void> {
  const isGone = new Promise<void>((resolve) => wire.onClose(resolve));
  let app: AppSession['app'] | undefined;
  try {
    wire.send(`\n${JSON.stringify({ marsadWorker: MARSAD_VERSION })}`); // a login script may have left a line unfinished
    const frame = await unlessAborted(
      signal,
      waitForWireFrame(wire, (json) => json),
    );
    if (frame === null) throw appError('bad_request', 'worker.no-console');
    app = await openEngine(parseInput(WorkerSetup, frame, errorPart('thing.connection')));
    app.serve(wire);
    wire.send(JSON.stringify({ ready: true }));
    await unlessAborted(signal, isGone);
    await unlessAborted(signal, Promise.all([ownRunsEnded(app), followingEnded(app)]));
  } catch (error) {
    if (app === undefined)
      wire.send(JSON.stringify({ ready: false, error: toClientSafeError(error, 'worker', log).toData() }));
    throw error;
  } finally {
    wire.close();
    await app?.dispose();
  }
}

/** A run that waits for an answer does not keep the worker: it is left interrupted, and `marsad runs answer` continues it. */
function ownRunsEnded(app: AppSession['app']): Promise<void> {
  const isBusy = ({ runs }: RunsState): boolean =>
    Object.values(runs).some(({ id, status }) => app.isOwnRun(id) && (status === 'running' || status === 'paused'));
  return new Promise((resolve) => {
    app.watch('runs.watch', {}, { onState: (state) => isBusy(state) || resolve(), onEnd: () => resolve() });
  });
}

function followingEnded(app: AppSession['app']): Promise<void> {
  return new Promise((resolve) => {
    app.watch('move.watch', {}, { onState: ({ isFollower }) => isFollower || resolve(), onEnd: () => resolve() });
  });
}
