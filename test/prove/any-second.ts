// Continuous backup through faults: a restore to a random second holds every write that was acknowledged before it, within the exactness that
// its plan states, and none that was sent after it. Or it is refused, and the timeline shows a gap there that one of the faults explains.

import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../shared/errors.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import type { TimelineLane } from '../../shared/model/timeline.ts';
import { runRunbook } from '../fixtures/console.ts';
import { SERVER_VERSIONS } from '../fixtures/test-servers.ts';
import { waitFor } from '../fixtures/wait-for.ts';
import { Unavailable } from '../runner/unavailable.ts';
import { BREAKS_STREAM, explains, faultsAt } from './any-second/faults.ts';
import { openSite, type Setup, type Site } from './any-second/site.ts';
import * as written from './any-second/writes.ts';
import { setNodeTimeout } from './crash/node-timeout.ts';
import { drawLimits, verdictOf, seededRandom, type Prove, joined } from './proof.ts';
import { provePasts } from './any-second/pasts.ts';

/** Four versions and five shapes meet in every way within 20 seeds. */
const VERSIONS = [undefined, ...SERVER_VERSIONS];
const SHAPES = ['cluster', 'cluster', 'sentinel', 'cluster', 'single'] as const;
const FAULTS = 6;
const RESTORE = { what: 'all', mode: 'in-place', keepOld: 'false', redisConflict: 'replace', redisNewer: 'remove' };

interface Happened {
  readonly name: string;
  readonly fromMs: number;
  readonly toMs: number;
}

interface Outcome {
  readonly happened: Happened[];
  readonly gaps: string[];
  readonly wrong: string[];
  /** What the plan of each restore stated. */
  readonly exactMs: number[];
  refused: number;
  proven: number;
}

interface Noted {
  readonly atMs: number;
  readonly contents: readonly written.Contents[];
}

function setupOf(seed: number): Setup {
  const [version, shape] = [VERSIONS[seed % VERSIONS.length], SHAPES[seed % SHAPES.length]!];
  const passphrase = seed % 7 < 3 ? 'a long phrase for the proof' : undefined;
  return { version, shape, members: seed % 3 === 0 ? 3 : 1, store: seed % 3 === 1 ? 'bucket' : 'folder', passphrase };
}

/** A past takes a tenth of the time of a seed with faults. */
const PASTS_PER_SEED = 10;

/** `only`: a pattern of the faults' names, or `pasts` and perhaps `/` and a pattern of their events. */
export const prove: Prove = async (count, options = {}) => {
  const [part = '', only = ''] = options.only?.split('/') ?? [];
  if (part === 'pasts') return provePasts(count, { ...options, only });
  const ofFaults = await proveFaults(count, options);
  return part === '' ? joined([ofFaults, await provePasts(PASTS_PER_SEED * count, options)]) : ofFaults;
};

const proveFaults: Prove = async (count, { seed: first = 0, only = '' } = {}) => {
  const rows = [['seed', 'servers', 'faults', 'gaps', 'restored', 'exact to ms', 'refused', 'proven', 'wrong']];
  const all: Outcome[] = [];
  const notRun = new Set<string>();
  for (let seed = first; seed < first + count; seed += 1) {
    drawLimits(seed);
    const setup = setupOf(seed);
    const outcome: Outcome = { happened: [], gaps: [], wrong: [], exactMs: [], refused: 0, proven: 0 };
    const lifetime = new Lifetime(`seed ${seed}`);
    let site: Site | undefined;
    try {
      site = await openSite(lifetime, setup);
      for (const [fault, reason] of Object.entries(site.lackingFaults))
        if (new RegExp(only).test(fault)) notRun.add(`${fault}: ${reason}`);
      await trySite(site, seededRandom(seed), new RegExp(only), outcome);
    } catch (error) {
      if (error instanceof Unavailable) notRun.add(`seed ${seed}: ${error.message}`);
      else outcome.wrong.push(`${String(error)} ${(error as AppError).details?.['differences'] ?? ''}`.trim());
    }
    await lifetime.dispose();
    all.push(outcome);
    const { happened, gaps, exactMs, refused, proven, wrong } = outcome;
    const servers = `${setup.version ?? 'redis-7.0'} ${setup.shape}, ${setup.store}`;
    const faults = happened.map(({ name }) => name).join(', ');
    const cells = [
      seed,
      servers,
      faults,
      gaps.join(', '),
      exactMs.length,
      exactMs.join(' '),
      refused,
      proven,
      wrong.join('; '),
    ];
    rows.push(cells.map(String));
    console.error(cells.join(' | '));
    if (wrong.length === 0) continue;
    for (const { name, fromMs, toMs } of happened) console.error(`${timeOf(fromMs)} to ${timeOf(toMs)} ${name}`);
    console.error(site?.saver.printed);
  }
  const restored = all.reduce((sum, { exactMs }) => sum + exactMs.length, 0);
  const failed = all.filter(({ wrong }) => wrong.length > 0).length;
  const closing = `${restored} restores to a random second in ${count} seeds; ${failed} seeds went wrong.`;
  return { rows, closing, ...verdictOf(restored, failed, [...notRun]) };
};

