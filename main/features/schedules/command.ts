// `marsad schedule …`: what runs by itself, and running what is due under the system's own cron or systemd.

import { resolve } from 'node:path';
import { Option, type Command } from 'commander';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { NotificationChannel, ScheduleRow, SchedulesState } from '../../../shared/model/schedule.ts';
import { chooseProfile } from '../../terminal/choose-profile.ts';
import { formatCliDateTime } from '../../terminal/figures.ts';
import { requireNoMissingArguments } from '../../terminal/confirm-target.ts';
import { requireRunbookById } from '../runs/known-run.ts';
import { missingParameters, parseKeyValueArguments, parseIntegerOption } from '../../terminal/parameters.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { formatAllSchedules, formatScheduleOutcomeTable, scheduleView, sharedScheduleView } from './command-view.ts';
import {
  addCommonCliOptions,
  runWithApp,
  requireReadableSettings,
  awaitStreamState,
  type AppSession,
  type CommonCliOptions,
} from '../../terminal/session.ts';
import { describeRecipients } from './policy/recipient-options.ts';
import { runSchedules } from './run-command.ts';
import { printSchedulerFiles, type SchedulerFilesOptions } from './units-command.ts';
import { appError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { localTimeZone } from '../../../shared/input/time-zone.ts';
import { trialPlanLines, tryScheduledPlan } from './trial-plan.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { catchUpWithTeam } from '../../terminal/team.ts';

const t = terminalWords(en, ar);

const schedulesJson = (): string => `
JSON (--json):
  list, next: schedules[]: id, name, runbookId, profileId, parameters, cron, timeZone, inWords, missed, enabled, notify,
              nextMs[], last: ${t('json.last')}
  list:       otherConsoles[]: id, name, runbookId, profileId, parameters, cron, timeZone, inWords, enabled, operator, machine
  history:    outcomes[]: scheduleId, dueMs, claimedMs, endedMs, kind ("due" | "catch-up" | "by-hand"), result, skipped, runId,
              missedBefore, error, retry
  run:        outcomes[], ${t('json.asAbove')}
  units:      kind, kinds[], files[]: name, content; install[]: commands
  add, enable, disable: ${t('json.schedule')}; remove: {removed}
  add:        today: state ("ready" | "blocked" | "unknown"), reasons[]; recipients[], hasHeartbeat`;

/** Written out, and held complete by its type: the model they stand in loads zod, which is slow for help. */
const CHANNELS = Object.keys({ desktop: true, webhook: true, email: true } satisfies Record<
  NotificationChannel,
  true
>) as NotificationChannel[];

interface AddOptions extends CommonCliOptions {
  readonly cron: string;
  readonly name?: string;
  readonly timeZone?: string;
  readonly missed: 'catch-up' | 'skip';
  readonly notify: 'failure' | 'always' | 'never';
  readonly channels: string;
  readonly confirm?: string;
  readonly allowDuplicate?: boolean;
}

export function registerSchedule(program: Command): void {
  const schedule = program.command('schedule').description(t('help.schedule')).addHelpText('after', schedulesJson());
  const command = (usage: string, description: string): Command =>
    addCommonCliOptions(schedule.command(usage)).description(description);

  command('list', t('help.schedule.list')).action((options: CommonCliOptions) =>
    runWithApp(options, (session) => printList(session, options)),
  );
  command('next [schedule]', t('help.schedule.next'))
    .option('--count <number>', t('help.schedule.next.count'), '5')
    .action((name: string | undefined, options: CommonCliOptions & { readonly count: string }) =>
      runWithApp(options, (session) => printNext(session, name, options)),
    );
  command('history [schedule]', t('help.schedule.history')).action(
    (name: string | undefined, options: CommonCliOptions) =>
      runWithApp(options, (session) => printHistory(session, name, options)),
  );
  command('add <runbook> [parameters...]', t('help.schedule.add'))
    .requiredOption('--cron <expression>', t('help.schedule.add.cron'))
    .option('--name <name>', t('help.schedule.add.name'))
    .option('--time-zone <name>', t('help.schedule.add.time-zone'))
    .addOption(
      new Option('--missed <what>', t('help.schedule.add.missed')).choices(['catch-up', 'skip']).default('catch-up'),
    )
    .addOption(
      new Option('--notify <when>', t('help.schedule.add.notify'))
        .choices(['failure', 'always', 'never'])
        .default('failure'),
    )
    .option('--channels <list>', t('help.schedule.add.channels', { channels: CHANNELS.join(',') }), 'desktop')
    .option('--confirm <target>', t('help.schedule.add.confirm'))
    .option('--allow-duplicate', t('help.schedule.add.duplicate'))
    .action((runbookId: string, words: readonly string[], options: AddOptions) =>
      runWithApp(options, (session) => add(session, runbookId, words, options)),
    );
  command('remove <schedule>', t('help.schedule.remove')).action((name: string, options: CommonCliOptions) =>
    runWithApp(options, async (session) => {
      const { id } = oneOf(await known(session), name);
      await session.app.call('schedules.remove', { id });
      session.printer.result({ removed: id }, () => [t('removed', { id })]);
    }),
  );
  for (const enabled of [true, false]) {
    const word = enabled ? 'enable' : 'disable';
    command(`${word} <schedule>`, t(`help.schedule.${word}`)).action((name: string, options: CommonCliOptions) =>
      runWithApp(options, (session) => setEnabled(session, name, enabled)),
    );
  }
  command('run', t('help.schedule.run'))
    .addOption(new Option('--once').hideHelp()) // It has no effect, but timers that releases up to 0.5.0 installed pass it.
    .option('--quiet', t('help.schedule.run.quiet'))
    .addHelpText('after', `\n${t('help.schedule.run.more')}`)
    .action(runSchedules);
  command('units', t('help.schedule.units'))
    .option('--systemd', t('help.schedule.units.systemd'))
    .option('--cron', t('help.schedule.units.cron'))
    .option('--folder <folder>', t('help.schedule.units.folder'))
    .action((options: SchedulerFilesOptions) =>
      runWithApp(options, (session) => printSchedulerFiles(session, options)),
    );
}

async function known(session: AppSession): Promise<SchedulesState> {
  const state = await awaitStreamState(session, 'schedules.watch', {});
  await requireReadableSettings(session, 'schedules.json');
  return state;
}

function rowsOf({ schedules }: SchedulesState, { profile }: CommonCliOptions): ScheduleRow[] {
  return Object.values(schedules)
    .filter(({ schedule }) => profile === undefined || schedule.profileId === profile)
    .sort((a, b) => (a.nextMs[0] ?? Infinity) - (b.nextMs[0] ?? Infinity) || (a.id < b.id ? -1 : 1));
}

/** By id, or by a name only one has. */
function oneOf({ schedules }: SchedulesState, wanted: string): ScheduleRow {
  const named = Object.values(schedules).filter(({ schedule }) => schedule.name === wanted);
  const found = schedules[wanted] ?? (named.length === 1 ? named[0] : undefined);
  if (found) return found;
  const ids = Object.keys(schedules);
  if (ids.length === 0) throw appError('not_found', 'schedules.none-yet', { wanted });
  throw appError('not_found', 'schedules.no-schedule', { wanted, ids: ids.join(', ') });
}

async function printList(session: AppSession, options: CommonCliOptions): Promise<void> {
  const rows = rowsOf(await known(session), options);
  await catchUpWithTeam(session);
  const shared = await session.app.call('schedules.shared', { profileId: options.profile ?? null });
  session.printer.result({ schedules: rows.map(scheduleView), otherConsoles: shared.map(sharedScheduleView) }, () =>
    formatAllSchedules(rows, shared, t('none')),
  );
}

async function printNext(
  session: AppSession,
  name: string | undefined,
  options: CommonCliOptions & { readonly count: string },
): Promise<void> {
  const count = parseIntegerOption('--count', options.count, [1, 50]);
  const state = await known(session);
  const rows =
    name === undefined ? rowsOf(state, options).filter(({ schedule }) => schedule.enabled) : [oneOf(state, name)];
  const schedules = await Promise.all(
    rows.map(async (row) => {
      const { cron, timeZone } = row.schedule;
      const { nextMs } = await session.app.call('schedules.preview', { cron, timeZone, count });
      return { ...scheduleView(row), nextMs };
    }),
  );
  session.printer.result({ schedules }, () =>
    schedules.flatMap(({ id, inWords, timeZone, nextMs }) => [
      `${styleTerminalText('bold', id)}  ${inWords} (${timeZone})`,
      ...nextMs.map((ms) => `  ${formatCliDateTime(ms)} ${localTimeZone()}`),
    ]),
  );
}

async function printHistory(session: AppSession, name: string | undefined, options: CommonCliOptions): Promise<void> {
  const state = await known(session);
  const wanted = new Set((name === undefined ? rowsOf(state, options) : [oneOf(state, name)]).map(({ id }) => id));
  const outcomes = Object.values(state.outcomes)
    .filter(({ scheduleId }) => wanted.has(scheduleId))
    .sort((a, b) => b.dueMs - a.dueMs);
  session.printer.result({ outcomes }, () =>
    outcomes.length === 0 ? [t('nothingDue')] : formatScheduleOutcomeTable(outcomes),
  );
}

async function add(
  session: AppSession,
  runbookId: string,
  words: readonly string[],
  options: AddOptions,
): Promise<void> {
  const { app, printer } = session;
  const runbook = await requireRunbookById(session, runbookId);
  const parameters = { ...parseKeyValueArguments(words, runbook) };
  for (const { name, isMaskRules } of runbook.fields)
    if (isMaskRules && parameters[name]) parameters[name] = resolve(parameters[name]);
  requireNoMissingArguments(runbookId, missingParameters(parameters, runbook));
  const connection = chooseProfile(await profileRows(session), options.profile);
  const { profile } = connection;
  await catchUpWithTeam(session);
  const saved = await app.call('schedules.save', {
    id: null,
    schedule: {
      name: options.name ?? runbookId,
      profileId: profile.id,
      runbookId,
      parameters,
      cron: options.cron,
      timeZone: options.timeZone ?? localTimeZone(),
      missed: options.missed,
      enabled: true,
      notify: { on: options.notify, channels: channelsOf(options.channels) },
    },
    confirmation: options.confirm ?? '',
    allowDuplicate: options.allowDuplicate ?? false,
  });
  const row = oneOf(await known(session), saved.id);
  const [at] = row.nextMs;
  const about = { name: saved.id, words: row.inWords[spokenLanguage()], timeZone: saved.timeZone };
  const today = await tryScheduledPlan(session, connection, runbook, saved);
  for (const line of trialPlanLines(today)) printer.note(line);
  if (runbookId === 'backup.take' && parameters['store'] === undefined && profile.stores.length > 1)
    printer.note(t('onlyFirstStore', { store: profile.stores[0]!.id }));
  const { lines, ...heard } = await describeRecipients(session, saved.notify);
  printer.result({ ...scheduleView(row), today, ...heard }, () => [
    at === undefined ? t('next.never', about) : t('next', { ...about, at }),
    t('withoutConsole'),
    ...lines,
  ]);
}

function channelsOf(list: string): NotificationChannel[] {
  return list
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '')
    .map((word) => {
      const channel = CHANNELS.find((each) => each === word);
      if (channel) return channel;
      throw appError('bad_request', 'schedules.no-channel', { word, channels: CHANNELS.join(', ') });
    });
}

async function profileRows(session: AppSession): Promise<ProfileRow[]> {
  return Object.values((await awaitStreamState(session, 'profiles.watch', {})).profiles);
}

async function setEnabled(session: AppSession, name: string, enabled: boolean): Promise<void> {
  const { id } = oneOf(await known(session), name);
  await session.app.call('schedules.setEnabled', { id, enabled });
  const row = oneOf(await known(session), id);
  session.printer.result(scheduleView(row), () => [t(enabled ? 'on' : 'off', { id })]);
}
