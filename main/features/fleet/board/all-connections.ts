// `marsad fleet --all`: one row for each connection. It asks for no password: a connection that lacks one is unknown, and says so.

import { setTimeout as delay } from 'node:timers/promises';
import type { ProfileRow } from '../../../../shared/contract/fleet.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { wordingToText } from '../../../../shared/text.ts';
import { translateEngineText } from '../../../../shared/texts/say-server.ts';
import { CONNECTION_COLUMNS, connectionRow, type ConnectionRow } from '../../../../shared/views/connections.ts';
import { viewText, type NamedColumn } from '../../../../shared/views/view.ts';
import { errorWording } from '../../../kit/app-error.ts';
import { isBoardComplete, readConnectedFleet } from '../../../terminal/choose-profile.ts';
import { createTerminalRenderer } from '../../../terminal/draw.ts';
import { EXIT, type ExitCode } from '../../../terminal/exit-codes.ts';
import { profileSecretsFromEnv } from '../../../terminal/passwords.ts';
import { requireReadableSettings, awaitStreamState, type AppSession } from '../../../terminal/session.ts';
import { spokenLanguage, terminalWords } from '../../../terminal/words.ts';
import { awaitNextFleetState, formatLastReadTime, repeatUntilInterrupted, untilDiagnosed } from './watch.ts';
import ar from '../ar.json' with { type: 'json' };
import en from '../en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const MIN_FRAME_MS = 250;

interface Reading {
  readonly row: ProfileRow;
  readonly fleet: FleetState | null;
  /** Why there is no fleet. */
  readonly error: AppError | null;
}

type Row = ConnectionRow & Pick<Reading, 'error'>;

const { name, health, lag, rpo } = CONNECTION_COLUMNS;
const COLUMNS: readonly NamedColumn<Row>[] = [
  name,
  health,
  lag,
  rpo,
  {
    id: 'worst',
    title: 'connections.worst',
    value({ worst, problems, error }) {
      if (error !== null) return wordingToText(errorWording(error));
      return worst && [worst.title, ...(problems > 1 ? [viewText('connections.more', { more: problems - 1 })] : [])];
    },
  },
];

export function isCriticalOrUnread({ problems, trouble }: FleetState): boolean {
  return trouble.mongo !== null || Object.values(problems).some((problem) => problem.health === 'critical');
}

export async function showAllConnections(session: AppSession, keepsWatching: boolean): Promise<ExitCode> {
  await requireReadableSettings(session, 'profiles.json');
  const { profiles } = await awaitStreamState(session, 'profiles.watch', {});
  const rows = Object.values(profiles).toSorted((a, b) => a.profile.name.localeCompare(b.profile.name));
  let readings = await Promise.all(rows.map((row) => read(row, () => firstReading(session, row))));
  session.signal.throwIfAborted();
  if (!keepsWatching || readings.every(({ fleet }) => fleet === null)) {
    session.printer.result(jsonOf(readings), () => linesOf(readings));
    return readings.some(({ fleet }) => fleet === null || isCriticalOrUnread(fleet)) ? EXIT.critical : EXIT.done;
  }
  return repeatUntilInterrupted(session, async () => {
    session.printer.frame(jsonOf(readings), () => [formatLastReadTime(Date.now()), ...linesOf(readings)]);
    const next = readings.map(({ row, fleet }) =>
      read(row, () => (fleet ? awaitNextFleetState(session, fleet) : firstReading(session, row))),
    );
    // Connections that fail at once must not make it spin.
    [readings] = await Promise.all([Promise.all(next), delay(MIN_FRAME_MS, undefined, { signal: session.signal })]);
  });
}

async function read(row: ProfileRow, reading: () => Promise<FleetState>): Promise<Reading> {
  try {
    return { row, fleet: await reading(), error: null };
  } catch (error) {
    if (error instanceof AppError) return { row, fleet: null, error };
    throw error;
  }
}

async function firstReading(session: AppSession, { profile, fromLab }: ProfileRow): Promise<FleetState> {
  const secrets = fromLab ? {} : profileSecretsFromEnv(profile.id);
  await session.app.call('profiles.connect', { profileId: profile.id, secrets }, { signal: session.signal });
  return untilDiagnosed(session, await readConnectedFleet(session, profile.id, isBoardComplete));
}

const rowsOf = (readings: readonly Reading[]): Row[] =>
  readings.map(({ row, fleet, error }) => ({ ...connectionRow(row.profile, fleet), error }));

function linesOf(readings: readonly Reading[]): readonly string[] {
  return readings.length === 0
    ? [t('connections.none')]
    : createTerminalRenderer(spokenLanguage()).table(COLUMNS, rowsOf(readings));
}

function jsonOf(readings: readonly Reading[]) {
  const connections = rowsOf(readings).map(({ worst, error, isBehind: _tone, ...row }) => ({
    ...row,
    worstProblem: worst && { id: worst.id, health: worst.health, title: translateEngineText(worst.title) },
    error: error && { code: error.code, message: error.message },
  }));
  return { connections };
}
