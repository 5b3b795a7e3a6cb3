// `marsad backups policy`: sets up the nightly backup, its retention, a weekly restore drill and who hears of a failure. Without options
// it shows them.

import { type Command, Option } from 'commander';
import {
  type PolicyOmission,
  type ScheduleChange,
  companionChanges,
  describePolicyOmission,
  policyOmissions,
  scheduleToDraft,
} from '../../../../shared/backups/stores/policy.ts';
import { ALL_BACKUP_STORES } from '../../../../shared/backups/stores/store-ids.ts';
import { localTimeZone } from '../../../../shared/input/time-zone.ts';
import { normaliseTypedInput } from '../../../../shared/input/typed-text.ts';
import type { Profile } from '../../../../shared/model/profile.ts';
import type { NotifyRule, Schedule, ScheduleDraft, ScheduleRow } from '../../../../shared/model/schedule.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';
import { appError } from '../../../kit/app-error.ts';
import { findProfile } from '../../../terminal/choose-profile.ts';
import {
  type AppSession,
  addCommonCliOptions,
  awaitStreamState,
  requireReadableSettings,
  runWithApp,
} from '../../../terminal/session.ts';
import { createTerminalRenderer } from '../../../terminal/draw.ts';
import { escapeLinesForTerminal } from '../../../terminal/printable.ts';
import { styleTerminalText } from '../../../terminal/printer.ts';
import { spokenLanguage, terminalWords } from '../../../terminal/words.ts';
import { type SaveOptions, saveEditedConnection } from '../../fleet/connections/edit-connection.ts';
import {
  type StoreEditOptions,
  addKeepOption,
  describeStores,
  editStores,
} from '../../fleet/connections/edit-stores.ts';
import { addBucketOptions } from '../../fleet/connections/store-options.ts';
import { requireRunbookById } from '../../runs/known-run.ts';
import ar from '../ar.json' with { type: 'json' };
import { formatAllSchedules, scheduleView, sharedScheduleView } from '../command-view.ts';
import en from '../en.json' with { type: 'json' };
import { readSchedulePasswords } from '../timer/timer-passwords.ts';
import { trialPlanLines, tryScheduledPlan } from '../trial-plan.ts';
import {
  type EncryptOptions,
  addEncryptOptions,
  isEncrypting,
  withChosenEncryption,
  withProposedEncryption,
} from './encrypt-options.ts';
import {
  type RecipientOptions,
  addRecipientOptions,
  describeRecipients,
  prepareRecipients,
} from './recipient-options.ts';
import { catchUpWithTeam } from '../../../terminal/team.ts';
import { requireNoDuplicateSchedule } from '../team/require-no-duplicate.ts';

const t = terminalWords(en, ar);

interface PolicyOptions extends SaveOptions, StoreEditOptions, RecipientOptions, EncryptOptions {
  readonly at?: string;
  readonly timeZone?: string;
  readonly drill?: 'weekly' | 'off';
  readonly users?: 'all' | 'databases' | 'none';
  readonly exclude?: string;
  readonly allowDuplicate?: boolean;
}

const POLICY_RUNBOOKS = ['backup.take', 'backup.retain', 'backup.drill'];
const POLICY_JSON = `
JSON (--json):
  stores[], schedules[], otherConsoles[], recipients[], hasHeartbeat, drillObstacles[], isEncrypted, leftOut[], today: state, reasons[]`;

export function registerPolicy(backups: Command): void {
  const policy = addCommonCliOptions(backups.command('policy'))
    .description(t('help.policy'))
    .option('--at <time>', t('help.policy.at'))
    .option('--time-zone <name>', t('help.schedule.add.time-zone'));
  addEncryptOptions(addRecipientOptions(addBucketOptions(addKeepOption(policy))))
    .addOption(new Option('--users <which>', t('help.policy.users')).choices(['auto', 'all', 'databases', 'none']))
    .option('--exclude <patterns>', t('help.policy.exclude'))
    .addOption(new Option('--drill <when>', t('help.policy.drill')).choices(['weekly', 'off']))
    .option('--untested', t('help.policy.untested'))
    .option('--allow-duplicate', t('help.schedule.add.duplicate'))
    .option('--confirm <name>', t('help.policy.confirm'), '')
    .option('--reason <text>', t('help.policy.reason'), '')
    .addHelpText('after', `\n${t('help.policy.more')}\n${POLICY_JSON}`)
    .action(async () => {
      const options = policy.optsWithGlobals<PolicyOptions>();
      await readSchedulePasswords();
      await runWithApp(options, (session) => runPolicy(session, options));
    });
}

