// Redis' side of the passthrough proof. Every hash field is a fact of its own, because it may expire by itself.

import { Redis } from 'ioredis';
import type { TestServers } from '../../fixtures/servers.ts';
import { digest, type Fact, type Facts, type Side } from './facts.ts';
import { namedRedisModules } from '../../fixtures/test-servers.ts';

/** A workload can neither stop the server nor point it at another address. */
const WITHHELD = ['REPLICAOF', 'SLAVEOF', 'MIGRATE', 'FAILOVER', 'SHUTDOWN'];
/** The module's default MAXSEARCHRESULTS. */
const MOST_HITS = 10_000;

export async function redisSide(servers: TestServers): Promise<Side> {
  async function start() {
    const { port } = await servers.redisNode({
      ...(process.env['MARSAD_REDIS_SERVER'] === undefined && { version: 'redis-8.8' }),
      modules: namedRedisModules(),
      settings: {
        appendonly: 'no',
        'repl-backlog-size': '64mb',
        ...Object.fromEntries(WITHHELD.map((name) => [`rename-command ${name}`, '""'])),
      },
    });
    const client = new Redis({ port, stringNumbers: true }).on('error', () => undefined);
    servers.lifetime.add(() => client.disconnect());
    return { port, client, address: `redis://127.0.0.1:${port}` };
  }
  const [live, spare] = await Promise.all([start(), start()]);
  return {
    name: 'redis',
    address: { live: live.address, spare: spare.address },
    environment: { REDIS_URL: live.address, REDIS_HOST: '127.0.0.1', REDIS_PORT: String(live.port) },
    writes: async () => /changes_since_last_save:(\d+)/.exec(await live.client.info('persistence'))![1]!,
    read: (which) => factsOf({ live, spare }[which].client),
    async clear(which) {
      const { client } = { live, spare }[which];
      await client.flushall();
      await client.call('FUNCTION', 'FLUSH');
    },
  };
}

type Reply = string | null | Reply[];

const asText = (reply: unknown): Reply =>
  Array.isArray(reply) ? reply.map(asText) : reply === null ? null : (reply as Buffer).toString('latin1');

const pairsOf = (flat: Reply): [string, Reply][] =>
  (flat as Reply[]).flatMap((name, index, all) => (index % 2 === 0 ? [[name as string, all[index + 1]!]] : []));

async function factsOf(client: Redis): Promise<Facts> {
  const facts = new Map<string, Fact>();
  const ask = async (name: string, ...words: (string | number)[]): Promise<Reply> =>
    asText(await client.callBuffer(name, ...words.map((word) => Buffer.from(String(word), 'latin1'))));
  for (const library of (await ask('FUNCTION', 'LIST', 'WITHCODE')) as string[][])
    facts.set(`function ${library[1]}`, { container: 'functions', value: digest(library.at(-1)!) });
  await client.select(0);
  for (const index of (await ask('FT._LIST').catch(() => [])) as string[]) {
    const info = new Map(pairsOf(await ask('FT.INFO', index)));
    const parts = ['index_options', 'index_definition', 'attributes', 'stopwords_list'].map((part) => info.get(part));
    const synonyms = pairsOf(await ask('FT.SYNDUMP', index))
      .map(String)
      .sort();
    facts.set(`index ${index}`, { container: 'functions', value: JSON.stringify([parts, synonyms]) });
    const found = new Map(
      pairsOf(await ask('FT.SEARCH', index, '*', 'NOCONTENT', 'TIMEOUT', 0, 'LIMIT', 0, MOST_HITS)),
    );
    const hits = (found.get('results') as Reply[]).map((hit) => String(new Map(pairsOf(hit)).get('id')));
    facts.set(`hits of ${index}`, { container: 'functions', value: `${hits.length} ${digest(hits.sort().join())}` });
  }
  for (const [container, number] of (await client.info('keyspace')).matchAll(/^db(\d+)/gm)) {
    await client.select(number!);
    const readKey = async (key: string): Promise<void> => {
      const [type, expiry] = await Promise.all([ask('TYPE', key), ask('PEXPIRETIME', key)]);
      if (type === 'none' || expiry === '-2') return;
      const subject = JSON.stringify(key);
      for (const [part, value, ownExpiry = '-1'] of await partsOf(ask, key, type as string)) {
        const times = [expiry, ownExpiry].map(Number).filter((time) => time >= 0);
        const text = JSON.stringify(value);
        facts.set(`${container} ${subject} ${type} ${part}`, {
          container,
          subject,
          value: `${text.length > 80 ? digest(text) : text} until ${expiry}, ${ownExpiry}`,
          expiresAtMs: Math.min(...times),
        });
      }
    };
    await Promise.all(((await ask('KEYS', '*')) as string[]).map(readKey));
  }
  return facts;
}

