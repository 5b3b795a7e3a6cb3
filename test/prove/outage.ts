// All servers go silent, die, or lose their connections, for a second or for two minutes, while a page is open in a real browser and
// a backup is being taken. The page must be live again as soon as the servers are, without anybody's help, and the backup must end:
// done, or in a state from which it is finished.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { ServerHandle } from '../../main/lab/servers/server-process.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import type { BackupsState } from '../../shared/model/backup.ts';
import type { RunState } from '../../shared/model/run.ts';
import { findProgramsOnPath } from '../../main/lab/programs/on-path.ts';
import { quantile } from '../bench/bench.ts';
import { openConsolePage, type ConsolePage } from '../fixtures/page/console-page.ts';
import { runRunbook, startConsole, type TestConsole } from '../fixtures/console.ts';
import { serversIn, STEADY_CLUSTER } from '../fixtures/servers.ts';
import { PATIENCE_MS, waitFor } from '../fixtures/wait-for.ts';
import { beginRun, takeWayOut, untilEnded } from './crash/drive.ts';
import { drawLimits, seededRandom, type ProofOptions, type ProofResult } from './proof.ts';

const FAULTS = ['silent', 'killed', 'connections cut'] as const;
type Fault = (typeof FAULTS)[number];

/** Each kind of server is asked by itself, and the page is live by all that the connection has. */
type Connection = 'Redis and MongoDB' | 'Redis alone' | 'MongoDB alone';

interface World {
  readonly servers: readonly ServerHandle[];
  readonly console: TestConsole;
  readonly view: ConsolePage;
}

interface Counts {
  readonly recoveriesMs: number[];
  /** Readings of the servers from their return until all are live. A slow browser does not change their number. */
  readonly readings: number[];
  wentOn: number;
  finished: number;
  readonly violations: string[];
  /** What kept the page from being live after the time that it has. */
  readonly late: string[];
}

/** At one reading a second, three seconds. */
const MAX_READINGS = 3;
/** Only a whole proof judges by it, since it has the machine for itself. */
const MAX_MS = 3_000;
/** A page that still shows answers after this long lies, or the proof cannot tell a live page from another. */
const NOTICED_MS = 6_000;
const SHORTEST_MS = 1_000;
const LONGEST_MS = 120_000;
/** A few tries are those of the small run, which has no time for long ones. */
const FEW = 10;
const LONGEST_OF_FEW_MS = 7_000;
const DOCUMENTS = 3_000;
/** The backup takes some seconds, so that the fault falls into it. */
const MEGABYTES_PER_SECOND = '1';
const BACKUP_MS = 4_000;

export async function prove(count: number, { seed = 9 }: ProofOptions = {}): Promise<ProofResult> {
  const lifetime = new Lifetime('outage');
  try {
    const isFew = count <= FEW;
    const servers = await startServers(lifetime, isFew);
    const random = seededRandom(seed);
    const counts = new Map<Fault, Counts>();
    let connection: Connection | undefined;
    let ofConnection = lifetime.child('connection');
    let world!: World;
    for (let round = 0; round < count; round += 1) {
      drawLimits(seed + round);
      const next = connectionOf(round, count);
      if (next !== connection) {
        await ofConnection.dispose();
        ofConnection = lifetime.child('connection');
        world = await connect(ofConnection, servers, next);
        connection = next;
      }
      const fault = FAULTS[round % FAULTS.length]!;
      const of = counts.get(fault) ?? {
        recoveriesMs: [],
        readings: [],
        wentOn: 0,
        finished: 0,
        violations: [],
        late: [],
      };
      counts.set(fault, of);
      // As many below eleven seconds as above.
      const silenceMs = SHORTEST_MS * ((isFew ? LONGEST_OF_FEW_MS : LONGEST_MS) / SHORTEST_MS) ** random();
      await proveOnce(world, fault, { afterMs: random() * BACKUP_MS, silenceMs }, of);
      // A whole proof takes two hours. Several with other seeds may run at once.
      if (!isFew)
        process.stderr.write(
          `${round + 1} of ${count}: ${fault} for ${seconds(silenceMs)}, live after ${seconds(of.recoveriesMs.at(-1) ?? NaN)}; ${resultOf(counts, isFew).closing}\n`,
        );
    }
    const wasCut = !counts.has('connections cut') || (await canCut());
    return { ...resultOf(counts, isFew), notRun: wasCut ? [] : ['connections cut: it takes root on Linux, and ss'] };
  } finally {
    await lifetime.dispose();
  }
}

