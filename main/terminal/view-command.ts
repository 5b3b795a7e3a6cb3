// A command that shows something: it reads, then prints a document with `--json`, or lines in the reader's language.

import { type Command } from 'commander';
import { createTerminalRenderer, type TerminalRenderer } from './draw.ts';
import type { ExitCode } from './exit-codes.ts';
import { pickJsonOutputFields, jsonOutputHelp, type AnyJsonOutputShape, type JsonOutputShape } from './json-shape.ts';
import { addCommonCliOptions, runWithApp, type AppSession, type CommonCliOptions } from './session.ts';
import { spokenLanguage, terminalWords } from './words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export type ViewCommandOptions = CommonCliOptions;

export interface ViewCommand<View, Options> {
  /** With its arguments, as it is typed. */
  readonly name: string;
  /** A shorter name, which the help and the reference show too. */
  readonly alias?: string;
  readonly description: string;
  /** A line more for its help. */
  readonly help?: string;
  /** The kinds of servers that it reads, if not both. The others are not asked, and their driver is not loaded. */
  readonly servers?: readonly ('redis' | 'mongo')[];
  /** For a view that another engine than this process's can give: its options instead of the common ones, and how it is run. */
  readonly elsewhere?: {
    addOptions(command: Command): Command;
    run(options: Options, show: (session: AppSession) => Promise<ExitCode | void>): Promise<void>;
  };
  /** What `--json` writes of the view. */
  readonly json: JsonOutputShape<View>;
  /** Takes over for options that ask for something else than the one view. Undefined where they do not. */
  instead?(session: AppSession, options: Options): Promise<ExitCode> | undefined;
  /** Undefined: it has streamed its result itself. `preview` shows a terminal what is known while it reads on. */
  read(
    session: AppSession,
    options: Options,
    words: readonly string[],
    preview: (view: View) => void,
  ): Promise<View | undefined>;
  /** A string is the content of a text file. */
  lines(view: View, draw: TerminalRenderer): readonly string[] | string;
  /** 0 without it. */
  exitCode?(view: View): ExitCode;
}

/** The benchmark `wide` times each of them. */
export const viewCommands = new WeakSet<Command>();

export function addView<View, Options extends ViewCommandOptions = ViewCommandOptions>(
  program: Command,
  {
    name,
    alias,
    description,
    help = '',
    servers,
    elsewhere,
    json,
    instead,
    read,
    lines,
    exitCode,
  }: ViewCommand<View, Options>,
): Command {
  const own = program.command(name);
  viewCommands.add(own);
  return (elsewhere?.addOptions ?? addCommonCliOptions)(own)
    .aliases(alias === undefined ? [] : [alias])
    .description(description)
    .addHelpText('after', help === '' ? '' : `\n${help}`)
    .addHelpText('after', jsonOutputHelp(json as AnyJsonOutputShape))
    .action((...given: readonly unknown[]) => {
      const command = given.at(-1) as Command; // behind its words and options
      const options = command.optsWithGlobals<Options>(); // of a command inside another, --json is said to both
      const show = async (session: AppSession): Promise<ExitCode | void> => {
        const other = instead?.(session, options);
        if (other !== undefined) return other;
        const preview = (first: View): void => {
          // A pipe shows no preview. Drawing it all the same loads the code for the result while the command waits for its second reading.
          const drawn = [t('firstReading'), lines(first, createTerminalRenderer(spokenLanguage()))].flat();
          session.printer.preview(() => drawn);
        };
        const view = await read(session, options, command.args, preview);
        if (view === undefined) return;
        session.printer.result(pickJsonOutputFields(view, json as AnyJsonOutputShape), () =>
          lines(view, createTerminalRenderer(spokenLanguage())),
        );
        return exitCode?.(view);
      };
      return elsewhere?.run(options, show) ?? runWithApp(options, show, 'command-line', servers);
    });
}
