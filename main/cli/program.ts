// Composes the commands of `marsad` and runs one. What a command prints and its exit codes are an interface: scripts use them.

import { Command, CommanderError, Option } from 'commander';
import { CLI_COMMAND_LOADERS } from './command-list.ts';
import { addHelpCommand, shortHelp, localiseCliHelp, usageError } from './help.ts';
import {
  keepTypedOptions,
  terminalWords,
  languageInArguments,
  readDefaultLanguage,
  setTerminalLanguage,
  spokenLanguage,
} from '../terminal/words.ts';
import { cacheUntilCodeChanges } from '../kit/files/code-cache.ts';
import { createNodeHost } from '../kit/node-host.ts';
import { EXIT } from '../terminal/exit-codes.ts';
import packageInfo from '../../package.json' with { type: 'json' };
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { provideApp } from '../terminal/app.ts';
import { buildCommit } from '../kit/files/source-stamp.mjs';

const t = terminalWords(en, ar);

/** What the list in `marsad --help` shows of a command. */
interface Heading {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly arguments: readonly string[];
  readonly description: string;
  readonly hasOptions: boolean;
  readonly hidden: boolean;
}

/** The program with every command, in the language that is spoken when it is called. The man page is made of it. */
export async function createProgram(): Promise<Command> {
  const program = emptyProgram();
  const registers = await Promise.all(CLI_COMMAND_LOADERS.map(({ load }) => load()));
  for (const [index, { group }] of CLI_COMMAND_LOADERS.entries()) registers[index]!(program.commandsGroup(group));
  return addHelpCommand(program);
}

/** Loads only the commands that `words` name. The others are mere headings, which serve help, suggestions and the Tab key. */
export async function createCliProgramForArgs(words: readonly string[]): Promise<Command> {
  const program = emptyProgram().hook('preAction', (_, command) => refuseOptionAsValue(command, words));
  const allHeadings = await cacheUntilCodeChanges('commands', spokenLanguage(), readHeadings);
  for (const [index, { group, load }] of CLI_COMMAND_LOADERS.entries()) {
    program.commandsGroup(group);
    const headings = allHeadings()[index]!;
    if (headings.some(({ name, aliases }) => [name, ...aliases].some((each) => words.includes(each))))
      (await load())(program);
    else for (const heading of headings) addHeading(program, heading);
  }
  return addHelpCommand(program);
}

function emptyProgram(): Command {
  // Finding the commit starts a process, which no other command should wait for.
  const commit =
    process.argv.some((word) => word === '-V' || word === '--version') && buildCommit(`${import.meta.dirname}/../..`);
  return localiseCliHelp(new Command('marsad'))
    .description(t('help.marsad'))
    .version(commit ? `${packageInfo.version} (${commit})` : packageInfo.version, '-V, --version', t('help.version'))
    .addOption(new Option('--language <language>', t('help.language')).choices(['en', 'ar']))
    .hook('preAction', (_, command) => keepTypedOptions(command.optsWithGlobals()))
    .addHelpText('after', `\n${t('help.marsad.more')}`)
    .exitOverride(); // Commander ends the process with 1 for wrong usage; ours is 2
}

/** For each entry of `COMMANDS`, the headings of the commands that it adds. */
function readHeadings(): Promise<readonly (readonly Heading[])[]> {
  return Promise.all(
    CLI_COMMAND_LOADERS.map(async ({ load }) => {
      const program = emptyProgram();
      (await load())(program);
      const visible = program.createHelp().visibleCommands(program);
      return program.commands.map((command) => ({
        name: command.name(),
        aliases: command.aliases(),
        arguments: command.registeredArguments.map((argument) => {
          const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
          return argument.required ? `<${name}>` : `[${name}]`;
        }),
        description: command.description(),
        hasOptions: command.options.length > 0,
        hidden: !visible.includes(command),
      }));
    }),
  );
}

function addHeading(program: Command, heading: Heading): void {
  const { name, aliases, description, hasOptions, hidden } = heading;
  const command = program
    .command([name, ...heading.arguments].join(' '), { hidden })
    .aliases(aliases)
    .description(description);
  if (hasOptions) command.option('--json'); // any option makes the help say "[options]"
}

/** Commander takes any word for an option's value, so a forgotten value would swallow `--profile`, and the command would use another connection. */
function refuseOptionAsValue(command: Command, words: readonly string[]): void {
  const optionOf = (word = '') => command.options.find(({ long }) => long === word);
  for (const [at, word] of words.entries()) {
    if (word === '--') return;
    const option = optionOf(word);
    if (option?.required && optionOf(words[at + 1]?.split('=')[0]))
      command.error(`option '${option.flags}' argument missing`, { code: 'commander.optionMissingArgument' });
  }
}

/** `words`: behind `marsad`. The exit code is set on the process. */
export async function runCliCommand(words: readonly string[]): Promise<void> {
  // The engine is loaded only when a command runs, so that help and wrong words are answered without it.
  provideApp(async ({ host, log }, servers) => {
    const [{ createApp }, { systemClock }] = await Promise.all([import('../app.ts'), import('../kit/system-clock.ts')]);
    return createApp({ host, clock: systemClock, log, servers, measuresCollections: host.face !== 'command-line' });
  });
  setTerminalLanguage(
    languageInArguments(words) ?? (await readDefaultLanguage(createNodeHost('command-line').paths.settings)),
  );
  try {
    const line = words
      .join(' ')
      .replaceAll(/ ?--language[ =](?:en|ar)\b/g, '')
      .trim();
    // Whoever asks for help with a runbook wants its parameters.
    const [, runbookId] = /^(?:run|plan) (\w\S*) (?:--help|-h)$/.exec(line) ?? [];
    if (runbookId) return await runCliCommand(['runbooks', runbookId, '--language', spokenLanguage()]);
    const program = await createCliProgramForArgs(words);
    if (line === '') {
      process.exitCode = EXIT.badInput;
      program.configureOutput().writeErr!(shortHelp(program));
    } else if (/^(?:help|--help|-h)$/.test(line)) program.configureOutput().writeOut!(shortHelp(program));
    else await program.parseAsync(/^(?:help|--help|-h) --all$/.test(line) ? ['--help'] : words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    process.exitCode = error.exitCode === 0 ? EXIT.done : EXIT.badInput;
    const wrong = usageError(error);
    if (wrong !== undefined) process.stderr.write(`${wrong}\n`);
  }
}
