// One application, chosen by the first argument. Each uses its library as that library's README does, with the defaults.
// It takes requests on stdin, appends what happened to its ledger, and shuts down gracefully when stdin ends.

import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const name = process.argv[2];
const settings = JSON.parse(process.env.SETTINGS);
const require = createRequire(`${settings.libraries}/`);

const note = (event, id, receipt) =>
  appendFileSync(settings.ledger, `${JSON.stringify({ event, id, receipt, atMs: Date.now() })}\n`);
const log = (error) => console.error(new Date().toISOString(), String(error));

function openRedis(options = {}) {
  const { Redis, Cluster } = require('ioredis');
  const { seeds, master, password } = settings.redis;
  const client = master
    ? new Redis({ sentinels: seeds, name: master, password, ...options })
    : new Cluster(seeds, { redisOptions: { password, ...options } });
  return client.on('error', log);
}

const openMongo = async () => (await require('mongoose').connect(settings.mongo)).connection;

async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${server.address().port}`;
}

async function sessions(store) {
  const app = require('express')();
  app.use(require('express-session')({ store, secret: 'shop', resave: false, saveUninitialized: false }));
  app.get('/login/:id', (request, response, next) => {
    request.session.customer = request.params.id;
    request.session.save((error) => (error ? next(error) : response.end(request.sessionID)));
  });
  const url = await listen(createServer(app));
  const read = promisify(store.get.bind(store));
  return {
    async submit(id) {
      const response = await fetch(`${url}/login/${id}`);
      if (!response.ok) throw new Error(await response.text());
      return response.text();
    },
    // A request would renew each session's TTL, and so change what it judges.
    async stored(sessionIds) {
      const ids = [];
      for (const each of sessionIds) ids.push((await read(each))?.customer);
      return ids;
    },
  };
}

/** A message goes from one server, through the adapter, to a client of another. */
async function chat(adapter) {
  const { Server } = require('socket.io');
  const [sender, receiver] = [0, 1].map(() => new Server(createServer(), { adapter: adapter() }));
  const client = require('socket.io-client').io(await listen(receiver.httpServer));
  client.on('message', (id) => note('done', id));
  await once(client, 'connect');
  return { submit: (id) => void sender.emit('message', id) };
}

/** `stored` lists the work that is kept or still waits. */
const APPLICATIONS = {
  async bullmq() {
    const { Queue, Worker } = require('bullmq');
    const queueName = settings.redis.master ? 'mail' : '{mail}';
    const connection = openRedis({ maxRetriesPerRequest: null });
    const queue = new Queue(queueName, { connection }).on('error', log);
    const work = async (job) => note(job.name === 'tick' ? 'tick' : 'done', job.data.id);
    const worker = new Worker(queueName, work, { connection }).on('error', log);
    await queue.upsertJobScheduler('tick', { every: 3000 });
    return {
      submit: async (id, delay) => void (await queue.add('send', { id }, { delay })),
      stored: async () => (await queue.getJobs(['wait', 'active', 'delayed'])).map((job) => job?.data.id),
      close: () => worker.close(),
    };
  },

  async agenda() {
    const agenda = new (require('agenda').Agenda)({ db: { address: settings.mongo } }).on('error', log);
    agenda.define('remind', async (job) => note('done', job.attrs.data.id));
    agenda.define('tick', async () => note('tick'));
    await agenda.start();
    await agenda.every('3 seconds', 'tick');
    const unfinished = { name: 'remind', $or: [{ nextRunAt: { $ne: null } }, { lockedAt: { $ne: null } }] };
    return {
      submit: async (id, delayMs) => void (await agenda.schedule(new Date(Date.now() + delayMs), 'remind', { id })),
      stored: async () => (await agenda.jobs(unfinished)).map((job) => job.attrs.data.id),
      // `stop` unlocks the jobs that were fetched, and does not wait for those that have begun.
      close: () => agenda.stop().then(() => sleep(1000)),
    };
  },

  /** As in MongoDB's manual: it stores the last resume token, and resumes after it. */
  async 'change-stream'() {
    const Order = (await openMongo()).model('Order', new (require('mongoose').Schema)({ _id: String }));
    await Order.init();
    const { operationTime } = await Order.db.db.command({ ping: 1 });
    const consume = async () => {
      const start = existsSync(settings.token)
        ? { resumeAfter: JSON.parse(readFileSync(settings.token, 'utf8')) }
        : { startAtOperationTime: operationTime };
      for await (const change of Order.collection.watch([], start)) {
        if (change.operationType === 'insert') note('done', change.documentKey._id);
        writeFileSync(settings.token, JSON.stringify(change._id));
      }
    };
    void (async () => {
      for (;;)
        await consume()
          .catch(log)
          .then(() => sleep(1000));
    })();
    return { submit: async (id) => void (await Order.create({ _id: id })) };
  },

  async gridfs() {
    const bucket = new (require('mongoose').mongo.GridFSBucket)((await openMongo()).db);
    // One file in ten has two chunks.
    const contentOf = (id) => Buffer.alloc(id.endsWith('0') ? 300_000 : 2000, id);
    return {
      submit: async (id) => void (await once(bucket.openUploadStream(id).end(contentOf(id)), 'finish')),
      async stored() {
        const ids = [];
        for (const { _id, filename } of await bucket.find().toArray()) {
          const content = await buffer(bucket.openDownloadStream(_id)).catch(log);
          if (content?.equals(contentOf(filename))) ids.push(filename);
          else note('broken', filename);
        }
        return ids;
      },
    };
  },

  'connect-redis': () => sessions(new (require('connect-redis').RedisStore)({ client: openRedis() })),
  'connect-mongo': () => sessions(require('connect-mongo').create({ mongoUrl: settings.mongo })),

  /** Two clerks get each invoice. Only the lock keeps both from sending it. */
  redlock() {
    const clerks = [0, 1].map(() => new (require('redlock'))([openRedis()]).on('clientError', log));
    const sent = new Set();
    const send = async (clerk, id) => {
      const lock = await clerk.lock('locks:invoices', 20_000);
      if (!sent.has(id)) await sleep(20).then(() => note('done', id));
      sent.add(id);
      await lock.unlock();
    };
    return { submit: async (id) => void (await Promise.all(clerks.map((clerk) => send(clerk, id)))) };
  },

  'redis-adapter': () => chat(() => require('@socket.io/redis-adapter').createAdapter(openRedis(), openRedis())),

  async 'mongo-adapter'() {
    const events = await (
      await openMongo()
    ).db
      .createCollection('socket.io-adapter-events', { capped: true, size: 1e6 })
      .catch(() => require('mongoose').connection.db.collection('socket.io-adapter-events'));
    return chat(() => require('@socket.io/mongo-adapter').createAdapter(events));
  },

  /** It sets no TTL, so that there is advice to follow. */
  cache() {
    const redis = openRedis();
    const read = async (key) => (await redis.get(key)) ?? redis.set(key, 'x'.repeat(200));
    return {
      async submit(id) {
        await Promise.all(Array.from({ length: 50 }, (_, sku) => read(`cache:product:${sku}`)));
        note('done', id);
      },
    };
  },
};

// A service logs these and goes on.
process.on('unhandledRejection', log);
const application = await APPLICATIONS[name]();
const underWay = new Set();
console.log('[]');
for await (const line of createInterface({ input: process.stdin })) {
  const { id, delayMs, receipts } = JSON.parse(line);
  const answer = async () => {
    if (id !== undefined) note('acknowledged', id, await application.submit(id, delayMs));
    else console.log(JSON.stringify((await application.stored?.(receipts).catch((error) => (log(error), 0))) ?? []));
  };
  const work = answer()
    .catch(log)
    .finally(() => underWay.delete(work));
  underWay.add(work);
}
await Promise.race([Promise.all(underWay), sleep(10_000)]);
await application.close?.();
process.exit();