/** The last tries are those of one kind of server alone: one of a few, a tenth of many each. */
function connectionOf(round: number, count: number): Connection {
  const left = count - round;
  const alone = Math.ceil(count / 10);
  if (count <= FEW) return left === 1 && count > 1 ? 'Redis alone' : 'Redis and MongoDB';
  return left <= alone ? 'MongoDB alone' : left <= 2 * alone ? 'Redis alone' : 'Redis and MongoDB';
}

async function startServers(lifetime: Lifetime, isFew: boolean) {
  const servers = await serversIn(lifetime);
  const cluster = await servers.redisCluster(isFew ? { ...STEADY_CLUSTER, replicasPerPrimary: 0 } : {});
  const set = await servers.mongoSet({ members: isFew ? [{}] : [{}, {}, {}] });
  const client = await set.connect();
  const documents = Array.from({ length: DOCUMENTS }, (_, index) => ({ index, text: 'x'.repeat(1000) }));
  await client.db('archive').collection('bulk').insertMany(documents);
  await client.close();
  return { cluster, set, newFolder: servers.newFolder };
}

async function connect(
  lifetime: Lifetime,
  { cluster, set, newFolder }: Awaited<ReturnType<typeof startServers>>,
  connection: Connection,
): Promise<World> {
  const [redis, mongo] = [connection !== 'MongoDB alone', connection !== 'Redis alone'];
  const console = await startConsole({
    lifetime,
    folder: await newFolder('console'),
    ...(redis && { redisSeeds: cluster.seeds }),
    ...(mongo && { mongo: { seeds: set.seeds, name: set.name } }),
  });
  const view = await openConsolePage(lifetime, console);
  await view.open('topology');
  const world = { servers: [...(redis ? cluster.nodes : []), ...(mongo ? set.members : [])], console, view };
  await live(world);
  return world;
}

interface Times {
  /** From the backup's first byte to the fault. */
  readonly afterMs: number;
  readonly silenceMs: number;
}

async function proveOnce(world: World, fault: Fault, { afterMs, silenceMs }: Times, counts: Counts): Promise<void> {
  const { console, view } = world;
  const runId = await startBackup(console);
  await rest(afterMs);
  await strike(world, fault);
  const strikeMs = performance.now();
  if (counts.recoveriesMs.length % 2 === 1) await view.page.reload(); // somebody opens the console in the middle of it
  await rest(strikeMs + silenceMs - performance.now());
  if (silenceMs > NOTICED_MS && (await view.page.evaluate(isLive, world.servers.length)))
    counts.violations.push(`${fault} for ${seconds(silenceMs)}: the page showed all servers as live meanwhile`);
  await recover(world, fault);
  const backMs = performance.now();
  const stop = watchReadings(world);
  const late = setTimeout(
    () => void missing(world).then((what) => counts.late.push(`${fault} for ${seconds(silenceMs)}: ${what}`)),
    MAX_MS,
  );
  try {
    await live(world).finally(() => clearTimeout(late));
    counts.recoveriesMs.push(performance.now() - backMs);
    counts.readings.push(stop());
  } catch (error) {
    stop();
    counts.violations.push(`${fault} for ${seconds(silenceMs)}: the page did not come back. ${String(error)}`);
    await view.page.reload();
  }
  await settle(console, runId, counts);
}

/** An outage takes time: that is what is tried. */
function rest(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.max(0, ms)));
}

async function strike({ servers }: World, fault: Fault): Promise<void> {
  if (fault === 'killed') await Promise.all(servers.map((server) => server.kill()));
  else for (const server of servers) server.pause();
  if (fault === 'connections cut') await cut(servers);
}

async function recover({ servers }: World, fault: Fault): Promise<void> {
  if (fault === 'killed') await Promise.all(servers.map((server) => server.restart()));
  else for (const server of servers) server.resume();
}

async function canCut(): Promise<boolean> {
  return process.getuid?.() === 0 && (await findProgramsOnPath(['ss'])).length > 0;
}

/** By the kernel, on both sides, as a firewall that forgets: Linux and root only. Elsewhere the servers are just silent. */
async function cut(servers: readonly ServerHandle[]): Promise<void> {
  const ports = servers.flatMap(({ port }) => ['or', 'dport', '=', `:${port}`]).slice(1);
  await promisify(execFile)('ss', ['-K', '(', ...ports, ')']).catch(() => undefined);
}

/** Every server is shown with an answer, and the page says that it is live. */
async function live({ servers, view }: World): Promise<void> {
  await view.page.waitForFunction(isLive, servers.length, { polling: 50, timeout: PATIENCE_MS });
}

/** What the page lacks to be live. */
async function missing({ view }: World): Promise<string> {
  const odd = await view.page.locator('header, [data-presence]:not([data-presence="live"])').allInnerTexts();
  return odd.slice(0, 6).join(' | ').replaceAll('\n', ' ');
}

