// Chooses and connects the profile of a command: the named one, the only one there is, or the running lab's. It never guesses between two.
// A command that only reads gets its snapshot of the fleet here.

import { isCancelled } from '../../shared/errors.ts';
import type { RunbookInfo } from '../../shared/model/run.ts';
import { connectionsOfRun } from '../../shared/model/runs/connections.ts';
import type { ProfileRow } from '../../shared/contract/fleet.ts';
import type { Profile } from '../../shared/model/profile.ts';
import { hasTerminal, readSecrets, profileSecretsFromEnv } from './passwords.ts';
import { awaitStreamState, type AppSession } from './session.ts';
import { appError, errorWording } from '../kit/app-error.ts';
import { fleetReadErrorToAppError, type FleetState } from '../../shared/model/fleet.ts';
import { redisFigure } from '../../shared/model/redis.ts';
import { formatNumber } from '../../shared/text.ts';
import { terminalWords } from './words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { LAG_ALERT_MS } from '../../shared/readings/reading.ts';

export interface ChosenProfile {
  readonly profile: Profile;
  readonly readOnly: boolean;
}

/**
 * Throws `not_found` naming the profiles there are, or why the servers cannot be reached. Without `mayPrompt`, only the passwords of the
 * file and the environment are used.
 */
export async function connectProfile(session: AppSession, { mayPrompt = true } = {}): Promise<ChosenProfile> {
  const { app, options, signal } = session;
  const { profile, missingSecrets, readOnly, fromLab } = await findProfile(session);
  const given = fromLab ? {} : profileSecretsFromEnv(profile.id); // the lab has none
  const secrets = await readSecrets(mayPrompt ? missingSecrets : [], { file: options.passwordFile, given, signal });
  await app.call('profiles.connect', { profileId: profile.id, secrets }, { signal });
  return { profile, readOnly };
}

/** Connects another connection that a run uses. `--password-file` holds the passwords of the run's own, so it is not sent to this one. */
export async function connectOtherProfile(session: AppSession, profileId: string, isStoresOnly = false): Promise<void> {
  const { app, printer, signal } = session;
  session.requireReachable?.(profileId);
  const { profiles } = await awaitStreamState(session, 'profiles.watch', {});
  const row = Object.values(profiles).find(({ profile }) => profile.id === profileId);
  if (row === undefined)
    throw appError('not_found', 'terminal.no-profile', { wanted: profileId, ids: idsOf(Object.values(profiles)) });
  const given = row.fromLab ? {} : profileSecretsFromEnv(profileId);
  const missing = row.missingSecrets.filter(
    (name) => isStoresOnly === (name === 'backupPassphrase' || name === 'backupKey'),
  );
  if (missing.some((name) => given[name] === undefined) && (hasTerminal() || !isStoresOnly))
    printer.note(t('passwordsOf', { name: row.profile.name }));
  const secrets = await readSecrets(missing, { file: undefined, given, signal, otherId: profileId });
  await app.call(isStoresOnly ? 'profiles.unlockStores' : 'profiles.connect', { profileId, secrets }, { signal });
}

/** The plan says what is wrong with a connection of a conditional step, if it needs that step. */
export async function connectProfilesOfRun(
  session: AppSession,
  parameters: Readonly<Record<string, string>>,
  runbook: RunbookInfo | undefined,
  alsoChanged: readonly string[] = [],
): Promise<void> {
  for (const { id, isConditional, isStoresOnly } of connectionsOfRun(parameters, runbook))
    await connectOtherProfile(session, id, isStoresOnly).catch((error: unknown) => {
      if (!isConditional || isCancelled(error)) throw error;
    });
  // The later runbooks of a move take its other connection from the record. Their plans say if they need one that cannot be opened.
  if (!runbook?.id.startsWith('move.') || 'from' in parameters) return;
  const { id } = (await findProfile(session)).profile;
  const move = (await awaitStreamState(session, 'move.watch', {})).moves.find((each) => each.new.profileId === id);
  for (const other of move ? [move.old.profileId] : alsoChanged)
    await connectOtherProfile(session, other).catch((error: unknown) => {
      if (isCancelled(error)) throw error;
    });
}

export async function findProfile(session: AppSession): Promise<ProfileRow> {
  const { profiles } = await awaitStreamState(session, 'profiles.watch', {});
  return chooseProfile(Object.values(profiles), session.options.profile);
}

/** `wanted`: an id or a name; by default that of MARSAD_PROFILE. */
export function chooseProfile(
  rows: readonly ProfileRow[],
  wanted: string | undefined = process.env['MARSAD_PROFILE'] || undefined,
): ProfileRow {
  if (wanted === undefined) {
    const only = rows.length === 1 ? rows[0] : rows.find(({ fromLab }) => fromLab);
    if (only) return only;
    if (rows.length > 0)
      throw appError('not_found', 'terminal.profiles-none-named', { length: rows.length, idsOf: idsOf(rows) });
    throw appError('not_found', 'terminal.no-lab-running-no-profile');
  }
  const found = rows.find(({ profile }) => profile.id === wanted);
  if (found) return found;
  const named = rows.filter(({ profile }) => profile.name === wanted);
  if (named.length > 1) throw appError('not_found', 'terminal.profile-name-twice', { wanted, ids: idsOf(named) });
  if (named[0]) return named[0];
  if (rows.length === 0) throw appError('not_found', 'terminal.no-profile-yet', { wanted });
  throw appError('not_found', 'terminal.no-profile', { wanted, ids: idsOf(rows) });
}

