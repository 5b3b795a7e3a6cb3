// Opens the history that consoles share. A command that neither writes nor asks for it touches no store, and loads none of the code for one.

import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import type { BackupStoreConfig } from '../../shared/model/profile.ts';
import { TEAM_TABLES, type ConnectionHistory, type TeamState } from '../../shared/model/team.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { BACKUP_SECRET_NAMES } from '../fleet/profiles/profile-secrets.ts';
import { appError } from '../kit/app-error.ts';
import type { AuditLog } from '../kit/audit/audit-log.ts';
import type { Host } from '../kit/host.ts';
import { createLiveState } from '../kit/live.ts';
import type { ConnectionSync } from './connection-sync.ts';
import { LocalCopy } from './local-copy.ts';
import { followedConsoles, logNames, readSharedLogs, readSignOfLife } from './shared-logs.ts';
import type { LogKind, RunWatcher, SharedRuns, TeamHistory } from './team-history.ts';

export interface TeamHistoryOptions {
  readonly host: Host;
  readonly fleet: Fleet;
  readonly audit: Pick<AuditLog, 'onAppend'>;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  isOfLab(profileId: string): boolean;
  operator(): string;
  report(error: unknown): void;
}

interface ChangedLog {
  readonly kind: LogKind;
  readonly name: string;
}

const TICK_MS = 1000;

