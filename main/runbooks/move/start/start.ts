// Begins a move: fences the new servers, gives them the users, copies everything, and proves the copy. Run again, it goes on with the same move.

import { z } from 'zod';
import { sum } from '../../../../shared/backups/rto/restore-time.ts';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { SYSTEM_LABELS, type MovedSystem } from '../../../../shared/model/move.ts';
import { someOf } from '../../../../shared/text.ts';
import type { MoveRecord } from '../../../between/move/move-files.ts';
import { areSameServers, requireSystem } from '../../../between/side.ts';
import { appError } from '../../../kit/app-error.ts';
import { isRefusal, unknownIf } from '../../../kit/evidence.ts';
import { primariesOf } from '../../../servers/redis/reading/read-with-retry.ts';
import { check, generalWarning, journalledAct, lossWarning, planFigure } from '../../../steps/make-steps.ts';
import type { DraftWarning } from '../../../steps/step.ts';
import { FromParameter } from '../../copy-from/parts.ts';
import type { RunbookContext, Step, StepContext } from '../../engine/runbook.ts';
import { concludeWith, defineRunbook, wordsIn } from '../../parts.ts';
import { askingBeforeUnmasked } from '../../unmasked/unmasked-runbook.ts';
import { copyAccounts } from '../accounts.ts';
import { BACKLOG_BYTES, raiseBacklogs } from '../backlogs.ts';
import { copyStep } from '../copy-step.ts';
import { closeFence } from '../fences/fence.ts';
import { endSwitch, fenceOf, fencesOf, onAllFences } from '../fences/keep-fences.ts';
import { findMove, labelsOf, MOVE_INTENTS, readOldServers, text, type MoveData } from '../parts.ts';
import { readAbilities, type Abilities } from '../plan/abilities.ts';
import { readDifferences } from '../plan/differences.ts';
import { MONGO_CHECKS, mongoWarnings, readMongoSize, requireReplicaSet } from '../plan/mongo-checks.ts';
import { readRedisSize, REDIS_CHECKS, redisWarnings } from '../plan/redis-checks.ts';
import { MoveTurn } from '../turn.ts';

interface StartData extends MoveData {
  readonly isResumed: boolean;
  readonly abilities: Readonly<Record<'old' | 'new', Pick<Abilities, 'unfenced' | 'unlogged'>>>;
  readonly totals: MoveRecord['totals'];
}

const SYSTEMS = ['redis', 'mongo'] as const;
/** Everything is read and written, and then read on both sides. A write takes about twice as long as a read. */
const READS_IN_COPY = 5;
/** The fences, the last round and the commit take about so many round trips, and so long on the servers. */
const PAUSE = { roundTrips: 25, serversMs: 150 };

