// Plays one runbook against one fault, on servers of its own.

import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { describeFaults } from '../../fixtures/workload/judge.ts';
import type { Outcome } from '../hazards/cell.ts';
import { openLink, type Link } from '../hazards/link.ts';
import type { Marsad } from '../hazards/marsad.ts';
import type { Fault, Struck } from './faults.ts';
import { lastLinesOf, operatorAt, type End, type Operator } from './operator.ts';
import { addressOf, type Job, type Moment, type Row, type Site } from './row.ts';
import { outside, unexcused } from './verdict.ts';

export interface Cell {
  readonly name: string;
  readonly row: Row;
  readonly fault: Fault;
  readonly turn: number;
}

/** Opens a console on a machine of its own, until the end of the lifetime. */
export type OpenConsole = (name: string, lifetime: Lifetime) => Marsad;

/** Two outages of the same kind differ by this much on a busy machine. */
const SLACK_MS = 10_000;
const SERVED_WITHIN_MS = 75_000;
/** If the servers do not show the moment this soon after its command, it has passed unseen. */
const WATCH_MS = 3000;
const MOST_CURES = 3;

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

async function setUp({ row, fault, turn }: Cell, names: readonly string[], open: OpenConsole, lifetime: Lifetime) {
  const site = await row.open({ servers: await serversIn(lifetime), turn, failsServer: fault.strike !== undefined });
  const link = await openLink(
    lifetime,
    site.servers.map(({ port }) => port),
  );
  const consoles = names.map((name) => open(name, lifetime));
  const stores = [{ kind: 'local', id: 'local', folder: join(consoles[0]!.folder, 'store') }];
  const profileOf = (id: string, part: object) => ({
    id,
    name: id,
    environment: 'staging',
    colour: '#336699',
    stores,
    ...part,
  });
  const profiles = [
    profileOf('target', site.profile(link.addressMap)),
    ...(site.source ? [profileOf('source', site.source(link.addressMap))] : []),
  ];
  for (const { env, saveProfiles } of consoles) {
    Object.assign(env, { MARSAD_REDIS_PASSWORD: undefined, MARSAD_MONGO_PASSWORD: undefined });
    await saveProfiles(profiles);
  }
  await site.workload.served();
  return { site, link, consoles, job: await row.prepare(site, consoles[0]!) };
}

async function watch({ isNow }: Moment): Promise<void> {
  for (const endMs = Date.now() + WATCH_MS; isNow && Date.now() < endMs; await delay(1)) {
    const [seen] = await Promise.allSettled([isNow()]); // a server may close its connections when its role changes
    if (seen.status === 'fulfilled' && seen.value) return;
  }
}

/** The result tells whether the moment has come, and resolves once `strike` has. */
function strikeAt(link: Link, moment: Moment, strike: () => Promise<void>): () => Promise<boolean> {
  const { before, after, isNow = async () => true } = moment;
  const pattern = new RegExp([before, after].flatMap((each) => each?.source ?? []).join('|'));
  let striking: Promise<void> | undefined;
  const arm = (): void => link.strikeAt({ direction: 'sent', pattern, matches: 1 }, 1, onCommand);
  async function onCommand(_: number, command: string): Promise<void> {
    if (after?.test(command)) void Promise.allSettled([(striking = watch(moment).then(strike))]);
    else if (await isNow().catch(() => false)) await Promise.allSettled([(striking = strike())]);
    else arm();
  }
  arm();
  return async () => (link.disarm(), await striking, striking !== undefined);
}

