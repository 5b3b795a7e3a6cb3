// What must hold before a source is fenced.

import { formatAddress } from '../../../../shared/address.ts';
import { applicationLabel, type Application } from '../../../../shared/model/apps/inventory.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import { otherMoveSide, type MoveSide } from '../../../../shared/model/move.ts';
import { someOf } from '../../../../shared/text.ts';
import { isClaimAlive } from '../../../between/move/move-files.ts';
import { moveStatusOf } from '../../../between/move/move-status.ts';
import { onMongoOf } from '../../../between/side.ts';
import { readInventory } from '../../../inventory/inventory.ts';
import { errorWordingWithHint } from '../../../kit/app-error.ts';
import { isRefusal, unknownIf } from '../../../kit/evidence.ts';
import { readRedisWithRetry } from '../../../servers/redis/reading/read-with-retry.ts';
import { check, runbookOffer, unprovenCheck } from '../../../steps/make-steps.ts';
import type { Reading } from '../../../steps/step.ts';
import type { CheckStep, RunbookContext } from '../../engine/runbook.ts';
import { findHoles } from '../fences/keep-fences.ts';
import { labelsOf, readOldServers, requireMove, text, type MoveData } from '../parts.ts';
import { hasAction } from '../plan/abilities.ts';

export interface SwitchData extends MoveData {
  readonly runbookId: string;
  readonly moveId: string;
  readonly switchId: string;
  /** The side that takes the writes afterwards. */
  readonly to: MoveSide;
  /** Of the record, before this switch. */
  readonly switches: number;
  readonly withinMs: number;
  readonly areStopped: boolean;
  readonly acceptsCrossSlot: boolean;
}

export async function sidesOf(context: RunbookContext, { from, to }: Pick<SwitchData, 'from' | 'to'>) {
  const old = await readOldServers(context, from);
  return to === 'new' ? { source: old, target: context } : { source: context, target: old };
}

const amending = ({ runbookId }: SwitchData, name: string, parameters: Readonly<Record<string, string>>) =>
  ({ ...runbookOffer(name, runbookId, parameters), amendsPlan: true }) as const;

export const switchChecks = (data: SwitchData): readonly CheckStep[] => [
  check<RunbookContext>('copy', (context) => readCopy(context, data)),
  check<RunbookContext>('fence', (context) => readFence(context, data)),
  ...(data.systems.includes('redis') ? [check<RunbookContext>('nodes', (context) => readNodes(context, data))] : []),
  ...(data.systems.includes('mongo') ? [check<RunbookContext>('builds', (context) => readBuilds(context, data))] : []),
];

/** It goes by the last report. The run then catches up, and finds what has come since. */
async function readCopy(context: RunbookContext, data: SwitchData): Promise<Reading> {
  const move = await requireMove(context);
  const checkpoint = await (await context.openMoves!()).readCheckpoint(move);
  const { progress } = checkpoint;
  const isCopying =
    move.stage === 'preparing' ||
    (move.switches === 0 && (progress.length === 0 || progress.some(({ phase }) => phase === 'copying')));
  if (isCopying) return { ok: false, text: text('copy.unfinished', { profileId: context.profile.id }) };
  const { isFollowed } = moveStatusOf(move, checkpoint, {
    nowMs: Date.now(),
    isHeld: isClaimAlive(move.holder),
    nameOf: String,
  });
  // A reported outage may be over, and the other checks ask the servers themselves.
  const [reason] = progress.flatMap(({ error, obstacles, hasOutage }) =>
    error ? errorWordingWithHint(error) : hasOutage ? [] : obstacles,
  );
  if (isFollowed && reason) return { ok: false, text: text('check.failed', { reason }) };
  const [crossSlot] = progress.flatMap((each) => each.crossSlot ?? []);
  if (crossSlot && !data.acceptsCrossSlot)
    return {
      ok: false,
      text: text('copy.crossSlot', crossSlot),
      offers: [amending(data, 'crossSlot', { crossSlot: 'accept' })],
    };
  return { ok: true, text: text('copy.ok') };
}

