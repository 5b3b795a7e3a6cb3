// What the fleet is made with. Much of it stands on higher floors, and is handed in.

import type { DataDeclaration } from '../../shared/model/apps/inventory.ts';
import type { ScheduledBackup } from '../../shared/backups/stores/freshness.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import type { AlertRule, CapacityForecast } from '../../shared/model/alerting/alert.ts';
import type { Profile } from '../../shared/model/profile.ts';
import type { FailingSchedule } from '../../shared/model/schedule.ts';
import type { Host } from '../kit/host.ts';
import type { ProfileStore } from '../kit/settings/profile-store.ts';
import type { SettingsStore } from '../kit/settings/settings-store.ts';
import type { FleetFactories } from './connections.ts';
import type { LabProfileSource } from './profiles/lab-profile.ts';
import type { RunActivity } from './profiles/profile-rules.ts';
import type { RunTopologyChanges } from './run-work.ts';
import type { SessionOptions } from './session.ts';

export interface FleetOptions extends Pick<SessionOptions, 'recall' | 'alertsOnDataLoss'> {
  readonly profiles: ProfileStore;
  readonly settings: SettingsStore;
  readonly host: Host;
  readonly clock: Clock;
  readonly factories: FleetFactories;
  readonly lifetime: Lifetime;
  readonly lab: LabProfileSource;
  /** True while this console writes a backup of the profile. */
  readonly isBackupRunning: (profileId: string) => boolean;
  /** What runs are doing to its servers now. */
  readonly workOf?: (profileId: string) => RunTopologyChanges;
  readonly useOf: (profileId: string) => RunActivity;
  /** How long production stays open for changes after the last run. */
  readonly lockAfterMs: number;
  /** Hears that it became read-only by itself. */
  readonly onLockedAgain: (profileId: string) => void;
  /** Schedules of the profile that do not do their work. */
  readonly schedulesOf: (profile: Profile) => readonly FailingSchedule[];
  readonly scheduledBackupsOf?: (profile: Profile) => readonly ScheduledBackup[];
  /** People's own alert rules about it. */
  readonly rulesOf?: (profileId: string) => readonly AlertRule[];
  readonly declarationsOf?: (profileId: string) => Promise<readonly DataDeclaration[]>;
  /** What will be full soon. */
  readonly outlookOf?: (profileId: string) => readonly CapacityForecast[];
  /** How long a session goes on reading when nobody looks any more, so that charts have no hole after a look elsewhere. */
  readonly lingerMs: number;
  /** False for a command, which asks for the sizes that it shows. The board then has them only for an alert rule. Default: true. */
  readonly measuresCollections?: boolean | undefined;
  /** Hears of bugs that must not stop the polling. */
  readonly report: (error: unknown) => void;
}
