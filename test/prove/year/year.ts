// Plays a backup policy night after night, once with a console and once with only the system's timer, while ordinary things go wrong.

import { setTimeout as delay } from 'node:timers/promises';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { oneOf, seededRandom, verdictOf } from '../proof.ts';
import { EVENTS, QUIET, STORES } from './events.ts';
import { DAY_MS, install } from '../../fixtures/backup/unattended/installation.ts';
import { backupIdsIn, holdsCurrentOrders, timeOfBackup } from '../../fixtures/backup/unattended/stores.ts';
import { startNeighbour } from './neighbour.ts';

/** `only` is matched against `<console or timer>/<event>`. */
export async function prove(nights, { seed = 1, only = '' } = {}) {
  const [rows, faults, notRun] = [[], [], []];
  for (const mode of ['timer', 'console']) {
    const wanted = EVENTS.filter(({ name }) => new RegExp(only).test(`${mode}/${name}`));
    if (wanted.length === 0) continue;
    const lifetime = new Lifetime('year');
    try {
      const site = await install(await serversIn(lifetime), mode);
      notRun.push(...wanted.flatMap(({ name, lacks }) => (lacks?.(site) ? `${mode}/${name}: ${lacks(site)}` : [])));
      const events = drawEvents(
        wanted.filter(({ lacks }) => !lacks?.(site)),
        nights,
        seededRandom(seed),
      );
      const application = startApplication(site, lifetime);
      const playNeighbour = await startNeighbour(site);
      const memory = { kept: { local: [], s3: [] } };
      for (const [index, event] of events.entries()) {
        const night = await playNight(site, event, index + 1, memory);
        const row = [mode, String(index + 1), event.name, night.backedUp.join(', ') || 'none', night.messages];
        const errors = new Set(application.errors.splice(0));
        const found = [...night.faults, ...(await playNeighbour()), ...(event.isOutage ? [] : errors)].map(
          (fault) => `${row.slice(0, 3).join(' ')}: ${fault}`,
        );
        console.error([row.join(' | '), ...found].join('\n'));
        if (event !== QUIET) rows.push(row);
        faults.push(...found);
      }
      const { sets } = JSON.parse(await site.marsad('backups', '--json'));
      if (nights > 14 && !sets.some(({ id, proven }) => proven && !site.neighbourIds.includes(id)))
        faults.push(`${mode}: no weekly drill has proven a backup`);
      for (const store of STORES) await site.marsad('run', 'backup.drill', 'set=newest', `store=${store}`);
    } finally {
      await lifetime.dispose();
    }
  }
  return {
    rows: [
      ['run by', 'night', 'event', 'backed up by morning', 'messages: first + reminders + last'],
      ...rows,
      ...faults.map((fault) => [fault]),
    ],
    closing: `${nights} nights each, ${rows.length} events in all, ${faults.length} faults.`,
    ...verdictOf(rows.length, faults.length, notRun),
  };
}

/** Each event comes once before any comes again. The first night is quiet, and about every third one after it. */
function drawEvents(events, nights, random) {
  let left = [];
  return Array.from({ length: nights }, (_, night) => {
    if (night === 0 || (nights - night > events.length && random() < 1 / 3)) return QUIET;
    if (left.length === 0) left = events;
    const event = oneOf(random, left);
    left = left.filter((each) => each !== event);
    return event;
  });
}

function startApplication({ mongo, redis }, lifetime) {
  const [errors, ending] = [[], new AbortController()];
  const serving = (async () => {
    while (!ending.signal.aborted) {
      const visits = mongo.db('shop').collection('visits');
      await Promise.all([
        visits.updateOne({ _id: 1 }, { $inc: { count: 1 } }, { upsert: true }),
        redis.incr('visits'),
      ]).catch((error) => errors.push(`the application failed: ${error.message}`));
      await delay(250);
    }
  })();
  lifetime.add(() => {
    ending.abort();
    return serving;
  });
  return { errors };
}

