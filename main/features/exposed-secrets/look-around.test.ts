import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findSecretsInText } from './look-around.ts';

test('addresses, settings and variables are named without their password', () => {
  assert.deepEqual(findSecretsInText('node app.js mongodb://shop:hunter2@db-1:27017/shop?x=1'), [
    'mongodb://shop@db-1:27017',
  ]);
  assert.deepEqual(findSecretsInText('redis-cli -h x -a hunter2 ping', 'redis-cli'), ['-a']);
  assert.deepEqual(findSecretsInText('mongosh -u root -p hunter2', 'mongosh'), ['-p']);
  assert.deepEqual(findSecretsInText('redis://:p@ss@cache:6379'), ['redis://@cache:6379']);
  assert.deepEqual(findSecretsInText('requirepass hunter2\nport 6379', 'redis.conf'), ['requirepass']);
  assert.deepEqual(findSecretsInText('REDIS_PASSWORD=hunter2\nMONGO_ROOT_PASSWORD: "x1"'), [
    'REDIS_PASSWORD',
    'MONGO_ROOT_PASSWORD',
  ]);
});

test('what holds no password is no find', () => {
  for (const text of [
    'mongodb://db-1:27017/shop',
    'MONGO_PASSWORD=${MONGO_PASSWORD}',
    'REDIS_PASSWORD=<password>',
    'ls -a /tmp',
    '# requirepass foobared',
    'redis://:$REDIS_PASSWORD@cache:6379',
  ])
    assert.deepEqual(findSecretsInText(text), [], text);
});
