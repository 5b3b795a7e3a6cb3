// What is known of the target and the lab while a rehearsal is prepared.

import type { FleetState } from '../../../shared/model/fleet.ts';
import type { MongoCollection } from '../../../shared/model/mongo.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { Runbook } from '../../runbook/runbook.ts';
import type { Counterpart } from './counterparts.ts';
import type { LabConsole } from './lab-console.ts';
import type { NewServers } from './new-servers.ts';
import type { RehearsalStage } from './stage.ts';

export interface RehearsalPreparation extends NewServers {
  readonly runbook: Runbook;
  readonly parameters: Readonly<Record<string, string>>;
  readonly pairs: readonly Counterpart[];
  readonly lab: Profile;
  readonly console: LabConsole;
  readonly stage: RehearsalStage;
  readonly target: FleetState;
  /** The target's, for a collection's indexes. */
  collections(): Promise<Readonly<Record<string, MongoCollection>>>;
}
