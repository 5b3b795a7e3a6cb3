import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assert as holds, asyncProperty, constantFrom, property, shuffledSubarray, string } from 'fast-check';
import { splitAddresses } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { DnsResolver } from './mongo-url.ts';
import { parseConnectionString } from './read-address.ts';

const dns: DnsResolver = {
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
    await parseConnectionString(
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
  assert.deepEqual(await parseConnectionString('mongodb://db-1/?retryWrites=false'), {
    mongo: { seeds: ['db-1:27017'], retryWrites: false },
    password: null,
    unused: [],
  });
  assert.deepEqual(await parseConnectionString('mongodb://127.0.0.1/shop'), {
    mongo: { seeds: ['127.0.0.1:27017'] },
    password: null,
    unused: ['/…'],
  });
});

test('an SRV name is looked up; hosts of another domain do not count', async () => {
  assert.deepEqual(
    await parseConnectionString('mongodb+srv://u:p@set.shop.example/?authMechanism=SCRAM-SHA-256', dns),
    {
      mongo: {
        seeds: ['db-1.shop.example:27017', 'db-2.shop.example:27018'],
        replicaSet: 'rs0',
        username: 'u',
        authSource: 'admin',
        tls: {},
      },
      password: 'p',
      unused: [],
    },
  );
  const silent: DnsResolver = { resolveSrv: () => Promise.reject(new Error('ENOTFOUND')), resolveTxt: async () => [] };
  await assert.rejects(parseConnectionString('mongodb+srv://u:p@set.shop.example/', silent), { code: 'unreachable' });
});

test('Redis addresses', async () => {
  assert.deepEqual(await parseConnectionString('redis://:secret@redis-1.example'), {
    redis: { seeds: ['redis-1.example:6379'] },
    password: 'secret',
    unused: [],
  });
  assert.deepEqual(await parseConnectionString('rediss://console:a%40b@[::1]:7000,redis-2:7001/3?protocol=3'), {
    redis: { seeds: ['[::1]:7000', 'redis-2:7001'], username: 'console', database: 3, tls: {} },
    password: 'a@b',
    unused: ['protocol'],
  });
});

test('the options of other Redis clients are used', async () => {
  assert.deepEqual(
    await parseConnectionString('redis://a?DB=2&username=u&password=p%40&ssl_ca_certs=/ca.pem&addr=b:7000#x'),
    {
      redis: { seeds: ['a:6379', 'b:7000'], username: 'u', database: 2, tls: { caFile: '/ca.pem' } },
      password: 'p@',
      unused: ['#…'],
    },
  );
  assert.deepEqual((await parseConnectionString('redis://a/1/cache?ssl=false&ssl_ca_certs=/ca.pem')).unused, [
    '/…',
    'ssl_ca_certs',
  ]);
  for (const unclear of ['/2?db=3', '/cache', '?db=-1', '?ssl=maybe', '?user=u&username=v', ':70000'])
    await assert.rejects(parseConnectionString(`redis://a${unclear}`), { code: 'bad_request' }, unclear);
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
        const { redis, mongo, unused } = await parseConnectionString(`${start}?${query}`);
        assert.notEqual((redis ?? mongo)?.tls, undefined);
        assert.deepEqual(unused.slice(0, others.length), others);
      },
    ),
    { seed: 1, numRuns: 300 },
  );
});

/** MongoDB's URI options, then those of ioredis, redis-py, Lettuce, go-redis and StackExchange.Redis. */
const OPTIONS = {
  'mongodb://u@h/?': {
    used: 'authSource=a replicaSet=rs0 tls=true ssl=true tlsCAFile=/a tlsCertificateKeyFile=/a',
    refused: `authMechanism=PLAIN authMechanism=GSSAPI authMechanism=MONGODB-CR authMechanism=MONGODB-OIDC
      authMechanismProperties=a:b authSource=$external gssapiServiceName=a loadBalanced=true proxyHost=a proxyPort=1 proxyUsername=a
      proxyPassword=canary tlsCertificateKeyFilePassword=canary`,
    named: `appName compressors connectTimeoutMS directConnection heartbeatFrequencyMS journal localThresholdMS maxConnecting maxIdleTimeMS
      maxPoolSize maxStalenessSeconds minPoolSize readConcernLevel readPreference readPreferenceTags retryReads retryWrites
      serverMonitoringMode serverSelectionTimeoutMS serverSelectionTryOnce socketCheckIntervalMS socketTimeoutMS srvMaxHosts timeoutMS
      tlsAllowInvalidCertificates tlsAllowInvalidHostnames tlsDisableCertificateRevocationCheck tlsDisableOCSPEndpointCheck tlsInsecure
      tlsCRLFile uuidRepresentation w waitQueueTimeoutMS wTimeoutMS zlibCompressionLevel`,
  },
  'redis://h?': {
    used: `db=2 database=2 defaultDatabase=2 port=7000 addr=b user=u username=u password=p ssl=true tls=true ssl_ca_certs=/a ssl_certfile=/a
      ssl_keyfile=/a sslHost=a master_name=m serviceName=m sentinelMasterId=m`,
    refused:
      'keyPrefix=a: prefix=a sentinels=a natMap=a proxy=twemproxy tunnel=http:a startTls=true ssl_password=canary credential_provider=a',
    named: `family connectTimeout connectionName enableOfflineQueue lazyConnect maxRetriesPerRequest socket_timeout health_check_interval
      decode_responses client_name protocol ssl_cert_reqs ssl_check_hostname timeout clientName libraryName verifyPeer dial_timeout pool_size
      read_only route_randomly skip_verify abortConnect allowAdmin channelPrefix syncTimeout sslProtocols tiebreaker name`,
  },
};

