// `marsad fleet`: the whole board in one page; what is wrong first.

import { Option, type Command } from 'commander';
import type { LeaseHolder } from '../../../shared/contract/runs.ts';
import { fencedSystems, type FleetState } from '../../../shared/model/fleet.ts';
import { SYSTEM_LABELS } from '../../../shared/model/move.ts';
import type { FleetSubsystem } from '../../../shared/model/health.ts';
import { MONGO_FIGURES } from '../../../shared/model/mongo.ts';
import { REDIS_FIGURES } from '../../../shared/model/redis.ts';
import type { RunSummary } from '../../../shared/model/run.ts';
import { groupProblemsByCause } from '../../../shared/texts/problem-order.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { backupFacts, inconsistentBackupNotices, rpoFacts } from '../../../shared/views/backups.ts';
import { unlistedServerTexts } from '../../../shared/views/cures.ts';
import {
  fleetAreaStatus,
  FLEET_MONGO_COLUMNS,
  FLEET_REDIS_COLUMNS,
  fleetSummary,
  mongoFacts,
  redisFacts,
  type ServerFacts,
} from '../../../shared/views/fleet.ts';
import { mongoMemberRows } from '../../../shared/views/mongo/members.ts';
import { redisNodeRows } from '../../../shared/views/redis/nodes.ts';
import { viewText } from '../../../shared/views/view.ts';
import { createTerminalRenderer, type TerminalRenderer } from '../../terminal/draw.ts';
import { EXIT, type ExitCode } from '../../terminal/exit-codes.ts';
import {
  jsonOutputFields,
  pickJsonOutputFields,
  type AnyJsonOutputShape,
  type JsonOutputShape,
} from '../../terminal/json-shape.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { isBoardComplete, readFleet } from '../../terminal/choose-profile.ts';
import { awaitStreamState, type AppSession } from '../../terminal/session.ts';
import { catchUpWithTeam } from '../../terminal/team.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { errorLines, spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { isCriticalOrUnread, showAllConnections } from './board/all-connections.ts';
import { checkOfferedPlans, cureView, problemLines, type PlanVerdicts } from './board/cures.ts';
import { holderLine, readHolders } from './board/lease-holders.ts';
import { explainStartLog } from './board/start-log.ts';
import { awaitNextFleetState, formatLastReadTime, repeatUntilInterrupted, untilDiagnosed } from './board/watch.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const TROUBLE = jsonOutputFields('code', 'message', 'hint', 'sinceMs');

const SHAPE: JsonOutputShape<Board> = {
  profile: jsonOutputFields('id', 'name', 'environment', 'readOnly'),
  ...jsonOutputFields('atMs', 'tookMs', 'unreadEvents'),
  problems: [
    {
      ...jsonOutputFields('id', 'area', 'health', 'title', 'cause', 'sinceMs', 'runbookId', 'causedBy'),
      ...jsonOutputFields('kind', 'server', 'clues'),
      cure: [jsonOutputFields('name', 'text', 'machine', 'command', 'isAlternative', 'isAccepted', 'refusal')],
    },
  ],
  unlisted: [jsonOutputFields('address', 'answers')],
  trouble: { redis: TROUBLE, mongo: TROUBLE, backup: TROUBLE },
  redis: {
    ...jsonOutputFields('mode', 'health', 'state', 'version', 'currentEpoch', 'agreeing', 'known', 'slotsCovered'),
    ...jsonOutputFields('slotsAssigned', 'voters', 'votersUp'),
    nodes: [
      {
        ...jsonOutputFields('id', 'host', 'port', 'role', 'primaryId', 'health', 'presence', 'loadingMs', 'trouble'),
        ...jsonOutputFields('replicationLink', 'linkState', 'flags', 'slots', 'open', 'version'),
        figures: jsonOutputFields(...REDIS_FIGURES),
      },
    ],
  },
  mongo: {
    ...jsonOutputFields('mode', 'health', 'name', 'version', 'term', 'primary', 'votersUp', 'voters', 'oplogWindowMs'),
    members: [
      {
        ...jsonOutputFields(
          'key',
          'host',
          'port',
          'state',
          'health',
          'presence',
          'priority',
          'votes',
          'hidden',
          'arbiter',
        ),
        ...jsonOutputFields('syncSource', 'version'),
        figures: jsonOutputFields(...MONGO_FIGURES),
      },
    ],
  },
  backups: jsonOutputFields(
    'health',
    'sets',
    'verifiedSets',
    'lastSetMs',
    'lastVerifiedMs',
    'totalBytes',
    'shrunk',
    'inconsistent',
    'running',
    'continuous',
  ),
  openRuns: [jsonOutputFields('runId', 'runbookId', 'status', 'startedMs')],
  runningNow: [jsonOutputFields('runId', 'runbookId', 'operator', 'host')],
};

