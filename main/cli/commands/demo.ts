// `marsad demo`: starts the lab and opens the console on it, on the desktop where Electron can be had, else in the browser. Ctrl-C, or
// closing the window, ends both.

import type { Command } from 'commander';
import { discardAs } from '../../../shared/errors/discard.ts';
import { addJsonOption, runCliSession, type Session } from '../../terminal/session.ts';
import { openApp } from '../../terminal/app.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from '../ar.json' with { type: 'json' };
import en from '../en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const demoJson = (): string => `
JSON (--json), ${t('json.onceInBrowser')}:
  address (${t('json.address')}), port`;

interface DemoOptions {
  readonly open: boolean;
  readonly continuous: boolean;
  readonly keep?: boolean;
  readonly small?: boolean;
  readonly monitoring?: boolean;
  readonly json?: boolean;
}

export function registerDemo(program: Command): void {
  const command = program
    .command('demo')
    .description(t('help.demo'))
    .option('--no-open', t('help.demo.no-open'))
    .option('--no-continuous', t('help.demo.no-continuous'))
    .option('--keep', t('help.demo.keep'))
    .option('--small', t('help.small'))
    .option('--monitoring', t('help.demo.monitoring'));
  addJsonOption(command)
    .addHelpText('after', demoJson())
    .action((options: DemoOptions) =>
      runCliSession({ json: options.json === true }, (session) => demo(session, options), 'browser'),
    );
}

async function demo(
  session: Session,
  { open, continuous, keep = false, small = false, monitoring = false }: DemoOptions,
): Promise<void> {
  const [{ startLabWithProgress }, { labStatus }, { ensureRendererBuilt }] = await Promise.all([
    import('../start-lab.ts'),
    import('../../lab/lab.ts'),
    import('../repository.ts'),
  ]);
  // The lab mostly waits for downloads and elections. A build that fails is tried again, and reported, when the console opens.
  const screens = ensureRendererBuilt(session.printer).catch(discardAs('tried-again'));
  // In the environment, so that it reaches the desktop's engine and ends with the demo.
  if (continuous)
    process.env[(await import('../../features/continuous/switches.ts')).DEMO_CONTINUOUS_BACKUP_ENV] = 'on';
  const lab = await startLabWithProgress(session, { keep, small });
  try {
    await screens;
    await showConsole(session, open, monitoring);
  } finally {
    if (!keep) session.printer.note(t('leaving'));
    await lab.leave();
    const { running } = await labStatus(session.host.paths);
    session.printer.note(t(running ? 'labGoesOn' : 'labGone'));
  }
}

async function showConsole(session: Session, open: boolean, withMonitoring: boolean): Promise<void> {
  const { printer, signal } = session;
  if (open && !withMonitoring) {
    const { findOrFetchElectron, runDesktop } = await import('../desktop.ts');
    const desktop = await findOrFetchElectron(session);
    if (desktop.path !== null) printer.note(t('desktop', { source: desktop.source }));
    const reason = desktop.path === null ? desktop.reason : await runDesktop(session, desktop.path);
    if (reason === null || signal.aborted) return;
    printer.note(t('browser', { reason }));
  }
  if (signal.aborted) return;
  const { runBrowserMode } = await import('../browser-mode.ts');
  const app = await openApp(session);
  try {
    await runBrowserMode({ ...session, app }, { open, withMonitoring });
  } finally {
    await app.dispose();
  }
}
