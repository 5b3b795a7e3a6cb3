import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assert as holds, asyncProperty, constantFrom, property, shuffledSubarray, string } from 'fast-check';
import { AppError } from '../../../shared/errors.ts';
import { readAddress, type Names } from './read-address.ts';

const dns: Names = {
  resolveSrv: async (name) => {
    assert.equal(name, '_mongodb._tcp.set.shop.example');
    return [
      { name: 'db-1.shop.example', port: 27017 },
      { name: 'db-2.shop.example.', port: 27018 },
      { name: 'db.elsewhere.example', port: 27017 },
    ];
  },
  resolveTxt: async () => [['authSource=admin&', 'replicaSet=rs0']],
};

test('MongoDB addresses', async () => {
  assert.deepEqual(
    await readAddress(
      ' mongodb://con%40sole:p%40ss%3A%2Fw@db-1,db-2:27018,[::1]/shop?replicaSet=rs0&tls=true&tlsCAFile=%2Fca.pem&retryWrites=true&w=majority ',
    ),
    {
      mongo: {
        seeds: ['db-1:27017', 'db-2:27018', '[::1]:27017'],
        replicaSet: 'rs0',
        username: 'con@sole',
        authSource: 'shop',
        tls: { caFile: '/ca.pem' },
      },
      password: 'p@ss:/w',
      unused: ['retryWrites', 'w'],
    },
  );
  assert.deepEqual(await readAddress('mongodb://127.0.0.1/shop'), {
    mongo: { seeds: ['127.0.0.1:27017'] },
    password: null,
    unused: ['/…'],
  });
});

test('an SRV name is looked up; hosts of another domain do not count', async () => {
  assert.deepEqual(await readAddress('mongodb+srv://u:p@set.shop.example/?authMechanism=SCRAM-SHA-256', dns), {
    mongo: {
      seeds: ['db-1.shop.example:27017', 'db-2.shop.example:27018'],
      replicaSet: 'rs0',
      username: 'u',
      authSource: 'admin',
      tls: {},
    },
    password: 'p',
    unused: [],
  });
  const silent: Names = { resolveSrv: () => Promise.reject(new Error('ENOTFOUND')), resolveTxt: async () => [] };
  await assert.rejects(readAddress('mongodb+srv://u:p@set.shop.example/', silent), { code: 'unreachable' });
});

test('Redis addresses', async () => {
  assert.deepEqual(await readAddress('redis://:secret@redis-1.example'), {
    redis: { seeds: ['redis-1.example:6379'] },
    password: 'secret',
    unused: [],
  });
  assert.deepEqual(await readAddress('rediss://console:a%40b@[::1]:7000,redis-2:7001/3?protocol=3'), {
    redis: { seeds: ['[::1]:7000', 'redis-2:7001'], username: 'console', database: 3, tls: {} },
    password: 'a@b',
    unused: ['protocol'],
  });
});

test('the options of other Redis clients are used', async () => {
  assert.deepEqual(await readAddress('redis://a?DB=2&username=u&password=p%40&ssl_ca_certs=/ca.pem&addr=b:7000#x'), {
    redis: { seeds: ['a:6379', 'b:7000'], username: 'u', database: 2, tls: { caFile: '/ca.pem' } },
    password: 'p@',
    unused: ['#…'],
  });
  assert.deepEqual((await readAddress('redis://a/1/cache?ssl=false&ssl_ca_certs=/ca.pem')).unused, [
    '/…',
    'ssl_ca_certs',
  ]);
  for (const unclear of ['/2?db=3', '/cache', '?db=-1', '?ssl=maybe', '?user=u&username=v', ':70000'])
    await assert.rejects(readAddress(`redis://a${unclear}`), { code: 'bad_request' }, unclear);
});

test('whatever asks for TLS gets it, and options that are not used are named', async () => {
  const asking = ['ssl=true', 'SSL=True', 'tls=1', 'tls=yes', 'useSSL=true', 'ssl=false&tls=true', 'tlsCAFile=/ca.pem'];
  const implying = ['ssl_cert_reqs=none', 'tlsInsecure=true', 'verifyPeer=CA', 'scheme=tls'];
  await holds(
    asyncProperty(
      constantFrom('redis://u@h', 'valkey://h/2', 'redis-sentinel://h/shop', 'mongodb://u@h/'),
      constantFrom(...asking, ...implying),
      shuffledSubarray(['timeout', 'w', 'appName', 'protocol']),
      constantFrom('&', ';'),
      async (start, option, others, separator) => {
        const query = [...others.map((name) => `${name}=1`), option].join(separator);
        const { redis, mongo, unused } = await readAddress(`${start}?${query}`);
        assert.notEqual((redis ?? mongo)?.tls, undefined);
        assert.deepEqual(unused.slice(0, others.length), others);
      },
    ),
    { seed: 1, numRuns: 300 },
  );
});

test('whatever is typed, the error never tells the password', async () => {
  for (const address of [
    'mongodb://u:canary@',
    'mongodb://u:canary@ho st/',
    'mongodb://u:can@ary%@h/',
    'redis://u:canary@h:notaport',
    'redis://u:canary%zz@h',
    'redis://u:1/canary@h',
    'redis://u:1?canary@h',
    'redis://u:canary@h?password=other',
    'http://u:canary@h',
  ])
    await assert.rejects(readAddress(address), (error) => {
      assert.ok(error instanceof AppError, address);
      assert.doesNotMatch(JSON.stringify(error), /canary|can@ary/);
      return true;
    });
});

test('nothing but an AppError comes of nonsense', async () => {
  const tries: Promise<unknown>[] = [];
  holds(
    property(string(), (text) => {
      for (const scheme of ['mongodb://', 'redis://'])
        tries.push(readAddress(scheme + text).catch((error: unknown) => assert.ok(error instanceof AppError)));
    }),
  );
  await Promise.all(tries);
});

test('an address of Sentinels, as Lettuce and others write it', async () => {
  const expected = { seeds: ['a:26379', 'b:5000'], sentinel: { master: 'shop' } };
  for (const address of [
    'redis-sentinel://:p%40ss@a,b:5000/0?sentinelMasterId=shop',
    'redis-sentinel://:p%40ss@a,b:5000#shop',
    'redis+sentinel://:p%40ss@a:26379,b:5000/shop/0',
  ])
    assert.deepEqual(await readAddress(address), { redis: expected, password: 'p@ss', unused: [] }, address);
  const secure = await readAddress('rediss-sentinel://a/2?timeout=5s&sentinelMasterId=shop');
  assert.deepEqual(secure.redis?.tls, {});
  assert.deepEqual([secure.redis?.database, secure.unused], [2, ['timeout']]);
  await assert.rejects(readAddress('redis-sentinel://:secret@a:26379'), { code: 'bad_request' });
});
