// `marsad move status` and `marsad move follow`.

import type { Command } from 'commander';
import { discardAs } from '../../../shared/errors/discard.ts';
import { applicationLabel } from '../../../shared/model/apps/inventory.ts';
import {
  needsResync,
  otherMoveSide,
  SYSTEM_LABELS,
  type MoveApplications,
  type MoveStatus,
} from '../../../shared/model/move.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import { appError, localiseError } from '../../kit/app-error.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { connectOtherProfile, connectProfile, findProfile } from '../../terminal/choose-profile.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { escapeForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { awaitStreamState, type AppSession } from '../../terminal/session.ts';
import { addView } from '../../terminal/view-command.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { addWorkerLocationOptions, runLocallyOrOnWorker, type WorkerLocationOptions } from '../workers/where.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const LOOK_EVERY_MS = 1000;

type StatusView = MoveStatus & Pick<WorkerLocationOptions, 'on'> & { readonly applications: MoveApplications | null };

export function registerMove(program: Command): void {
  const move = program.command('move').description(t('help.move'));
  const [connection, error] = [jsonOutputFields('profileId', 'name'), jsonOutputFields('code', 'message')];
  const applications = [jsonOutputFields('system', 'name', 'driver', 'user', 'hosts', 'connections')] as const;
  addView<StatusView, WorkerLocationOptions>(move, {
    name: 'status',
    description: t('help.status'),
    elsewhere: { addOptions: addWorkerLocationOptions, run: runLocallyOrOnWorker },
    json: {
      id: '',
      old: connection,
      new: connection,
      active: 'old, new',
      phase: 'preparing, copying, verifying, following, switching',
      ...jsonOutputFields('startedMs', 'isFollowed', 'isReady', 'pauseMs'),
      lastSwitch: jsonOutputFields('atMs', 'pauseMs'),
      systems: [
        {
          ...jsonOutputFields('system', 'phase', 'done', 'total', 'waiting', 'lagMs', 'pauseMs', 'obstacles'),
          crossSlot: jsonOutputFields('count', 'example'),
          error,
        },
      ],
      error,
      next: 'start, follow, wait, repair, switch, finish',
      applications: { old: applications, new: applications },
    },
    async read(session, { on }): Promise<StatusView> {
      const status = { ...(await requireStatus(session)), ...(on && { on }) };
      if (status.lastSwitch === null) return { ...status, applications: null };
      await connectSides(session, status).catch(discardAs('unknown'));
      const found = await session.app.call(
        'move.applications',
        { profileId: status.new.profileId },
        { signal: session.signal },
      );
      return { ...status, applications: found };
    },
    lines: (status) => [...statusLines(status), ...applicationLines(status), nextLine(status, status.on)],
    exitCode: ({ isReady, next }) => (isReady ? EXIT.done : next === 'repair' ? EXIT.critical : EXIT.blocked),
  });
  addWorkerLocationOptions(move.command('follow'))
    .description(t('help.follow'))
    .action((_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<WorkerLocationOptions>();
      return runLocallyOrOnWorker(options, (session) => follow(session, options.on));
    });
}

async function findStatus(session: AppSession, profileId: string): Promise<MoveStatus | undefined> {
  const { moves } = await awaitStreamState(session, 'move.watch', {});
  return moves.find((move) => move.old.profileId === profileId || move.new.profileId === profileId);
}

async function requireStatus(session: AppSession): Promise<MoveStatus> {
  const { id: profileId, name } = (await findProfile(session)).profile;
  const status = await findStatus(session, profileId);
  if (status) return status;
  throw appError('not_found', 'move.none', { name, profileId });
}

async function connectSides(session: AppSession, status: MoveStatus): Promise<void> {
  const { id } = (await connectProfile(session)).profile;
  await connectOtherProfile(session, status[id === status.new.profileId ? 'old' : 'new'].profileId);
}

