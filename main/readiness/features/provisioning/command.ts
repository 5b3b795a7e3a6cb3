// `marsad provision`: writes a kit into a folder, has it checked, and compares it with what is running.

import { offeredCommand } from '../../../terminal/parameters.ts';
import { blanksOf } from '../../../../shared/advice/advice.ts';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import {
  countComparedSettings,
  DEFAULT_PROVISIONING_INPUTS,
  type ComparedConfigSetting,
  type ServerConfigComparison,
  type ProvisioningFileCheck,
} from '../../../../shared/model/readiness/provisioning.ts';
import { connectProfile } from '../../../terminal/choose-profile.ts';
import { EXIT, type ExitCode } from '../../../terminal/exit-codes.ts';
import {
  jsonOutputFields,
  pickJsonOutputFields,
  jsonOutputHelp,
  type AnyJsonOutputShape,
} from '../../../terminal/json-shape.ts';
import { escapeForTerminal } from '../../../terminal/printable.ts';
import { runWithApp, addCommonCliOptions, type AppSession } from '../../../terminal/session.ts';
import { formatSection, formatTable } from '../../../terminal/table.ts';
import { type ViewCommandOptions } from '../../../terminal/view-command.ts';
import { terminalCommand, spokenLanguage, terminalWords } from '../../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface ProvisionOptions extends ViewCommandOptions {
  readonly answers?: string;
  readonly replace?: boolean;
  readonly check?: boolean;
  readonly all?: boolean;
}

const checksShape = (): AnyJsonOutputShape => [
  { file: '', program: '', state: 'accepted, refused, unchecked', said: '' },
];
const SHAPES = {
  answers: (): AnyJsonOutputShape => ({ answers: jsonOutputFields(...Object.keys(DEFAULT_PROVISIONING_INPUTS)) }),
  write: (): AnyJsonOutputShape => ({ folder: '', files: '', checks: checksShape() }),
  check: (): AnyJsonOutputShape => ({ checks: checksShape() }),
  compare: (): AnyJsonOutputShape => {
    const remedy = jsonOutputFields('runbookId', 'parameters', 'byHand');
    const line = {
      ...jsonOutputFields('setting', 'wanted', 'running'),
      state: 'same, differs, unknown',
      why: '',
      remedy,
    };
    return { atMs: '', servers: [{ ...jsonOutputFields('kind', 'server', 'file'), lines: [line] }] };
  },
};

export function registerProvision(program: Command): void {
  const provision = program
    .command('provision')
    .description(t('help'))
    .addHelpText('after', `\n${t('help.more')}`);
  const command = (name: keyof typeof SHAPES, words = ''): Command =>
    addCommonCliOptions(provision.command(`${name} ${words}[answers...]`))
      .description(t(`help.${name}`))
      .option('--answers <file>', t('help.file'))
      .addHelpText('after', `\n${t('help.more')}`)
      .addHelpText('after', jsonOutputHelp(SHAPES[name]()));

  command('answers').action((words: string[], options: ProvisionOptions) =>
    runWithApp(options, async (session) => {
      const { answers } = await wantedOf(session, words, options);
      const [{ requireProvisioningAnswers }, { provisioningAnswersFile }] = await Promise.all([
        import('./answers.ts'),
        import('./kit.ts'),
      ]);
      const { typed } = requireProvisioningAnswers(answers);
      session.printer.result({ answers: typed }, () => provisioningAnswersFile(typed).trimEnd().split('\n'));
    }),
  );
  command('write', '<folder> ')
    .option('--replace', t('help.replace'))
    .option('--check', t('help.thenCheck'))
    .action((folder: string, words: string[], options: ProvisionOptions) =>
      runWithApp(options, (session) => write(session, resolve(folder), words, options)),
    );
  command('check').action((words: string[], options: ProvisionOptions) =>
    runWithApp(options, async (session) => {
      const checks = await check(session, await wantedOf(session, words, options));
      session.printer.result(pickJsonOutputFields({ checks }, SHAPES.check()), () => checkLines(checks));
      return exitOf(checks);
    }),
  );
  command('compare')
    .option('--all', t('help.all'))
    .action((words: string[], options: ProvisionOptions) =>
      runWithApp(options, (session) => compare(session, words, options)),
    );
}

/** A kit can be made before there is any server, so only a connection that is named is asked. */
async function wantedOf(session: AppSession, words: readonly string[], options: ProvisionOptions) {
  const typed = await (await import('./typed-answers.ts')).readCliProvisioningAnswers(words, options.answers);
  if (options.profile === undefined) return { answers: typed, profileId: null };
  const profileId = (await connectProfile(session)).profile.id;
  const { answers, notes } = await session.app.call('provision.answers', { profileId }, { signal: session.signal });
  for (const note of notes) session.printer.note(escapeForTerminal(note[spokenLanguage()]));
  return { answers: { ...answers, ...typed }, profileId };
}

