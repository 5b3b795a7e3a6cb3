// Creates what the features stand on, in the order in which one needs the other. No decision of the product is made here.

import { existsSync } from 'node:fs';
import { reportsDataLossRemotely } from '../shared/model/alerting/recipients.ts';
import type { DataDeclaration } from '../shared/model/apps/inventory.ts';
import { basename, join } from 'node:path';
import type { Clock } from '../shared/clock.ts';
import type { AppError } from '../shared/errors.ts';
import type { Lifetime } from '../shared/lifetime.ts';
import type { RunsState } from '../shared/model/run.ts';
import type { CapacityForecast } from '../shared/model/alerting/alert.ts';
import { READ_ONLY_RELOCK_MS } from '../shared/model/profile.ts';
import { needsApproval, profileThatApproves } from '../shared/weakened-rules.ts';
import { formatCountWithNoun, type Language } from '../shared/text.ts';
import { openNotificationOutbox } from './fleet/notifications/outbox.ts';
import { createAuditLog } from './kit/audit/audit-log.ts';
import { auditHeadsFromJournals } from './kit/audit/run-witnesses.ts';
import { createBackupCatalogue, createBackupKeyRing, storeIdentitiesFolder } from './backup/catalogue.ts';
import { createAlertRules } from './fleet/alerts/alert-rules.ts';
import { createAlerts } from './fleet/alerts/alerts.ts';
import { createAlertEpisodeStore } from './fleet/alerts/open-episodes.ts';
import type { Engine, ManagedLab } from './features/feature.ts';
import { openNotificationDeliveryLog } from './fleet/notifications/deliveries.ts';
import { createUrlCredentialStore } from './fleet/notifications/url-logins.ts';
import { createNotificationSecrets, createNotificationStore } from './fleet/notifications/notification-store.ts';
import { createNotifier } from './fleet/notifications/notifier.ts';
import { scannedSlots } from './fleet/scanned-slots.ts';
import type { FleetOptions } from './fleet/fleet-options.ts';
import { driverLoaders, type DriverChoice } from './fleet/connections.ts';
import { createFleet } from './fleet/fleet.ts';
import type { ChartHistoryLoader } from './fleet/history.ts';
import { mergeLabProfileSources } from './fleet/profiles/lab-profile.ts';
import { runActivityOf } from './fleet/profiles/profile-rules.ts';
import { DataImportFileStore } from './kit/files/import-files.ts';
import { createPasswordFiles } from './kit/files/password-files.ts';
import { createRunEvents, isBackupBeingWritten } from './fleet/run-events.ts';
import { operatorName, type Host } from './kit/host.ts';
import type { Log } from './kit/log.ts';
import { toClientSafeError } from './kit/handlers.ts';
import { createLabService } from './lab/lab-service.ts';
import type { OpenLeasedRun } from './runbooks/lease/lease.ts';
import { readOnlySessionError } from './servers/connect/server-error.ts';
import { createRunbookEngine, type RunbookEngine } from './runbooks/engine/runbook-engine.ts';
import type { RunbookEngineOptions } from './runbooks/engine/engine-options.ts';
import { createCrossConnectionAccess } from './runbooks/engine/other-connections.ts';
import { findRunbookInfo, type RunbookLibrary, type RunbookContext } from './runbooks/engine/runbook.ts';
import { openLazyRunbookLibrary } from './runbooks/files/lazy-library.ts';
import { createScratchTargets } from './lab/scratch/scratch-targets.ts';
import { createDamagedFileRegistry } from './kit/settings/stored-file.ts';
import { MaskFiles } from './kit/settings/mask-files.ts';
import { createProfileStore } from './kit/settings/profile-store.ts';
import { createSettingsStore } from './kit/settings/settings-store.ts';
import { topologyChangesByRuns } from './fleet/run-work.ts';
import { loadBuiltInRunbooks } from './extensions.ts';
import { lazyService } from './kit/settings/lazy-service.ts';
import { secretsFromEnvironment } from './terminal/passwords.ts';
import { createTeamHistory } from './team/create-team-history.ts';
import { exclusionOfPolicy } from '../shared/backups/stores/exclusion.ts';

export interface EngineOptions extends DriverChoice, Pick<FleetOptions, 'measuresCollections'> {
  readonly host: Host;
  readonly clock: Clock;
  readonly log: Log;
  readonly lifetime: Lifetime;
  /** Around every journal entry of every run: where the proof of crashes does its harm. */
  readonly onJournal?: RunbookEngineOptions['onJournal'];
  /** Instead of the console's own runbooks: what a rehearsal's console runs. */
  readonly library?: RunbookLibrary;
  /** Changes what runbooks see: for a test that stops their clock, or reads a small collection in ranges. */
  readonly runbookContext?: Partial<Pick<RunbookContext, 'clock' | 'rangeBytes'>>;
  readonly managedLab: ManagedLab;
  readonly report: Engine['report'];
  readonly self: Engine['self'];
  readonly openConsole: Engine['openConsole'];
}

