// `marsad backups timeline` lists what destroyed data, with the restore for each. `marsad backups preview` looks at a point in time.
// `marsad backups recover` lists what the stores hold of any connection.

import { InvalidArgumentError, type Command } from 'commander';
import type { PointInTimePreviewRequest } from '../../../shared/contract/timeline.ts';
import {
  RECOVERY_OMISSION_KINDS,
  type BackupPreviewState,
  type PreviewedValue,
  type RecoveryChoice,
  type TimelineCoverage,
} from '../../../shared/model/timeline.ts';
import {
  describeDataLossEvent,
  healthOfEvent,
  lossVerdictOf,
  describeEventNotes,
  restoreTimeBeforeEvent,
} from '../../../shared/timeline/marks.ts';
import {
  describeRecoveredState,
  describeRecoveryOmission,
  describeRestoreChanges,
  describeTimelineCoverage,
  describeBackedUpDeployment,
} from '../../../shared/timeline/parts.ts';
import { describeBackedUpUsers, type BackedUpUsers } from '../../../shared/backups/users/backed-up-users.ts';
import { wordingToText } from '../../../shared/text.ts';
import { viewText } from '../../../shared/views/view.ts';
import { appError } from '../../kit/app-error.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { createTerminalRenderer, type TerminalRenderer } from '../../terminal/draw.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { awaitStreamState, type AppSession } from '../../terminal/session.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { marsadCommand, runbookCommand } from '../../../shared/writers/marsad-command.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { catchUpWithTeam } from '../../terminal/team.ts';

const t = terminalWords(en, ar);

const DAY_MS = 86_400_000;
export const RESTORE_PREVIEW_TIMEOUT_MS = DAY_MS;
const NAMES_WITHIN_MS = 20_000;
const PERIOD = jsonOutputFields('fromMs', 'toMs');
const SPAN = { ...PERIOD, branch: '' } as const;
const LANE = { database: 'mongo, redis', spans: [SPAN], gaps: [{ ...PERIOD, reason: '' }], abandoned: [SPAN] } as const;
const VALUE = jsonOutputFields('type', 'text', 'isCut', 'hasExpired');
const CHANGES = jsonOutputFields('created', 'changed', 'removed', 'same');

export function registerTimeline(backups: Command): void {
  addView(backups, {
    name: 'timeline',
    description: t('help.backups.timeline'),
    servers: [],
    json: {
      ...PERIOD,
      lanes: [
        { ...LANE, proofs: [{ ...PERIOD, outcome: 'proven, failed' }], backups: [jsonOutputFields('id', 'atMs')] },
      ],
      marks: [
        {
          ...jsonOutputFields(
            'database',
            'atMs',
            'toMs',
            'count',
            'shards',
            'collections',
            'branch',
            'isRestorable',
            'before',
          ),
          kind: 'flushall, flushdb, deletes, drop, drop-database, rename, updates',
          ...jsonOutputFields('fields', 'families', 'redisDatabase', 'group', 'unsure', 'revertRun'),
          run: jsonOutputFields('runId', 'runbookId', 'operator'),
          ...jsonOutputFields('earlierMs', 'mayGoOn', 'revertedBy', 'undoneBy', 'restoredBy'),
          otherConsoles: [jsonOutputFields('runId', 'operator', 'machine')],
          loss: 'loss, no-loss, unknown',
          sample: { found: jsonOutputFields('created', 'unchanged', 'refreshed', 'job', 'unclear', 'lost'), scale: '' },
          revert: t('json.revert'),
          restore: t('json.restore'),
        },
      ],
      moreMarks: '',
    },
    async read(session, { days = 7 }: ViewCommandOptions & { readonly days?: number }) {
      const { profile } = await connectProfile(session);
      await catchUpWithTeam(session);
      const asked = { profileId: profile.id, lengthMs: days * DAY_MS, patienceMs: NAMES_WITHIN_MS };
      const timeline = await session.app.call('timeline.read', asked);
      const marks = timeline.marks.map((mark) => ({
        ...mark,
        before: restoreTimeBeforeEvent(mark),
        loss: lossVerdictOf(mark),
      }));
      return { ...timeline, marks, profileId: profile.id };
    },
    lines: ({ lanes, marks, moreMarks, profileId }, draw) => [
      ...(lanes.length === 0 ? [draw.say('coverage.none') + draw.command(runbookCommand('plan', 'backup.take'))] : []),
      ...laneLines(lanes, draw),
      ...draw.section('timeline.marks', [
        ...marks.flatMap((mark) => [
          `${draw.cell({ value: mark.atMs, as: 'time' })}  ${draw.health(healthOfEvent(mark), describeDataLossEvent(mark))}`,
          ...describeEventNotes(mark).map((note) => `  ${draw.say(note)}`),
          // A script that runs the first printed revert must neither undo one nor repeat one that was undone.
          ...(mark.revertedBy
            ? [draw.command(runbookCommand('plan', 'backup.revert', { undo: mark.revertedBy }, profileId))]
            : []),
          ...(mark.undoneBy
            ? [draw.command(runbookCommand('plan', 'backup.revert', { undo: mark.undoneBy }, profileId))]
            : []),
          ...(mark.revert && !mark.revertedBy && !mark.restoredBy
            ? [draw.command(runbookCommand('run', 'backup.revert', mark.revert, profileId))]
            : []),
          ...(mark.restoredBy
            ? [draw.command(marsadCommand('runs show', [mark.restoredBy]))]
            : mark.restore
              ? [draw.command(runbookCommand('run', 'backup.restore', mark.restore, profileId))]
              : mark.revertRun
                ? []
                : [`  ${draw.say('timeline.notCovered')}`]),
        ]),
        ...(moreMarks > 0 ? [t('timeline.more', { moreMarks })] : []),
      ]),
    ],
  }).option('--days <days>', t('help.backups.timeline.days'), integerOptionParser(1));
}

