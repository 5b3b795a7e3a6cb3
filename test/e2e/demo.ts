// The demo as a user starts it (`marsad demo --small --no-open`, in folders of its own), and pages on it. Every spec takes `test` from
// here; one demo serves the whole run and ends with it.

import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { expect, test as base, type Browser, type BrowserContext, type Page } from 'playwright/test';
import { withFileLock } from '../../main/kit/files/file-lock.ts';
import { labStatus } from '../../main/lab/lab.ts';
import type { Settings } from '../../shared/model/settings.ts';
import { launchChromium } from '../fixtures/page/chromium.ts';
import { commandRunner } from '../fixtures/processes/command-runner.ts';
import { PATIENCE_MS } from '../fixtures/wait-for.ts';
import { programsFolder } from '../../main/lab/programs/programs.ts';

export { expect };

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Without a graphics card the processor draws every frame of an animation. The stories in the desktop's window have them. */
export const STILL = { reducedMotion: 'reduce' } as const;

export interface LabServer {
  readonly name: string;
  readonly kind: 'redis' | 'mongod';
  readonly port: number;
  readonly pid: number;
}

export interface Demo {
  readonly origin: string;
  /** Of the engine. */
  readonly pid: number;
  readonly environment: NodeJS.ProcessEnv;
  /** A browser that has been let in. */
  readonly browser: Browser;
  readonly door: Awaited<ReturnType<BrowserContext['storageState']>>;
  servers(): Promise<readonly LabServer[]>;
  /** What redis-cli would say on that port. */
  redis(port: number, ...command: readonly [string, ...string[]]): Promise<unknown>;
  /** A client that follows the primary. */
  readonly mongo: MongoClient;
  marsad(...words: readonly string[]): Promise<CommandResult>;
  /** As they are on disk, where the next story finds them. A page shows a choice before it is saved. */
  settings(): Promise<Partial<Settings>>;
}

export interface CommandResult {
  readonly code: number;
  readonly output: string;
  readonly errors: string;
}

export async function withDemo<Result>(
  options: readonly string[],
  use: (demo: Demo) => Promise<Result>,
): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), 'marsad-e2e-'));
  const environment = environmentIn(folder);
  const browser = await launchChromium();
  const ends: (() => Promise<unknown>)[] = [
    () => browser.close(),
    () => rm(folder, { recursive: true, force: true, maxRetries: 5 }),
  ];
  try {
    // One after the other: two that look for free ports at the same moment take the same ones.
    const demo = await withFileLock(
      join(tmpdir(), 'marsad-e2e-demo'),
      { staleMs: 30_000, waitMs: 200_000, lookEveryMs: 200 },
      () => {
        const child = startMarsad(environment, ['demo', ...options, '--no-open', '--json']);
        ends.splice(1, 0, () => stopped(child));
        return enter(
          child,
          environment,
          browser,
          commandRunner(environment, (end) => ends.unshift(async () => end())),
        );
      },
    );
    ends.unshift(() => demo.mongo.close());
    return await use(demo);
  } finally {
    for (const end of ends) await end();
  }
}

export const test = base.extend<{ readonly open: OpenPage; readonly steadyLab: void }, { readonly demo: Demo }>({
  demo: [
    // oxlint-disable-next-line no-empty-pattern
    ({}, use) => withDemo(['--small', '--no-continuous'], use),
    { scope: 'worker', timeout: 240_000 },
  ],
  steadyLab: [
    async ({ demo }, use) => {
      await expect(() => expectSteadyLab(demo)).toPass({ timeout: PATIENCE_MS });
      await use();
    },
    { auto: true },
  ],

  open: async ({ demo }, use, { errors }) => {
    const contexts: BrowserContext[] = [];
    const troubles: string[] = [];
    await use(async (address, { width = 1440, height = 900, theme = 'dark' } = {}) => {
      const context = await demo.browser.newContext({
        storageState: demo.door,
        viewport: { width, height },
        colorScheme: theme,
        ...STILL,
      });
      contexts.push(context);
      const page = await context.newPage();
      page.on('pageerror', (error) => troubles.push(error.message));
      page.on('console', (message) => {
        if (message.type() === 'error') troubles.push(message.text());
      });
      await page.goto(`${demo.origin}/${address}`);
      return page;
    });
    // The runner keeps no files, and an element that is missing does not say what stood in its place.
    const pages = errors.length > 0 ? contexts.flatMap((context) => context.pages()) : [];
    const shown = await Promise.all(
      pages.map((page) => page.locator('body, [role=dialog]').last().innerText({ timeout: 10_000 }).catch(String)),
    );
    for (const context of contexts) await context.close();
    expect.soft(troubles, 'errors in the page').toEqual([]);
    if (shown.length > 0) throw new Error(`The page showed: ${shown.join('\n').replaceAll(/\n+/g, ' | ')}`);
  },
});