async function runPolicy(session: AppSession, options: PolicyOptions): Promise<void> {
  await requireReadableSettings(session, 'profiles.json', 'schedules.json', 'notifications.json');
  const { profile: before } = await findProfile(session);
  const edited = { ...before, stores: await editStores(before.stores, options) };
  const { at, timeZone, keep, drill, users, exclude } = options;
  const isSetUp = (at ?? timeZone ?? keep ?? drill ?? users ?? exclude) !== undefined;
  // Everything that can be refused comes before the first change.
  const changes = isSetUp ? await scheduleChanges(session, edited, options) : [];
  await catchUpWithTeam(session);
  const shared = (await session.app.call('schedules.shared', { profileId: before.id })).filter(({ runbookId }) =>
    POLICY_RUNBOOKS.includes(runbookId),
  );
  for (const { id, schedule } of options.allowDuplicate ? [] : changes)
    if (id === null) requireNoDuplicateSchedule(schedule, shared);
  const saveRecipients = await prepareRecipients(session, options);
  const chosen = await withChosenEncryption(session, edited, options);
  await saveEditedConnection(session, before, chosen, options);
  const saved: Schedule[] = [];
  for (const change of changes)
    saved.push(
      await session.app.call('schedules.save', { ...change, confirmation: options.confirm, allowDuplicate: true }),
    );
  await saveRecipients();
  // The policy is saved first, so that it stands whatever becomes of the question.
  const isProposed = changes[0]?.id === null && options.encrypt === undefined;
  const profile = isProposed ? await withProposedEncryption(session, chosen) : chosen;
  await saveEditedConnection(session, chosen, profile, options);

  const today =
    saved[0] &&
    (await tryScheduledPlan(
      session,
      await findProfile(session),
      await requireRunbookById(session, 'backup.take'),
      saved[0],
    ));
  for (const line of today ? trialPlanLines(today) : []) session.printer.note(line);
  const rows = await policyRows(session, profile);
  const backup = rows.find(({ schedule }) => schedule.runbookId === 'backup.take');
  const obstacles = rows.length > 0 && (await session.app.call('schedules.obstacles', { profileId: profile.id }));
  const drillObstacles = obstacles && drillsHere(rows) ? obstacles.drill.map((reason) => reason[spokenLanguage()]) : [];
  const isEncrypted = await isEncrypting(profile);
  const leftOut =
    obstacles && backup ? policyOmissions(profile, backup.schedule.parameters, { ...obstacles, isEncrypted }) : [];
  const { lines, ...heard } = await describeRecipients(session, backup?.schedule.notify ?? DEFAULT_NOTIFY);
  session.printer.result(
    {
      stores: profile.stores,
      schedules: rows.map(scheduleView),
      otherConsoles: shared.map(sharedScheduleView),
      ...heard,
      today: today ?? null,
      drillObstacles,
      isEncrypted,
      leftOut,
    },
    () => [
      ...formatAllSchedules(backup ? rows : [], shared, t('policy.none')),
      '',
      ...describeStores(profile.stores),
      '',
      ...(backup ? contentLines(profile, backup.schedule, isEncrypted, leftOut) : []),
      ...(drillObstacles.length > 0 ? [styleTerminalText('yellow', t('policy.drillBlocked'))] : []),
      ...drillObstacles.map((reason) => `  ${escapeLinesForTerminal(reason, '  ')}`),
      ...lines,
      ...(backup ? [t('withoutConsole')] : []),
    ],
  );
}

function drillsHere(rows: readonly ScheduleRow[]): boolean {
  return rows.some(
    ({ schedule: { runbookId, enabled, parameters } }) =>
      runbookId === 'backup.drill' && enabled && !parameters['into'],
  );
}

/** Says whether the backups are encrypted and what they leave out, each with the command that changes it. */
function contentLines(
  profile: Profile,
  { parameters }: Schedule,
  isEncrypted: boolean,
  leftOut: readonly PolicyOmission[],
): readonly string[] {
  const draw = createTerminalRenderer(spokenLanguage());
  const confirm = profile.environment === 'production' && { confirm: profile.name };
  const propose = (flag: { readonly encrypt: 'on' } | { readonly users: 'auto' }): string =>
    draw.command(marsadCommand('backups policy', [], { ...flag, ...confirm, profile: profile.id }));
  return [
    ...(isEncrypted
      ? [t('policy.encrypted')]
      : [styleTerminalText('yellow', t('policy.plain')), propose({ encrypt: 'on' })]),
    ...leftOut.flatMap((omission) => {
      const sentence = escapeLinesForTerminal(describePolicyOmission(omission, parameters)[spokenLanguage()], '');
      if (omission === 'server-files') return [sentence];
      const lacksUsers = omission === 'admin-users' || omission === 'users';
      return [styleTerminalText('yellow', sentence), ...(lacksUsers ? [propose({ users: 'auto' })] : [])];
    }),
    '',
  ];
}

