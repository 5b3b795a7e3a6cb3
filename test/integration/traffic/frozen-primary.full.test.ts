// The client code that Marsad prints must write again after the primary freezes. Redis has the users of the provisioning kit.

import { test } from 'node:test';
import { createCluster, createSentinel } from '@redis/client';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import {
  KIT_REDIS_USERS,
  KIT_SENTINEL_CLIENT_RULES,
} from '../../../main/readiness/features/provisioning/files/scripts.ts';
import { poolSettingsSnippet } from '../../../shared/views/mongo/pool-settings.ts';
import { REDIS_CLIENT_NAMES, redisClientSnippet } from '../../../shared/views/redis/client-settings.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const LOGIN = { REDIS_USER: 'app', REDIS_PASSWORD: 'p', REDIS_SENTINEL_USER: 'app', REDIS_SENTINEL_PASSWORD: 'p' };

function runPrinted(code, env) {
  const names = { process: { env }, console: { error() {} }, Redis, createCluster, createSentinel, MongoClient };
  return new (async () => {}).constructor(...Object.keys(names), code)(...Object.values(names));
}

async function addUser(nodes, rules) {
  for (const client of nodes.map((node) => node.connect()))
    await client.call('ACL', 'SETUSER', 'app', 'on', '>p', ...rules.split(' ')).finally(() => client.disconnect());
}

/** Requests keep arriving, as in a web application, so no socket is ever idle. */
async function writeThroughFreeze(t, frozen, writers) {
  await Promise.all(Object.values(writers).map((write) => write()));
  for (const { pid } of frozen) process.kill(pid, 'SIGSTOP');
  t.after(() => frozen.forEach(({ pid }) => process.kill(pid, 'SIGKILL')));
  const served = new Set();
  const timer = setInterval(() => {
    for (const [name, write] of Object.entries(writers)) Promise.allSettled([write().then(() => served.add(name))]);
  }, 200);
  t.after(() => clearInterval(timer));
  for (const name of Object.keys(writers)) await waitFor(() => served.has(name), { what: `${name} writes again` });
}

async function redisWriters(t, mode, env) {
  const writers = {};
  for (const driver of REDIS_CLIENT_NAMES) {
    const redis = await runPrinted(`${redisClientSnippet(driver, mode)}\nreturn redis;`, { ...LOGIN, ...env });
    t.after(() => (driver === 'ioredis' ? redis.disconnect() : redis.destroy()));
    // The first primary of a cluster owns this key.
    writers[driver] = async () => redis.incr('b');
  }
  return writers;
}

test('Redis clients leave a frozen machine that has the primary and their first Sentinel', async (t) => {
  const { nodes, sentinels, seeds, name } = await servers.redisSentinel({ replicas: 1 });
  await addUser(nodes, KIT_REDIS_USERS.app);
  await addUser(sentinels, KIT_SENTINEL_CLIENT_RULES);
  const writers = await redisWriters(t, 'sentinel', { REDIS_SENTINELS: seeds.join(), REDIS_MASTER: name });
  await writeThroughFreeze(t, [nodes[0], sentinels[0]], writers);
});

test('Redis clients leave a frozen primary of a cluster', async (t) => {
  const { nodes, seeds } = await servers.redisCluster();
  await addUser(nodes, KIT_REDIS_USERS.app);
  const writers = await redisWriters(t, 'cluster', { REDIS_SERVERS: seeds.join() });
  // A replica that has received nothing does not stand for election.
  const primary = nodes[0].connect();
  await primary.incr('b');
  await primary.wait(1, 0).finally(() => primary.disconnect());
  await writeThroughFreeze(t, [nodes[0]], writers);
});

test('MongoDB clients leave a frozen primary', async (t) => {
  const set = await servers.mongoSet();
  const hosts = set.seeds.join();
  const clients = {
    options: await runPrinted(`return ${poolSettingsSnippet('node', 'usual')}`, {
      MONGO_URL: `mongodb://${hosts}/shop`,
    }),
    address: new MongoClient(poolSettingsSnippet('java', 'usual').replace('db-1,db-2,db-3', hosts)),
  };
  const writers = Object.entries(clients).map(([name, client]) => [
    name,
    () => client.db().collection('a').insertOne({}),
  ]);
  await writeThroughFreeze(t, [await set.primary()], Object.fromEntries(writers)).finally(() =>
    t.after(() => Promise.all(Object.values(clients).map((client) => client.close()))),
  );
});
