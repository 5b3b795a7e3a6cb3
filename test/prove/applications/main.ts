// A DBA's month under real libraries. After each day, every ledger is judged from its beginning, and the board is read.

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Lifetime } from '../../../shared/lifetime.ts';
import { MAIN } from '../../fixtures/processes/engine-file.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { PATIENCE_MS } from '../../fixtures/wait-for.ts';
import { Unavailable } from '../../runner/unavailable.ts';
import { joined, seededRandom, unlessUnavailable, verdictOf, type ProofResult, type Prove } from '../proof.ts';
import { applicationOf, TRAITS, type Application, type Name } from './application.ts';
import { DAYS } from './days.ts';
import type { Shop } from './dba.ts';
import { findingsOf, lastingComplaints, standstillOf, type Finding } from './judge.ts';
import { installCelery, installNodeLibraries } from './libraries.ts';
import { openDesk, startSite, type Shape } from './site.ts';

/** Seeds take these in turn. */
const SHAPES: readonly Shape[] = [
  { redis: 'sentinel' },
  { redis: 'cluster', version: 'redis-8.8' },
  { redis: 'sentinel', version: 'valkey-9.1' },
  { redis: 'cluster', version: 'redis-6.2' },
];

/** The proof's own load on a small machine raises these. */
const OF_THE_MACHINE = /processor|machine-memory|disk/;

/** `count`: months. `only`: a pattern of days. `command`: another Marsad, such as an earlier release. */
export const prove: Prove = async (count, { seed = 1, only = '', command = [] } = {}) => {
  const program = command.length > 0 ? command : [process.execPath, MAIN];
  const months: ProofResult[] = [];
  for (let each = seed; each < seed + count; each += 1)
    months.push(await unlessUnavailable(`seed ${each}`, () => playMonth(each, new RegExp(only), program)));
  return joined(months);
};

/** The healthy days come first and the total loss last, so that no accident can excuse an alarm. */
function daysOf(seed: number): string[] {
  const random = seededRandom(seed);
  const rankOf = (name: string): number => (name === 'total loss' ? 2 : DAYS[name]!.isAccident ? 1 : 0);
  const ranks = new Map(Object.keys(DAYS).map((name) => [name, rankOf(name) + random()]));
  return [...ranks.keys()].toSorted((a, b) => ranks.get(a)! - ranks.get(b)!);
}