test('every option of the usual clients changes the connection, is refused by name, or is named as unused', async () => {
  for (const [start, { used, refused, named }] of Object.entries(OPTIONS)) {
    const plain = await parseConnectionString(start);
    for (const option of used.split(/\s+/)) {
      const read = await parseConnectionString(start + option);
      assert.deepEqual(read.unused, [], option);
      assert.notDeepEqual(read, plain, option);
    }
    for (const option of refused.split(/\s+/))
      await assert.rejects(parseConnectionString(start + option), (error: AppError) => {
        assert.deepEqual(error.text?.values, { option: option.split('=')[0] });
        return !JSON.stringify(error).includes('canary');
      });
    for (const name of named.split(/\s+/))
      assert.deepEqual((await parseConnectionString(`${start}${name}=1`)).unused, [name]);
  }
});

test('every other form says the same as its URL', async () => {
  const forms: Readonly<Record<string, readonly string[]>> = {
    'rediss://u:p%20%24w@h:6380/2': [
      '\u200FREDISS://u:p%20%24w@h:٦٣٨٠/٢\u200E',
      'export REDIS_URL="rediss://u:p%20%24w@h:6380/2"',
      'spring.data.redis.url=rediss://u:p%20%24w@h:6380/2',
      'REDIS_URL: "rediss://u:p%20%24w@h:6380/2";',
      "redis-cli –h h −p 6380 –user u -a 'p $w' –n 2 —tls",
      'h:6380,password=p $w,ssl=True,user=u,defaultDatabase=2',
      'h, ssl=true, User=u, Password=p $w, defaultDatabase=2,',
      'u:p%20%24w@h:6380/2?ssl=true',
      "$ redis-cli -h h -p 6380 \\\n  --user u -a 'p $w' -n 2 --tls",
      'REDISCLI_AUTH="p \\$w" /usr/bin/valkey-cli --tls -u redis://h:6380/2 --user u',
    ],
    'redis://:secret@127.0.0.1': [
      'redis-cli -a secret',
      'redis-cli -u redis://secret@127.0.0.1',
      'tcp://127.0.0.1?password=secret',
    ],
    'redis://:<password>@h': ['redis-cli -h h --askpass', 'redis-cli -a $SECRET -h h', 'h,password=…'],
    'redis://a:7000,b:7000': ['redis://a:7000, redis://b:7000', 'redis://a,b?port=7000'],
    'rediss://:k%3D@a.redis.cache.windows.net:6380': ['a.redis.cache.windows.net:6380,password=k='],
    'unix:///run/my%20redis.sock?db=2': [
      'redis-socket:///run/my%20redis.sock?database=2',
      'redis+socket:///run/my redis.sock?virtual_host=2',
      'unix:/run/my redis.sock?db=2',
      'redis-cli -s /run/my\\ redis.sock -n 2',
      '!/run/my redis.sock,defaultDatabase=2',
    ],
    'redis-sentinel://:p@a,b/shop?sentinelPassword=s': [
      'a,b,serviceName=shop,password=p,sentinelPassword=s',
      'redis://:s@a:26379?master_name=shop&addr=b:26379&password=p',
      'sentinel://:p@a;sentinel://:p@b?service_name=shop&sentinelPassword=s',
    ],
    'mongodb://u:p@a:27018,b:27018/shop?replicaSet=rs0&tlsCAFile=C:%5Cca.pem': [
      'MONGODB://u:p@a:27018,b:27018/shop?REPLICASET=rs0&tlscafile=C:%5Cca.pem',
      'mongosh shop --host rs0/a,b --port 27018 -u u -p p --tls --tlsCAFile C:\\ca.pem',
      'mongosh "mongodb://a:27018,b:27018/?replicaSet=rs0" --username=u --password=p --authenticationDatabase shop --tlsCAFile "C:\\ca.pem"',
      'mongodump --uri mongodb://u:p@a:27018,b:27018/shop?replicaSet=rs0 --sslCAFile C:\\ca.pem',
    ],
    'mongodb://u@h/shop': ['mongodb://u:<db_password>@h/shop', 'mongosh h/shop -u u -p', 'u@h:27017/shop'],
    'mongodb://%2Ftmp%2Fmongodb-27017.sock': ['/tmp/mongodb-27017.sock', 'mongosh --host /tmp/mongodb-27017.sock'],
  };
  for (const [url, others] of Object.entries(forms))
    for (const other of others)
      assert.deepEqual(await parseConnectionString(other), await parseConnectionString(url), other);
  assert.deepEqual((await parseConnectionString('unix:///run/r.sock')).redis, { seeds: ['/run/r.sock'] });
  assert.deepEqual((await parseConnectionString('redis-cli -c -h h --raw GET canary')).unused, ['-c', '--raw', '…']);
  const atlas = await parseConnectionString(
    'mongosh "mongodb+srv://set.shop.example/" --apiVersion 1 --username u',
    dns,
  );
  assert.deepEqual([atlas.mongo?.username, atlas.unused], ['u', ['--apiVersion']]);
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
    'h:6380,password=a,canary,ssl=True',
    "redis-cli -a 'canary",
    'redis-cli -u redis://:canary@h/1 -n 2',
    'redis-cli --cluster info h:7000 -a canary',
    'redis://:canary@a,redis://:other@b',
    'redis-sentinel://:canary@a,:other@b#shop',
    'mongosh mongodb://u:canary@a --host b',
  ])
    await assert.rejects(parseConnectionString(address), (error) => {
      assert.ok(error instanceof AppError, address);
      assert.doesNotMatch(JSON.stringify(error), /canary|can@ary/);
      return true;
    });
});