/** Lets the clients work on for a moment, and then judges their data. */
async function judgeSite({ workload }: Site, job: Job, struck: Struck, discardedUntilMs: number) {
  const [service] = await Promise.allSettled([job.read ? delay(500) : workload.served(SERVED_WITHIN_MS)]);
  await delay(500);
  await workload.hold();
  const isServed = service.status === 'fulfilled';
  if (!isServed)
    return { isServed, findings: [], own: 0, longestGapMs: Infinity, acknowledged: 0, why: service.reason };
  const verdict = await workload.judge(job.read);
  const periods = [
    struck.unreplicated ?? [],
    job.discardsFromMs ? { fromMs: job.discardsFromMs, toMs: discardedUntilMs } : [],
  ];
  const findings = outside(periods.flat(), verdict.faults).filter((finding) => !job.intends?.(finding));
  return { ...verdict, isServed, findings, own: verdict.faults.length - findings.length };
}

/** The same servers and the same fault, without Marsad's run. */
async function playControl(cell: Cell, open: OpenConsole) {
  const lifetime = new Lifetime('control');
  try {
    const { site, job } = await setUp(cell, ['control'], open, lifetime);
    const bare = Promise.allSettled([job.bare?.()]); // the fault may well break it
    if (job.bare) await watch(job.moment);
    const struck = (await cell.fault.strike?.(site, job)) ?? {};
    await Promise.all([struck.over, bare]);
    if (job.bare) await delay(SLACK_MS); // the servers go on with a failover after its command has returned
    const judged = await judgeSite(site, job, struck, 0);
    return { ...judged, findings: judged.findings.filter((finding) => !job.mends?.(finding)) };
  } finally {
    await lifetime.dispose();
  }
}

/** A few commands of the Overview have to bring the service back, with all data. */
async function playOverview(operator: Operator, { variant, workload }: Site): Promise<Outcome> {
  const codes: string[] = [];
  const isServed = () =>
    workload.served(SLACK_MS).then(
      () => true,
      () => false,
    );
  while (!(await isServed())) {
    const end = codes.length < MOST_CURES ? await operator.followOverview() : undefined;
    if (!end) return { state: 'WRONG', detail: `${variant}: the clients are not served after [${codes.join(', ')}]` };
    codes.push(`${end.json?.runbookId ?? lastLinesOf(end)} ${end.code}`);
  }
  if (codes.length === 0) return { state: 'NOT PLAYED', detail: `${variant}: the servers recover without help` };
  const wrong = await workload.newFaults();
  return {
    state: wrong.length > 0 ? 'WRONG' : 'right',
    detail: [`${variant}: ${codes.join(', ')}`, ...wrong].join('\n    '),
  };
}

