// Runs one command: composes the engine where the command needs it, disposes it, and turns whatever happened into an exit code.

import type { Command } from 'commander';
import { isCancelled } from '../../shared/errors.ts';
import type { RpcRequestOf, StreamStateOf, StreamName } from '../../shared/contract/index.ts';
import { openApp, type App, type WantedServers } from './app.ts';
import { waitForStreamState } from '../kit/within-time.ts';
import type { Host } from '../kit/host.ts';
import { createLog, type Log } from '../kit/log.ts';
import { toClientSafeError } from '../kit/handlers.ts';
import { createNodeHost } from '../kit/node-host.ts';
import { followSignInPrompts } from '../kit/process/sign-in-prompts.ts';
import { markStdoutClosed } from './terminal.ts';
import { EXIT, exitCodeOfError, type ExitCode } from './exit-codes.ts';
import { escapeFileForTerminal } from './printable.ts';
import { createPrinter, type Printer } from './printer.ts';
import type { ConnectionHistory } from '../../shared/model/team.ts';
import { appError, errorWording } from '../kit/app-error.ts';
import { typedLanguage, setTerminalLanguage, terminalWords } from './words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { engineTextToWording } from '../../shared/texts/say-server.ts';

const t = terminalWords(en, ar);

/** The options every command has. */
export interface CommonCliOptions {
  readonly json?: boolean;
  readonly profile?: string;
  readonly passwordFile?: string;
}

export interface Session {
  readonly printer: Printer;
  readonly log: Log;
  readonly host: Host;
  readonly options: CommonCliOptions;
  /** Aborted by the first Ctrl-C or SIGTERM. The second ends the process at once. A lost terminal ends what serves a page, and no command. */
  readonly signal: AbortSignal;
}

export interface AppSession extends Session {
  readonly app: App;
  /** Only where `app` is a worker's: throws if it cannot reach that connection of this console. */
  requireReachable?(profileId: string): void;
}

export function addJsonOption(command: Command): Command {
  return command.option('--json', t('help.json'));
}

export function addCommonCliOptions(command: Command): Command {
  return addJsonOption(command)
    .option('--profile <id>', t('help.profile'))
    .option('--password-file <file>', t('help.password-file'));
}

/** Runs a command that needs no engine. */
export async function runCliSession(
  options: CommonCliOptions,
  command: (session: Session) => Promise<ExitCode | void>,
  face: Host['face'] = 'command-line',
): Promise<void> {
  const printer = createPrinter({ isJson: options.json === true, stdout: process.stdout, stderr: process.stderr });
  const host = createNodeHost(face);
  const log = createLog(host.paths);
  const interruption = listenForInterrupts(face);
  const stopPrompts = followSignInPrompts((text) => process.stderr.write(escapeFileForTerminal(text)));
  if (printer.isJson) setTerminalLanguage(typedLanguage() ?? 'en');
  try {
    process.exitCode = (await command({ printer, log, host, options, signal: interruption.signal })) ?? EXIT.done;
  } catch (thrown) {
    const error = toClientSafeError(thrown, 'command', log);
    if (!isCancelled(error) || !interruption.signal.aborted) printer.error(error);
    process.exitCode = exitCodeOfError(error);
  } finally {
    stopPrompts();
    interruption.stop();
  }
}

/** Runs a command on a composed engine, which is disposed before this resolves. */
export function runWithApp(
  options: CommonCliOptions,
  command: (session: AppSession) => Promise<ExitCode | void>,
  face: Host['face'] = 'command-line',
  servers?: WantedServers,
): Promise<void> {
  return runCliSession(
    options,
    async (session) => {
      const app = await openApp(session, servers);
      const warned = warnOfDamage({ ...session, app });
      try {
        return await command({ ...session, app });
      } finally {
        await warned;
        if (face === 'command-line') await noteUnsentHistory(session, app);
        await app.dispose();
      }
    },
    face,
  );
}

async function noteUnsentHistory({ printer }: Session, app: App): Promise<void> {
  const histories = await app.flushHistory();
  for (const history of histories) noteWhatHistoryLacks(printer, { ...history, skipped: [] });
}

const notedOfHistory = new WeakMap<Printer, Set<string>>();

/** Says each thing once, and names one file for each kind of fault. */
export function noteWhatHistoryLacks(printer: Printer, { profileId, behind, skipped }: ConnectionHistory): void {
  const noted = notedOfHistory.get(printer) ?? new Set();
  notedOfHistory.set(printer, noted);
  const note = (about: string, line: string): void => {
    if (!noted.has(`${profileId} ${about}`)) printer.note(line);
    noted.add(`${profileId} ${about}`);
  };
  for (const { storeId, error } of behind)
    note(storeId, t('team.behind', { profileId, storeId, reason: errorWording(error) }));
  for (const [id, files] of Map.groupBy(skipped, ({ error }) => error.id))
    note(`${id}`, t('team.skipped', { files: files.length, reason: errorWording(files[0]!.error) }));
}

/** Neither a damaged settings file nor a damaged audit log is passed over in silence. Never rejects. */
async function warnOfDamage(session: AppSession): Promise<void> {
  try {
    const { files } = await awaitStreamState(session, 'settings.damage', {});
    for (const { file, fault, keptAs } of Object.values(files)) {
      session.printer.note(t('damagedFile', { file, fault, keptAs }));
    }
    const { log } = await awaitStreamState(
      session,
      'audit.watch',
      { isLocal: true },
      ({ log: { status } }) => status !== 'checking',
    );
    if (log.fault === null) return;
    session.printer.note(t('damagedLog', { number: log.fault.number, reason: engineTextToWording(log.fault.text) }));
  } catch (error) {
    if (!isCancelled(error)) session.log.warn('damage.not-checked', { error });
  }
}

/** Throws `damaged` where one of these settings files cannot be read, so that a script does not take an empty result for the truth. */
export async function requireReadableSettings(session: AppSession, ...names: readonly string[]): Promise<void> {
  const { files } = await awaitStreamState(session, 'settings.damage', {});
  // A file that an earlier version renamed is only warned of: the user may have chosen to go on without it.
  const file = names.find((name) => files[name]?.keptAs.endsWith(name));
  if (file !== undefined) throw appError('damaged', 'settings.needed', { file });
}

/** The first state of a stream for which `isReady` holds. Rejects when the stream ends, the time is over, or on Ctrl-C. */
export function awaitStreamState<K extends StreamName>(
  { app, signal }: AppSession,
  name: K,
  input: RpcRequestOf<K>,
  isReady: (state: StreamStateOf<K>) => boolean = () => true,
  timeoutMs = 15_000,
): Promise<StreamStateOf<K>> {
  return waitForStreamState(app, name, input, { holds: isReady, late: 'late.servers', timeoutMs, signal });
}

function listenForInterrupts(face: Host['face']): { readonly signal: AbortSignal; stop(): void } {
  const controller = new AbortController();
  const onSignal = (): void => {
    if (controller.signal.aborted) process.exit(EXIT.cancelled);
    controller.abort(appError('cancelled', 'terminal.cancelled'));
  };
  /** It may come twice, from the terminal and from whoever started this process: that is no second Ctrl-C. */
  const onHangUp = (): void => {
    markStdoutClosed();
    if (face !== 'command-line') controller.abort(appError('cancelled', 'terminal.terminal-gone'));
  };
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, onSignal);
  process.on('SIGHUP', onHangUp);
  return {
    signal: controller.signal,
    stop() {
      for (const name of ['SIGINT', 'SIGTERM'] as const) process.off(name, onSignal);
      process.off('SIGHUP', onHangUp);
    },
  };
}
