// The days of the month. Each is one job of a DBA, done as the manual says, while every application works.

import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitFor } from '../../fixtures/wait-for.ts';
import { playAccidents, playOrdinaryDay } from './busy-days.ts';
import { carryOut, commandsIn, notify, restartAll, valueOf, type Shop } from './dba.ts';

export interface Day {
  /** The board may speak of it afterwards. */
  readonly isAccident?: true;
  /** The kind of problem that the board rightly shows from then on. */
  readonly raises?: string;
  play(shop: Shop, replaceServers: () => Promise<void>): Promise<unknown>;
}

/** These take minutes, load the servers on purpose, or have a day of their own. */
const NOT_ADVICE_OF_TODAY =
  /^(?:apps\.load|redis\.watch-misses|backup\.drill|.*failover|.*restart-.*|mongo\.require-login)$/;

/** A time to go back to, with work on both sides of it. */
async function momentWithLaterWork({ desk }: Shop): Promise<number> {
  const atMs = Math.floor(Date.now() / 1000) * 1000;
  await desk.waitUntilSaved(atMs + 7000);
  return atMs;
}

/** Makes the mistake, and lets the applications work on. Without `typed`, it pastes the revert that the timeline offers. */
async function revert(shop: Shop, mistake: () => Promise<unknown>, ...typed: string[]): Promise<void> {
  const offers = async (): Promise<string[][]> =>
    commandsIn((await shop.desk.marsad('backups', 'timeline')).stdout).filter((words) => valueOf(words, 'mark'));
  const earlier = new Set((await offers()).map(String));
  const fromMs = Date.now();
  await mistake();
  const toMs = Date.now();
  await shop.desk.waitUntilSaved(toMs + 5000);
  const window = [`from=${new Date(fromMs - 1000).toISOString()}`, `to=${new Date(toMs + 1000).toISOString()}`];
  const offered = async () => (await offers()).findLast((words) => !earlier.has(String(words)));
  const command =
    typed.length > 0
      ? ['backup.revert', ...window, ...typed]
      : await waitFor(offered, { what: 'the timeline to offer a revert', intervalMs: 2000 });
  // The mistake itself may have taken a lock away.
  const lockHolders = shop.applications.filter(({ name }) => name === 'redlock');
  notify(shop, lockHolders, 'repeated', fromMs, toMs);
  await carryOut(shop, command, { mistake: [fromMs, toMs] });
}

