// What Commander says by itself, in the reader's language: headings, choices, and what is wrong with a command line.

import { Help, type Argument, type Command, type CommanderError, type Option } from 'commander';
import { spokenLanguage, terminalWords } from '../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

/** Commands that are added afterwards inherit all of it. */
export function localiseCliHelp(program: Command): Command {
  return addHelpCommand(program)
    .helpOption('-h, --help', t('help.help'))
    .configureOutput({ outputError: () => undefined }) // `usageError` is told instead
    .configureHelp({
      showGlobalOptions: true,
      styleTitle: (title) => t(`title.${title.replace(/\W/g, '') as 'Usage'}`),
      optionDescription: withChoices,
      argumentDescription: withChoices,
      styleDescriptionText,
      boxWrap,
    });
}

/** `help` is listed in the group of commands that is current when this is called. */
export function addHelpCommand(program: Command): Command {
  return program.helpCommand('help [command]', t('help.help'));
}

const WIDTH = 80;
const NAMES_WIDTH = 12;

/** Fits a terminal of 80 by 24: the daily commands, and a line for each other group. */
export function shortHelp(program: Command): string {
  const commands = program
    .createHelp()
    .visibleCommands(program)
    .filter((command) => command.name() !== 'help');
  const { Daily: daily = [], ...groups } = Object.groupBy(commands, (command) => command.helpGroup());
  const row = (name: string, words: string): string => `  ${name.padEnd(NAMES_WIDTH)} ${words}`;
  const groupRow = ([group, members = []]: [string, Command[] | undefined]): string => {
    const names = members.map((command) => command.name());
    const fitting = names.filter((_, at) => row('', names.slice(0, at + 1).join(', ')).length + ', …'.length <= WIDTH);
    const listed = [...fitting, ...(fitting.length < names.length ? ['…'] : [])].join(', ');
    return row(t(`group.${group as 'Setup'}`), spokenLanguage() === 'ar' ? `\u2066${listed}\u2069` : listed);
  };
  return [
    `${t('title.Usage')} marsad <command> [options]`,
    '',
    t('title.Daily'),
    ...daily.map((command) => row(command.name(), styleDescriptionText(command.description()))),
    '',
    ...Object.entries(groups).map(groupRow),
    '',
    t('help.rest'),
    '',
  ].join('\n');
}

function withChoices({ description, argChoices: choices = [], defaultValue: value }: Option | Argument): string {
  return [
    description,
    ...(choices.length > 0 ? [t('help.choices', { choices: choices.join(', ') })] : []),
    ...(typeof value === 'string' && value !== '' ? [t('help.default', { value })] : []),
  ].join('; ');
}

/** What is said of an option stands behind its Latin name, and runs from right to left all the same: so does each of its lines. */
function styleDescriptionText(text: string): string {
  return spokenLanguage() === 'ar' ? `\u2067${text}\u2069` : text;
}

function boxWrap(this: Help, text: string, width: number): string {
  const wrapped = Help.prototype.boxWrap.call(this, text, width);
  return spokenLanguage() === 'ar' ? wrapped.replaceAll('\n', '\u2069\n\u2067') : wrapped;
}

const WRONG = [
  'unknownOption',
  'unknownCommand',
  'missingArgument',
  'optionMissingArgument',
  'missingMandatoryOptionValue',
  'excessArguments',
  'invalidArgument',
  'conflictingOption',
] as const;

/** Undefined where nothing is wrong: help was shown. */
export function usageError({ code, message }: CommanderError): string | undefined {
  const key = WRONG.find((each) => code === `commander.${each}`);
  if (key === undefined) return undefined;
  const found = (pattern: RegExp): string => pattern.exec(message)?.[1] ?? '';
  const meant = found(/Did you mean (?:one of )?(.+)\?\)$/);
  const values = {
    name: found(/'([^']+)'/),
    value: found(/(?:argument|value) '([^']*)' is invalid/),
    other: found(/cannot be used with [^']*'([^']+)'/),
    choices: found(/Allowed choices are (.+)\.$/),
  };
  return [t(`wrong.${key}`, values), ...(meant === '' ? [] : [t('wrong.meant', { meant })])].join('\n');
}
