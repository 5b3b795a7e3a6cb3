// The safeguards of the reader and the writer of keys, without a job around them. The driver's own reading is the judge.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { systemClock } from '../../../main/kit/system-clock.ts';
import type { RedisNodeHandle } from '../../../main/lab/servers/redis-node.ts';
import { KeyReader } from '../../../main/servers/redis/bulk/key-reader.ts';
import { walkingKeys } from '../../../main/servers/redis/bulk/key-walk.ts';
import { writingKeys } from '../../../main/servers/redis/bulk/key-writer.ts';
import type { WriteResult } from '../../../main/servers/redis/bulk/refused-keys.ts';
import { createRedisAccess } from '../../../main/servers/redis/create-redis-access.ts';
import { estimateMemoryBytes } from '../../../main/servers/redis/rdb/memory-estimate.ts';
import { decodeDumpPayload } from '../../../main/servers/redis/rdb/restore-payload.ts';
import { testServers } from '../../fixtures/servers.ts';
import type { ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { writingRedis } from '../../fixtures/writing-access.ts';

const servers = await testServers();
const { lifetime } = servers;
const { signal } = new AbortController();
const VERSIONS: readonly ServerVersion[] = ['redis-6.2', 'redis-8.8', 'valkey-9.1'];

const accessTo = (target: Parameters<typeof createRedisAccess>[0]['target']) =>
  writingRedis(createRedisAccess({ target, lifetime, clock: systemClock }), lifetime);
function clientOf(node: Pick<RedisNodeHandle, 'connect'>) {
  const client = node.connect();
  lifetime.add(() => client.disconnect());
  return client;
}
async function single(version?: ServerVersion) {
  const node = await servers.redisNode({ ...(version && { version }), settings: { save: '""', appendonly: 'no' } });
  return { node, client: clientOf(node), redis: accessTo({ seeds: [`127.0.0.1:${node.port}`] }) };
}
type Single = Awaited<ReturnType<typeof single>>;

const names = (count: number, family = 'key') => Array.from({ length: count }, (_, n) => `${family}:${n}`);
const figureOf = async ({ client }: Single, name: string) =>
  Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(await client.info())![1]);
async function dumpOf({ client }: Single, value: string | Buffer): Promise<Buffer> {
  const [, [, dump]] = (await client
    .multi()
    .set('dumped', value)
    .dumpBuffer('dumped')
    .del('dumped')
    .exec()) as never[][];
  return dump!;
}

/** Returns how many keys had each result. */
async function restoreAll({ redis }: Pick<Single, 'redis'>, keys: readonly string[], dump: Buffer, replaces = true) {
  const counts: Record<string, number> = {};
  const onResult = (result: WriteResult): void => {
    const name = typeof result === 'object' ? `${result.why} ${result.detail}` : String(result);
    counts[name] = (counts[name] ?? 0) + 1;
  };
  await writingKeys({ redis, clock: systemClock, signal }, async (writes) => {
    for (const key of keys)
      await writes.restore(
        { key: Buffer.from(key), database: 0, expiresAtMs: null, replaces },
        decodeDumpPayload(dump),
        onResult,
      );
  });
  return counts;
}

