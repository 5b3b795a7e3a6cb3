// Brings the team's history up to date before a command reads it, and says what it lacks.

import type { ProfileRow } from '../../shared/contract/fleet.ts';
import { AppError, isCancelled } from '../../shared/errors.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import { isRunActive } from '../../shared/model/run.ts';
import type { ConnectionHistory } from '../../shared/model/team.ts';
import { errorWording } from '../kit/app-error.ts';
import { systemClock } from '../kit/system-clock.ts';
import { withTimeout } from '../kit/within-time.ts';
import { connectProfile, findProfile } from './choose-profile.ts';
import { profileSecretsFromEnv, readPasswordFile } from './passwords.ts';
import { awaitStreamState, noteWhatHistoryLacks, type AppSession } from './session.ts';
import { terminalWords } from './words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const BRIEF_MS = 1500;

/** Covers the connection of `--profile`, or else all. It asks for no password, and a store that fails is only named. */
export async function catchUpWithTeam(
  session: AppSession,
  { isPatient = false } = {},
): Promise<readonly ConnectionHistory[]> {
  const { profiles } = await awaitStreamState(session, 'profiles.watch', {});
  const rows = session.options.profile === undefined ? Object.values(profiles) : [await findProfile(session)];
  const shared = rows.filter(({ profile, fromLab }) => !fromLab && profile.stores.length > 0);
  const histories = await Promise.all(
    shared.map((row) => catchUp(session, row, { isOnly: rows.length === 1, isPatient })),
  );
  return histories.filter((history) => history !== null);
}

/** For work that a slow store must not hold up. The exchange goes on beside it. */
export async function catchUpBriefly(session: AppSession, profileId: string): Promise<void> {
  if (session.requireReachable) return; // a worker keeps its own history
  const done = catchUpWithTeam({ ...session, options: { ...session.options, profile: profileId } }).catch(
    discardAs('optional'),
  );
  await withTimeout(done, { clock: systemClock, timeoutMs: BRIEF_MS }).catch(discardAs('wait-ended'));
}

async function catchUp(
  session: AppSession,
  row: ProfileRow,
  { isOnly, isPatient }: { readonly isOnly: boolean; readonly isPatient: boolean },
): Promise<ConnectionHistory | null> {
  const { app, options, printer, signal } = session;
  const profileId = row.profile.id;
  const sync = () => app.call('team.sync', { profileId, isPatient }, { signal });
  // A password file has the passwords of one connection, and must not go to another's servers.
  const passwordFile = isOnly ? options.passwordFile : undefined;
  try {
    const isIdle = row.connection === 'idle';
    const secrets = {
      ...profileSecretsFromEnv(profileId),
      ...(passwordFile && (await readPasswordFile(passwordFile))),
    };
    if (isIdle) await app.call('profiles.unlockStores', { profileId, secrets }, { signal });
    let history = await sync();
    // Only the servers tell whose history it is, and whether another console's run still holds its lease.
    if (history && isIdle && (await needsServers(session, history))) {
      const own = { ...session, options: { profile: profileId, ...(passwordFile && { passwordFile }) } };
      if (await connectProfile(own, { mayPrompt: false }).catch(unlessRefused)) history = await sync();
    }
    if (history) noteWhatHistoryLacks(printer, history);
    return history;
  } catch (error) {
    unlessRefused(error);
    printer.note(t('team.unread', { profileId, reason: errorWording(error as AppError) }));
    return null;
  }
}

async function needsServers(session: AppSession, { needsPasswords, profileId }: ConnectionHistory) {
  const { runs } = await awaitStreamState(session, 'runs.watch', {});
  const isBusy = Object.values(runs).some(
    (run) => run.profileId === profileId && run.console && isRunActive(run.status),
  );
  return isBusy || needsPasswords;
}

function unlessRefused(error: unknown): null {
  if (!(error instanceof AppError) || isCancelled(error)) throw error;
  return null;
}
