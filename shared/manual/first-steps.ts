// From the first connection to the first proven backup. A step is done by what was read, never because somebody ticked it.

import { hasCompleteMongoData, sortBackupsNewestFirst, type BackupsState } from '../model/backup.ts';
import type { FleetState } from '../model/fleet.ts';
import { restorability, restorableFacts } from '../backups/restorable.ts';
import type { SchedulesState } from '../model/schedule.ts';
import { countsFor } from '../backups/stores/own-sets.ts';

export const ONBOARDING_STEPS = ['connect', 'store', 'backup', 'drill', 'schedule'] as const;
export type OnboardingStepName = (typeof ONBOARDING_STEPS)[number];

export interface OnboardingStep {
  readonly name: OnboardingStepName;
  /** `failed`: it was set up or tried, and does not work. `unknown`: what would tell is not read. */
  readonly state: 'done' | 'open' | 'failed' | 'unknown';
  /** What was read: the kinds of servers, a store's place, a backup's id, a schedule's name. */
  readonly subject?: string;
}

/** `undefined`: not read yet. */
export interface OnboardingReadings {
  readonly profileId: string;
  readonly hasStore: boolean;
  readonly fleet: Pick<FleetState, 'redis' | 'mongo' | 'trouble'> | undefined;
  readonly backups: BackupsState | undefined;
  readonly schedules: SchedulesState | undefined;
}

type Found = Omit<OnboardingStep, 'name'>;
const OPEN: Found = { state: 'open' };
const UNKNOWN: Found = { state: 'unknown' };
const KINDS = { redis: 'Redis', mongo: 'MongoDB' } as const;

/** `null`: there is no connection yet. */
export function evaluateOnboardingSteps(readings: OnboardingReadings | null): readonly OnboardingStep[] {
  if (readings === null) return ONBOARDING_STEPS.map((name) => ({ name, ...OPEN }));
  const found = { connect: connected(readings), ...backedUp(readings), schedule: scheduled(readings) };
  return ONBOARDING_STEPS.map((name) => ({ name, ...found[name] }));
}

function connected({ fleet }: OnboardingReadings): Found {
  if (fleet === undefined) return UNKNOWN;
  const kinds = (having: Record<keyof typeof KINDS, unknown>): string =>
    (['redis', 'mongo'] as const).flatMap((kind) => (having[kind] === null ? [] : KINDS[kind])).join(', ');
  if (kinds(fleet.trouble) !== '') return { state: 'failed', subject: kinds(fleet.trouble) };
  return kinds(fleet) === '' ? UNKNOWN : { state: 'done', subject: kinds(fleet) };
}

function backedUp({ profileId, hasStore, backups }: OnboardingReadings): Record<'store' | 'backup' | 'drill', Found> {
  if (!hasStore) return { store: OPEN, backup: OPEN, drill: OPEN };
  const stores = Object.values(backups?.stores ?? {});
  if (backups === undefined || stores[0] === undefined) return { store: UNKNOWN, backup: UNKNOWN, drill: UNKNOWN };
  const readable = stores.find(({ trouble }) => trouble === null);
  // A store that cannot be read may hold what the others lack.
  const lacking = stores.some(({ trouble }) => trouble !== null) ? UNKNOWN : OPEN;
  const sets = sortBackupsNewestFirst(Object.values(backups.sets)).filter(
    (set) => countsFor(set, profileId) && hasCompleteMongoData(set),
  );
  // A proof that has grown old was made all the same: the board tells of its age.
  const judged = (state: string) => sets.find((set) => restorability(restorableFacts(set), 0, Infinity) === state);
  const either = (good: { readonly id: string } | undefined, bad: { readonly id: string } | undefined): Found => {
    if (good !== undefined) return { state: 'done', subject: good.id };
    return bad === undefined ? lacking : { state: 'failed', subject: bad.id };
  };
  return {
    store: { state: readable ? 'done' : 'failed', subject: (readable ?? stores[0]).place },
    backup: either(
      sets.find(({ verified }) => verified?.ok !== false),
      sets[0],
    ),
    drill: either(
      judged('proven'),
      // A newer backup has a drill of its own to come.
      sets[0]?.drill?.ok === false ? sets[0] : undefined,
    ),
  };
}

function scheduled({ profileId, schedules }: OnboardingReadings): Found {
  if (schedules === undefined) return UNKNOWN;
  const rows = Object.values(schedules.schedules).filter(
    ({ schedule }) => schedule.profileId === profileId && schedule.runbookId === 'backup.take' && schedule.enabled,
  );
  const working = rows.find(({ last }) => last?.result !== 'failed' && last?.result !== 'blocked');
  const row = working ?? rows[0];
  return row === undefined ? OPEN : { state: working ? 'done' : 'failed', subject: row.schedule.name };
}