const DEFAULT_NOTIFY: NotifyRule = { on: 'failure', channels: ['desktop'] };

async function policyRows(session: AppSession, { id }: Profile): Promise<readonly ScheduleRow[]> {
  const { schedules } = await awaitStreamState(session, 'schedules.watch', {});
  return Object.values(schedules).filter(
    ({ schedule }) => schedule.profileId === id && POLICY_RUNBOOKS.includes(schedule.runbookId),
  );
}

/** The backup's own schedule comes first. */
async function scheduleChanges(
  session: AppSession,
  profile: Profile,
  options: PolicyOptions,
): Promise<readonly ScheduleChange[]> {
  const { scheduleNeedsConfirmation, unschedulableError, unschedulableReason } = await import('../schedule-rules.ts');
  const { normaliseCronSchedule } = await import('../times/due-times.ts');
  const schedules = (await policyRows(session, profile)).map(({ schedule }) => schedule);
  const [old, ...others] = schedules.filter(({ runbookId }) => runbookId === 'backup.take');
  if (others.length > 0)
    throw appError('conflict', 'schedules.several-backups', { ids: [old!, ...others].map(({ id }) => id).join(', ') });
  const times = {
    cron: cronAt(options.at, old?.cron),
    timeZone: options.timeZone ?? old?.timeZone ?? localTimeZone(),
  };
  const { exclude: excludedBefore, ...kept } = old?.parameters ?? {};
  const exclude = options.exclude === 'none' ? '' : (options.exclude ?? excludedBefore);
  if (exclude && (profile.mongo === undefined || kept['what'] === 'redis'))
    throw appError('bad_request', 'backup.exclude-needs-mongo');
  const backup: ScheduleDraft = {
    ...(old ? scheduleToDraft(old) : { name: t('policy.backup'), missed: 'catch-up', notify: DEFAULT_NOTIFY }),
    ...normaliseCronSchedule(times, Date.now()),
    profileId: profile.id,
    runbookId: 'backup.take',
    parameters: {
      ...kept,
      store: ALL_BACKUP_STORES,
      ...(options.users && { mongoAccounts: options.users }),
      ...(exclude && { exclude }),
    },
    enabled: true,
  };
  const hasRetention = profile.stores.some(({ keep }) => keep !== undefined);
  // A policy that was set up without a restore test has no schedule for one, and keeps that choice too.
  const hasDrillChoice =
    old?.parameters['store'] === ALL_BACKUP_STORES || schedules.some(({ runbookId }) => runbookId === 'backup.drill');
  const drill = { runbookId: 'backup.drill', name: t('policy.drill'), enabled: options.drill !== 'off' } as const;
  const wanted = [
    { id: old?.id ?? null, schedule: backup },
    ...companionChanges(backup, schedules, {
      runbookId: 'backup.retain',
      name: t('policy.retain'),
      enabled: hasRetention,
    }),
    ...(options.drill === undefined && hasDrillChoice ? [] : companionChanges(backup, schedules, drill)),
  ];
  const changes: ScheduleChange[] = [];
  for (const change of wanted) {
    const { runbookId } = change.schedule;
    const runbook = await requireRunbookById(session, runbookId);
    const refusal = unschedulableReason(runbook, profile);
    if (refusal === 'asks-approval' && runbookId === 'backup.retain') session.printer.note(t('policy.retainByHand'));
    else if (refusal !== null) throw unschedulableError(refusal, runbookId);
    else if (scheduleNeedsConfirmation(runbook, profile) && options.confirm !== profile.name)
      throw appError('bad_request', 'schedules.would-change-production-profile-unattended', {
        runbookId,
        name: profile.name,
      });
    else changes.push(change);
  }
  return changes;
}

function cronAt(time: string | undefined, before = '0 2 * * *'): string {
  if (time === undefined) return before;
  const [, hour, minute] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(normaliseTypedInput(time)) ?? [];
  if (hour === undefined) throw appError('bad_request', 'schedules.time-wrong', { time });
  return `${Number(minute)} ${Number(hour)} * * *`;
}
