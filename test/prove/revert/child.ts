// The console that is killed. It starts the revert, and sends the id of the run once the first batch is written.

import { Lifetime } from '../../../shared/lifetime.ts';
import { startConsole } from '../../fixtures/console.ts';
import { beginRun } from '../crash/drive.ts';

process.once('disconnect', () => process.exit());
const { options, parameters } = JSON.parse(process.argv[2]!);
const desk = await startConsole({ ...options, lifetime: new Lifetime('killed console') });
const runId = await beginRun(desk, 'backup.revert', parameters);
desk.app.watch(
  'run.watch',
  { runId },
  {
    onState: ({ run, steps }) =>
      (run.endedMs !== null || Object.values(steps).some(({ progress }) => progress?.done)) && process.send!(runId),
    onEnd: () => undefined,
  },
);
