// Runs the engine as a process of its own under the desktop shell, so that a long backup never makes a window stutter and a page that
// crashes never ends a run. electron/engine.ts starts it; engine-messages.ts has the messages.

import { createApp, type App } from '../app.ts';
import { installForcedExitGuard, restrictUmask } from '../kit/process/exit-guard.ts';
import { loginShellVariables } from '../kit/process/login-shell.ts';
import type { FromEngine, ToEngine } from './engine-messages.ts';
import type { Host } from '../kit/host.ts';
import { createLog } from '../kit/log.ts';
import { createNodeHost } from '../kit/node-host.ts';
import { followOwnRuns, followSchedules, type OwnRuns } from './own-runs.ts';
import { createPageWires } from './page-wires.ts';
import { createRemoteNotifications } from './remote-notifications.ts';
import { createRemoteSecrets } from './remote-secrets.ts';
import { systemClock } from '../kit/system-clock.ts';
import '../terminal/passwords.ts'; // takes them out of the environment, which the commands of runbooks inherit

const send = (message: FromEngine): void => {
  // A shell that died a moment ago is no error of ours: `disconnect` follows, and runs are ended in order.
  if (process.connected) process.send?.(message, undefined, undefined, () => undefined);
};

type PageMessage = Extract<ToEngine, { kind: 'open' | 'frame' | 'taken' | 'close' }>;
const ofShell = loginShellVariables(process.env);
const pages = createPageWires(send);
const secrets = createRemoteSecrets(send);
const notifications = createRemoteNotifications(send);
let app: App | undefined;
let runs: OwnRuns | undefined;
let isStopping = false;
/** What pages said before the engine was ready; said again, in order, when it is. */
const early: PageMessage[] = [];

function receive(message: ToEngine): void {
  switch (message.kind) {
    case 'start':
      start(message.secretStorage).catch(fail);
      break;
    case 'secret':
      secrets.answer(message);
      break;
    case 'notified':
      notifications.answer(message);
      break;
    case 'stop':
      stop();
      break;
    default:
      if (app) carry(app, message);
      else early.push(message);
  }
}

function carry(engine: App, message: PageMessage): void {
  switch (message.kind) {
    case 'open':
      engine.serve(pages.open(message.wire));
      break;
    case 'frame':
      pages.deliver(message.wire, message.text);
      break;
    case 'taken':
      pages.taken(message.wire, message.length);
      break;
    case 'close':
      pages.end(message.wire);
      break;
  }
}

async function start(secretStorage: Extract<ToEngine, { kind: 'start' }>['secretStorage']): Promise<void> {
  Object.assign(process.env, await ofShell);
  const plain = createNodeHost('desktop');
  const host: Host = {
    ...plain,
    secrets: { ...secretStorage, ...secrets.store },
    notify: notifications.notify,
  };
  const engine = await createApp({ host, clock: systemClock, log: createLog(host.paths) });
  if (isStopping) return engine.dispose();
  app = engine;
  runs = followOwnRuns(engine, (running) => send({ kind: 'runs', running }));
  followSchedules(engine, (glance) => send({ kind: 'schedules', ...glance }));
  send({ kind: 'ready' });
  for (const message of early.splice(0)) carry(engine, message);
}

/** Runs are cancelled first and waited for, with the pages still watching; then everything else ends. */
async function end(): Promise<void> {
  await runs?.cancelAll();
  await app?.dispose();
}

function stop(): void {
  if (isStopping) return;
  isStopping = true;
  end().then(() => process.exit(0), fail);
}

function fail(error: unknown): void {
  console.error(error instanceof Error ? error.message : String(error));
  process.exit(1);
}

restrictUmask();
installForcedExitGuard();
process.stderr.on('error', () => undefined); // a pipe to the shell, which may be gone while runs are still being ended
process.on('message', (message) => receive(message as ToEngine));
// The shell is gone, however it ended: nobody takes frames any more.
process.on('disconnect', () => {
  pages.endAll();
  stop();
});
process.on('SIGINT', () => undefined); // Ctrl-C goes to the whole terminal group; the shell decides and says `stop`
process.on('SIGHUP', stop);
process.on('SIGTERM', () => (isStopping ? process.exit(1) : stop()));
