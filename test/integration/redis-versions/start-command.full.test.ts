// An option of the start command overrides the configuration file. What a run says about a restart must be what the restart then does.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisNodeHandle } from '../../../main/lab/servers/redis-node.ts';
import type { RestartTarget } from '../../../shared/model/profile.ts';
import { startBench } from '../../fixtures/bench/start-bench.ts';
import { PROJECT, serviceOf, standInsFor } from '../../fixtures/processes/service-managers.ts';
import { testServers, type TestNodeOptions } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const { lifetime } = servers;
const RAISE = { setting: 'maxmemory', value: '64mb' };
const addressOf = ({ port }: RedisNodeHandle): string => `127.0.0.1:${port}`;

/** Returns the status of the run, and the keys of all that it and its plan say about the start command. */
async function run(nodes: readonly RedisNodeHandle[], id: string, parameters, restarts?: RestartTarget[]) {
  const dataFolder = await servers.newFolder('data');
  const bench = await startBench({ redisSeeds: nodes.map(addressOf), dataFolder, lifetime, profile: { restarts } });
  const { run: summary, plan, steps } = await bench.run(id, parameters);
  const texts = [...plan.warnings, ...Object.values(steps).map(({ reading }) => reading)];
  return [summary.status, ...texts.flatMap((text) => (text?.key.startsWith('start.') ? text.key : []))];
}

async function send(node: RedisNodeHandle, ...command: [string, ...string[]]): Promise<string> {
  const client = node.connect();
  return String(await client.call(...command).finally(() => client.disconnect()));
}

async function afterRestart(node: RedisNodeHandle, ...command: [string, ...string[]]): Promise<string> {
  await node.kill();
  await node.restart();
  return send(node, ...command);
}
const keepsRaise = async (node: RedisNodeHandle) =>
  (await afterRestart(node, 'CONFIG', 'GET', 'maxmemory')) === `maxmemory,${64 * 2 ** 20}`;

// The lab keeps the command line of its servers, which Redis erases by default.
const USUAL = { settings: { 'set-proc-title': 'yes' } };
const BY_OPTION = { ...USUAL, args: ['--maxmemory', '12mb'] };
const BY_FILE = { settings: { ...USUAL.settings, maxmemory: '12mb' } };
const CASES: readonly (readonly [string, TestNodeOptions, string[], boolean])[] = [
  ['an option', BY_OPTION, ['incomplete', 'start.command'], false],
  ['an option on Valkey', { ...BY_OPTION, version: 'valkey-9.1' }, ['incomplete', 'start.command'], false],
  ['an option on Redis 8.8', { ...BY_OPTION, version: 'redis-8.8' }, ['incomplete', 'start.command'], false],
  ['an option on Redis 6.2', { ...BY_OPTION, version: 'redis-6.2' }, ['done', 'start.either', 'start.unknown'], false],
  ['the file', BY_FILE, ['done', 'start.unknown'], true],
  ['the file and an option', { ...BY_OPTION, ...BY_FILE }, ['done', 'start.unknown'], false],
  ['the file, with a visible command line', { settings: { maxmemory: '12mb' } }, ['done', 'start.file'], true],
];
for (const [name, options, says, lasts] of CASES)
  test(`a limit that is set by ${name}`, async () => {
    const node = await servers.redisNode(options);
    assert.deepEqual(await run([node], 'redis.configure', RAISE), says);
    assert.equal(await keepsRaise(node), lasts);
  });

test('a value from CONFIG SET is not blamed on the start command', async () => {
  const node = await servers.redisNode(BY_FILE);
  await send(node, 'CONFIG', 'SET', 'maxmemory', '20mb');
  assert.deepEqual(await run([node], 'redis.configure', RAISE), ['done', 'start.either', 'start.unknown']);
  assert.ok(await keepsRaise(node));
});

test('the service manager settles it', async () => {
  const [plain, overridden] = [await servers.redisNode(BY_FILE), await servers.redisNode({ ...BY_OPTION, ...BY_FILE })];
  const { odd } = await standInsFor([plain, overridden], lifetime);
  const execStart = (words: string) => ({
    ExecStart: `{ path=/usr/bin/redis-server ; argv[]=/usr/bin/redis-server /etc/redis.conf ${words} ; ignore_errors=no ; pid=1 }`,
  });
  const raise = (node: RedisNodeHandle, fields: object, target: RestartTarget) => {
    odd.fields[serviceOf(node)] = fields;
    return run([node], 'redis.configure', RAISE, [target]);
  };
  const systemd: RestartTarget = { manager: 'systemd', units: [plain, overridden].map(serviceOf) };
  const container = { Path: 'docker-entrypoint.sh', Args: ['--port', String(overridden.port), ...BY_OPTION.args] };
  const undone = ['incomplete', 'start.command'];
  assert.deepEqual(await raise(plain, execStart('--supervised systemd'), systemd), ['done', 'start.file']);
  assert.deepEqual(await raise(plain, execStart('$OPTIONS'), systemd), ['done', 'start.either', 'start.unknown']);
  assert.deepEqual(await raise(overridden, execStart('--maxmemory 12mb'), systemd), undone);
  assert.deepEqual(await raise(overridden, container, { manager: 'compose', project: PROJECT }), undone);
  assert.deepEqual([await keepsRaise(plain), await keepsRaise(overridden)], [true, false]);
});

test('a promotion that --replicaof undoes is incomplete', async () => {
  const old = await servers.redisNode(USUAL);
  const next = await servers.redisNode({ ...USUAL, args: ['--replicaof', '127.0.0.1', String(old.port)] });
  await waitFor(async () => /link_status:up/.test(await send(next, 'INFO')));
  const roles = { primary: addressOf(next), replicas: addressOf(old) };
  assert.deepEqual(await run([old, next], 'redis.set-primary', roles), [
    'incomplete',
    'start.command',
    'start.unknown',
  ]);
  assert.match(await afterRestart(next, 'ROLE'), /^slave/);
});