interface FleetOptions extends ViewCommandOptions {
  readonly all?: boolean;
  readonly watch?: boolean;
  readonly log?: string;
  readonly dismiss?: string;
}

type Board = Awaited<ReturnType<typeof boardOf>>;

export function registerFleet(program: Command): void {
  addView<Board, FleetOptions>(program, {
    name: 'fleet',
    description: t('help.fleet'),
    help: t('help.fleet.more'),
    json: SHAPE,
    instead(session, { all = false, watch = false, log }) {
      if (log !== undefined) return explainStartLog(session, log);
      if (all) return showAllConnections(session, watch);
      return watch ? watchBoard(session) : undefined;
    },
    async read(session, { dismiss }, _words, preview) {
      let fleet = await readFleet(session, isBoardComplete, (first) => boardOf(session, first, null).then(preview));
      const holders = readHolders(session, fleet.profile.id);
      fleet = await untilDiagnosed(session, fleet);
      if (dismiss !== undefined) {
        await session.app.call('fleet.dismiss', { profileId: fleet.profile.id, problemId: dismiss });
        fleet = await awaitNextFleetState(session, fleet);
      }
      const verdicts = await checkOfferedPlans(session, fleet);
      const board = await boardOf(session, fleet, await holders, verdicts);
      if (!board.openRuns.some(({ status }) => status === 'interrupted')) return board;
      await catchUpWithTeam(session); // a colleague may have taken that run over
      return boardOf(session, fleet, board.runningNow, verdicts);
    },
    exitCode: ({ fleet }) => (isCriticalOrUnread(fleet) ? EXIT.critical : EXIT.done),
    lines: boardLines,
  })
    .addOption(new Option('--all', t('help.fleet.all')).conflicts(['profile', 'passwordFile']))
    .option('--watch', t('help.fleet.watch'))
    .addOption(new Option('--dismiss <problem>', t('help.fleet.dismiss')).conflicts(['all', 'watch', 'log']))
    .addOption(new Option('--log <file>', t('help.fleet.log')).conflicts(['all', 'watch']));
}

async function boardOf(
  session: AppSession,
  fleet: FleetState,
  runningNow: readonly LeaseHolder[] | null,
  verdicts: PlanVerdicts = new Map(),
) {
  const { runs } = await awaitStreamState(session, 'runs.watch', {});
  const sets = await awaitStreamState(session, 'backups.watch', { profileId: fleet.profile.id });
  return {
    ...fleetView(fleet, verdicts),
    verdicts,
    openRuns: openRunsOf(fleet.profile.id, Object.values(runs)),
    runningNow,
    fleet,
    sets,
  };
}

async function watchBoard(session: AppSession): Promise<ExitCode> {
  let fleet = await readFleet(session, isBoardComplete);
  return repeatUntilInterrupted(session, async () => {
    const board = await boardOf(session, fleet, await readHolders(session, fleet.profile.id));
    const draw = createTerminalRenderer(spokenLanguage());
    session.printer.frame(pickJsonOutputFields(board, SHAPE as AnyJsonOutputShape), () => [
      formatLastReadTime(fleet.clock.atMs),
      ...boardLines(board, draw),
    ]);
    fleet = await awaitNextFleetState(session, fleet);
  });
}