export async function playCell(cell: Cell, open: OpenConsole, lifetime: Lifetime): Promise<Outcome> {
  const { row, fault } = cell;
  const { site, link, consoles, job } = await setUp(cell, ['own', 'colleague'], open, lifetime);
  // Marsad names a Redis node by the address at which it reaches it, and a MongoDB member as its replica set does.
  const nameOf = (address: string): string => (site.database === 'redis' && link.addressMap[address]) || address;
  const words = ['run', row.runbook, ...job.parameters.map((each) => each.replace(/127\.0\.0\.1:\d+/g, nameOf))];
  const scene = { job, servers: new Map(site.servers.map((server) => [nameOf(addressOf(server)), server])) };
  let struck: Struck | undefined;
  let struckMs = 0;
  async function strike(): Promise<void> {
    if (fault.resume) operator.kill();
    struckMs ||= Date.now();
    struck ??= (await fault.strike?.(site, job)) ?? {};
  }
  const operator = operatorAt(consoles[0]!, scene, fault.duringRestart && strike);
  if (row.followsOverview) return playOverview(operator, site);
  const hasStruck = fault.duringRestart ? async () => struck !== undefined : strikeAt(link, job.moment, strike);

  const steps: string[] = [];
  const noted = (what: string, end: End): End => (steps.push(`${what} ${end.code ?? 'killed'}`), end);
  let end = noted('run', await operator.follow(...words));
  if (!(await hasStruck()) || (fault.resume && end.code !== null))
    return {
      state: 'NOT PLAYED',
      detail: `${site.variant}: it ended with ${end.code} before the fault: ${lastLinesOf(end)}`,
    };
  await struck!.over;
  if (end.code !== null && !operator.hasBegun)
    return { state: 'NOT PLAYED', detail: `${site.variant}: the fault came before the run: ${lastLinesOf(end)}` };

  let byColleague: { readonly end: End; readonly atMs: number } | undefined;
  if (fault.resume) await delay(2000);
  if (fault.resume === 'after a colleague') {
    const colleague = operatorAt(consoles[1]!, scene);
    if (job.repair && job.repair !== row.runbook)
      noted('colleague’s repair', await colleague.follow('run', job.repair));
    const theirs = noted('colleague', await colleague.follow(...words));
    if (theirs.code === 0 || theirs.code === 7) byColleague = { end: theirs, atMs: Date.now() };
    await delay(1000);
  }
  if (!operator.hangs && (end.code === null || end.json?.status === 'interrupted'))
    end = noted('resume', await operator.resume());
  const endedMs = Date.now();
  // A resume that is refused leaves the job as the colleague has done it.
  const last = byColleague && end.code !== 0 && end.code !== 7 ? byColleague.end : end;
  // Without a fault, exit code 7 is a remark on finished work: clients have changed what the run compared, for example.
  const hasFinished = last.code === 0 || (last.code === 7 && fault.name === 'none');
  const isDone = hasFinished && (await job.isDone());
  if (last.code !== 0 && job.repair && !(await job.isDone())) noted('repair', await operator.follow('run', job.repair));
  // Only a run ends this outage, so a person starts another.
  if (row.endsOutage && last.code !== 0 && last.code !== 7) noted('again', await operator.follow(...words));

  const judged = await judgeSite(site, job, struck!, byColleague?.atMs ?? endedMs);
  let control: ReturnType<typeof playControl> | undefined;
  const byControl = () => (control ??= playControl(cell, open));
  const findings = judged.findings.filter((finding) => hasFinished || !job.mends?.(finding));
  const report = JSON.stringify({ ...last.json, steps: undefined, title: undefined, next: undefined });
  const wrong = describeFaults(
    await unexcused(findings, { code: last.code, report }, async () => (await byControl()).findings),
  );

  const times = findings.flatMap(({ undone }) => (undone ? undone.endedMs! - struckMs : [])).sort((a, b) => a - b);
  if (wrong.length > 0 && times.length > 0)
    wrong.push(`those writes are from ${seconds(times[0]!)} to ${seconds(times.at(-1)!)} after the fault`);
  if (operator.hangs) wrong.push('it does not end');
  if (!judged.isServed) wrong.push(String(judged.why));
  if (hasFinished && !isDone) wrong.push('it has finished, but the servers do not show the job as done');
  if (fault.name === 'none' && !hasFinished) wrong.push(`nothing hindered it, but it says: ${lastLinesOf(end)}`);
  if (fault.duringRestart && end.code === 0) wrong.push('exit code 0, though a primary went back meanwhile');
  // What a killed run has paused may stay so until the end of its resume.
  const usualGapMs = fault.resume ? endedMs - struckMs : fault.usualGapMs(site);
  if (judged.isServed && !row.endsOutage && judged.longestGapMs > usualGapMs + SLACK_MS) {
    const { longestGapMs } = await byControl();
    steps.push(`control’s gap ${seconds(longestGapMs)}`);
    if (judged.longestGapMs > longestGapMs + SLACK_MS) wrong.push('the outage is longer than that of the bare command');
  }
  const figures = `${judged.acknowledged} writes, ${judged.own} excused, gap ${seconds(judged.longestGapMs)}`;
  const reason = end.code === 0 ? '' : `; ${lastLinesOf(end)}`;
  const detail = [`${site.variant}: ${steps.join(', ')}; ${figures}${reason}`, ...wrong].join('\n    ');
  return { state: wrong.length === 0 ? 'right' : 'WRONG', detail };
}
