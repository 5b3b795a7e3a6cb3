// `marsad backup-key`: the named keys sets are encrypted by. A key is seen as its recovery text only, on paper or in a file that
// nobody else reads; it is never an argument.

import { open, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { BackupKeyInfo, LocalBackupKeys } from '../../../shared/contract/backup-keys.ts';
import { formatCliDateTime } from '../../terminal/figures.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText } from '../../terminal/printer.ts';
import { readRecoveryText } from '../../terminal/passwords.ts';
import { addCommonCliOptions, runWithApp, type AppSession, type CommonCliOptions } from '../../terminal/session.ts';
import { formatTable } from '../../terminal/table.ts';
import { appError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { describeKeystoreUnavailable } from '../../../shared/texts/say-server.ts';

const t = terminalWords(en, ar);

interface KeyOptions extends CommonCliOptions {
  readonly out?: string;
  readonly file?: string;
  readonly confirm?: string;
}

const keysJson = (): string => `
JSON (--json):
  list: keys[]: {keyId, name, createdMs, isHere}, keystore: {available, reason}
  create: keyId, name, createdMs, isHere, recoveryText (${t('json.recoveryText')})
  export: keyId, recoveryText (or file)
  import, check: keyId, name, createdMs, isHere`;

export function registerBackupKey(program: Command): void {
  const keys = program
    .command('backup-key')
    .description(t('help.backup-key'))
    .addHelpText('after', `\n${t('help.backup-key.more')}\n${keysJson()}`);

  addCommonCliOptions(keys.command('list'))
    .description(t('help.backup-key.list'))
    .action((options: CommonCliOptions) =>
      runWithApp(options, async (session) => {
        const here = await listOf(session);
        session.printer.result(here, () => listLines(here));
      }),
    );
  addCommonCliOptions(keys.command('create <name>'))
    .description(t('help.backup-key.create'))
    .option('--out <file>', t('help.backup-key.create.out'))
    .action((name: string, options: KeyOptions) => runWithApp(options, (session) => create(session, name, options)));
  addCommonCliOptions(keys.command('export <key>'))
    .description(t('help.backup-key.export'))
    .option('--out <file>', t('help.backup-key.export.out'))
    .action((key: string, options: KeyOptions) => runWithApp(options, (session) => exportKey(session, key, options)));
  addCommonCliOptions(keys.command('import <name>'))
    .description(t('help.backup-key.import'))
    .option('--file <file>', t('help.backup-key.import.file'))
    .action((name: string, options: KeyOptions) =>
      runWithApp(options, async ({ app, printer, signal }) => {
        const recoveryText = await readRecoveryText({ file: options.file, signal });
        const key = await app.call('backupKeys.import', { name, recoveryText }, { signal });
        printer.result(key, () => [t('imported', { name: key.name, keyId: key.keyId })]);
      }),
    );
  addCommonCliOptions(keys.command('check <key>'))
    .description(t('help.backup-key.check'))
    .option('--file <file>', t('help.backup-key.check.file'))
    .action((key: string, options: KeyOptions) =>
      runWithApp(options, async (session) => {
        const { keyId } = await find(session, key);
        const recoveryText = await readRecoveryText({ file: options.file, signal: session.signal });
        const { signal } = session;
        const checked = await session.app.call('backupKeys.check', { keyId, recoveryText }, { signal });
        session.printer.result(checked, () => [t('checked', { name: checked.name, keyId })]);
      }),
    );
  addCommonCliOptions(keys.command('remove <key>'))
    .description(t('help.backup-key.remove'))
    .requiredOption('--confirm <name>', t('help.backup-key.remove.confirm'))
    .action((key: string, options: KeyOptions) =>
      runWithApp(options, async (session) => {
        const { keyId, name } = await find(session, key);
        if (options.confirm !== name)
          throw appError('bad_request', 'backups.confirmation-not-name-key', { name: escapeForTerminal(name) });
        const left = await session.app.call('backupKeys.remove', { keyId }, { signal: session.signal });
        session.printer.result(left, () => listLines(left));
      }),
    );
}

function listOf({ app, signal }: AppSession): Promise<LocalBackupKeys> {
  return app.call('backupKeys.list', {}, { signal });
}

async function find(session: AppSession, word: string): Promise<BackupKeyInfo> {
  const { keys } = await listOf(session);
  const id = word.replaceAll(' ', '').toLowerCase();
  const key = keys.find(({ keyId, name }) => name === word || keyId === id);
  if (key) return key;
  if (keys.length === 0) throw appError('not_found', 'backups.no-backup-key-yet', { word });
  throw appError('not_found', 'backups.no-backup-key-here', { word, names: keys.map(({ name }) => name).join(', ') });
}

async function create(session: AppSession, name: string, { out }: KeyOptions): Promise<void> {
  const { app, printer, signal } = session;
  const file = out === undefined ? null : await openSecret(out); // before there is a key that could not be written down
  const created = app.call('backupKeys.create', { name }, { signal });
  const { recoveryText, ...key } = await (file ? file.fill(created) : created);
  printer.note(t('keepText'));
  if (!key.isHere) printer.note(t('onlyText'));
  if (file === null)
    return printer.result({ ...key, recoveryText }, () => [recoveryText, styleTerminalText('dim', key.keyId)]);
  const { path } = file;
  printer.result({ ...key, file: path }, () => [t('textInFile', { keyId: key.keyId, file: path })]);
}

async function exportKey(session: AppSession, word: string, { out }: KeyOptions): Promise<void> {
  const { app, printer, signal } = session;
  const { keyId } = await find(session, word);
  const file = out === undefined ? null : await openSecret(out);
  const exported = app.call('backupKeys.export', { keyId }, { signal }).then((recoveryText) => ({ recoveryText }));
  const { recoveryText } = await (file ? file.fill(exported) : exported);
  if (file === null) return printer.result({ keyId, recoveryText }, () => [recoveryText]);
  printer.result({ keyId, file: file.path }, () => [t('inFile', { file: file.path })]);
}

interface SecretFile {
  readonly path: string;
  /** Writes the recovery text down; the file goes where there is none after all. */
  fill<Made extends { readonly recoveryText: string }>(made: Promise<Made>): Promise<Made>;
}

/** For its owner alone, and never over something that is there. */
async function openSecret(out: string): Promise<SecretFile> {
  const path = resolve(out);
  const cannotBeWritten = (cause: NodeJS.ErrnoException): never => {
    throw appError('bad_request', 'backups.cannot-written', { path, code: cause.code ?? 'unknown reason' }, { cause });
  };
  const handle = await open(path, 'wx', 0o600).catch(cannotBeWritten);
  return {
    path,
    async fill(made) {
      try {
        const key = await made;
        await handle.writeFile(`${key.recoveryText}\n`).catch(cannotBeWritten);
        await handle.sync();
        return key;
      } catch (error) {
        await rm(path, { force: true });
        throw error;
      } finally {
        await handle.close();
      }
    },
  };
}

function listLines({ keys, keystore }: LocalBackupKeys): string[] {
  const rows = keys.map(({ keyId, name, createdMs, isHere }) => [
    escapeForTerminal(name),
    keyId,
    formatCliDateTime(createdMs),
    t(isHere ? 'place.here' : 'place.away'),
  ]);
  return [
    ...(rows.length === 0
      ? [t('noKeys')]
      : formatTable(
          (['name', 'id', 'made', 'place'] as const).map((name) => ({ title: t(`column.${name}`) })),
          rows,
        )),
    ...(keystore.available
      ? []
      : [styleTerminalText('dim', describeKeystoreUnavailable(keystore.reason)[spokenLanguage()])]),
  ];
}