type Part = readonly [name: string, value: unknown, expiry?: Reply];

async function partsOf(
  ask: (name: string, ...words: (string | number)[]) => Promise<Reply>,
  key: string,
  type: string,
): Promise<readonly Part[]> {
  if (type === 'string') {
    const value = (await ask('GET', key)) as string | null;
    // PFCOUNT keeps its result in these bytes of a HyperLogLog, so a read changes them.
    return [['', value?.startsWith('HYLL') ? value.slice(0, 8) + value.slice(16) : value]];
  }
  if (type === 'list') return [['', await ask('LRANGE', key, 0, -1)]];
  if (type === 'set') return [['', ((await ask('SMEMBERS', key)) as string[]).sort()]];
  if (type === 'zset') return [['', await ask('ZRANGE', key, 0, -1, 'WITHSCORES')]];
  if (type === 'hash') {
    const readField = async (field: string): Promise<Part[]> => {
      const [value, [expiry = '-1']] = await Promise.all([
        ask('HGET', key, field),
        ask('HPEXPIRETIME', key, 'FIELDS', 1, field).catch(() => []) as Promise<string[]>, // before Redis 7.4
      ]);
      return value === null || expiry === '-2' ? [] : [[JSON.stringify(field), value, expiry]];
    };
    return (await Promise.all(((await ask('HKEYS', key)) as string[]).map(readField))).flat();
  }
  // DUMP leaves out the rules of a time series, and has the random links of a vector set.
  if (type === 'TSDB-TYPE') {
    const info = new Map(pairsOf(await ask('TS.INFO', key)));
    return [
      ['', await ask('TS.RANGE', key, '-', '+')],
      ...['labels', 'retentionTime', 'rules'].map((part): Part => [part, info.get(part)]),
    ];
  }
  if (type === 'vectorset') {
    const readElement = async (name: string): Promise<Part> => [
      name,
      [await ask('VEMB', key, name), await ask('VGETATTR', key, name)],
    ];
    return Promise.all(((await ask('VRANDMEMBER', key, String(await ask('VCARD', key)))) as string[]).map(readElement));
  }
  // The order of suggestions in a DUMP differs from server to server.
  if (type === 'trietype0') {
    const flat = (await ask('FT.SUGGET', key, '', 'WITHSCORES', 'WITHPAYLOADS', 'MAX', MOST_HITS)) as string[];
    const suggestions = flat.flatMap((_, at) => (at % 3 === 0 ? flat.slice(at, at + 3).join() : []));
    return [['', [await ask('FT.SUGLEN', key), suggestions.sort()]]];
  }
  if (type !== 'stream') return [['', await ask('DUMP', key)]];
  // Redis does not always replicate the times and counts of deliveries, or how many entries a group has read.
  const stream = new Map(pairsOf(await ask('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)));
  const groups = (stream.get('groups') as Reply[]).map((group) => Object.fromEntries(pairsOf(group)));
  return [
    ...['entries', 'last-generated-id', 'max-deleted-entry-id', 'entries-added'].map((part): Part => [
      part,
      stream.get(part),
    ]),
    ...groups.map((group): Part => [
      `group ${group['name']}`,
      [
        group['last-delivered-id'],
        (group['pending'] as string[][]).map(([id, consumer]) => [id, consumer]),
        (group['consumers'] as string[][]).map(([, name]) => name),
      ],
    ]),
  ];
}