export async function createEngine(options: EngineOptions): Promise<Engine> {
  const { host, clock, log, lifetime, report, managedLab, onJournal, openConsole } = options;
  const { paths, secrets } = host;
  // A command that only reads leaves no line.
  if (host.face !== 'command-line') log.info('console.started', { face: host.face });
  const damagedFiles = createDamagedFileRegistry();
  const reportFile = (error: unknown): void => {
    report(error);
    damagedFiles.add(error);
  };
  const inSettings = { folder: paths.settings, lifetime, report: reportFile };
  const settings = await createSettingsStore(inSettings);
  const profiles = await createProfileStore(inSettings);
  const operator = (): string => operatorName(host.operator, settings.get().operator);
  const language = (): Language => settings.get().language;
  const audit = createAuditLog({
    folder: join(paths.data, 'audit'),
    anchorFolder: paths.anchor ?? paths.settings,
    cacheFolder: host.face === 'command-line' ? paths.cache : undefined,
    witnesses: () => auditHeadsFromJournals(paths.data),
    secrets,
    clock,
    report,
  });
  const approvals = lazyService(async () => {
    const { createApprovals } = await import('./runbooks/approvals/approvals.ts');
    const posted = (await import('./features/approvals/own-lines.ts')).openOwnApprovalLines(paths.data, team);
    const own = { settingsFolder: paths.settings, dataFolder: paths.data, login: host.operator };
    return createApprovals({ ...own, secrets, clock, onEnd: (...ended) => posted.end(...ended).catch(report) });
  });
  const keyRing = createBackupKeyRing({ settingsFolder: paths.settings, secrets, clock, report: reportFile });
  const masks = new MaskFiles(host);
  const alertRules = await createAlertRules(inSettings);
  const outlooks = new Map<string, readonly CapacityForecast[]>();
  const lab = await createLabService({ paths, clock, lifetime, report, profiles });
  const labs = mergeLabProfileSources(lab, managedLab);

  const isOfLab = (profileId: string): boolean => labs.profiles().some(({ id }) => id === profileId);
  const declarations = lazyService(async () =>
    (await import('./inventory/declarations.ts')).createDataDeclarations(inSettings),
  );
  const valueFormats = lazyService(async () =>
    (await import('./servers/redis/values/kept-formats.ts')).createKeptValueFormats(inSettings),
  );
  const declarationsOf = async (profileId: string): Promise<readonly DataDeclaration[]> => {
    const own = await declarations.of(profileId);
    if (lab.profiles()[0]?.id !== profileId) return own;
    return (await import('./lab/sample/sample-caches.ts')).withSampleCaches(own);
  };
  const dataSettingsOf = (profileId: string) => ({
    readDeclarations: () => declarationsOf(profileId),
    readValueFormats: () => valueFormats.of(profileId),
  });
  const watches = lazyService(async () =>
    (await import('./inventory/usage/watch-store.ts')).createUsageWatches({ ...inSettings, folder: paths.data }),
  );
  let started: RunbookEngine | undefined; // the runs come after the fleet they act on
  const runs = (): RunsState => started?.runs.get().state ?? { runs: {} };
  let recall: ChartHistoryLoader = () => []; // so does the recorder
  let schedules: Parameters<Engine['watchSchedules']>[0] | undefined; // so do the schedules
  const scheduledBackupsOf: Engine['scheduledBackupsOf'] = (profile) => schedules?.backupsOf(profile) ?? [];
  let prometheusOf: () => string | null = () => null; // and where the company's Prometheus is
  let alertsOnDataLoss = (): boolean => false;
  const fleet = await createFleet({
    profiles,
    settings,
    host,
    clock,
    lab: labs,
    report: reportFile,
    factories: {
      dataFolder: paths.data,
      ...driverLoaders({ ...options, prometheus: () => prometheusOf() }),
      createBackupCatalogue: (about) =>
        createBackupCatalogue({
          ...about,
          keyRing,
          policyExclusion: () => exclusionOfPolicy(scheduledBackupsOf(about.profile)),
          identitiesFolder: isOfLab(about.profile.id) ? undefined : storeIdentitiesFolder(paths.data, about.profile.id),
          dataFolder: paths.data,
          cacheFolder: paths.cache,
        }),
    },
    lifetime: lifetime.child('fleet'), // sessions that open later end after the runs that use them all the same
    isBackupRunning: (profileId) => isBackupBeingWritten(runs(), profileId),
    workOf: (profileId) => ({
      ...topologyChangesByRuns(runs(), (runId) => started!.run(runId).get().state, profileId, clock.now()),
      halfDone: started?.halfDone(profileId) ?? [],
    }),
    useOf: (profileId) => runActivityOf(Object.values(runs().runs), profileId),
    lockAfterMs: READ_ONLY_RELOCK_MS,
    onLockedAgain(profileId) {
      const about = { who: operator(), action: 'profile.lock', target: profileId, subject: 'unused', approvedBy: null };
      const why = `no run for ${formatCountWithNoun(READ_ONLY_RELOCK_MS / 60_000, 'minutes')}`;
      const change = { before: { readOnly: false }, after: { readOnly: true } };
      audit.append({ ...about, why, runId: null, planHash: null, ...change, result: 'done' }).catch(report);
    },
    schedulesOf: (profile) => schedules?.troublesOf(profile) ?? [],
    scheduledBackupsOf,
    alertsOnDataLoss: () => alertsOnDataLoss(),
    rulesOf: alertRules.of,
    declarationsOf,
    outlookOf: (profileId) => outlooks.get(profileId) ?? [],
    recall: (...asked) => recall(...asked),
    lingerMs: 300_000, // the shortest chart
    measuresCollections: options.measuresCollections,
  });

  const openMoves = async () => (await import('./between/move/move-files.ts')).createMoveFiles(paths.data, reportFile);
  const ownLibrary = await openLazyRunbookLibrary({
    settingsFolder: paths.settings,
    lifetime,
    loadCode: loadBuiltInRunbooks,
    report,
  });
  const library = options.library ?? ownLibrary;
  const scratch = createScratchTargets({ cacheFolder: paths.cache, clock });
  void scratch.sweep().catch(report);
  // Most machines have no such folder, and need not load the library.
  if (existsSync(join(paths.data, 'undo')))
    import('./backup/undo.ts').then((undo) => undo.removeExpiredPrivateRunLogs(paths.data, clock.now())).catch(report);
  const contextOf = async (profileId: string, signal: AbortSignal): Promise<RunbookContext> => {
    const { get: runbook } = await library.load();
    const session = await fleet.currentSession(profileId);
    const { profile, redis, mongo, backups, podOperatorOf } = session;
    return {
      profile,
      redis,
      mongo,
      backups,
      podOperatorOf,
      scratch,
      clock: redis?.clock ?? clock,
      signal,
      otherConnections,
      passwords: createPasswordFiles(join(paths.data, 'passwords', profileId)),
      imports: new DataImportFileStore(host),
      masks,
      openMoves,
      continuousBackup: {
        isOn: async (id) => (await options.self().call('continuous.status', { profileId: id })).enabled,
        turnOn: (id) => options.self().call('continuous.set', { profileId: id, enabled: true }),
      },
      cloudflareToken: () => fleet.cloudflareToken(profileId),
      operator: operator(),
      async unattendedSecrets() {
        const { passwordFileIn, readPasswordFileVariables } = await import('./backup/password-file.ts');
        const path = passwordFileIn(paths.settings);
        const { redisPassword } = secretsFromEnvironment({ ...(await readPasswordFileVariables(path)) })(profileId);
        return { path, redisPassword };
      },
      proofDays: settings.get().proofDays,
      recollection: session.recollection,
      alertRules: () => alertRules.of(profileId),
      ...dataSettingsOf(profileId),
      lastWatch: () => watches.last(profileId, clock.now()),
      saveWatch: (watch) => watches.save(profileId, watch),
      partRunner: async () =>
        (await import('./runbooks/remote/kubernetes/parts-file.ts')).openPartRunner(paths.settings),
      slotSizes: scannedSlots.get(session)?.sizes,
      assertMayChange() {
        throw readOnlySessionError(); // a run has a context of its own
      },
      runbook,
      machines:
        profile.restarts &&
        (await import('./servers/machines/create-machine-control.ts')).createMachineControl({
          profile,
          sshPassword: () => fleet.sshPassword(profileId),
          dataFolder: paths.data,
        }),
      lab: managedLab.controlOf(profile),
      // The run may have changed the connection's addresses.
      readBoard: async () => (await fleet.currentSession(profileId)).reading(),
      scorecardPoint: async (id) =>
        (await options.self().call('scorecard.judge', { profileId, points: [id] }, { signal }))[0],
      async followServers(change) {
        const lab = managedLab.controlOf(profile);
        await (lab ? lab.follow() : fleet.renewals.store(profileId, change));
        fleet.renewals.postpones(profileId); // also where the addresses stay: the servers behind them are of another kind
      },
      ...options.runbookContext,
    };
  };
  const openRun: OpenLeasedRun<RunbookContext> = async (request) => {
    const { createOpenLeasedRun } = await import('./runbooks/lease/open-run.ts');
    const open = createOpenLeasedRun({
      contextOf,
      isReadOnly: (profileId) => fleet.session(profileId).isReadOnly(),
      keepSession: fleet.renewals.keep,
    });
    return open(request);
  };
  const otherConnections = createCrossConnectionAccess({ fleet, dataSettingsOf, contextOf, openRun });
  const team = createTeamHistory({ host, fleet, audit, clock, lifetime, isOfLab, operator, report });
  const runbooks = await createRunbookEngine({
    team,
    dataFolder: paths.data,
    cacheFolder: paths.cache,
    isWatchedFromAfar: host.isWorker === true,
    clock,
    lifetime,
    library,
    contextOf,
    audit,
    operator,
    needsApproval,
    report,
    openRun,
    approve: (plan, approval, { runbookId }) =>
      approvals.approve(
        { plan, profile: profileThatApproves(plan, fleet.profile), texts: library.info(runbookId).texts },
        approval,
      ),
    verifyPastApproval: async (...asked) =>
      (await import('./runbooks/approvals/verify-approval.ts')).verifyPastApproval(...asked),
    pdfOf: async (...asked) => (await import('./kit/documents/pdf-of-markdown.ts')).pdfOfMarkdown(...asked),
    onRunEvent: createRunEvents({
      log,
      sessionOf: fleet.sessionOf,
      areaOf: (runbookId) => findRunbookInfo(library, runbookId)?.area ?? 'operations',
    }),
    ...(onJournal && { onJournal }),
  });
  started = runbooks;
  const notifier = await createNotifier({
    store: createNotificationStore(inSettings, createUrlCredentialStore(secrets)),
    secrets: createNotificationSecrets(secrets),
    outbox: openNotificationOutbox(paths.data, reportFile),
    deliveries: openNotificationDeliveryLog(paths.data, reportFile),
    host,
    clock,
    lifetime,
    language,
    toError: (thrown): AppError => toClientSafeError(thrown, 'notification', log),
    onFailure: (channel, error) => log.warn('notify.failed', { channel, error: error.toData() }),
  });

  alertsOnDataLoss = () => reportsDataLossRemotely(notifier.state.get().state.settings);
  prometheusOf = () => notifier.state.get().state.settings.monitoring.prometheus;
  const alerts = createAlerts({
    host,
    clock,
    lifetime,
    log,
    report,
    operator,
    notifier,
    runbooks,
    library,
    rules: alertRules,
    episodes: createAlertEpisodeStore({ ...inSettings, clock, log, isOfLab }),
    failingScheduleIds: async (profileId) => (await schedules?.failingIdsOf(profileId)) ?? [],
    // A console lists a damaged file until it restarts. One that has been corrected no longer reads as empty.
    damagedSettings: () =>
      Object.values(damagedFiles.state.get().state.files).find(
        ({ keptAs }) =>
          (basename(keptAs) === 'profiles.json' && Object.keys(profiles.state.get().state.profiles).length === 0) ||
          (basename(keptAs) === 'schedules.json' && !schedules?.hasAny()),
      ),
    isScheduleEnabled: (id) => schedules?.isEnabled(id) ?? false,
  });

  let workers: ReturnType<Engine['workers']> | undefined;
  const forWorkers = { fleet, audit, masks, operator, report: reportFile };
  const loadWorkers: Engine['workers'] = async () =>
    (await import('./runbooks/remote/console/workers.ts')).createWorkers({ ...options, ...forWorkers });

  return {
    host,
    clock,
    lifetime,
    log,
    report,
    reportFile,
    operator,
    language,
    alerts,
    settings,
    damagedFiles,
    audit,
    approvals,
    otherConnections,
    keyRing,
    masks,
    declarations,
    valueFormats,
    lab,
    fleet,
    library,
    runbooks,
    team,
    workers: () => (workers ??= loadWorkers()),
    notifier,
    loadRunbookFiles: ownLibrary.loadFiles,
    labBuiltMs: managedLab.builtMs,
    scratch,
    contextOf,
    watchSchedules: (given) => (schedules = given),
    scheduledBackupsOf,
    recallWith: (given) => (recall = given),
    setOutlook: (profileId, outlook) => void outlooks.set(profileId, outlook),
    self: options.self,
    openConsole,
  };
}