async function trySite(site: Site, random: () => number, only: RegExp, outcome: Outcome): Promise<void> {
  const { app, profileId } = site.console;
  // Only that fault waits for the node timeout. Without it, a stall must not cause a failover.
  if (site.setup.shape === 'cluster' && !only.test('primary killed'))
    await setNodeTimeout(site.nodes.map(({ server }) => `127.0.0.1:${server.port}`));
  await written.fill(site.redis, site.mongo);
  const first = await contentsOf(site);
  const writes = await writeThroughFaults(site, random, only, outcome);
  const last = await contentsOf(site);
  const { lanes } = await app.call('timeline.read', { profileId, lengthMs: written.HOUR_MS });
  judgeGaps(lanes, outcome);
  await proveReplays(site, outcome);

  let afterFirst: Noted | undefined;
  // One second near each fault: from 2 s before it to 4 s after its end.
  for (const { name, fromMs, toMs } of outcome.happened) {
    const atMs = Math.round((fromMs - 2000 + random() * (toMs - fromMs + 6000)) / 1000) * 1000;
    const wrong = (what: string): void => void outcome.wrong.push(`at ${timeOf(atMs)} (${name}) ${what}`);
    const parameters = { ...RESTORE, until: new Date(atMs).toISOString() };
    const isInGap = lanes.some(({ gaps }) => gaps.some((gap) => gap.fromMs < atMs && atMs < gap.toMs));
    const plan = await app
      .call('runbooks.plan', { profileId, runbookId: 'backup.restore', parameters })
      .catch((error: unknown) => {
        if (!(error instanceof AppError) || error.code !== 'bad_request') throw error;
        if (!isInGap) wrong(`the timeline shows no gap, but: ${error.message}`);
        outcome.refused += 1;
      });
    if (!plan) continue;
    if (isInGap) wrong('it is restored, though the timeline shows a gap');
    await runRunbook(site.console, 'backup.restore', parameters);
    const exactMs = Number(plan.warnings.find(({ key }) => key.endsWith('warning.time.exact'))?.values?.['exactMs']);
    if (Number.isNaN(exactMs)) wrong('the plan does not state its exactness');
    outcome.exactMs.push(exactMs);
    const contents = await contentsOf(site);
    afterFirst ??= await quietSecond(site).then((quietMs) => ({ atMs: quietMs, contents }));
    for (const [side, restored] of contents.entries()) {
      const ends = { first: first[side]!, last: last[side]! };
      const mistakes = written.mistakesOf(writes[side]!, ends, restored, atMs, side === 0 ? exactMs : 0);
      if (mistakes.length > 0) wrong(`${mistakes.length} writes: ${mistakes.slice(0, 3).join(', ')}`);
    }
  }
  if (afterFirst) await tryGoingBack(site, afterFirst, outcome);
}

async function writeThroughFaults(site: Site, random: () => number, only: RegExp, outcome: Outcome) {
  const faults = Object.entries(faultsAt(site, random)).filter(([name]) => only.test(name));
  const end = new AbortController();
  const writing = Promise.all([
    written.keepWriting((n) => written.redisWrite(site.redis, n), 30, end.signal),
    written.keepWriting((n) => written.mongoWrite(site.mongo, n), 300, end.signal),
  ]);
  try {
    site.saver.start();
    await saved(site);
    outcome.wrong.push(...(await harmOf(site)));
    await delay(2000);
    while (faults.length > 0 && outcome.happened.length < FAULTS) {
      const [name, fault] = faults.splice(Math.floor(random() * faults.length), 1)[0]!;
      const happened = { name, fromMs: Date.now(), toMs: Date.now() };
      outcome.happened.push(happened);
      await fault();
      happened.toMs = Date.now();
      await delay(3000 + random() * 2000);
      await waitFor(() => isSettled(site), { what: 'every replica to follow a primary', intervalMs: 200 });
      // Otherwise the next fault may find the console still recovering.
      if (BREAKS_STREAM.has(name) || random() < 0.5) await saved(site);
    }
    // Under load, so that it has to be proven at an offset in the middle of the writes.
    await waitFor(() => runRunbook(site.console, 'backup.take', {}), { what: 'a last full backup', intervalMs: 1000 });
    await delay(2000);
    await saved(site);
    outcome.wrong.push(...(await harmOf(site)));
  } finally {
    end.abort();
  }
  const writes = await writing;
  await delay(written.SHORT_TTL_MS);
  return writes;
}