export function registerRecover(backups: Command): void {
  addView(backups, {
    name: 'recover',
    description: t('help.backups.recover'),
    help: t('help.backups.recover.more'),
    servers: ['mongo'],
    json: {
      deployments: [
        {
          ...jsonOutputFields('id', 'servers', 'backups'),
          newest: jsonOutputFields('id', 'finishedMs', 'isEncrypted', 'keyId', 'isLocked'),
          lanes: [LANE],
          restore: t('json.restore'),
          choices: [
            {
              restore: t('json.restore'),
              states: [
                {
                  ...jsonOutputFields('database', 'atMs', 'count', 'laterWrites', 'isLast', 'isBeforeGap', 'isEmptied'),
                  excluded: '',
                  before: jsonOutputFields('kind', 'atMs', 'toMs', 'count', 'collections'),
                },
              ],
            },
          ],
          leavesOut: [{ kind: RECOVERY_OMISSION_KINDS.join(', '), count: '' }],
          users: [jsonOutputFields('database', 'set', 'atMs', 'names', 'withoutPassword', 'lacks')],
        },
      ],
    },
    async read(session) {
      const { profile } = await connectProfile(session);
      return {
        deployments: await session.app.call('backups.deployments', { profileId: profile.id }),
        profileId: profile.id,
      };
    },
    lines: ({ deployments, profileId }, draw) =>
      deployments.length === 0
        ? [draw.say('recover.none')]
        : deployments.flatMap((each) => [
            `${styleTerminalText('bold', escapeForTerminal(each.id))}  ${escapeForTerminal(each.servers.join(', '))}`,
            ...describeBackedUpDeployment(each).map(draw.say),
            ...laneLines(each.lanes, draw),
            draw.say(each.choices.length === 0 ? 'recover.nothing' : 'recover.first'),
            ...each.choices.slice(0, 1).flatMap((choice) => choiceLines(choice, profileId, draw)),
            ...each.leavesOut.map((omission) => draw.health('attention', describeRecoveryOmission(omission))),
            ...each.users.flatMap((users) => userLines(users, profileId, draw)),
            ...(each.choices.length > 1 ? ['', draw.say('recover.others')] : []),
            ...each.choices.slice(1).flatMap((choice) => choiceLines(choice, profileId, draw)),
            '',
          ]),
  });
}

function choiceLines(
  { restore, states }: RecoveryChoice,
  profileId: string,
  draw: TerminalRenderer,
): readonly string[] {
  return [
    ...states
      .map(describeRecoveredState)
      .map(({ health, words: [first, ...rest] }) => [draw.health(health, first!), ...rest.map(draw.say)].join(' ')),
    draw.command(runbookCommand('run', 'backup.restore', restore, profileId)),
  ];
}