function boardLines(
  { fleet, redis, mongo, sets, openRuns, runningNow, verdicts }: Board,
  draw: TerminalRenderer,
): readonly string[] {
  const { name, environment, readOnly } = fleet.profile;
  const fenced = fencedSystems(fleet)
    .map((system) => SYSTEM_LABELS[system])
    .join(', ');
  const hasStore = Object.keys(sets.stores).length > 0;
  const area = (of: FleetSubsystem, lines: () => readonly string[]) => areaLines(fleet, of, draw, lines);
  const facts = ({ about, figures, details }: ServerFacts) => [
    draw.say(about),
    ...draw.facts([...figures, ...details]),
    '',
  ];
  return [
    styleTerminalText('bold', escapeForTerminal(`${name} (${environment}${readOnly ? ', read-only' : ''})`)),
    fleetSummary(fleet).map(draw.say).join(' '),
    ...(fenced ? [t('fleet.fenced', { systems: fenced })] : []),
    ...(fleet.unreadEvents ? [t('fleet.unreadEvents', { events: fleet.unreadEvents })] : []),
    '',
    ...draw.section('fleet.problems', problemLines(fleet, verdicts, draw)),
    ...draw.section(
      'fleet.runningNow',
      (runningNow ?? []).map((holder) => holderLine(holder, hasStore, draw)),
    ),
    ...draw.section('fleet.openRuns', openRuns.map(openRunLine(draw))),
    ...area('redis', () => [
      ...facts(redisFacts(fleet)),
      ...draw.table(FLEET_REDIS_COLUMNS, redis?.nodes ?? []),
      ...unlistedServerTexts(redis ?? {}).map(draw.say),
    ]),
    ...area('mongo', () => [
      ...facts(mongoFacts(fleet)),
      ...draw.table(FLEET_MONGO_COLUMNS, mongo?.members ?? []),
      ...unlistedServerTexts(mongo ?? {}).map(draw.say),
    ]),
    ...area('backup', () => [
      ...draw.facts([...rpoFacts(fleet.backups), ...Object.values(backupFacts(sets, Date.now()))]),
      ...inconsistentBackupNotices(fleet.backups).map(draw.say),
    ]),
  ];
}

/** What `--json` tells. */
export function fleetView(fleet: FleetState, verdicts: PlanVerdicts = new Map()) {
  const { profile, clock, redis, mongo, backups, trouble } = fleet;
  return {
    profile,
    atMs: clock.atMs,
    tookMs: clock.tookMs,
    unreadEvents: fleet.unreadEvents ?? 0,
    problems: groupProblemsByCause(fleet.problems)
      .flatMap(({ problem, effects }) => [problem, ...effects])
      .map((problem) => ({
        ...fleet.problems[problem.id]!,
        title: translateEngineText(problem.title),
        cause: translateEngineText(problem.cause),
        server: problem.subject.server ?? null,
        clues: (problem.clues ?? []).map((clue) => translateEngineText(clue)),
        runbookId: problem.runbook?.id ?? null,
        causedBy: problem.causedBy ?? null,
        cure: cureView(problem, verdicts).map((step) => ({ ...step, text: translateEngineText(step.text) })),
      })),
    unlisted: [redis, mongo].flatMap((area) => area?.unlisted ?? []),
    trouble,
    redis: redis && {
      ...redis,
      nodes: redisNodeRows(fleet).toSorted((a, b) => a.port - b.port || (a.id < b.id ? -1 : 1)),
    },
    mongo: mongo && { ...mongo, members: mongoMemberRows(fleet) },
    backups,
  };
}

const OPEN = ['interrupted', 'waiting', 'paused'] as const;

/** Runs of this machine that wait for somebody. The copy of the team's history may be old, so it is not asked. */
function openRunsOf(profileId: string, runs: readonly RunSummary[]) {
  return runs
    .flatMap(({ id: runId, runbookId, profileId: own, status, startedMs, console }) => {
      const open = OPEN.find((one) => one === status);
      return open === undefined || own !== profileId || console ? [] : [{ runId, runbookId, status: open, startedMs }];
    })
    .sort((a, b) => a.startedMs - b.startedMs);
}

function openRunLine(draw: TerminalRenderer) {
  return ({ runId, runbookId, status, startedMs }: ReturnType<typeof openRunsOf>[number]): string =>
    draw.say(viewText(`fleet.openRun.${status}`, { runbook: runbookId, at: startedMs })) +
    draw.command(marsadCommand(status === 'interrupted' ? 'runs ways' : 'runs show', [runId]));
}

/** Nothing where the connection has none; the reason where it cannot be read. */
function areaLines(
  fleet: FleetState,
  area: FleetSubsystem,
  draw: TerminalRenderer,
  lines: () => readonly string[],
): readonly string[] {
  const { name, health, word } = fleetAreaStatus(fleet, area);
  const trouble = fleet.trouble[area];
  if (health === null) return [];
  const inside = trouble === null ? lines() : errorLines(trouble);
  return draw.section(`${draw.say(name)}  ${draw.health(health, word)}`, inside);
}