for (const version of VERSIONS) {
  test(`${version}: the writer fills a cache without evicting, and a full one takes values of the same size`, async () => {
    const target = await single(version);
    const { client } = target;
    // It packs into a few bytes, so its length tells nothing of its memory.
    const dump = await dumpOf(target, 'x'.repeat(5000));
    await restoreAll(target, names(1000, 'own'), dump);
    await client.config('SET', 'maxmemory-policy', 'allkeys-lru');
    await client.config('SET', 'maxmemory', (await figureOf(target, 'used_memory')) + 4_000_000);
    const counts = await restoreAll(target, names(3000), dump);
    assert.ok(counts['1']! > 500, JSON.stringify(counts));
    assert.equal(counts['1']! + counts['memory maxmemory']!, 3000);
    assert.equal(await client.dbsize(), 1000 + counts['1']!);
    assert.deepEqual(await restoreAll(target, names(1000, 'own'), await dumpOf(target, 'y'.repeat(5000))), { 1: 1000 });
    assert.deepEqual(await restoreAll(target, names(1000, 'own'), dump, false), { exists: 1000 });
    assert.equal(await figureOf(target, 'evicted_keys'), 0);
  });

  test(`${version}: a value above a size limit is refused once, also where the limits cannot be read`, async () => {
    const target = await single(version);
    const [small, large] = [await dumpOf(target, 'small'), await dumpOf(target, randomBytes(3_000_000))];
    await target.client.call('ACL', 'SETUSER', 'managed', 'on', 'nopass', '~*', '+@all', '-config');
    const managed = { redis: accessTo({ seeds: [`127.0.0.1:${target.node.port}`], username: 'managed' }) };
    for (const setting of ['proto-max-bulk-len', 'client-query-buffer-limit']) {
      await target.client.config('SET', setting, '2mb');
      const before = await figureOf(target, 'total_net_input_bytes');
      assert.deepEqual(await restoreAll(target, ['large'], large), { [`large ${setting}`]: 1 });
      assert.deepEqual(await restoreAll(managed, ['large'], large), {
        'large proto-max-bulk-len, client-query-buffer-limit': 1,
      });
      assert.ok((await figureOf(target, 'total_net_input_bytes')) - before < 10_000_000);
      assert.deepEqual(await restoreAll(managed, ['small'], small), { 1: 1 });
      await target.client.config('SET', setting, '512mb');
    }
    assert.deepEqual(await restoreAll(managed, ['large'], large), { 1: 1 });
    assert.equal(await target.client.strlen('large'), 3_000_000);
  });

  test(`${version}: a value and its expiry are of one write`, async () => {
    const source = await single(version);
    const keys = names(1000);
    const script = `for n = 0, 999 do
      if ARGV[1] == '1' then redis.call('SET', 'key:' .. n, 'expires', 'EX', 9000) else redis.call('SET', 'key:' .. n, 'stays') end end`;
    const state = { isOver: false };
    const writing = (async () => {
      for (let turn = 0; !state.isOver; turn += 1) await source.client.eval(script, 0, turn % 2);
    })();
    await using reader = await KeyReader.open(source.redis, signal);
    const seen = new Set<string>();
    for (let turn = 0; turn < 150; turn += 1)
      for (const stored of await reader.read(
        0,
        keys.map((key) => Buffer.from(key)),
      ))
        if (stored) seen.add(`${stored.dump.includes('expires')} ${stored.expiresAtMs !== null}`);
    state.isOver = true;
    await writing;
    assert.deepEqual([...seen].sort(), ['false false', 'true true']);
  });

  test(`${version}: the estimate of a value's memory is not below what the server takes`, async () => {
    const { client } = await single(version);
    const fill = (command: string) => `for n = 1, tonumber(ARGV[1]) do redis.call(${command}) end`;
    const commands = [
      "'APPEND', KEYS[1], string.rep('a', 100)",
      "'RPUSH', KEYS[1], string.rep('a', 100)",
      "'SADD', KEYS[1], 'm' .. n",
      "'SADD', KEYS[1], n",
      "'ZADD', KEYS[1], n, 'm' .. n",
      "'HSET', KEYS[1], n, n % 100 == 0 and string.rep('a', 100000) or 'a'",
      "'XADD', KEYS[1], '*', 'field', string.rep('a', 100)",
    ];
    for (const [command, count] of commands.flatMap((each) => [[each, 5] as const, [each, 5000] as const])) {
      await client.eval(fill(command), 1, 'filled', count);
      const dump = await client.dumpBuffer('filled');
      await client.restore('filled', 0, dump, 'REPLACE');
      const bytes = Number(await client.call('MEMORY', 'USAGE', 'filled', 'SAMPLES', 0));
      const estimate = estimateMemoryBytes(decodeDumpPayload(dump));
      assert.ok(bytes <= estimate && estimate < 5 * bytes + 200, `${count} × ${command}: ${estimate} for ${bytes}`);
      await client.del('filled');
    }
  });
}

test('writes that a restart has lost are sent again, and a broken link alone repeats nothing', async () => {
  const target = await single();
  const value = decodeDumpPayload(await dumpOf(target, 'value'));
  const roundsWith = (fault: () => Promise<unknown>) =>
    writingKeys({ redis: target.redis, clock: systemClock, signal }, async (writes, round) => {
      for (const key of names(100))
        await writes.restore(
          { key: Buffer.from(key), database: 0, expiresAtMs: null, replaces: true },
          value,
          () => undefined,
        );
      await writes.flush();
      if (round === 1) await fault();
      return round;
    });
  assert.equal(await roundsWith(() => target.client.call('CLIENT', 'KILL', 'TYPE', 'normal')), 1);
  assert.equal(await roundsWith(() => target.node.kill().then(() => target.node.restart())), 2);
  assert.equal(await clientOf(target.node).dbsize(), 100);
});