function idsOf(rows: readonly ProfileRow[]): string {
  return rows.map(({ profile }) => profile.id).join(', ');
}

const t = terminalWords(en, ar);

/** True if a reading that was taken in a hurry, with all servers answering, holds what a command shows. */
export type FleetStatePredicate = (state: FleetState) => boolean;

/** Gets the first reading, where somebody is looking at a terminal. */
type OnFirst = (state: FleetState) => void | Promise<void>;

/**
 * One good snapshot of the chosen profile for the commands that only read. Rates need two readings, one poll interval apart. With
 * `isEnough`, the second follows the first at once, and the interval is waited for only where those two leave a doubt.
 */
export async function readFleet(
  session: AppSession,
  isEnough?: FleetStatePredicate,
  onFirst?: OnFirst,
): Promise<FleetState> {
  const { profile } = await connectProfile(session);
  const input = { profileId: profile.id };
  const [state] = await Promise.all([
    readConnectedFleet(session, profile.id, isEnough),
    onFirst && awaitStreamState(session, 'fleet.watch', input, ({ clock }) => clock.tick >= 1).then(onFirst),
  ]);
  return state;
}

export function readConnectedFleet(
  session: AppSession,
  profileId: string,
  isEnough?: FleetStatePredicate,
): Promise<FleetState> {
  const quickStart = isEnough !== undefined;
  const untilMs = performance.now() + MAX_DECISION_MS;
  const isDecided = (state: FleetState): boolean =>
    (!state.redis?.isUndecided && !hasUnjudgedLag(state)) || performance.now() > untilMs;
  const isRead = (state: FleetState): boolean =>
    isComplete(state, quickStart ? 3 : 2) || (quickStart && allAnswer(state) && isEnough(state));
  const input = { profileId, quickStart, awaitsDiagnosis: isEnough === isBoardComplete };
  return awaitStreamState(session, 'fleet.watch', input, (state) => {
    if (isRead(state) && isDecided(state)) return true;
    // The first number that is formatted loads ICU's data, which takes up to 50 ms. The pause between two readings has that time to spare.
    if (state.clock.tick === 1) setImmediate(() => formatNumber(0, 'en'));
    return false;
  });
}

/** A replica that stalled before the first reading shows only the time since then, which must first pass the threshold. */
const hasUnjudgedLag = ({ redisFigures }: FleetState): boolean =>
  Object.values(redisFigures).some((row) => (redisFigure(row, 'leastLagMs') ?? Infinity) <= LAG_ALERT_MS);

/** There are rates, every lag is measured, and no problem rests on the short time between the two readings alone. */
export const areLagsMeasured: FleetStatePredicate = ({ clock, redisFigures, problems }) =>
  clock.tick >= 2 &&
  Object.values(redisFigures).every((row) => redisFigure(row, 'leastLagMs') === null) &&
  Object.values(problems).every((problem) => problem.sinceMs < clock.atMs && problem.kind !== 'mongo.lag');

/** Also, no refusal or eviction can have fallen outside that short time, and the traffic has not. */
export const isBoardComplete: FleetStatePredicate = (state) =>
  areLagsMeasured(state) && !state.redis?.hasFailureCounts && !state.mongo?.hasFailureCounts && !isBetweenBursts(state);

export function isBetweenBursts({ redis, redisNodes, redisFigures }: FleetState): boolean {
  const primaries = Object.values(redisNodes).filter(({ role }) => role === 'primary');
  return redis?.isBusy === true && primaries.every(({ id }) => !redisFigure(redisFigures[id], 'opsPerSecond'));
}

function allAnswer({ clock, trouble, redisNodes, mongoMembers }: FleetState): boolean {
  const isTroubled = trouble.redis !== null || trouble.mongo !== null;
  const servers = [...Object.values(redisNodes), ...Object.values(mongoMembers)];
  return clock.tick >= 1 && !isTroubled && servers.every(({ presence }) => presence === 'live');
}

/** Where Redis has just refused clients, a few more ticks tell an outage from a mistyped password. */
const MAX_DECISION_MS = 7000;

/** So many ticks read, or all areas say why they cannot be read. One that can be read still needs its rates. */
function isComplete(state: FleetState, ticks: number): boolean {
  const { clock, trouble } = state;
  const isTroubled = trouble.redis !== null || trouble.mongo !== null;
  return clock.tick >= (isTroubled && !isAnyRead(state, ['redis', 'mongo']) ? 1 : ticks);
}

function isAnyRead(state: FleetState, areas: readonly ('redis' | 'mongo')[]): boolean {
  return areas.some((area) => state[area] !== null && state.trouble[area] === null);
}

/**
 * For commands that show only some areas. Throws where none of them can be read: an empty answer would say that there is nothing.
 * Where some can, standard error names those that cannot.
 */
export async function readFleetAreas(
  session: AppSession,
  areas: readonly ('redis' | 'mongo')[],
  isEnough?: FleetStatePredicate,
  onFirst?: OnFirst,
): Promise<FleetState> {
  const state = await readFleet(session, isEnough, onFirst);
  const troubles = areas.flatMap((area) => state.trouble[area] ?? []);
  const [first] = troubles;
  if (first !== undefined && !isAnyRead(state, areas)) throw fleetReadErrorToAppError(first);
  for (const trouble of troubles) session.printer.note(t('leftOut', { message: errorWording(trouble) }));
  return state;
}