/** Opens `#/fleet` and the like in a fresh context that is already let in. Errors of the page fail the test. */
export type OpenPage = (
  address: string,
  look?: { readonly width?: number; readonly height?: number; readonly theme?: 'dark' | 'light' },
) => Promise<Page>;

/** After a story's failover or outage, the servers take seconds to agree again. The next story picks its servers by their roles. */
async function expectSteadyLab(demo: Demo): Promise<void> {
  const views = new Set<string>();
  for (const { port } of (await demo.servers()).filter(({ kind }) => kind === 'redis')) {
    const view = String(await demo.redis(port, 'CLUSTER', 'NODES'));
    expect(view).not.toContain('fail');
    expect(String(await demo.redis(port, 'CLUSTER', 'INFO'))).toContain('cluster_state:ok');
    expect(String(await demo.redis(port, 'ROLE'))).toMatch(/^master|,connected,/);
    views.add(
      String(
        view
          .replace('myself,', '')
          .match(/@\S+ (?:master|slave) \S+/g)!
          .toSorted(),
      ),
    );
  }
  expect([...views], 'the roles as each node knows them').toHaveLength(1);
  const { members } = await demo.mongo.db('admin').command({ replSetGetStatus: 1 });
  const states = (members as readonly { readonly stateStr: string }[]).map(({ stateStr }) => stateStr);
  expect(states.toSorted()).toEqual(['PRIMARY', 'SECONDARY', 'SECONDARY']);
}

/** Folders of its own, whatever else runs on this machine. */
export function environmentIn(folder: string): NodeJS.ProcessEnv {
  return {
    ...process.env,
    MARSAD_PROGRAMS_DIR: programsFolder(),
    XDG_CONFIG_HOME: join(folder, 'config'),
    XDG_DATA_HOME: join(folder, 'data'),
    XDG_CACHE_HOME: join(folder, 'cache'),
    XDG_STATE_HOME: join(folder, 'state'),
  };
}

function startMarsad(environment: NodeJS.ProcessEnv, words: readonly string[]): ChildProcess {
  return spawn(process.execPath, [join('main', 'cli', 'marsad.mjs'), ...words], {
    cwd: root,
    env: environment,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

export async function runMarsad(environment: NodeJS.ProcessEnv, words: readonly string[]): Promise<CommandResult> {
  const child = startMarsad(environment, words);
  let output = '';
  let errors = '';
  child.stdout?.on('data', (text: Buffer) => (output += text.toString()));
  child.stderr?.on('data', (text: Buffer) => (errors += text.toString()));
  const code = await new Promise<number>((resolve) => child.once('close', (status) => resolve(status ?? -1)));
  return { code, output, errors };
}

/** Waits for the printed address, goes through it once, and keeps the cookie. */
async function enter(
  child: ChildProcess,
  environment: NodeJS.ProcessEnv,
  browser: Browser,
  run: ReturnType<typeof commandRunner>,
): Promise<Demo> {
  const address = await printedAddress(child);
  const context = await browser.newContext();
  const page = await context.newPage();
  await page.goto(address);
  const door = await context.storageState();
  await context.close();

  const servers = async (): Promise<readonly LabServer[]> =>
    (await labStatus({ cache: join(environment['XDG_CACHE_HOME']!, 'marsad') })).servers;
  const members = (await servers()).filter(({ kind }) => kind === 'mongod').map(({ port }) => `127.0.0.1:${port}`);
  const mongo = await MongoClient.connect(`mongodb://${members.join(',')}/?replicaSet=almashooq-rs`);
  return {
    origin: new URL(address).origin,
    pid: child.pid!,
    environment,
    browser,
    door,
    servers,
    mongo,
    async marsad(...words) {
      const { code, stdout, stderr } = await run(words);
      return { code: code ?? -1, output: stdout, errors: stderr };
    },
    async settings() {
      const file = join(environment['XDG_CONFIG_HOME']!, 'marsad', 'settings.json');
      return existsSync(file) ? (JSON.parse(await readFile(file, 'utf8')) as Settings) : {};
    },
    async redis(port, name, ...rest) {
      const client = new Redis({ host: '127.0.0.1', port });
      client.on('error', () => undefined); // the call itself says what went wrong
      try {
        return await client.call(name, ...rest);
      } finally {
        client.disconnect();
      }
    },
  };
}

function printedAddress(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = '';
    let errors = '';
    child.stdout?.on('data', (text: Buffer) => {
      output += text.toString();
      const address = /http:\/\/[^\s"]+/.exec(output)?.[0];
      if (address) resolve(address);
    });
    child.stderr?.on('data', (text: Buffer) => (errors += text.toString()));
    child.once('exit', (code) => reject(new Error(`the demo ended with ${code}:\n${errors}`)));
  });
}

async function stopped(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null) return;
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  await ended;
}