test('writes to a primary that the Sentinels have replaced reach the new one, and a walk begins again', async () => {
  const setup = await servers.redisSentinel({ replicas: 1 });
  const redis = accessTo({ seeds: [...setup.seeds], sentinel: { master: setup.name } });
  const old = clientOf(setup.nodes[0]!);
  await old.set('dumped', 'value');
  const value = decodeDumpPayload(await old.dumpBuffer('dumped'));
  let walks = 0;
  const { value: rounds, covers } = await walkingKeys([redis], signal, async () => {
    if ((walks += 1) > 1) return 0;
    return writingKeys({ redis, clock: systemClock, signal }, async (writes, round) => {
      if (round === 1) {
        const sentinel = clientOf(setup.sentinels[0]!);
        await waitFor(() => sentinel.call('SENTINEL', 'FAILOVER', setup.name).catch(() => false));
        // The Sentinels close the connections of a server whose role they change.
        await waitFor(async () => (await clientOf(setup.nodes[1]!).role())[0] === 'master');
      }
      for (const key of names(100))
        await writes.restore(
          { key: Buffer.from(key), database: 0, expiresAtMs: null, replaces: true },
          value,
          () => undefined,
        );
      return round;
    });
  });
  assert.deepEqual([walks, rounds, covers], [2, 0, 'all']);
  assert.equal((await clientOf(setup.nodes[1]!).keys('key:*')).length, 100);
});

test('a walk does not take the keys of a restarted server for those that it began with', async () => {
  const source = await single();
  await source.client.set('key', 'value');
  const answers: boolean[] = [];
  await walkingKeys([source.redis], signal, async (walk) => {
    const isFirst = answers.length === 0;
    answers.push(...(await walk.exist(0, [Buffer.from('key')])));
    if (!isFirst) return;
    await source.node.kill().then(() => source.node.restart());
    // Another database has a connection of its own, which meets no error.
    await assert.rejects(walk.exist(1, [Buffer.from('key')]), { id: 'redis.primary-replaced' });
  });
  assert.deepEqual(answers, [true, false]);
});

for (const version of ['redis-8.8', 'valkey-9.1'] as const)
  test(`a count stands only while nobody writes, also if the number of keys stays the same: ${version}`, async () => {
    const { client, redis } = await single(version);
    await client.mset(names(300).flatMap((name) => [name, 1]));
    const keys = names(300).map((name) => Buffer.from(name));
    const standsAfter = async (meanwhile: () => Promise<unknown>, claimed = keys.length) => {
      const { value } = await walkingKeys([redis], signal, async (walk) => {
        const count = await walk.count(0);
        assert.equal(count.keys, 300);
        await walk.read(0, keys);
        await meanwhile();
        return count.isUnchanged(claimed);
      });
      return value;
    };
    assert.equal(await standsAfter(() => client.get('key:1')), true);
    assert.equal(await standsAfter(async () => undefined, keys.length + 1), false);
    assert.equal(await standsAfter(() => client.rename('key:1', 'other')), false);
    // SAVE resets the count of changes, so only the calls of RENAME show this write.
    await client.save();
    assert.equal(await standsAfter(() => client.rename('other', 'key:1').then(() => client.save())), false);
  });

test('a batch takes one PEXPIRETIME for each key of a quiet server, and never mixes two writes of a busy one', async () => {
  const { client, redis } = await single('redis-8.8');
  const atMs = Date.now() + 3_600_000;
  // Long names make the server read a batch in many parts, between which it serves the other client.
  const keys = names(1000, 'k'.repeat(2000));
  const writeAll = (round: number) =>
    client.eval(
      "for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1], 'PXAT', ARGV[2]) end",
      keys.length,
      ...keys,
      `round ${round};`,
      atMs + round,
    );
  await writeAll(0);
  const readAll = async (some: readonly string[]) => {
    await using reader = await KeyReader.open(redis, signal);
    return await reader.read(
      0,
      some.map((key) => Buffer.from(key)),
    );
  };
  assert.equal((await readAll(keys)).filter((key) => key?.expiresAtMs === atMs).length, 1000);
  assert.match(await client.info('commandstats'), /cmdstat_pexpiretime:calls=1000,/);

  let isWriting = true;
  const writing = (async () => {
    for (let round = 1; isWriting; round += 1) await client.set(keys[0]!, `round ${round};`, 'PXAT', atMs + round);
  })();
  try {
    for (let turn = 0; turn < 20; turn += 1)
      for (const key of await readAll(keys.map(() => keys[0]!)))
        assert.equal(key!.expiresAtMs! - atMs, Number(/round (\d+);/.exec(key!.dump.toString('latin1'))![1]));
  } finally {
    isWriting = false;
    await writing;
  }
});