async function write(session: AppSession, folder: string, words: readonly string[], options: ProvisionOptions) {
  const wanted = await wantedOf(session, words, options);
  const [{ requireProvisioningAnswers }, { writeProvisioningFiles }] = await Promise.all([
    import('./answers.ts'),
    import('./kit-folder.ts'),
  ]);
  requireProvisioningAnswers(wanted.answers);
  const kit = await session.app.call('provision.files', wanted);
  await writeProvisioningFiles(folder, kit.files, { replace: options.replace === true });
  const files = kit.files.map(({ path }) => path);
  const checks = options.check ? await check(session, wanted) : [];
  session.printer.result(pickJsonOutputFields({ folder, files, checks }, SHAPES.write()), () => [
    ...(options.check ? checkLines(checks) : files.map((file) => `  ${file}`)),
    t('written', { folder, files: files.length }),
  ]);
  return exitOf(checks);
}

async function check({ app, printer, signal }: AppSession, wanted: Awaited<ReturnType<typeof wantedOf>>) {
  printer.note(t('checking'));
  return (await app.call('provision.check', wanted, { signal })).checks;
}

function exitOf(checks: readonly ProvisioningFileCheck[]): ExitCode {
  return checks.some(({ state }) => state === 'refused') ? EXIT.failed : EXIT.done;
}

function checkLines(checks: readonly ProvisioningFileCheck[]): readonly string[] {
  const count = (wanted: ProvisioningFileCheck['state']): number =>
    checks.filter(({ state }) => state === wanted).length;
  const columns = (['state', 'file', 'program', 'said'] as const).map((name) => ({ title: t(`column.${name}`) }));
  const rows = checks.map(({ state, file, program, said }) => [
    ...[t(`state.${state}`), file, program],
    escapeForTerminal(said[spokenLanguage()].replaceAll('\n', ' ')),
  ]);
  const counts = { accepted: count('accepted'), refused: count('refused'), unchecked: count('unchecked') };
  return [...formatTable(columns, rows), t('checked', counts)];
}

async function compare(session: AppSession, words: readonly string[], options: ProvisionOptions): Promise<ExitCode> {
  const answers = await (await import('./typed-answers.ts')).readCliProvisioningAnswers(words, options.answers);
  const profileId = (await connectProfile(session)).profile.id;
  const found = await session.app.call('provision.compare', { profileId, answers }, { signal: session.signal });
  const counts = countComparedSettings(found.servers);
  session.printer.result(pickJsonOutputFields(found, SHAPES.compare()), () => [
    ...found.servers.flatMap((server) => serverLines(server, profileId, options.all === true)),
    t('compared', counts),
  ]);
  if (counts.differs > 0) return EXIT.failed;
  // What no console can see is no fault of this one. A server that did not answer is.
  const isUnread = found.servers.some(
    ({ kind, lines }) => kind !== 'limits' && kind !== 'nginx' && lines.some(({ state }) => state === 'unknown'),
  );
  return isUnread ? EXIT.incomplete : EXIT.done;
}

function serverLines(
  { kind, server, file, lines }: ServerConfigComparison,
  profileId: string,
  all: boolean,
): readonly string[] {
  const language = spokenLanguage();
  const nextOf = ({ why, remedy }: ComparedConfigSetting): string => {
    const advice = remedy?.runbookId ? { runbookId: remedy.runbookId, parameters: remedy.parameters } : null;
    const notes = [why ?? remedy?.byHand, ...(advice ? blanksOf(advice) : [])].map((words) => words?.[language]);
    return [advice && terminalCommand(offeredCommand(advice, profileId)), ...notes].filter(Boolean).join('  # ');
  };
  const rows = lines
    .filter(({ state }) => all || state !== 'same')
    .map((line) =>
      [t(`state.${line.state}`), line.setting, line.wanted || '–', line.running ?? '?', nextOf(line)].map(
        (cell, column) => escapeForTerminal(cell === '' && column === 3 ? '–' : cell),
      ),
    );
  const columns = (['state', 'setting', 'wanted', 'running', 'next'] as const).map((name) => ({
    title: t(`column.${name}`),
  }));
  const title = [kind === 'limits' ? t('limits') : kind, escapeForTerminal(server), `(${file})`];
  return formatSection(title.filter(Boolean).join(' '), formatTable(columns, rows));
}
