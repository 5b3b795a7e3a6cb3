// The console without a face: composes the engine, starts its features when they are needed, and answers wires.

import { onDiscardedFault } from '../shared/errors/discard.ts';
import { Lifetime } from '../shared/lifetime.ts';
import { createInMemoryWirePair } from '../shared/wire/pipe-wire.ts';
import { createRpcClient } from '../shared/wire/rpc-client.ts';
import type { Wire } from '../shared/wire/wire.ts';
import { runbookIdOfRun } from '../shared/runbook-id.ts';
import { createEngine, type EngineOptions } from './engine.ts';
import { startFeatures } from './features.ts';
import type { Engine } from './features/feature.ts';
import { collectGarbageWhileIdle } from './kit/garbage.ts';
import { createAuthorise, isRunExecutionCall } from './api/rpc/authorise.ts';
import { createRpcDispatcher, type RpcDispatcherOptions } from './api/rpc/dispatcher.ts';
import { serveRpcSession } from './api/rpc/session.ts';
import { findRunbookInfo } from './runbooks/engine/runbook.ts';
import type { WorkerManager } from './runbooks/remote/console/workers.ts';
import { openExtensions } from './extensions.ts';
import type { App } from './terminal/app.ts';

export interface AppOptions extends Omit<EngineOptions, 'lifetime' | 'report' | 'managedLab' | 'self' | 'openConsole'> {
  readonly lifetime?: Lifetime;
  /** For a test that reaches the engine's parts without a call. */
  readonly onEngine?: (engine: Engine) => void;
}

export async function createApp({ lifetime = new Lifetime('app'), onEngine, ...options }: AppOptions): Promise<App> {
  const { clock, log } = options;
  const report = (error: unknown): void => log.error('engine.trouble', { error });
  lifetime.add(onDiscardedFault((error, reason) => log.warn('engine.discarded-fault', { error, reason })));
  try {
    const { managedLab, services } = await openExtensions({ paths: options.host.paths, lifetime, report });
    const engine: Engine = await createEngine({
      ...options,
      lifetime,
      report,
      managedLab,
      self: () => app,
      openConsole: (about) => createApp({ clock, log, ...about }),
    });
    onEngine?.(engine);
    const app = serveEngine(engine, await startFeatures({ ...engine, ...services }));
    if (options.host.face !== 'command-line') lifetime.add(collectGarbageWhileIdle(() => isRunning(engine)));
    return app;
  } catch (error) {
    await lifetime.dispose();
    throw error;
  }
}

function isRunning({ runbooks }: Engine): boolean {
  return Object.keys(runbooks.runs.get().state.runs).some(runbooks.isOwn);
}

function serveEngine(
  { fleet, library, runbooks, log, lifetime, contextOf, workers, team }: Engine,
  serviceOf: RpcDispatcherOptions['serviceOf'],
): App {
  let ofWorkers: WorkerManager | undefined;
  const authorise = createAuthorise({
    isReadOnly: fleet.isReadOnly,
    profileName: (profileId) => fleet.profile(profileId).name,
    runbookEffect: (id) => library.loaded()?.find(id)?.effect,
    runOf(runId) {
      const run = runbooks.summaryOf(runId) ?? ofWorkers?.state.get().state.runs[runId];
      return run && { profileId: run.profileId, runbookId: runbookIdOfRun(run) };
    },
  });
  const dispatcher = createRpcDispatcher({
    serviceOf,
    async authorise(name, call, input) {
      // What a runbook may do is decided by the code that will run, never by a cached description.
      if (isRunExecutionCall(name)) await library.load();
      const { runId } = (input ?? {}) as { readonly runId?: string };
      if (runId !== undefined && !runbooks.summaryOf(runId)) ofWorkers = await workers();
      authorise(name, call, input);
    },
    log,
  });
  const serve = (wire: Wire): (() => void) => {
    const end = serveRpcSession(wire, { dispatcher, log });
    const endNow = lifetime.add(end);
    wire.onClose(() => void endNow());
    return end;
  };
  const pipe = createInMemoryWirePair();
  serve(pipe.server);
  const client = createRpcClient(pipe.client);
  return {
    serve,
    call: client.call,
    watch: client.watch,
    get closed() {
      return client.closed;
    },
    isOwnRun: runbooks.isOwn,
    flushHistory: team.flush,
    followPasswordFile: fleet.followPasswordFile,
    contextOf,
    workers,
    runbookInfo: (runbookId) => findRunbookInfo(library, runbookId),
    dispose: () => lifetime.dispose(),
  };
}
