// What the runbooks of a move share. All of them run on the new connection.

import { SYSTEM_LABELS, type MovedSystem, type MoveProgress } from '../../../shared/model/move.ts';
import { textsOf } from '../../../shared/text.ts';
import type { MoveRecord } from '../../between/move/move-files.ts';
import { appError } from '../../kit/app-error.ts';
import type { RunbookContext, StepContext } from '../engine/runbook.ts';
import type en from './en.json';

export const text = textsOf<typeof en>();

export interface MoveData {
  /** The id of the old connection. */
  readonly from: string;
  readonly systems: readonly MovedSystem[];
}

/** The harm check watches the new servers, which a move fills and fences. */
export const MOVE_INTENTS = [
  'refuses-clients',
  'removes-keys',
  'removes-documents',
  'changes-documents',
  'changes-collections',
] as const;

export const labelsOf = (systems: readonly MovedSystem[]): string =>
  systems.map((system) => SYSTEM_LABELS[system]).join(', ');

/** Undefined if the connection takes part in none. Throws if it is the old side of one. */
export async function findMove({ openMoves, profile }: RunbookContext): Promise<MoveRecord | undefined> {
  const move = await (await openMoves?.())?.of(profile.id);
  if (move?.old.profileId === profile.id)
    throw appError('bad_request', 'move.runs-on-new', { name: profile.name, profileId: move.new.profileId });
  return move;
}

export async function requireMove(context: RunbookContext): Promise<MoveRecord> {
  const move = await findMove(context);
  if (move) return move;
  throw appError('not_found', 'move.none', { name: context.profile.name, profileId: context.profile.id });
}

/** Connections that only read. The engine opens every connection with the context of a runbook. */
export async function readOldServers(
  { otherConnections, signal }: RunbookContext,
  from: string,
): Promise<RunbookContext> {
  if (otherConnections === undefined) throw appError('not_found', 'fleet.no-profile', { profileId: from });
  return (await otherConnections.read(from, signal)) as unknown as RunbookContext;
}

export function showProgress(
  context: StepContext,
  totals: MoveRecord['totals'],
): (all: readonly MoveProgress[]) => void {
  return (all) => {
    const slowest = all.find(({ phase }) => phase === 'copying') ?? all.find(({ phase }) => phase === 'verifying');
    if (!slowest) return;
    const { system, phase, done } = slowest;
    context.note(
      text(phase === 'copying' ? 'progress.copying' : 'progress.verifying', { system: SYSTEM_LABELS[system] }),
    );
    context.progress({
      done,
      total: Math.max(done, totals[system]),
      unit: system === 'redis' ? 'keys' : 'documents',
      detail: null,
    });
  };
}
