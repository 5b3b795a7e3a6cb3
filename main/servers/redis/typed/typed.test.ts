import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatRedisReply, redactRedisReply } from './reply-text.ts';
import { isHarmlessRead } from './harmless-reads.ts';
import { carriesSecret, parseRedisCommandLine, parseTypedRedisCommand } from './typed-command.ts';

const words = (line: string): string[] => parseRedisCommandLine(line).map((word) => word.toString('latin1' as never));

test('a line is split as redis-cli does it', () => {
  assert.deepEqual(words('  SET  greeting "good \\"morning\\""  '), ['SET', 'greeting', 'good "morning"']);
  assert.deepEqual(words(`SET a 'it\\'s \\n'`), ['SET', 'a', `it's \\n`]);
  assert.deepEqual(parseRedisCommandLine('GET "\\x00\\xff\\n"')[1], Buffer.from([0, 255, 10]));
  assert.deepEqual(parseRedisCommandLine('GET ""')[1], Buffer.alloc(0));
  for (const wrong of ['GET "a', 'GET "a"b', "GET 'a", '', '   '])
    assert.throws(() => parseRedisCommandLine(wrong), { code: 'bad_request' }, wrong);
});

test('a line for a shell, or of several commands, is refused', () => {
  for (const line of [
    'redis-cli -a sesame -n 3 DEL a',
    'valkey-cli FLUSHDB',
    'docker exec -it redis redis-cli FLUSHDB',
    'ssh cache-1 "redis-cli -n 3 FLUSHDB"',
    'watch -n 1 /usr/bin/redis-cli INFO',
    'REDISCLI_AUTH=sesame ./client GET a',
    '127.0.0.1:6379[3]> DEL a',
    '5 INCR a',
    'DEL a\nGET b',
    'DEL a && echo b',
    'SMEMBERS a | wc -l',
  ])
    assert.throws(() => parseTypedRedisCommand(line), { id: 'redis.line-ambiguous' }, line);
  for (const line of [
    'SET tool redis-cli',
    'SET a "b\nc | d"',
    "RPUSH a '|' b",
    'XREADGROUP GROUP g c STREAMS s >',
    'GET a\n',
  ])
    assert.deepEqual(parseTypedRedisCommand(line), parseRedisCommandLine(line));
});

test('a read that can block the server or disturb a client is not harmless', () => {
  const isHarmless = (line: string): boolean => isHarmlessRead(parseRedisCommandLine(line));
  const harmful = [
    ...['EVAL_RO "while true do end" 0', 'FCALL_RO f 0', 'LCS a b', 'LOLWUT 1000 200 200', 'TOUCH a', 'MEMORY PURGE'],
    ...['SRANDMEMBER a -9999999999', 'HRANDFIELD a -9999999999', 'SCAN 0 MATCH a* COUNT 1000000000', 'ACL LOG RESET'],
    ...['FT.CURSOR DEL i 1', 'FT.ALIASDEL a', 'FT.DICTDEL d w', 'FT.CONFIG SET TIMEOUT 1', 'AUTH a b', 'HELLO 3'],
  ];
  const harmless = [
    ...[
      'hgetall a',
      'SCAN 0 MATCH count COUNT 1000',
      'SRANDMEMBER a -5',
      'MEMORY USAGE a',
      'object freq a',
      'SELECT 1',
    ],
    ...['ACL LOG 5', 'CLUSTER NODES', 'CONFIG GET *', 'FT.SEARCH i *', 'JSON.GET a', 'ZREVRANGEBYSCORE a 1 0', 'HELLO'],
  ];
  assert.deepEqual([harmful.filter(isHarmless), harmless.filter((line) => !isHarmless(line))], [[], []]);
});

test('a command with a password is told from one without', () => {
  const carries = (line: string): boolean => carriesSecret(parseRedisCommandLine(line));
  const secret = [
    ...['AUTH a', 'HELLO 2 AUTH a b', 'ACL SETUSER a >b', 'CONFIG SET port 1 requirepass a', 'ACL DRYRUN a AUTH b'],
    ...['SENTINEL SET m auth-pass a', 'SENTINEL CONFIG SET sentinel-pass a', 'FT.CONFIG SET OSS_GLOBAL_PASSWORD a'],
    ...['MODULE LOADEX m.so CONFIG m.token a', 'CONFIG SET m.secret a', 'MIGRATE h 1 k 0 1 AUTH2 a b'],
  ];
  const plain = ['SET password a', 'CONFIG SET masterauth ""', 'CONFIG GET requirepass', 'SENTINEL SET m quorum 2'];
  assert.deepEqual([secret.filter((line) => !carries(line)), plain.filter(carries)], [[], []]);
});

test('an answer is written as redis-cli writes it, and cannot act on a terminal', () => {
  const reply = [Buffer.from('a'), 1, null, [], [Buffer.from('say "x"'), Buffer.from('\x1b[31m')]];
  assert.equal(
    formatRedisReply(reply).text,
    ['1) "a"', '2) (integer) 1', '3) (nil)', '4) (empty)', '5) 1) "say \\"x\\""', '   2) "\\x1b[31m"'].join('\n'),
  );
  assert.equal(formatRedisReply(Buffer.from('# Server\r\nredis_version:7\r\n')).text, '# Server\nredis_version:7');
  assert.equal(formatRedisReply(Buffer.from('سلام')).text, 'سلام');
  assert.deepEqual(formatRedisReply(Buffer.alloc(200_000, 'x')).isCut, true);
});

test('passwords and their hashes are left out of replies, but not whether there are any', () => {
  const shown = (command: string, ...reply: string[]) =>
    String(
      redactRedisReply(
        parseRedisCommandLine(command),
        reply.map((word) => Buffer.from(word)),
      ),
    );
  for (const name of ['requirepass', 'masterauth', 'primaryauth', 'tls-key-file-pass', 'tls-client-key-file-pass'])
    assert.equal(shown('config get *', 'port', '7000', name, 'sesame'), `port,7000,${name},(redacted)`);
  assert.equal(
    shown('CONFIG GET *', 'requirepass', '', 'tls-auth-clients', 'yes'),
    'requirepass,,tls-auth-clients,yes',
  );
  assert.equal(shown('MGET requirepass b', 'requirepass', 'b'), 'requirepass,b');

  const hash = '2d9c75273d72b32df726fb545c8a4edc719f0a95a6fd993950b10c474ad9c927';
  assert.equal(shown('ACL LIST', `user a on #${hash} ~* +@all`), 'user a on #(redacted) ~* +@all');
  const user = [Buffer.from('passwords'), [Buffer.from(hash)]];
  assert.equal(String(redactRedisReply(['acl', 'getuser', 'a'], user)), 'passwords,(redacted)');
});