function userLines(users: BackedUpUsers, profileId: string, draw: TerminalRenderer): readonly string[] {
  const settings = marsadCommand('backups settings', [users.set], { profile: profileId });
  return [
    ...describeBackedUpUsers(users).map(({ health, words }) => draw.health(health, wordingToText(words))),
    ...(users.database === 'redis' ? [draw.command(settings)] : []),
  ];
}

function laneLines(lanes: readonly TimelineCoverage[], draw: TerminalRenderer): readonly string[] {
  return lanes.flatMap((lane) =>
    draw.section(
      `timeline.${lane.database}`,
      describeTimelineCoverage(lane).map(({ health, words }) => draw.health(health, words)),
    ),
  );
}

/** Prints each stage of a preview as it begins, and returns true at the last one. */
export function previewStagePrinter({ printer }: AppSession): (state: BackupPreviewState<unknown>) => boolean {
  let last = '';
  return ({ stage }) => {
    if (stage !== last && stage !== 'done')
      printer.note(createTerminalRenderer(spokenLanguage()).say(`timeline.stage.${stage}`));
    last = stage;
    return stage === 'done';
  };
}

export function integerOptionParser(least: number): (typed: string) => number {
  return (typed) => {
    if (/^\d{1,5}$/.test(typed) && Number(typed) >= least) return Number(typed);
    throw new InvalidArgumentError(t('timeline.wholeNumber', { least }));
  };
}

type PreviewOptions = ViewCommandOptions &
  Pick<PointInTimePreviewRequest, 'at' | 'branch' | 'key' | 'keys' | 'redisDatabase' | 'collections' | 'id'>;

export function registerPreview(backups: Command): void {
  addView(backups, {
    name: 'preview <redis|mongo>',
    description: t('help.backups.preview'),
    help: t('help.backups.preview.more'),
    json: {
      value: { past: VALUE, now: VALUE },
      changes: CHANGES,
      expired: '',
      collections: [{ collection: '', ...CHANGES }],
    },
    async read(session, { at, branch, key, keys, redisDatabase, collections, id }: PreviewOptions, [database]) {
      const ofOther = database === 'redis' ? (collections ?? id) : (key ?? keys ?? redisDatabase);
      if ((database !== 'redis' && database !== 'mongo') || ofOther !== undefined || (key && keys))
        throw appError('bad_request', 'timeline.preview-usage');
      const { profile } = await connectProfile(session);
      const request: PointInTimePreviewRequest = {
        profileId: profile.id,
        database,
        at,
        branch,
        key,
        keys,
        redisDatabase,
        collections,
        id,
      };
      return (
        await awaitStreamState(
          session,
          'timeline.preview',
          request,
          previewStagePrinter(session),
          RESTORE_PREVIEW_TIMEOUT_MS,
        )
      ).result!;
    },
    lines: ({ value, changes, expired, collections = [] }, draw) => [
      ...(value ? draw.section('timeline.past', valueLines(value.past, draw)) : []),
      ...(value ? draw.section('timeline.now', valueLines(value.now, draw)) : []),
      ...(changes ? [draw.say(describeRestoreChanges(changes))] : []),
      ...(expired ? [draw.say(viewText('timeline.expired', { expired }))] : []),
      ...collections.map(
        (each) => `  ${escapeForTerminal(each.collection)}  ${draw.say(describeRestoreChanges(each))}`,
      ),
    ],
  })
    .requiredOption('--at <time>', t('help.backups.preview.at'))
    .option('--branch <name>', t('help.backups.preview.branch'))
    .option('--key <key>', t('help.backups.preview.key'))
    .option('--keys <pattern>', t('help.backups.preview.keys'))
    .option('--redis-database <number>', t('help.backups.preview.database'), integerOptionParser(0))
    .option('--collections <names>', t('help.backups.preview.collections'))
    .option('--id <id>', t('help.backups.preview.id'));
}

function valueLines(value: PreviewedValue | null, draw: TerminalRenderer): readonly string[] {
  if (value === null) return [draw.say('timeline.absent')];
  return [
    ...value.text.split('\n').map((line) => escapeForTerminal(line)),
    ...(value.isCut ? [draw.say('timeline.cut')] : []),
    ...(value.hasExpired ? [draw.say('timeline.hasExpired')] : []),
  ];
}