/** Runs in the page. It asks the cards for their state, not for their words: words change, and the proof would pass for ever. */
function isLive(servers: number): boolean {
  const isFresh = /\bLive\b/.test(document.querySelector('header')?.innerText ?? '');
  return isFresh && document.querySelectorAll('[data-presence="live"]').length === servers;
}

/** Counts the readings in which a server is not live, from the present one on; the returned function ends that and gives their number. */
function watchReadings({ console: { app, profileId }, servers }: World): () => number {
  const ticks = new Set<number>();
  const stop = app.watch(
    'fleet.watch',
    { profileId },
    {
      onState: ({ clock, redisNodes, mongoMembers }) => {
        const rows = [...Object.values(redisNodes), ...Object.values(mongoMembers)];
        if (rows.filter(({ presence }) => presence === 'live').length < servers.length) ticks.add(clock.tick);
      },
    },
  );
  return () => {
    stop();
    return ticks.size;
  };
}

/** Resolves when it has begun to write. */
async function startBackup(console: TestConsole): Promise<string> {
  const runId = await beginRun(console, 'backup.take', { what: 'all', rate: MEGABYTES_PER_SECOND });
  let isWriting = false;
  const onState = ({ plan, steps, run }: RunState): void => {
    const acts = plan.steps.filter(({ kind }) => kind === 'act');
    isWriting ||= run.endedMs !== null || acts.some(({ id }) => steps[id]?.status === 'running');
  };
  const stop = console.app.watch('run.watch', { runId }, { onState });
  await waitFor(() => isWriting, { what: 'the backup to write' }).finally(stop);
  return runId;
}

/** The backup that was under way goes on, or comes to a state from which it is finished: that is done here. */
async function settle(console: TestConsole, runId: string, counts: Counts): Promise<void> {
  const { app } = console;
  try {
    const { run } = await untilEnded(app, runId);
    if (run.status === 'done') {
      counts.wentOn += 1;
      return;
    }
    if (run.status === 'interrupted') {
      const { state } = await takeWayOut(console, runId, 'resume');
      if (state.run.status !== 'done') throw new Error(`it was interrupted, and then ended ${state.run.status}`);
    } else {
      if (run.status !== 'failed' || !run.error?.message) throw new Error(`it ended ${run.status} without a reason`);
      await finish(console);
    }
    counts.finished += 1;
  } catch (error) {
    counts.violations.push(`the backup under way: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Goes on with what a failed backup left; where that is of no use, a new one takes its place. */
async function finish(console: TestConsole): Promise<void> {
  let backups: BackupsState | undefined;
  const { app, profileId } = console;
  const stop = app.watch('backups.watch', { profileId }, { onState: (next) => (backups = next) });
  const stores = await waitFor(() => backups && Object.values(backups.stores).length > 0 && backups.stores, {
    what: 'the stores',
  }).finally(stop);
  const left = Object.values(stores).flatMap(({ unfinished }) => unfinished);
  const goesOn = left.find(({ goesOnBy }) => goesOnBy === 'backup.resume');
  if (goesOn) await runRunbook({ ...console, replans: true }, 'backup.resume', { set: goesOn.setId });
  else await runRunbook({ ...console, replans: true }, 'backup.take', { what: 'all' });
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

function resultOf(counts: ReadonlyMap<Fault, Counts>, isFew: boolean): ProofResult {
  const all = [...counts.values()];
  const violations = all.flatMap((of) => of.violations);
  const readings = all.flatMap((of) => of.readings);
  const late = readings.filter((each) => each > MAX_READINGS).length;
  const slow = all.flatMap((of) => of.recoveriesMs).filter((ms) => ms > MAX_MS).length;
  return {
    rows: [
      ['all servers', 'times', 'live after', 'slowest', 'readings', 'backup went on', 'finished after', 'violations'],
      ...[...counts].map(([fault, of]) => [
        fault,
        String(of.recoveriesMs.length + of.violations.length),
        seconds(quantile(of.recoveriesMs, 0.5)),
        seconds(Math.max(...of.recoveriesMs)),
        `≤ ${Math.max(...of.readings)}`,
        String(of.wentOn),
        String(of.finished),
        String(of.violations.length),
      ]),
      ...[...violations, ...all.flatMap((of) => of.late)].slice(0, 20).map((words) => [words]),
    ],
    closing: `${readings.length} outages, the page live again ${late} times later than ${MAX_READINGS} readings and ${slow} times later than ${seconds(MAX_MS)} after the servers, ${violations.length} violations.`,
    // A run of a few is one of many tests at once: there seconds tell more of the machine than of the page.
    holds: readings.length > 0 && late === 0 && violations.length === 0 && (isFew || slow === 0),
  };
}
