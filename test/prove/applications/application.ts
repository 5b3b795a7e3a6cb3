// The applications as processes. Each gets work all the time, and keeps a ledger of what was acknowledged and what was done.

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PATIENCE_MS } from '../../fixtures/wait-for.ts';

export interface Traits {
  readonly system: 'redis' | 'mongo';
  /** A queue runs each job once, a store keeps each item, and a stream delivers each event. The rest promises only not to repeat. */
  readonly kind: 'queue' | 'store' | 'stream' | 'fleeting';
  /** The names of its keys or collections, by which a DBA knows that a plan means this application. */
  readonly data: RegExp;
  /** What the inventory has to call that data. */
  readonly purpose?: string;
  readonly hasRepeatingJob?: true;
}

export const TRAITS = {
  bullmq: { system: 'redis', kind: 'queue', data: /\bbull:/, purpose: 'queue', hasRepeatingJob: true },
  celery: { system: 'redis', kind: 'queue', data: /celery|month-end|unacked|_kombu/, purpose: 'queue' },
  agenda: { system: 'mongo', kind: 'queue', data: /agendaJobs/, purpose: 'queue', hasRepeatingJob: true },
  'change-stream': { system: 'mongo', kind: 'stream', data: /shop\.orders/ },
  gridfs: { system: 'mongo', kind: 'store', data: /fs\.(?:files|chunks)/ },
  'connect-redis': { system: 'redis', kind: 'store', data: /\bsess:/, purpose: 'sessions' },
  'connect-mongo': { system: 'mongo', kind: 'store', data: /shop\.sessions/, purpose: 'sessions' },
  redlock: { system: 'redis', kind: 'fleeting', data: /\blocks:/ },
  'redis-adapter': { system: 'redis', kind: 'fleeting', data: /socket\.io#/ },
  'mongo-adapter': { system: 'mongo', kind: 'fleeting', data: /adapter-events/ },
  cache: { system: 'redis', kind: 'fleeting', data: /\bcache:/, purpose: 'cache' },
} as const satisfies Record<string, Traits>;
export type Name = keyof typeof TRAITS;

export interface Entry {
  /** `tick`: the repeating job ran. `broken`: a file is listed, and cannot be read. */
  readonly event: 'acknowledged' | 'done' | 'tick' | 'broken';
  readonly id: string;
  readonly atMs: number;
  /** What finds the item again, such as a session's id. */
  readonly receipt?: string;
}

export interface Application extends Traits {
  readonly name: Name;
  isRunning(): boolean;
  start(): Promise<void>;
  stop(): Promise<void>;
  /** Gives it this much work at once, beside its usual work. */
  submit(count: number): void;
  forgetResumeToken(): void;
  ledger(): Entry[];
  /** The work that is kept or still waits, as its library reads it. */
  stored(): Promise<string[]>;
}

const PROGRAMS = join(import.meta.dirname, 'programs');
const WORK_EVERY_MS = 500;
/** Jobs take these in turn. So at any time some wait, and some are about to run. */
const DELAYS_MS = [0, 3000, 0, 30 * 86_400_000];

/** `addresses` is read at each start, as a configuration file would be. */
export function applicationOf(name: Name, folder: string, libraries: string, addresses: () => object): Application {
  const file = (ending: string): string => join(folder, `${name}.${ending}`);
  writeFileSync(file('ledger'), '');
  let child: ChildProcess | undefined;
  let timer: NodeJS.Timeout | undefined;
  let answers: ((line: string) => void)[] = [];
  let submitted = 0;

  const isRunning = (): boolean => child?.exitCode === null && child.signalCode === null;
  const send = (request: object): void => void child?.stdin!.write(`${JSON.stringify(request)}\n`);
  const nextAnswer = (): Promise<string[]> =>
    new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error(`${name} cannot reach its data`));
      answers.push((line) => (line.startsWith('[') ? resolve(JSON.parse(line)) : fail()));
      setTimeout(fail, PATIENCE_MS).unref();
    });
  const ledger = (): Entry[] =>
    readFileSync(file('ledger'), 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));

  return {
    ...TRAITS[name],
    name,
    isRunning,
    ledger,
    submit(count) {
      for (let left = count; left > 0; left -= 1) send({ id: `${name}-${++submitted}`, delayMs: 0 });
    },
    forgetResumeToken: () => rmSync(file('token'), { force: true }),
    async start() {
      const settings = { ...addresses(), libraries, ledger: file('ledger'), token: file('token') };
      const [program, ...args] =
        name === 'celery'
          ? ['python3', '-B', 'celery_application.py']
          : [process.execPath, 'node-application.mjs', name];
      const env = { ...process.env, SETTINGS: JSON.stringify(settings), PYTHONPATH: libraries };
      const log = openSync(file('log'), 'a');
      child = spawn(program!, args, {
        cwd: PROGRAMS,
        env: { ...env, PYTHONDONTWRITEBYTECODE: '1' },
        stdio: ['pipe', 'pipe', log],
        detached: true,
      });
      closeSync(log);
      const waiting: typeof answers = (answers = []);
      createInterface({ input: child.stdout! }).on('line', (line) => waiting.shift()?.(line));
      child.on('close', () => waiting.splice(0).forEach((answer) => answer('')));
      child.stdin!.on('error', () => clearInterval(timer));
      await nextAnswer();
      timer = setInterval(
        () => send({ id: `${name}-${++submitted}`, delayMs: DELAYS_MS[submitted % DELAYS_MS.length] }),
        WORK_EVERY_MS,
      );
    },
    async stop() {
      clearInterval(timer);
      if (!isRunning()) return;
      const { pid } = child!;
      // The group includes Celery's worker.
      const kill = setTimeout(() => process.kill(-pid!, 'SIGKILL'), 30_000);
      child!.stdin!.end();
      await once(child!, 'exit').finally(() => clearTimeout(kill));
    },
    stored() {
      if (!isRunning()) return Promise.reject(new Error(`${name} has crashed`));
      send({ receipts: ledger().flatMap(({ receipt }) => receipt ?? []) });
      return nextAnswer();
    },
  };
}