/** Prints the status whenever more than its figures has changed, until the move is finished or the command is ended. */
async function follow(session: AppSession, on: StatusView['on']): Promise<void> {
  const { app, printer, signal } = session;
  let status: MoveStatus | undefined = await requireStatus(session);
  const { profileId } = status.new;
  await connectSides(session, status);
  await app.call('move.follow', { onProfile: profileId }, { signal });
  if (on) printer.note(t('workerFollows'));
  for (let said = ''; status && !signal.aborted;) {
    const { active, next, error, systems } = status;
    const now = JSON.stringify([
      active,
      next,
      error?.message,
      systems.map((each) => [each.phase, each.error?.message, each.obstacles]),
    ]);
    if (now !== said && next !== 'follow') {
      if (printer.isJson) printer.line(status);
      else for (const line of [...statusLines(status), nextLine(status, on), '']) printer.note(line);
    }
    said = now;
    await monotonicClock.sleep(LOOK_EVERY_MS, signal).catch(discardAs('wait-ended'));
    if (!signal.aborted) status = await findStatus(session, profileId);
  }
  if (!status) printer.note(t('finished'));
}

function statusLines(status: MoveStatus): readonly string[] {
  const [language, { active, phase, isFollowed, pauseMs }] = [spokenLanguage(), status];
  const names = {
    active: escapeForTerminal(status[active].name),
    other: escapeForTerminal(status[otherMoveSide(active)].name),
  };
  const verdict = status.isReady
    ? `ready.${active}`
    : phase === 'switching' || phase === 'preparing'
      ? phase
      : status.next === 'follow'
        ? 'unfollowed'
        : 'notReady';
  const errorLines = (error: MoveStatus['error']): readonly string[] => {
    const { message, hint } = error ? localiseError(error, language) : { message: '', hint: '' };
    return [message, hint].flatMap((line) => (line ? `    ${escapeMessageForTerminal(line)}` : []));
  };
  const ofSystems = status.systems.flatMap(
    ({ system, phase: own, done, total, waiting, lagMs, obstacles, crossSlot, error }) => [
      `  ${SYSTEM_LABELS[system].padEnd(8)}${t(own === 'following' ? (lagMs === null || !isFollowed ? 'system.stopped' : 'system.following') : `system.${own}`, { done, total: Math.max(done, total), waiting, lagMs: lagMs ?? 0 })}`,
      ...(isFollowed
        ? [...obstacles.map((each) => `    ${escapeMessageForTerminal(each[language])}`), ...errorLines(error)]
        : []),
      ...(crossSlot ? [`    ${escapeMessageForTerminal(t('crossSlot', crossSlot))}`] : []),
    ],
  );
  return [
    t(`verdict.${verdict}` as 'verdict.notReady', { ...names, pauseMs: pauseMs ?? 0 }),
    ...errorLines(status.error),
    ...ofSystems,
  ];
}

function applicationLines({ applications, ...status }: StatusView): readonly string[] {
  return (applications ? [status.active, otherMoveSide(status.active)] : []).map((side) => {
    const [found, { name }] = [applications![side], status[side]];
    const names = [...new Set(found?.map(applicationLabel))].join(', ');
    const key = !found
      ? 'applications.unknown'
      : found.length === 0
        ? 'applications.none'
        : side === status.active
          ? 'applications.arrived'
          : 'applications.knocking';
    return escapeMessageForTerminal(t(key, { name: escapeForTerminal(name), names: escapeForTerminal(names) }));
  });
}

function nextLine({ next, old, new: { profileId: profile }, ...status }: MoveStatus, on: StatusView['on']): string {
  const run = (...words: string[]): string => marsadCommand('run', words, { profile, on });
  return t(needsResync(status) ? 'next.resync' : `next.${next}`, {
    compare: marsadCommand('compare', [old.profileId], { profile }),
    resync: run('move.resync'),
    start: run('move.start', `from=${old.profileId}`),
    follow: marsadCommand('move follow', [], { profile, on }),
    switch: run('move.switch'),
    back: run('move.back'),
    finish: run('move.finish'),
  });
}
