// `marsad runbook check|new|schema|list`: writing runbook files. None of it connects to a server.

import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Option, type Command } from 'commander';
import type { RunbookFileProblem } from '../../../shared/model/runs/runbook-file.ts';
import {
  runbookTemplate,
  RUNBOOK_TEMPLATE_NAMES,
  type RunbookTemplateName,
} from '../../../shared/model/runs/runbook-templates.ts';
import { userRunbooksFolder } from '../../runbooks/files/lazy-library.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { escapeForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { printFile, styleTerminalText } from '../../terminal/printer.ts';
import { addJsonOption, runCliSession, type CommonCliOptions } from '../../terminal/session.ts';
import { appError, localiseError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import type { ParseResult } from '../../../shared/input/fault.ts';
import type { UserFileKind } from '../../../shared/input/file-limits.ts';
import { readArgumentFile } from '../../kit/files/user-file.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import type { Runbook } from '../../runbooks/engine/runbook.ts';

const t = terminalWords(en, ar);

interface NewOptions {
  readonly template: RunbookTemplateName;
  readonly out?: string;
}

const checkJson = (): string => `
JSON (--json), ${t('json.list')}:
  [].file, runbookId (or null), problems[]: line, column, message, hint (or null)`;

type LoadRunbooks = () => Promise<readonly Runbook[]>;

/** A file may call any runbook that is written in code, those of the extensions included. */
export function runbookFileCommands(loadBuiltIn: LoadRunbooks): (program: Command) => void {
  return (program) => registerRunbook(program, loadBuiltIn);
}

function registerRunbook(program: Command, loadBuiltIn: LoadRunbooks): void {
  const runbook = program.command('runbook').description(t('help.runbook'));
  addJsonOption(runbook.command('check <files...>'))
    .description(t('help.runbook.check'))
    .addHelpText('after', `\n${t('help.runbook.check.more')}\n${checkJson()}`)
    .action((files: readonly string[], options: CommonCliOptions) => check(files, options, loadBuiltIn));
  addJsonOption(runbook.command('list'))
    .description(t('help.runbook.list'))
    .action((options: CommonCliOptions) => list(options, loadBuiltIn));
  runbook
    .command('new <id>')
    .description(t('help.runbook.new'))
    .addOption(
      new Option('--template <name>', t('help.runbook.new.template'))
        .choices(RUNBOOK_TEMPLATE_NAMES)
        .default(RUNBOOK_TEMPLATE_NAMES[0]),
    )
    .option('--out <file>', t('help.runbook.new.out'))
    .action((id: string, options: NewOptions) => begin(id, options));
  runbook
    .command('schema')
    .description(t('help.runbook.schema'))
    .action(() =>
      runCliSession({}, async () => {
        const { runbookJsonSchemaText } = await import('../../runbooks/files/format.ts');
        printFile(runbookJsonSchemaText());
      }),
    );
}

function check(files: readonly string[], options: CommonCliOptions, loadBuiltIn: LoadRunbooks): Promise<void> {
  return runCliSession(options, async ({ printer, host }) => {
    const [
      { resolveRunbookFiles },
      { readRunbookFolder, shippedRunbooksFolder, toRunbookSourceFile },
      builtInRunbooks,
    ] = await Promise.all([
      import('../../runbooks/files/resolve-files.ts'),
      import('../../runbooks/files/file-library.ts'),
      loadBuiltIn(),
    ]);
    const given = await Promise.all(
      files.map(async (path) => toRunbookSourceFile(path, await readSourceFileArgument(path, 'runbook'), 'own')),
    );
    const names = new Set(given.map(({ fileName }) => basename(fileName)));
    const own = await readRunbookFolder(userRunbooksFolder(host.paths.settings), 'own');
    const shipped = await readRunbookFolder(shippedRunbooksFolder(), 'shipped');
    const beside = [
      ...shipped.filter(({ source }) => !given.some((file) => file.source === source)),
      ...own.filter(({ fileName }) => !names.has(fileName)),
    ];
    const checked = resolveRunbookFiles(builtInRunbooks, [...beside, ...given]).slice(beside.length);
    const view = checked.map(({ fileName, id, problems }) => ({ file: fileName, runbookId: id, problems }));
    printer.result(view.map(withPlainProblems), () =>
      view.flatMap(({ file, problems }) => problems.map((problem) => formatRunbookFileProblem(file, problem))),
    );
    if (view.some(({ problems }) => problems.length > 0)) return EXIT.badInput;
    printer.note(t('noFault', { count: view.length }));
    return EXIT.done;
  });
}

export function formatRunbookFileProblem(file: string, problem: RunbookFileProblem): string {
  const { message, hint } = localiseError(problem, spokenLanguage());
  return `${escapeForTerminal(file)}:${problem.line}:${problem.column}: ${escapeMessageForTerminal([message, hint ?? ''].join(' ').trimEnd())}`;
}

/** As `--json` tells them. */
function withPlainProblems<File extends { readonly problems: readonly RunbookFileProblem[] }>(file: File) {
  const problems = file.problems.map(({ line, column, message, hint }) => ({ line, column, message, hint }));
  return { ...file, problems };
}

export function readSourceFileArgument(path: string, kind: UserFileKind): Promise<ParseResult<string>> {
  return readArgumentFile(path, kind, () => appError('not_found', 'runbooks.cannot-read', { path }));
}

function list(options: CommonCliOptions, loadBuiltIn: LoadRunbooks): Promise<void> {
  return runCliSession(options, async ({ printer, host }) => {
    const [{ resolveRunbookFiles }, { readRunbookFolder, shippedRunbooksFolder }, builtInRunbooks] = await Promise.all([
      import('../../runbooks/files/resolve-files.ts'),
      import('../../runbooks/files/file-library.ts'),
      loadBuiltIn(),
    ]);
    const folder = userRunbooksFolder(host.paths.settings);
    const files = resolveRunbookFiles(builtInRunbooks, [
      ...(await readRunbookFolder(shippedRunbooksFolder(), 'shipped')),
      ...(await readRunbookFolder(folder, 'own')),
    ]);
    const view = files
      .filter(({ origin }) => origin === 'own')
      .map(({ fileName, id, problems }) => ({ file: join(folder, fileName), runbookId: id, problems }));
    printer.result(view.map(withPlainProblems), () => [
      ...view.flatMap(({ file, runbookId, problems }) => [
        `${escapeForTerminal(runbookId ?? t('noName'))}  ${styleTerminalText(problems.length > 0 ? 'red' : 'dim', problems.length > 0 ? t('faults', { faults: problems.length }) : t('ready'))}  ${styleTerminalText('dim', escapeForTerminal(file))}`,
        ...problems.map((problem) => `  ${formatRunbookFileProblem(basename(file), problem)}`),
      ]),
      ...(view.length === 0 ? [t('none', { folder, command: marsadCommand('runbook new', ['team.my-check']) })] : []),
    ]);
  });
}

function begin(id: string, { template, out }: NewOptions): Promise<void> {
  return runCliSession({}, async ({ printer, host }) => {
    const { RunbookId } = await import('../../runbooks/files/format.ts');
    if (!RunbookId.safeParse(id).success) {
      throw appError('bad_request', 'runbooks.no-name-runbook', { id: JSON.stringify(id) });
    }
    const source = runbookTemplate(template, id);
    if (out === '-') {
      printFile(source);
      return;
    }
    const { mkdir } = await import('node:fs/promises');
    const folder = userRunbooksFolder(host.paths.settings);
    if (out === undefined) await mkdir(folder, { recursive: true, mode: 0o700 });
    const path = out ?? join(folder, `${id}.yaml`);
    await writeFile(path, source, { flag: 'wx' }).catch((error: unknown) => {
      throw appError('conflict', 'runbooks.cannot-written-or-already', { path }, { cause: error, retryable: false });
    });
    printer.result({ file: path }, () => [path]);
  });
}
