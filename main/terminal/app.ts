// The running engine, as a command, the desktop's process and the browser's server see it. main/app.ts makes one.

import type { RunbookInfo } from '../../shared/model/run.ts';
import type { ConnectionHistory } from '../../shared/model/team.ts';
import type { RpcClient } from '../../shared/wire/rpc-client.ts';
import type { Wire } from '../../shared/wire/wire.ts';
import type { RunbookContext } from '../runbooks/engine/runbook.ts';
import type { WorkerManager } from '../runbooks/remote/console/workers.ts';
import type { Host } from '../kit/host.ts';
import type { Log } from '../kit/log.ts';
import type { Fleet } from '../fleet/fleet.ts';

/** `call` and `watch` serve the command line, through the same checks as every wire. */
export interface App extends RpcClient {
  /** Serves one wire until it closes, the returned function is called, or the app is disposed. */
  serve(wire: Wire): () => void;
  /** True while this engine itself executes that run, which would end with it. */
  isOwnRun(runId: string): boolean;
  /** Sends this process's news to the team, and resolves with the histories that it has used. */
  flushHistory(): Promise<readonly ConnectionHistory[]>;
  readonly followPasswordFile: Fleet['followPasswordFile'];
  runbookInfo(runbookId: string): RunbookInfo | undefined;
  /** Read-only access to a connection, for a process that copies one part of another's backup. */
  contextOf(profileId: string, signal: AbortSignal): Promise<RunbookContext>;
  workers(): Promise<WorkerManager>;
  dispose(): Promise<void>;
}

/** A command that shows only one database names it, so that the engine does not connect to the other. */
export type WantedServers = readonly ('redis' | 'mongo')[];
type AppHost = { readonly host: Host; readonly log: Log };
type AppOpener = (session: AppHost, servers?: WantedServers) => Promise<App>;

let opener: AppOpener | undefined;

/** The program hands in the engine before it runs a command, because the engine knows every feature and so cannot be imported here. */
export function provideApp(open: AppOpener): void {
  opener = open;
}

/** Composes the engine. The caller disposes it. */
export function openApp(session: AppHost, servers?: WantedServers): Promise<App> {
  if (opener === undefined) throw new Error('provideApp() was not called');
  return opener(session, servers);
}