export const DAYS: Readonly<Record<string, Day>> = {
  inventory: {
    async play({ desk, applications, complaints }) {
      const { stdout, code } = await desk.marsad('applications', '--json');
      if (code !== 0) return complaints.push(`marsad applications ended with ${code}`);
      const groups: { members: string[]; purpose: string }[] = JSON.parse(stdout).groups;
      for (const { name, data, purpose } of applications) {
        const found = groups.filter(({ members }) => members.some((each) => data.test(each))).map((it) => it.purpose);
        const isRight = purpose ? found.length > 0 && found.every((it) => it === purpose) : !found.includes('cache');
        if (!isRight) complaints.push(`the data of ${name} is called: ${found.join(', ') || 'nothing'}`);
      }
    },
  },

  advice: {
    async play(shop) {
      let printed = '';
      for (const report of ['cache-advice', 'scorecard', 'pools', 'indexes', 'security'])
        printed += (await shop.desk.marsad(report)).stdout;
      const advice = commandsIn(printed).filter(([id]) => !NOT_ADVICE_OF_TODAY.test(id!));
      if (!advice.some((words) => valueOf(words, 'pattern')?.startsWith('cache:')))
        shop.complaints.push('the cache is offered no TTL');
      // A month passes in two seconds.
      const hurried = (word: string): string => word.replace(/^after=.*/, 'after=2s');
      for (const words of advice) await carryOut(shop, words.map(hurried), { mayBeRefused: true });
      await sleep(3000);
    },
  },

  'ordinary work': { play: playOrdinaryDay },

  'mongo failover': { play: (shop) => carryOut(shop, ['mongo.failover']) },

  'redis failover': {
    async play(shop) {
      if (shop.site.shape.redis === 'sentinel') return carryOut(shop, ['redis.sentinel-failover']);
      for (const { address } of await shop.site.onRedis('slave', 'PING'))
        await carryOut(shop, ['redis.failover', `replica=${address}`]);
    },
  },

  reindex: { play: (shop) => carryOut(shop, ['mongo.reindex', 'namespace=shop.agendaJobs']) },

  'mongo rotation': {
    async play(shop) {
      const { text } = await carryOut(shop, ['mongo.rotate-password', 'user=shop']);
      const [file, user] = text.match(/\/\S+\/shop\.([^/\s]+)\.txt/)!;
      shop.site.logins.mongo = `${user}:${await readFile(file, 'utf8')}`;
      await restartAll(shop.applications.filter(({ system }) => system === 'mongo'));
      await carryOut(shop, ['mongo.change-user', 'user=shop', 'change=drop']);
    },
  },

  'redis rotation': {
    // Continuous backup is restarted with the new password.
    raises: 'backup.stream-gap',
    async play(shop) {
      const { site, desk, applications, complaints } = shop;
      const [old, next] = [site.logins.redis, `${site.logins.redis}-next`];
      await carryOut(shop, ['redis.acl-user', 'user=default', `password=${hash('sha256', next)}`]);
      site.logins.redis = next;
      await restartAll(applications.filter(({ system }) => system === 'redis'));
      await desk.startSaving();
      await carryOut(shop, ['redis.acl-user', 'user=default', 'change=retire']);
      for (const role of ['master', 'slave'] as const)
        if (await site.onRedis(role, 'AUTH', old).catch(() => false))
          complaints.push(`the old password still opens each ${role}`);
    },
  },

  'cut-over': {
    async play(shop) {
      const backToMs = await momentWithLaterWork(shop);
      const until = `until=${new Date(backToMs).toISOString()}`;
      const collections = 'collections=shop.orders,shop.fs.files';
      const { stdout } = await carryOut(shop, ['backup.restore', until, 'what=mongo', collections], { backToMs: NaN });
      await carryOut(
        shop,
        commandsIn(stdout).find(([id]) => id === 'backup.cut-over')!,
        { backToMs },
      );
    },
  },

  restore: {
    async play(shop) {
      const until = `until=${new Date(await momentWithLaterWork(shop)).toISOString()}`;
      await carryOut(shop, ['backup.restore', until, 'mode=in-place', 'redisConflict=replace', 'redisNewer=remove']);
    },
  },

  'accidents amid work': { isAccident: true, play: playAccidents },

  'deleted jobs': {
    isAccident: true,
    play(shop) {
      const jobs = shop.site.mongo.db('shop').collection('agendaJobs');
      // They are too few for a mark on the timeline.
      return revert(shop, () => jobs.deleteMany({}), 'collections=shop.agendaJobs', 'kinds=delete');
    },
  },

  'dropped files': {
    isAccident: true,
    play: (shop) => revert(shop, () => shop.site.mongo.db('shop').collection('fs.chunks').drop()),
  },

  flush: { isAccident: true, play: (shop) => revert(shop, () => shop.site.onRedis('master', 'FLUSHALL')) },

  'total loss': {
    isAccident: true,
    async play(shop, replaceServers) {
      const savedMs = Date.now();
      await shop.desk.waitUntilSaved(savedMs);
      await replaceServers();
      const [words] = commandsIn((await shop.desk.marsad('backups', 'recover')).stdout);
      // `recover` has said up to when it has the writes.
      notify(shop, shop.applications, 'lost', savedMs);
      await carryOut(shop, words!, { backToMs: savedMs });
      await restartAll(shop.applications);
    },
  },
};