const runbook = defineRunbook({
  id: 'move.start',
  area: 'operations',
  effect: 'destroy',
  mayOnlyAdd: true,
  undo: 'own-way',
  holds: ({ systems }: StartData) => systems,
  intends: () => MOVE_INTENTS,
  texts: wordsIn(import.meta.dirname, '..'),
  parameters: z.strictObject({
    from: FromParameter,
    what: parameter(z.enum(['all', ...SYSTEMS]).default('all'), { rare: true }),
  }),
  async plan(context, { from, what }) {
    const [source, move] = await Promise.all([readOldServers(context, from), findMove(context)]);
    const names = { source: source.profile.name, target: context.profile.name };
    const other = move ?? (await (await context.openMoves!()).of(from));
    if (other && (other.id !== move?.id || other.old.profileId !== from || other.active !== 'old'))
      throw appError('conflict', 'move.already-moving', { profileId: other.new.profileId });
    const systems =
      move?.systems ?? SYSTEMS.filter((system) => (what === 'all' ? source[system] !== null : what === system));
    for (const system of systems) {
      if (context[system] === null && what === 'all')
        throw appError('bad_request', 'move.lacks-system', { ...names, system: SYSTEM_LABELS[system] });
      requireSystem(system, source, context);
      if (await areSameServers(context, source, system)) throw appError('bad_request', 'move.same-servers', names);
    }
    if (systems.length === 0)
      throw appError('bad_request', 'between.nothing-in-common', { here: names.source, other: names.target });
    if (systems.includes('mongo')) await Promise.all([source, context].map(requireReplicaSet));
    const [ofOld, ofNew] = await Promise.all([readAbilities(source, systems), readAbilities(context, systems)]);
    const sizes = await Promise.all(
      systems.map((system) => (system === 'redis' ? readRedisSize : readMongoSize)(source, context)),
    );
    const { warnings, offers, created } = await readDifferences(source, context, systems, ofNew.unfenced);
    const ofSystems = await Promise.all(
      systems.map((system) => (system === 'redis' ? redisWarnings : mongoWarnings)(source, context)),
    );
    const unloggedMs = sizes.map(({ readMs }, at) => (ofOld.unlogged.includes(systems[at]!) ? 2 * readMs : 0));
    const pauseMs =
      PAUSE.serversMs +
      PAUSE.roundTrips * (await roundTripMs([source, context], systems[0]!)) +
      Math.max(...unloggedMs) +
      3 * sum(sizes.map(({ wholeMs }) => wholeMs));
    const totalOf = (system: MovedSystem): number => sizes[systems.indexOf(system)]?.items ?? 0;
    const sideOf = ({ unfenced, unlogged }: Abilities) => ({ unfenced, unlogged });
    return {
      title: text('start.title', names),
      outcome: {
        sentence: text('start.outcome', names),
        figures: [
          ...planFigure(
            text('figure.copy'),
            Math.max(1000, READS_IN_COPY * Math.max(...sizes.map(({ readMs }) => readMs))),
            'ms',
          ),
          ...planFigure(text('figure.pause'), Math.round(pauseMs), 'ms'),
        ],
      },
      changes: systems.flatMap((system, at) => [
        {
          where: `${names.target}: ${SYSTEM_LABELS[system]}`,
          now: text(move ? 'now.copy' : 'now.empty'),
          after: text(ofNew.unfenced.includes(system) ? 'after.copy' : 'after.fencedCopy', names),
          seen: text(`seen.${system}`, { ...names, items: sizes[at]!.items, bytes: sizes[at]!.bytes ?? 0 }),
        },
        ...(created[system]
          ? [
              {
                where: `${names.target}: ${SYSTEM_LABELS[system]}`,
                now: text('now.users'),
                after: text('after.users', { names: someOf(created[system], 8) }),
              },
            ]
          : []),
        ...(system === 'redis'
          ? [
              {
                where: `${names.source}, ${names.target}: Redis`,
                now: text('now.backlog'),
                after: text('after.backlog', { bytes: BACKLOG_BYTES }),
              },
            ]
          : []),
      ]),
      warnings: [
        ...(move ? [lossWarning(text('warning.resumed', names))] : []),
        ...abilityWarnings(ofOld, ofNew, names),
        ...warnings,
        ...ofSystems.flat(),
      ],
      wayBack: text('start.wayBack', names),
      next: offers,
      onlyAdds: !move,
      alsoChanges: [source.profile],
      data: {
        from,
        systems,
        isResumed: move !== undefined,
        abilities: { old: sideOf(ofOld), new: sideOf(ofNew) },
        totals: { redis: totalOf('redis'), mongo: totalOf('mongo') },
      } satisfies StartData,
    };
  },
  about: ({ from }: StartData) => ({ from }),
  steps: (data: StartData) => [...checksOf(data), prepareStep(data), copyStep],
  conclude: concludeWith<StartData>('move', { more: () => ({ showsActs: false }) }),
});

export const moveStartRunbook = askingBeforeUnmasked<StartData>(runbook, ({ from }) => [from]);

async function roundTripMs(sides: readonly RunbookContext[], system: MovedSystem): Promise<number> {
  const times = sides.map(async ({ redis, mongo }) => {
    const [node] = system === 'redis' ? await primariesOf(redis!) : [];
    const ping = () => (node ? redis!.command(node.id, ['PING']) : mongo!.client().db('admin').command({ ping: 1 }));
    await ping();
    const beganMs = performance.now();
    await ping();
    return performance.now() - beganMs;
  });
  return Math.max(...(await Promise.all(times)));
}