async function playMonth(seed: number, only: RegExp, program: readonly string[]): Promise<ProofResult> {
  const shape = SHAPES[(seed + SHAPES.length - 1) % SHAPES.length]!;
  const notRun: string[] = [];
  const nodeLibraries = await installNodeLibraries();
  // Celery has no transport for a Redis Cluster.
  const celery =
    shape.redis === 'sentinel' &&
    (await installCelery().catch((error: Unavailable) => void notRun.push(`celery: ${error.message}`)));
  const lifetime = new Lifetime('applications');
  // It stays after a month that fails, with the ledgers, the applications' logs and all that Marsad printed.
  const records = await mkdtemp(join(tmpdir(), `month-${seed}-`));
  try {
    const servers = await serversIn(lifetime);
    const site = await startSite(servers, shape, { mongo: 'shop:of-the-shop', redis: 'of-the-shop' });
    await site.mongo.db('shop').command({ createUser: 'shop', pwd: 'of-the-shop', roles: ['readWrite'] });
    const applications = (Object.keys(TRAITS) as Name[]).flatMap((name) => {
      const libraries = name === 'celery' ? celery : nodeLibraries;
      return libraries ? [applicationOf(name, records, libraries, () => shop.site.addresses())] : [];
    });
    const desk = await openDesk(servers, site, program, records);
    const notices = new Map(applications.map((each) => [each, []]));
    const shop: Shop = { site, desk, applications, notices, complaints: [], runs: [] };
    const stopAll = async (): Promise<void> => void (await Promise.all(applications.map((each) => each.stop())));
    lifetime.add(stopAll);
    await Promise.all(applications.map((each) => each.start()));
    // It has no TTL, and its name alone does not make it a cache.
    await desk.marsad('applications', '--mark', 'cache', '--keys', 'cache:*');
    await desk.startSaving();
    const replaceServers = async (): Promise<void> => {
      await shop.site.destroy();
      await Promise.all([stopAll(), shop.desk.stopSaving()]);
      shop.site = await startSite(servers, shape, shop.site.logins);
      shop.desk = await openDesk(servers, shop.site, program, records);
    };

    const title = `seed ${seed}, ${shape.redis} of ${shape.version ?? 'the lab’s Redis'}`;
    const rows = [[title, 'runs', 'announced', 'wrong']];
    const seen = new Set<string>();
    let wrongDays = 0;
    const days = ['quiet', ...daysOf(seed).filter((name) => only.test(name))];
    for (const name of days) {
      const day = DAYS[name];
      await day?.play(shop, replaceServers).catch((error: unknown) => shop.complaints.push(String(error)));
      const verdicts = await Promise.all(applications.map((each) => judge(shop, each, seen)));
      const wrong = [...shop.complaints.splice(0), ...verdicts.flatMap(({ complaints }) => complaints)];
      if (day?.raises) seen.add(day.raises);
      if (!day?.isAccident) wrong.push(...(await alarmsOf(shop, seen)));
      const announced = verdicts.flatMap((verdict) => verdict.announced).join(', ');
      rows.push([name, String(shop.runs.splice(0).length), announced, String(wrong.length)]);
      rows.push(...wrong.map((complaint) => [`  ${complaint}`]));
      if (wrong.length > 0) wrongDays += 1;
      console.error(`${title}: ${name}${wrong.map((complaint) => `\n  ${complaint}`).join('')}`);
    }
    const work = applications.flatMap((each) => each.ledger()).filter(({ event }) => event === 'acknowledged');
    const figures = `${applications.length} applications acknowledged ${work.length} pieces of work`;
    const where = wrongDays > 0 ? ` (${records})` : '';
    return {
      rows,
      closing: `Seed ${seed}: ${figures}, and ${days.length - wrongDays} of ${days.length} days were right${where}.`,
      ...verdictOf(days.length - 1, wrongDays, notRun),
    };
  } finally {
    await lifetime.dispose();
  }
}

/** `seen` holds what earlier days have reported, so that each fault counts on its own day. */
async function judge(shop: Shop, application: Application, seen: Set<string>) {
  const { name, kind } = application;
  const sinceMs = Date.now();
  let findings: Finding[] = [];
  const counted = (isAnnounced: boolean, withExample: boolean): string[] =>
    Object.entries(
      Object.groupBy(
        findings.filter((each) => each.isAnnounced === isAnnounced),
        ({ fault }) => fault,
      ),
    ).map(
      ([fault, all]) => `${name} ${all.length} ${fault}${withExample ? ` without notice, such as ${all[0]!.id}` : ''}`,
    );
  const complaints = await lastingComplaints(PATIENCE_MS, async () => {
    const standstill = standstillOf(application, application.ledger(), sinceMs);
    // In this order, a job that finishes meanwhile is never missed.
    const stored = await application.stored();
    findings = findingsOf(kind, application.ledger(), stored, shop.notices.get(application)!, sinceMs).filter(
      ({ id, fault }) => !seen.has(`${id} ${fault}`),
    );
    return [...(standstill ? [`${name} ${standstill}`] : []), ...counted(false, true)];
  });
  for (const { id, fault } of findings) seen.add(`${id} ${fault}`);
  if (complaints.length > 0) {
    // The next day begins with an application that works.
    await application.stop().then(application.forgetResumeToken);
    await application.start().catch((error: Error) => complaints.push(error.message));
  }
  return { complaints, announced: counted(true, false) };
}

async function alarmsOf({ desk }: Shop, seen: Set<string>): Promise<string[]> {
  let problems: { kind: string; title: string }[] = [];
  const alarms = await lastingComplaints(PATIENCE_MS, async () => {
    problems = JSON.parse((await desk.marsad('fleet', '--json')).stdout).problems;
    const unexplained = problems.filter(({ kind }) => !OF_THE_MACHINE.test(kind) && !seen.has(kind));
    return unexplained.map(({ kind, title }) => `false alarm ${kind}: ${title}`);
  });
  for (const { kind } of problems) seen.add(kind);
  return alarms;
}
