// The worker's end: a whole engine that serves one console over standard input and output. When the console goes away, the worker finishes
// its runs and exits. Later consoles find those runs by their journals, as any two consoles of one machine do.

import type { RunsState } from '../../shared/model/run.ts';
import { appError, errorPart } from '../kit/app-error.ts';
import { mapError } from '../kit/handlers.ts';
import { parseInput } from '../kit/issue-wording.ts';
import { unlessAborted } from '../kit/within-time.ts';
import { openApp, type AppSession, type Session } from '../terminal/session.ts';
import { VERSION } from './greeting.ts';
import { lineWire, nextFrame } from './line-wire.ts';
import { applySetup, Setup } from './setup.ts';

export async function serveConsole(session: Session): Promise<void> {
  const { signal, log } = session;
  const wire = lineWire(process.stdin, process.stdout);
  const isGone = new Promise<void>((resolve) => wire.onClose(resolve));
  let app: AppSession['app'] | undefined;
  try {
    wire.send(`\n${JSON.stringify({ marsadWorker: VERSION })}`); // a login script may have left a line unfinished
    const frame = await unlessAborted(
      signal,
      nextFrame(wire, (json) => json),
    );
    if (frame === null) throw appError('bad_request', 'worker.no-console');
    const host = await applySetup(session.host, parseInput(Setup, frame, errorPart('thing.connection')));
    app = await openApp({ ...session, host });
    app.serve(wire);
    wire.send(JSON.stringify({ ready: true }));
    await unlessAborted(signal, isGone);
    await unlessAborted(signal, ownRunsEnded(app));
  } catch (error) {
    if (app === undefined) wire.send(JSON.stringify({ ready: false, error: mapError(error, 'worker', log).toData() }));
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