export function createTeamHistory(options: TeamHistoryOptions): TeamHistory & SharedRuns {
  const { host, fleet, audit, clock, lifetime, isOfLab, operator, report } = options;
  const path = join(host.paths.data, 'team', 'team.db');
  const state = createLiveState<TeamState>({ connections: {} }, TEAM_TABLES);
  const listeners = new Set<(kind: LogKind, names: readonly string[]) => void>();
  const syncs = new Map<string, Promise<ConnectionSync>>();
  /** A command reads the stores again only for the connections that it has asked about, as while it follows a run. */
  const asked = new Set<string>();
  const [closing, closed] = [new AbortController(), new AbortController()];
  let copy: LocalCopy | undefined;
  let runs: RunWatcher | undefined;
  let [announcedId, hasFailed, isTicking] = [0, false, false];

  function openCopy(): LocalCopy {
    if (copy !== undefined) return copy;
    copy = LocalCopy.open(path);
    announcedId = copy.get<{ id: number | null }>('SELECT max(id) AS id FROM pieces')!.id ?? 0;
    return copy;
  }

  /** A copy that cannot be read must not keep this machine from its own runs. */
  function read<Value>(instead: Value, from: (opened: LocalCopy) => Value): Value {
    try {
      return closed.signal.aborted || (copy === undefined && !existsSync(path)) ? instead : from(openCopy());
    } catch (error) {
      if (!hasFailed) report(error);
      hasFailed = true;
      return instead;
    }
  }

  const rowOf = (profileId: string) => fleet.profiles.get().state.profiles[profileId];

  /** A relative folder lies in this machine's data folder. */
  function storesOf(profileId: string): readonly BackupStoreConfig[] {
    const stores = isOfLab(profileId) ? [] : (rowOf(profileId)?.profile.stores ?? []);
    return stores.filter((store) => store.kind !== 'local' || isAbsolute(store.folder));
  }
  const isShared = (profileId: string): boolean => storesOf(profileId).length > 0;

  const canSignIn = (profileId: string): boolean =>
    fleet.sessionOf(profileId) !== undefined ||
    rowOf(profileId)!.missingSecrets.every((name) => BACKUP_SECRET_NAMES.includes(name));

  function tell(changed: readonly ChangedLog[]): void {
    for (const [kind, logs] of Map.groupBy(changed, (log) => log.kind)) {
      const names = logs.map(({ name }) => name);
      for (const listener of listeners) listener(kind, names);
    }
  }

  function tellOfConsole(consoleId: string): void {
    tell(openCopy().all<ChangedLog>('SELECT DISTINCT kind, name FROM pieces WHERE console = ?', consoleId));
  }

  /** Other processes of this machine fill the copy too. */
  function announce(): void {
    const SQL = 'SELECT kind, name, max(id) AS id FROM pieces WHERE id > ? GROUP BY +kind, +name';
    const news = read([], (opened) => opened.all<ChangedLog & { id: number }>(SQL, announcedId));
    for (const { id } of news) announcedId = Math.max(announcedId, id);
    tell(news);
  }

  function show({ current }: ConnectionSync): void {
    const view = current && read(undefined, () => current.view());
    if (view) state.update(({ connections }) => ({ connections: { ...connections, [view.profileId]: view } }));
    announce();
  }

  function syncOf(profileId: string): Promise<ConnectionSync> {
    if (!syncs.has(profileId)) {
      const made = import('./connection-sync.ts').then(({ ConnectionSync }) => {
        const sync: ConnectionSync = new ConnectionSync({
          copy: openCopy(),
          profileId,
          fleet,
          clock,
          operator,
          dataFolder: host.paths.data,
          closed: closed.signal,
          report: (error) => closed.signal.aborted || report(error),
          stores: () => storesOf(profileId),
          canSignIn: () => canSignIn(profileId),
          runs: () => runs,
          onExchanged: () => show(sync),
          onConsoleChanged: tellOfConsole,
        });
        return sync;
      });
      made.catch(discardAs('reported', () => syncs.delete(profileId)));
      syncs.set(profileId, made);
    }
    if (!isTicking) void keepTicking();
    return syncs.get(profileId)!;
  }

  /** Returns undefined if the copy cannot be opened, so that the caller's own work goes on. */
  async function whenShared<Result>(profileId: string, work: (sync: ConnectionSync) => Promise<Result>) {
    if (!isShared(profileId) || closed.signal.aborted) return undefined;
    return syncOf(profileId)
      .then(work)
      .catch((error: unknown): undefined => {
        if (!hasFailed && !closed.signal.aborted) report(error);
        hasFailed = true;
      });
  }

  async function keepTicking(): Promise<void> {
    isTicking = true;
    const staysOpen = host.face !== 'command-line';
    for (;;) {
      await clock.sleep(TICK_MS, closing.signal).catch(discardAs('wait-ended'));
      if (closing.signal.aborted) return;
      const connected = staysOpen ? Object.keys(fleet.profiles.get().state.profiles).filter(fleet.sessionOf) : [];
      for (const id of new Set([...connected, ...syncs.keys()]))
        await whenShared(id, (sync) => sync.tick(connected.includes(id) || (!staysOpen && asked.has(id))));
      announce();
    }
  }

  async function flush(): Promise<readonly ConnectionHistory[]> {
    const send = async (sync: ConnectionSync): Promise<ConnectionHistory> => {
      const exchange = await sync.exchange();
      await exchange.flush();
      return exchange.view();
    };
    const histories = await Promise.all([...syncs.keys()].map((id) => whenShared(id, send)));
    return histories.filter((history) => history !== undefined);
  }

  const stopListening = audit.onAppend(({ target }) => {
    // A command that only edits a new connection does not wait for servers that this console has never met.
    const isKnown = (): boolean =>
      read(false, (opened) => opened.get('SELECT 1 FROM own WHERE profile = ?', target) !== undefined);
    if (isShared(target) && (fleet.sessionOf(target) || isKnown())) void whenShared(target, async () => undefined);
  });
  if (host.face !== 'command-line') void keepTicking();
  lifetime.add(async () => {
    stopListening();
    closing.abort();
    await flush();
    closed.abort(appError('cancelled', 'kit.call-cancelled'));
    copy?.close();
  });

  return {
    state,
    isShared,
    flush,
    names: (kind) => read<ReadonlyMap<string, number>>(new Map(), (opened) => logNames(opened, kind)),
    logs: (kind, name) =>
      read([], (opened) => readSharedLogs(opened, kind, name)).map((log) => ({
        ...log,
        profileName: rowOf(log.profileId)?.profile.name,
      })),
    onChange(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    async post(kind, profileId, name, line) {
      await whenShared(profileId, async () => {
        const LAST = 'SELECT line FROM posted WHERE profile = ? AND kind = ? AND name = ? ORDER BY rowid DESC LIMIT 1';
        if (openCopy().get<{ line: string }>(LAST, profileId, kind, name)?.line === line) return;
        openCopy().run('INSERT INTO posted VALUES (?, ?, ?, ?, 1)', profileId, kind, name, line);
      });
    },
    async sync(profileId, isPatient = false) {
      if (!isShared(profileId)) return null;
      asked.add(profileId);
      const sync = await syncOf(profileId);
      await sync.sync({ isPatient });
      show(sync);
      return sync.current!.view();
    },
    async verify() {
      const { verifyChains } = await import('./verify-chains.ts');
      const opened = [...syncs].filter(([profileId]) => isShared(profileId));
      const verdicts = await Promise.all(
        opened.map(async ([, sync]) => {
          await (await sync).sync();
          return verifyChains(await (await sync).exchange());
        }),
      );
      return { chains: verdicts.flatMap(({ chains }) => chains), faults: verdicts.flatMap(({ faults }) => faults) };
    },
    async setTrusted(consoleId, isTrusted) {
      if (openCopy().run('UPDATE consoles SET trust = ? WHERE id = ?', Number(isTrusted), consoleId) === 0)
        throw appError('not_found', 'team.no-console', { consoleId });
      tellOfConsole(consoleId);
      for (const sync of syncs.values()) show(await sync);
      await runs?.refresh();
    },
    watchRuns: (watcher) => void (runs = watcher),
    hasOtherConsoles: (profileId) =>
      isShared(profileId) && read(false, (opened) => followedConsoles(opened, profileId).length > 0),
    mayLackNews(profileId) {
      const { consoles = [], behind = [] } = state.get().state.connections[profileId] ?? {};
      return consoles.length > 0 && behind.length > 0;
    },
    signOfLife: (consoleId, runId) => read(undefined, (opened) => readSignOfLife(opened, consoleId, runId)),
    noteGrowth: (profileId, runId) => void whenShared(profileId, async ({ current }) => current?.noteGrowth(runId)),
    sendAhead: (profileId) => whenShared(profileId, (sync) => sync.sendAhead()),
  };
}
