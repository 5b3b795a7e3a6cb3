// Builds every command of Marsad's own that Marsad prints. `main/cli/advice.test.ts` checks the table below against the real command line.

import { quoteShellCommand } from './shell-words.ts';

/** The commands that code builds, and those in texts that act on a connection, each with the flags that may be printed with it. */
export const PRINTED_COMMANDS = {
  applications: ['mark', 'keys', 'database', 'profile'],
  'approval show': ['profile'],
  backups: ['profile'],
  'backups conflicts': ['profile'],
  'backups policy': ['encrypt', 'recovery-file', 'users', 'confirm', 'profile'],
  'backups recover': ['profile'],
  'backups remove': ['confirm', 'profile'],
  'backups settings': ['profile'],
  'backups timeline': ['profile'],
  'cache-advice': ['mark', 'database', 'profile'],
  cdn: ['profile'],
  'class-lab fault': ['on'],
  'class-lab reveal': [],
  'class-lab scenario': ['seed'],
  'class-lab undo': [],
  collections: ['profile'],
  compare: ['profile'],
  'connections find': ['kubeconfig', 'context', 'namespace', 'trust-plugin'],
  'config-diff': ['profile'],
  fleet: ['dismiss', 'log', 'profile'],
  history: ['profile'],
  key: ['from', 'newest-first', 'since', 'until'],
  keys: ['profile'],
  'lab restart': [],
  lag: ['profile'],
  logs: ['profile'],
  manual: [],
  'masks schema': [],
  'masks suggest': ['out', 'profile'],
  'move follow': ['on', 'profile'],
  'move status': ['profile'],
  operations: ['profile'],
  plan: ['profile'],
  'pool-settings': ['pool-size'],
  'provision check': ['answers'],
  'provision compare': ['answers'],
  'provision write': ['answers'],
  queries: ['profile'],
  'roadmap import': ['profile'],
  'roadmap start': ['profile'],
  run: ['on', 'profile'],
  'runbook new': [],
  'runs answer': ['note', 'on', 'profile'],
  'runs continue': ['on', 'profile'],
  'runs follow': ['on', 'profile'],
  'runs resume': ['on', 'profile'],
  'runs show': ['on', 'profile'],
  'runs undo': ['on', 'profile'],
  'runs ways': ['on', 'profile'],
  'schedule add': ['profile'],
  scan: ['from'],
  'school answer': ['file'],
  'school give-up': [],
  'school hint': [],
  'school list': [],
  sentinels: ['profile'],
  slots: ['by', 'profile'],
  slowlog: ['profile'],
} as const;

type CommandName = keyof typeof PRINTED_COMMANDS;

/** One line for a shell. */
export type MarsadCommand = string & { readonly brand: 'MarsadCommand' };

/** Stands where the reader must fill in a value. */
export const FILL_IN = '…';

/** A flag without a value is left out, and one with `true` stands alone. */
export function marsadCommand<Name extends CommandName>(
  name: Name,
  args: readonly string[] = [],
  flags: Partial<Record<(typeof PRINTED_COMMANDS)[Name][number], string | true | undefined>> = {},
): MarsadCommand {
  const options = Object.entries<string | true | undefined>(flags).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}`, ...(value === true ? [] : [value])],
  );
  const words = args.map((word) => word.replace(/^([\w.-]+=)?([^]*)$/, quoteValue));
  return ['marsad', name, ...words, quoteShellCommand(options)].join(' ').trimEnd() as MarsadCommand;
}

/** `name='a b'` is easier to read and to edit than `'name=a b'`. */
function quoteValue(_word: string, name = '', value = ''): string {
  return name + quoteShellCommand([value]);
}

/** A parameter without a value is left out. An empty one is printed, because it may mean something else. */
export function runbookCommand(
  name: 'plan' | 'run',
  runbookId: string,
  parameters: Readonly<Record<string, string | undefined>> = {},
  profile?: string,
): MarsadCommand {
  const given = Object.entries(parameters).flatMap(([key, value]) => (value === undefined ? [] : `${key}=${value}`));
  return marsadCommand(name, [runbookId, ...given], { profile });
}

const KEPT = ['on', 'profile', 'language'] as const;

/** An advised command keeps these options of the command that advised it. Without them it would act on another connection, or answer in another language. */
export type KeptOptions = Partial<Record<(typeof KEPT)[number], string>>;

/** In a text, a command stands in backticks or in a bidi isolate, or it ends a line after a colon or an indent. Its values may be isolates, too. */
const COMMAND_IN_TEXT =
  /(?<=^|[`\n\u2028\u2066\u2068]|[: ] )marsad [a-z](?:'[^']*'|[^`\n\u2028\u2066-\u2069 ]| (?! )|\u2068[^\u2069]*\u2069)*/g;

/** Adds the options to each command in a sentence that takes them and does not have them yet. */
export function addOptionsToCommands(sentence: string, options: KeptOptions): string {
  const table: Readonly<Record<string, readonly string[]>> = PRINTED_COMMANDS;
  return sentence.replace(COMMAND_IN_TEXT, (command) => {
    const [, first, second] = command.split(' ');
    const takes = [...(table[`${first} ${second}`] ?? table[`${first}`] ?? []), 'language'];
    const added = KEPT.flatMap((flag) => {
      const value = options[flag];
      const isNeeded = value !== undefined && takes.includes(flag) && !command.includes(` --${flag} `);
      return isNeeded ? [`--${flag}`, quoteShellCommand([value])] : [];
    });
    return [command, ...added].join(' ');
  });
}
