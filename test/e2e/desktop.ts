// The desktop's own window on the demo, from a package that is built once for all its stories, on whatever Electron can be had here.
// Without one, the stories of the project `desktop` are skipped with the reason. In another project they run in the browser.

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ConsoleMessage, ElectronApplication, Page } from 'playwright/test';
import { makeDesktopFolder } from '../../electron/packaging/desktop-folder.ts';
import { makeEngineFolder } from '../../electron/packaging/engine-folder.ts';
import { CONSOLE_START_URL } from '../../electron/origin.ts';
import { processIdentityOf } from '../../main/kit/process/process-identity.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import { callInPage } from '../fixtures/page/call-in-page.ts';
import { display } from '../fixtures/page/display.ts';
import { startDrivenShell, type DrivenShell } from '../fixtures/page/driven-shell.ts';
import { electronRuntime, type ElectronRuntime } from '../fixtures/page/electron-runtime.ts';
import { expect, test as base } from './demo.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

type Runtime = Exclude<ElectronRuntime, { unavailable: string }>;

/** A package as it would be installed, with the runtime it was made with and a display; or why there is none. */
export type Installed =
  | { readonly runtime: Runtime; readonly folder: string; readonly environment: NodeJS.ProcessEnv }
  | { readonly unavailable: string };

interface Shells {
  /** Opens one from a folder or archive of the shell. The one before it is closed: only one runs for a user. */
  open(shell: string): Promise<DrivenShell>;
  /** The package's own, which the next story finds open unless this one ends it. */
  shared(): Promise<DrivenShell>;
  close(): Promise<void>;
}

export interface Desktops {
  readonly desktop: DrivenShell;
}

export const test = base.extend<Desktops, { readonly installed: Installed; readonly shells: Shells }>({
  installed: [
    async ({ demo }, use, { project }) => {
      if (project.name !== 'desktop') return use({ unavailable: 'this project runs in the browser' });
      const runtime = await electronRuntime();
      if ('unavailable' in runtime) return use({ unavailable: `no Electron: ${runtime.unavailable}` });
      const lifetime = new Lifetime('installed desktop');
      try {
        const screen = await display(lifetime);
        if ('unavailable' in screen) return await use(screen);
        const out = await mkdtemp(join(tmpdir(), 'marsad-package-'));
        lifetime.add(() => rm(out, { recursive: true, force: true }));
        spawnSync(process.execPath, [join('electron', 'build.ts')], { cwd: root, stdio: 'inherit' });
        await makeEngineFolder(join(root, 'dist', 'package', 'engine'));
        const folder = await makeDesktopFolder(out, dirname(runtime.path));
        await use({ runtime, folder, environment: { ...demo.environment, DISPLAY: screen.name } });
      } finally {
        await lifetime.dispose();
      }
    },
    { scope: 'worker', timeout: 600_000 },
  ],
  shells: [
    async ({ installed }, use) => {
      let last: (DrivenShell & { readonly shell: string }) | undefined;
      let ended: Promise<unknown> = Promise.resolve();
      const shells: Shells = {
        async open(shell) {
          if ('unavailable' in installed) throw new Error(installed.unavailable);
          await shells.close();
          last = { shell, ...(await startDrivenShell(installed.runtime.path, shell, installed.environment)) };
          ended = once(last.app.process(), 'exit');
          last.app.once('close', () => (last = undefined));
          return last;
        },
        async shared() {
          if ('unavailable' in installed) throw new Error(installed.unavailable);
          const shell = join(installed.folder, 'resources', 'app.asar');
          return last?.shell === shell ? last : shells.open(shell);
        },
        async close() {
          await last?.app.close();
          await ended; // until then it is the one that runs, and the next would end at once
        },
      };
      await use(shells);
      await shells.close();
    },
    { scope: 'worker' },
  ],
  desktop: async ({ installed, shells }, use) => {
    base.skip('unavailable' in installed, 'unavailable' in installed ? installed.unavailable : '');
    if ('unavailable' in installed) return;
    base.info().annotations.push({ type: 'runtime', description: installed.runtime.source });
    const desktop = await shells.shared();
    await show(desktop.page, '');
    await use(desktop);
  },
  open: async ({ installed, shells, open }, use, { project }) => {
    if (project.name !== 'desktop') return use(open);
    base.skip('unavailable' in installed, 'unavailable' in installed ? installed.unavailable : '');
    const { page } = await shells.shared();
    const troubles: string[] = [];
    const onError = ({ message }: Error): void => void troubles.push(message);
    const onConsole = (message: ConsoleMessage): void =>
      void (message.type() === 'error' && troubles.push(message.text()));
    page.on('pageerror', onError).on('console', onConsole);
    await use(async (address) => {
      await show(page, address);
      return page;
    });
    page.off('pageerror', onError).off('console', onConsole);
    expect(troubles, 'errors in the page').toEqual([]);
  },
});

/** Opens an address as the first one: what the story before it opened is gone. The second load begins while the first page still speaks. */
async function show(page: Page, address: string): Promise<void> {
  await page.goto(`${CONSOLE_START_URL}${address}`);
  await page.reload();
}

/** One call over the page's own wire. */
export function callEngine<Output>(page: Page, name: string, input: object): Promise<Output> {
  return page.evaluate(callInPage<Output>, [name, input] as const);
}

/** The processes that are engines of it. */
export const enginesOf = (app: ElectronApplication): number[] =>
  spawnSync('pgrep', ['-P', String(app.process().pid), '-f', 'engine-process'], { encoding: 'utf8' })
    .stdout.trim()
    .split('\n')
    .filter(Boolean)
    .map(Number);

export const isGone = (pid: number): boolean => processIdentityOf(pid) === undefined; // also where nobody takes note of its end