async function saved({ console: { app, profileId } }: Site): Promise<void> {
  const atMs = Date.now();
  const isSaved = async (): Promise<boolean> => {
    const { sides } = await app.call('continuous.status', { profileId });
    return sides.length === 2 && sides.every(({ savedUpToMs }) => (savedUpToMs ?? 0) > atMs);
  };
  await waitFor(isSaved, { what: 'both databases to be saved', intervalMs: 500 });
}

/** A whole second by which every write so far has arrived, and before which none will follow. */
async function quietSecond(site: Site): Promise<number> {
  await saved(site);
  const atMs = Math.ceil(Date.now() / 1000) * 1000;
  await delay(1100);
  return atMs;
}

/** The restores were saved, too. Going back to the time after the first one replays all that it wrote. */
async function tryGoingBack(site: Site, { atMs, contents }: Noted, { wrong }: Outcome): Promise<void> {
  await saved(site);
  await runRunbook(site.console, 'backup.restore', { ...RESTORE, until: new Date(atMs).toISOString() });
  if (!isDeepStrictEqual(await contentsOf(site), contents)) wrong.push('the result of a restore cannot be restored');
}

async function isSettled({ withRole, nodes, setup }: Site): Promise<boolean> {
  const [primaries, replicas] = [await withRole('master'), await withRole('slave')];
  const links = await Promise.all(replicas.map(({ client }) => client.info('replication')));
  const expected = { cluster: 3, sentinel: 2, single: 0 }[setup.shape];
  const isWhole = replicas.length === expected && primaries.length + expected === nodes.length;
  return isWhole && links.every((info) => info.includes('master_link_status:up'));
}

async function contentsOf({ withRole, mongo }: Site) {
  const primaries = (await withRole('master')).map(({ client }) => client);
  return [await written.redisContents(primaries), await written.mongoContents(mongo)] as const;
}

/** Wherever saved writes lead from one full backup to the next, Marsad's own proof of them must hold. */
async function proveReplays(site: Site, outcome: Outcome): Promise<void> {
  await runRunbook(site.console, 'backup.prove-replay', { set: 'newest' }).then(
    () => (outcome.proven += 1),
    (error: unknown) => {
      if (!(error instanceof AppError) || error.code !== 'bad_request')
        outcome.wrong.push(`the proof fails: ${String(error)}`);
    },
  );
}

/** A product that refused every restore would pass without this. */
function judgeGaps(lanes: readonly TimelineLane[], { happened, gaps, wrong }: Outcome): void {
  for (const { database, gaps: ofLane } of lanes) {
    for (const { reason, fromMs, toMs } of ofLane) {
      gaps.push(`${reason} ${Math.round((toMs - fromMs) / 1000)} s`);
      const faults = happened.filter((fault) => fault.fromMs <= toMs && fromMs <= fault.toMs + 5000);
      if (database === 'mongo' || !faults.some(({ name }) => explains(name, reason)))
        wrong.push(`no fault explains the gap of ${database} from ${timeOf(fromMs)} to ${timeOf(toMs)}: ${reason}`);
    }
  }
}

/** WAIT must count the real replicas alone, and a Sentinel must list no others. */
async function harmOf({ withRole, sentinel, nodes }: Site): Promise<readonly string[]> {
  const counts = (await withRole('master')).map(async ({ client }) => {
    const replicas = (await client.info('replication')).match(/,port=\d+,/g)?.length ?? 0;
    await client.function('FLUSH').catch(() => client.script('FLUSH')); // a write without a key, for WAIT to wait for
    const counted = await client.wait(replicas + 1, 1000);
    return counted > replicas ? [`WAIT counts ${counted} of ${replicas} replicas`] : [];
  });
  const listed = sentinel ? ((await sentinel.call('SENTINEL', 'REPLICAS', 'lab')) as unknown[]).length : 0;
  return [
    ...(await Promise.all(counts)).flat(),
    ...(listed >= nodes.length ? [`a Sentinel lists ${listed} replicas`] : []),
  ];
}

function timeOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(11, 23);
}
