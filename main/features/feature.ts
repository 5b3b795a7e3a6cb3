// A feature is a folder with a `feature.ts`, and a line in main/features.ts or in the manifest of its extension. Its commands have
// their lines in main/cli/command-list.ts, or in that manifest.

import type { ScheduledBackup } from '../../shared/backups/stores/freshness.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import type { CapacityForecast } from '../../shared/model/alerting/alert.ts';
import type { Profile } from '../../shared/model/profile.ts';
import type { FailingSchedule } from '../../shared/model/schedule.ts';
import type { RpcClient } from '../../shared/wire/rpc-client.ts';
import type { Language } from '../../shared/text.ts';
import type { AuditLog } from '../kit/audit/audit-log.ts';
import type { BackupKeyRing } from '../backup/catalogue.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { ChartHistoryLoader } from '../fleet/history.ts';
import type { LabProfileSource } from '../fleet/profiles/lab-profile.ts';
import type { AnyContract, Handlers } from '../kit/handlers.ts';
import type { Host } from '../kit/host.ts';
import type { Log } from '../kit/log.ts';
import type { LabService } from '../lab/lab-service.ts';
import type { RunbookFileLibrary } from '../runbooks/files/file-library.ts';
import type { RunbookEngine } from '../runbooks/engine/runbook-engine.ts';
import type { LabControl, RunbookContext, RunbookLibrary, RunbookSource } from '../runbooks/engine/runbook.ts';
import type { DamagedFileRegistry } from '../kit/settings/stored-file.ts';
import type { MaskFiles } from '../kit/settings/mask-files.ts';
import type { SettingsStore } from '../kit/settings/settings-store.ts';
import type { Alerts } from '../fleet/alerts/alerts.ts';
import type { Approvals } from '../runbooks/approvals/approvals.ts';
import type { Notifier } from '../fleet/notifications/notifier.ts';
import type { WorkerManager } from '../runbooks/remote/console/workers.ts';
import type { TeamHistory } from '../team/team-history.ts';
import type { DataDeclarations } from '../inventory/declarations.ts';
import type { KeptValueFormats } from '../servers/redis/values/kept-formats.ts';

export interface Feature<Answered extends AnyContract, Needs> {
  /** Its part of the contract. */
  readonly contract: Answered;
  /** Starts its services and returns what answers its part of the contract. Import what is heavy in here. */
  readonly start: (engine: Needs) => Promise<Handlers<Answered>> | Handlers<Answered>;
}

/** A feature names the services that it needs, and the compiler keeps it from using any other. */
export type Services<Names extends keyof Engine> = Pick<Engine, Names>;

/** All services. They exist before the first feature starts. */
export interface Engine {
  /** Folders, keystore and login name: `host.paths`, `host.secrets`, `host.operator`. */
  readonly host: Host;
  readonly clock: Clock;
  /** Ends with the console, before what is listed here does. */
  readonly lifetime: Lifetime;
  readonly log: Log;
  /** For trouble that nobody waits to hear of: it goes to the log. */
  report(error: unknown): void;
  /** The same for a file of the settings that cannot be read: the user is told, too. */
  reportFile(error: unknown): void;
  /** Who acts, for the audit log: the login name, with the name in the settings beside it. */
  operator(): string;
  language(): Language;
  readonly settings: SettingsStore;
  readonly damagedFiles: DamagedFileRegistry;
  readonly audit: AuditLog;
  readonly approvals: Approvals;
  readonly keyRing: BackupKeyRing;
  readonly masks: MaskFiles;
  readonly declarations: DataDeclarations;
  readonly valueFormats: KeptValueFormats;
  readonly lab: LabService;
  /** When the servers of a managed lab's profile were built. Null for any other profile. */
  labBuiltMs(profileId: string): number | null;
  readonly fleet: Fleet;
  /** Loads the code of all runbooks, too. */
  loadRunbookFiles(): Promise<RunbookFileLibrary>;
  readonly library: RunbookSource;
  readonly runbooks: RunbookEngine;
  /** The history that this console shares with others. */
  readonly team: TeamHistory;
  /** The runs on jump hosts and in Kubernetes. Loaded by the first question. */
  workers(): Promise<WorkerManager>;
  /** What readings may reach of a profile that is connected. Nothing can be changed through it. */
  contextOf(profileId: string, signal: AbortSignal): Promise<RunbookContext>;
  readonly otherConnections: NonNullable<RunbookContext['otherConnections']>;
  readonly scratch: RunbookContext['scratch'];
  readonly notifier: Notifier;
  readonly alerts: Alerts;
  /** The board of a profile warns of schedules that fail; `troublesOf` knows them. */
  watchSchedules(schedules: {
    troublesOf(profile: Profile): readonly FailingSchedule[];
    backupsOf(profile: Profile): readonly ScheduledBackup[];
    isEnabled(scheduleId: string): boolean;
    hasAny(): boolean;
    /** Reads the outcomes anew. */
    failingIdsOf(profileId: string): Promise<readonly string[]>;
  }): void;
  scheduledBackupsOf(profile: Profile): readonly ScheduledBackup[];
  /** Charts of a session begin with what was recorded before it. */
  recallWith(recall: ChartHistoryLoader): void;
  /** The board of a profile warns of what will be full soon. */
  setOutlook(profileId: string, outlook: readonly CapacityForecast[]): void;
  /** This console, asked as a page asks it: for a feature that joins what others know. Not while a feature starts. */
  self(): RpcClient;
  /** Another console, composed like this one. */
  openConsole(options: { readonly host: Host; readonly library: RunbookLibrary }): Promise<DisposableRpcClient>;
}

/** A lab whose machines Marsad controls. main/app.ts hands it to the engine. */
export interface ManagedLab extends LabProfileSource {
  /** Null for a profile that is not this lab's, and while the lab does not run. */
  builtMs(profileId: string): number | null;
  /** Undefined where runbooks must ask a person to start and restart servers. */
  controlOf(profile: Profile): LabControl | undefined;
}

export interface DisposableRpcClient extends RpcClient {
  dispose(): Promise<void>;
}
