// `marsad backups settings`: what the Redis nodes of a set were set to, as the text of their own files.

import type { Command } from 'commander';
import type { RedisSettingsInBackup } from '../../../shared/model/backup.ts';
import { aclFileText, redisConfFileText } from '../../../shared/backups/redis-files.ts';
import { describeRedisSettingsAge } from '../../../shared/backups/users/backed-up-users.ts';
import { formatSlotRanges } from '../../../shared/slots.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { addCommonCliOptions, runWithApp, type CommonCliOptions } from '../../terminal/session.ts';
import { appError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const settingsJson = (): string => `
JSON (--json): ${t('json.list')} {set, atMs, from, changedUsers[] | null, node, ranges, settings: null | {users[] | null, configuration | null, leftOut[]}}`;

interface SettingsOptions extends CommonCliOptions {
  readonly node?: string;
  readonly file?: string;
}

const FILES = ['acl', 'conf'] as const;
type File = (typeof FILES)[number];

export function registerSettings(backups: Command): void {
  addCommonCliOptions(backups.command('settings <set>'))
    .description(t('help.backups.settings'))
    .option('--node <host:port>', t('help.backups.settings.node'))
    .option('--file <acl|conf>', t('help.backups.settings.file'))
    .addHelpText('after', `\n${t('help.backups.settings.more')}\n${settingsJson()}`)
    .action((setId: string, _: SettingsOptions, command: Command) => {
      const options = command.optsWithGlobals<SettingsOptions>();
      return runWithApp(options, async (session) => {
        const file = fileOf(options.file);
        const { profile } = await connectProfile(session);
        const all = await session.app.call('backups.redisSettings', { profileId: profile.id, setId });
        const chosen = options.node === undefined ? all : all.filter(({ node }) => node === options.node);
        if (chosen.length === 0)
          throw appError('not_found', 'backups.set-holds-no-settings', {
            node: options.node ?? 'a Redis node',
            all: all.map(({ node }) => node).join(', ') || 'no Redis node',
          });
        session.printer.note(describeRedisSettingsAge(chosen[0]!)[spokenLanguage()]);
        const isAlone = file !== null && chosen.length === 1;
        session.printer.result(chosen, () =>
          chosen.flatMap((each) => (isAlone ? textOf(each, file) : linesOf(each, file))),
        );
      });
    });
}

function fileOf(typed: string | undefined): File | null {
  const file = FILES.find((each) => each === typed) ?? null;
  if (typed === undefined || file !== null) return file;
  throw appError('bad_request', 'backups.no-file', { typed });
}

function linesOf(each: RedisSettingsInBackup, file: File | null): string[] {
  const { node, ranges, settings } = each;
  const title = styleTerminalText('bold', `${node}  ${formatSlotRanges(ranges)}`);
  if (settings === null) return [title, `  ${t('noSettings')}`, ''];
  const leftOut =
    settings.leftOut.length === 0
      ? []
      : [styleTerminalText('dim', `# ${t('leftOut', { names: settings.leftOut.join(', ') })}`)];
  return [
    title,
    ...leftOut,
    ...FILES.flatMap((name) => (file === null || file === name ? textOf(each, name) : [])),
    '',
  ];
}

function textOf({ settings }: RedisSettingsInBackup, file: File): string[] {
  const part = file === 'acl' ? settings?.users : settings?.configuration;
  if (part === undefined || part === null) return [`# ${t('notRead')}`];
  const text = file === 'acl' ? aclFileText(settings!.users!) : redisConfFileText(settings!.configuration!);
  return text.trimEnd().split('\n').map(escapeForTerminal);
}