/** A node that is away gets no fence, and could be promoted when it is back. */
async function readNodes(context: RunbookContext, data: SwitchData): Promise<Reading> {
  const sides = Object.values(await sidesOf(context, data));
  const nodes = (await Promise.all(sides.map(({ redis }) => readRedisWithRetry(redis!)))).flatMap((reading) =>
    presentIn(reading.nodes),
  );
  const [silent, moving] = [
    nodes.filter(({ presence }) => presence !== 'live'),
    nodes.filter(({ open }) => open.length > 0),
  ];
  if (silent.length > 0)
    return { ok: false, text: text('nodes.silent', { nodes: someOf(silent.map(formatAddress), 5) }) };
  return {
    ok: moving.length === 0,
    text: moving.length > 0 ? text('nodes.moving', { nodes: someOf(moving.map(formatAddress), 5) }) : text('nodes.ok'),
  };
}

/** The write block aborts a running index build. */
export async function readBuilds(context: RunbookContext, data: SwitchData): Promise<Reading> {
  const { source } = await sidesOf(context, data);
  const stages = [
    { $currentOp: { allUsers: true } },
    { $match: { 'command.createIndexes': { $exists: true } } },
    { $project: { ns: 1 } },
  ];
  const builds = await onMongoOf(source, () => source.mongo!.client().db('admin').aggregate(stages).toArray()).catch(
    unknownIf(isRefusal),
  );
  if (builds === null) return unprovenCheck(text('builds.unknown'));
  const names = [...new Set(builds.map(({ ns }) => String(ns)))];
  return {
    ok: names.length === 0,
    text: names.length > 0 ? text('builds.running', { names: someOf(names, 5) }) : text('builds.ok'),
  };
}

/** Where the fence does not hold, the applications that it lets pass must be stopped. */
async function readFence(context: RunbookContext, data: SwitchData): Promise<Reading> {
  const [{ source, target }, move] = await Promise.all([sidesOf(context, data), requireMove(context)]);
  const { unfenced } = move[otherMoveSide(data.to)];
  if (move.stage === 'steady' && move.active !== data.to) await findHoles(target, move);
  const { applications } = await readInventory(source, { depth: 'applications', systems: data.systems });
  const connected = applications.filter(({ role, connections }) => role === 'application' && connections > 0);
  const exempt = await usersPastWriteBlock(
    source,
    connected.filter(({ system }) => system === 'mongo'),
  );
  const passing = connected.filter(
    ({ system, user }) => unfenced.includes(system) || (system === 'mongo' && exempt.includes(user)),
  );
  const { name } = source.profile;
  const values = { name, applications: someOf([...new Set(passing.map(applicationLabel))], 5) };
  if (passing.some(({ system }) => unfenced.includes(system)))
    return { ok: false, text: text('fence.connected', values) };
  if (passing.length > 0) return { ok: false, text: text('fence.exempt', { ...values, users: exempt.join(', ') }) };
  if (unfenced.length === 0) return { ok: true, text: text('fence.ok') };
  if (data.areStopped) return { ok: true, text: text('fence.stopped') };
  return {
    ok: false,
    text: text('fence.none', { name, systems: labelsOf(unfenced) }),
    offers: [amending(data, 'stopped', { applications: 'stopped' })],
  };
}

/** The roles `root` and `restore` pass the block. */
async function usersPastWriteBlock(
  source: RunbookContext,
  applications: readonly Application[],
): Promise<readonly string[]> {
  const names = [...new Set(applications.map(({ user }) => user))].filter((user) => user !== '');
  if (names.length === 0) return [];
  const usersInfo = names.map((name) => ({
    db: name.slice(0, name.indexOf('.')),
    user: name.slice(name.indexOf('.') + 1),
  }));
  const reply = await onMongoOf(source, () =>
    source.mongo!.client().db('admin').command({ usersInfo, showPrivileges: true }),
  );
  const users = reply['users'] as readonly { _id: string; inheritedPrivileges: Parameters<typeof hasAction>[0] }[];
  return users
    .filter(({ inheritedPrivileges }) => hasAction(inheritedPrivileges, 'bypassWriteBlockingMode'))
    .map(({ _id }) => _id);
}