function abilityWarnings(
  ofOld: Abilities,
  ofNew: Abilities,
  { source, target }: Readonly<Record<'source' | 'target', string>>,
): readonly DraftWarning[] {
  const about = (systems: readonly MovedSystem[], name: string) =>
    systems.length > 0 ? [{ name, systems: labelsOf(systems) }] : [];
  const forgetful = [...ofOld.forgetful, ...ofNew.forgetful];
  return [
    ...about(ofOld.unfenced, source).map((values) => lossWarning(text('warning.unfenced.source', values))),
    ...about(ofNew.unfenced, target).map((values) => lossWarning(text('warning.unfenced.target', values))),
    ...about(ofOld.unlogged, source).map((values) => text('warning.unlogged.source', values)),
    ...about(ofNew.unlogged, target).map((values) => text('warning.unlogged.target', values)),
    ...(forgetful.length > 0 ? [generalWarning(text('warning.forgetful', { nodes: someOf(forgetful, 4) }))] : []),
  ];
}

function checksOf({ from, systems, isResumed }: StartData): readonly Step[] {
  const all = systems.flatMap((system) => Object.entries(system === 'redis' ? REDIS_CHECKS : MONGO_CHECKS));
  // The target of a move that has begun is full and fenced.
  const checks = (isResumed ? [] : all).map(([id, read]) =>
    check<RunbookContext>(id, async (context) => read(await readOldServers(context, from), context)),
  );
  const notFenced = check<RunbookContext>('open', async (context) => {
    for (const side of isResumed ? [] : [await readOldServers(context, from), context])
      for (const system of systems)
        if (((await fenceOf(side, system).read().catch(unknownIf(isRefusal))) ?? 'open') !== 'open')
          return { ok: false, text: text('open.not', { name: side.profile.name, profileId: side.profile.id }) };
    return { ok: true, text: text('open.ok') };
  });
  return [notFenced, ...checks];
}

async function recordMove(context: StepContext, { from, systems, abilities, totals }: StartData): Promise<MoveRecord> {
  const known = await findMove(context);
  if (known) return known;
  const sideOf = (side: 'old' | 'new', profileId: string) => ({ profileId, ...abilities[side], settings: {} });
  const move: MoveRecord = {
    id: context.runId.replace('run-', 'move-'),
    startedMs: context.clock.now(),
    systems: [...systems],
    totals,
    old: sideOf('old', from),
    new: sideOf('new', context.profile.id),
    active: 'old',
    stage: 'preparing',
    switches: 0,
    doubts: 0,
    resyncs: 0,
    switchId: '',
    lastSwitch: null,
    seed: {},
    holder: null,
    waiter: null,
  };
  await (await context.openMoves!()).add(move);
  return move;
}

const prepareStep = (data: StartData): Step =>
  journalledAct<RunbookContext>('prepared', {
    id: 'prepare',
    title: text('act.prepare'),
    cancellable: false,
    async act(context) {
      await using turn = await MoveTurn.takeForRun(context, (await recordMove(context, data)).id);
      if (turn.move.active !== 'old')
        throw appError('conflict', 'move.already-moving', { profileId: context.profile.id });
      await endSwitch(turn);
      const [source, target] = await Promise.all([turn.servers('old'), turn.servers('new')]);
      for (const side of data.systems.includes('redis') ? (['old', 'new'] as const) : [])
        await raiseBacklogs(turn, side);
      const fences = await fencesOf(turn, 'new');
      await onAllFences(fences, closeFence);
      const created = await Promise.all(
        data.systems.map((system) => copyAccounts(source, target, system, fences.has(system))),
      );
      await turn.change({ stage: 'steady', doubts: turn.move.doubts + 1 });
      return text('prepare.done', { created: sum(created) });
    },
  });