const isGoodNews = ({ alert, result }) => alert?.status === 'resolved' || result === 'done';

const textsOf = (messages) => messages.map(({ event, text }) => `${event} “${text}”`).join(', ');

async function playNight(site, event, number, { kept }) {
  const { machine, webhook, mongo, redis, clock } = site;
  const faults = [];
  const storesWithOrders = async () =>
    (await Promise.all(STORES.map(async (store) => ((await holdsCurrentOrders(site, store)) ? store : [])))).flat();
  const takeMessages = () => webhook.messages.splice(0).filter(({ event: name }) => name !== 'test');
  await mongo
    .db('shop')
    .collection('orders')
    .insertOne({ _id: number, at: new Date(clock.now()) });
  await redis.rpush('orders', number);
  const repair = await event.begin(site);
  const takenBefore = kept.local.at(-1) ?? '';
  for (const time of ['02:00', ...(repair ? ['02:11'] : []), '05:30']) await machine.at(time);
  await machine.watchFor(8);

  const backedUp = event.isOutage ? [] : await storesWithOrders();
  const hasHeard = () => webhook.messages.some((message) => !isGoodNews(message));
  if (backedUp.length < STORES.length)
    await waitFor(hasHeard).catch(() => faults.push('a store has no backup, and nobody has heard'));
  const messages = takeMessages();
  for (const store of event.spared) if (!backedUp.includes(store)) faults.push(`${store} has no backup of this night`);
  const reminders = [];
  for (let night = 0; night < (event.moreNights ?? 0); night += 1) {
    for (const time of ['02:00', '05:30']) await machine.at(time);
    await machine.watchFor(8);
    reminders.push(takeMessages());
  }
  if (event.moreNights && (reminders.some((day) => day.length > 1) || reminders.flat().length < event.moreNights - 1))
    faults.push(`the reminders were not daily: ${reminders.map(textsOf).join(' / ')}`);
  for (const message of [...messages, ...reminders.flat()])
    if (isGoodNews(message) && backedUp.length < STORES.length) faults.push(`sent too early: ${message.text}`);
  if (event.isSilent && webhook.heartbeats.length === 0)
    await waitFor(() => webhook.heartbeats.length > 0, { what: 'a heartbeat' });
  webhook.heartbeats.length = 0;

  if (repair) {
    const missed = event.moreNights ? (await backupIdsIn(site, 'local')).filter((id) => id > takenBefore) : [];
    await repair();
    for (const time of ['12:11', '12:26']) await machine.at(time);
    await machine.watchFor(5);
    if ((await storesWithOrders()).length < STORES.length)
      faults.push('the night was not made up for after the repair');
    const inBucket = await backupIdsIn(site, 's3');
    if (event.moreNights && missed.filter((id) => inBucket.includes(id)).length <= event.moreNights)
      faults.push('the bucket did not get every night that it had missed');
    const hasEnded = () => [...messages, ...webhook.messages].some(isGoodNews);
    await waitFor(hasEnded).catch(() => undefined); // the count below reports it
  }
  messages.push(...takeMessages());
  const news = messages.map((message) => (isGoodNews(message) ? 'over' : 'bad')).join();
  if (news !== (event.isSilent ? '' : 'bad,over')) faults.push(`the messages were: ${textsOf(messages) || 'none'}`);

  for (const store of STORES) {
    const ids = await backupIdsIn(site, store);
    const isWithinPolicy = (id) => clock.now() - timeOfBackup(id) < site.keep[store] * DAY_MS;
    for (const id of kept[store])
      if (isWithinPolicy(id) && !ids.includes(id)) faults.push(`${id} is gone from ${store}`);
    // The last proven backup stays beyond its days.
    if (event.isSilent && ids.filter((id) => !isWithinPolicy(id)).length > 1)
      faults.push(`retention has left old backups in ${store}`);
    kept[store] = ids;
  }
  const closing = messages.filter(isGoodNews).length;
  return { faults, backedUp, messages: [messages.length - closing, reminders.flat().length, closing].join(' + ') };
}