test('a login without a colon that looks like a password is not stored as the user name', async () => {
  assert.equal((await parseConnectionString('redis://hunter@h')).hasBareLogin, true);
  await assert.rejects(
    parseConnectionString('redis://p%40ss%2Fw%2Brd%3D@h'),
    ({ text }) => text.key === 'fleet.address-login',
  );
  assert.equal((await parseConnectionString('redis://p%2Fw:@h')).redis?.username, 'p/w');
});

test('nothing but an AppError comes of nonsense', async () => {
  const tries: Promise<unknown>[] = [];
  holds(
    property(string(), (text) => {
      for (const scheme of ['mongodb://', 'redis://', 'unix:///', 'h,a=', 'redis-cli ', 'mongosh '])
        tries.push(
          parseConnectionString(scheme + text).catch((error: unknown) => assert.ok(error instanceof AppError)),
        );
    }),
  );
  await Promise.all(tries);
});

test('an address names a database only if it has a number, which may be 0', async () => {
  const addresses = ['redis://a', 'redis://a/', 'redis://a/0', 'redis://a?db=0', 'redis-sentinel://a#shop'];
  const databases = await Promise.all(
    addresses.map(async (each) => (await parseConnectionString(each)).redis?.database),
  );
  assert.deepEqual(databases, [undefined, undefined, 0, 0, undefined]);
});

test('an address of Sentinels, as Lettuce and others write it', async () => {
  const expected = { seeds: ['a:26379', 'b:5000'], sentinel: { master: 'shop' }, database: 0 };
  for (const address of [
    'redis-sentinel://:p%40ss@a,b:5000/0?sentinelMasterId=shop',
    'redis-sentinel://:p%40ss@a,b:5000/0#shop',
    'redis+sentinel://:p%40ss@a:26379,b:5000/shop/0',
  ])
    assert.deepEqual(await parseConnectionString(address), { redis: expected, password: 'p@ss', unused: [] }, address);
  const secure = await parseConnectionString('rediss-sentinel://a/2?timeout=5s&sentinelMasterId=shop');
  assert.deepEqual(secure.redis?.tls, {});
  assert.deepEqual([secure.redis?.database, secure.unused], [2, ['timeout']]);
  await assert.rejects(parseConnectionString('redis-sentinel://:secret@a:26379'), { code: 'bad_request' });
});

test('a second address on the line is never read as a part of the first', async () => {
  const [mongo, redis] = ['mongodb://a:1/?replicaSet=rs0', 'redis://:pw@b:2'];
  for (const addresses of [
    [mongo, redis],
    [redis, mongo],
    [mongo, mongo],
    [mongo, 'b:2'],
    [mongo, 'redis-cli -u redis://b:2'],
    ['a:1', redis],
  ]) {
    assert.deepEqual(splitAddresses(addresses.join('  ')), addresses);
    await assert.rejects(parseConnectionString(addresses.join(' '), dns), { id: 'fleet.several-addresses' });
  }
  for (const one of [
    'redis://a:1 redis://b:2',
    'a:1 b:2',
    'mongodb://a:1,b:2/',
    'mongosh mongodb://a:1',
    'redis://:p w:1@a:1',
  ])
    assert.deepEqual(splitAddresses(one), [one]);
});
