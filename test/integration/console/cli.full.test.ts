// The command line as scripts use it: what it refuses, what it reads, exit codes and JSON.

import { after, describe, it } from 'node:test';
import assert from 'node:assert/strict';
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { commandLine, environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner } from '../../fixtures/processes/command-runner.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { MAIN } from '../../fixtures/processes/engine-file.ts';

const { folder, marsad, json } = await commandLine();
const keysOf = (value: object): string => Object.keys(value).join(' ');

interface Slots {
  readonly slotsCovered: number;
  readonly weights: { readonly slots: readonly (number | null)[] };
  readonly shards: readonly {
    readonly slots: number;
  }[];
  readonly key: { readonly slot: number; readonly hashTag: string | null; readonly nodeId: string } | null;
}

const BAD = `runbook: own.bad
title: Bad
summary: Has a fault
area: operations
steps:
  - { id: a, title: A, chek: {} }
`;
const PAUSES = `runbook: own.pauses
title: Pauses
summary: Waits twice
area: operations
steps:
  - { id: first, title: First, wait: 1 s }
  - { id: second, title: Second, wait: 1 s }
`;
await mkdir(join(folder, 'config', 'marsad', 'runbooks'), { recursive: true });
await writeFile(join(folder, 'config', 'marsad', 'runbooks', 'own.bad.yaml'), BAD);
await writeFile(join(folder, 'config', 'marsad', 'runbooks', 'own.pauses.yaml'), PAUSES);

describe('invalid input exits with code 2, reports the cause and writes nothing to stdout', () => {
  const CASES: readonly (readonly [string, readonly string[], RegExp])[] = [
    ['an unknown command', ['bogus'], /unknown command/],
    ['an unknown option', ['fleet', '--bogus'], /unknown option/],
    ['an unknown profile', ['fleet', '--profile', 'nope'], /no connection nope[^]*Available: .*shop/],
    ['an unknown runbook', ['plan', 'no.such'], /no runbook no\.such[^]*redis\.failover/],
    ['a runbook file with a fault', ['run', 'own.bad'], /own\.bad has an error[^]*own\.bad\.yaml:6:24: Step a: `chek`/],
    [
      'what is missing, all at once',
      ['run', 'redis.failover', '--profile', 'shop'],
      /replica=… --confirm 'The shop' --reason/,
    ],
    ['data that could be lost, and nobody to ask', ['run', 'redis.delete-keys', 'pattern=a:*'], /Add: --yes/],
    ['a word that is no parameter', ['plan', 'redis.failover', 'replica'], /not a parameter[^]*replica=/],
    ['an unknown parameter', ['plan', 'redis.failover', '__proto__=1'], /no parameter __proto__/],
    ['a parameter given twice', ['plan', 'redis.failover', 'replica=a', 'replica=b'], /given twice/],
    ['a parameter that names nothing', ['plan', 'redis.failover', 'replica=nope'], /nope/],
    ['a password file that is not there', ['fleet', '--password-file', '/nowhere'], /password file cannot be read/],
    ['a port that is none', ['serve', '--port', '99999'], /not a port/],
  ];
  for (const [what, args, says] of CASES) {
    it(what, async () => {
      const { code, stdout, stderr } = await marsad(args);
      assert.equal(code, 2, stderr);
      assert.equal(stdout, '');
      assert.match(stderr, says);
    });
  }

  it('fleet exits with code 2 if there is no lab and no profile', async () => {
    const { code, stderr } = await marsad(['fleet'], {
      env: environmentOf(join(folder, 'empty'), join(folder, 'no-lab')),
    });
    assert.equal(code, 2);
    assert.match(stderr, /No lab is running[^]*marsad lab start/);
  });

  it('a command completes with its usual exit code when its output pipe is closed', async () => {
    const lines = ['--help | true', 'runbooks | true', 'fleet --profile nope | true', 'run own.pauses | head -n 1'].map(
      (line) => `"$0" "$1" ${line.replace('|', '2>&1 |')} >&2; echo \${PIPESTATUS[0]}`,
    );
    const { stdout } = await promisify(execFile)('bash', ['-c', lines.join('\n'), process.execPath, MAIN], {
      env: environmentOf(folder, join(folder, 'lab')),
    });
    assert.equal(stdout, '0\n0\n2\n0\n');
    const [run] = await json<{ runbookId: string; status: string }[]>('runs');
    assert.deepEqual([run?.runbookId, run?.status], ['own.pauses', 'done'], 'its reader left after the first line');
  });
});

it('figures of servers that cannot be read are an error, never an empty answer', async () => {
  const dark = join(folder, 'dark');
  const profile = { id: 'dark', name: 'Dark', environment: 'staging', colour: '#aa3344', stores: [] };
  const profiles = [{ ...profile, redis: { seeds: ['127.0.0.1:1'] } }];
  await mkdir(join(dark, 'config', 'marsad'), { recursive: true });
  await writeFile(join(dark, 'config', 'marsad', 'profiles.json'), JSON.stringify({ version: 1, profiles }));
  const run = commandRunner(environmentOf(dark, join(folder, 'no-lab')), after);
  for (const command of ['lag', 'cache', 'slots']) {
    const { code, stdout, stderr } = await run([command, '--profile', 'dark', '--json']);
    assert.deepEqual([code, stdout], [4, ''], command);
    assert.match(stderr, /refuses connections/, command);
  }
  assert.equal((await run(['fleet', '--profile', 'dark'])).code, 8);
  const all = await run(['fleet', '--all', '--json']);
  const [row] = (JSON.parse(all.stdout) as { connections: Record<string, unknown>[] }).connections;
  assert.deepEqual([all.code, row?.['id'], row?.['health'], row?.['lagMs']], [8, 'dark', 'critical', null]);
  await writeFile(join(dark, 'config', 'marsad', 'settings.json'), JSON.stringify({ language: 'ar' }));
  for (const command of ['lag', 'slots'])
    assert.match((await run([command, '--profile', 'dark'])).stderr, /يرفض الاتصال[^]*هل الخادم يعمل/, command);
});

it('Redis has its rates while MongoDB cannot be read', async () => {
  const home = join(folder, 'half');
  const [{ host, port }] = (await json('fleet')).redis.nodes;
  const run = commandRunner(environmentOf(home, join(folder, 'no-lab')), after);
  const servers = { redis: { seeds: [`${host}:${port}`] }, mongo: { seeds: ['127.0.0.1:1'] } };
  const profiles = [{ id: 'half', name: 'Half', environment: 'staging', colour: '#aa3344', stores: [], ...servers }];
  await mkdir(join(home, 'config', 'marsad'), { recursive: true });
  await writeFile(join(home, 'config', 'marsad', 'profiles.json'), JSON.stringify({ version: 1, profiles }));
  const { code, stdout, stderr } = await run(['fleet', '--json']);
  assert.equal(code, 8, stderr);
  assert.match(stdout, /"opsPerSecond": ?\d/);
});

describe('reading', () => {
  it('fleet', async () => {
    type Fleet = {
      redis: { nodes: object[] };
      mongo: { members: object[] } | null;
      problems: object[];
      trouble: object;
    };
    // A command looks but once; on a busy machine a set may answer later than that.
    const fleet = await waitFor(async () => {
      const told = await json<Fleet>('fleet');
      return told.mongo !== null && { ...told, mongo: told.mongo };
    });
    assert.equal(
      keysOf(fleet),
      'profile atMs tookMs unreadEvents problems unlisted trouble redis mongo backups openRuns runningNow',
    );
    assert.equal(fleet.redis.nodes.length, 6);
    assert.equal(fleet.mongo.members.length, 3);
    assert.deepEqual(fleet.trouble, { redis: null, mongo: null, backup: null });
  });

  it('fleet --watch writes a line for each reading, and ends with its reader', async () => {
    const line = '"$0" "$1" fleet --watch --json | head -n 2; exit ${PIPESTATUS[0]}';
    const { stdout } = await promisify(execFile)('bash', ['-c', line, process.execPath, MAIN], {
      env: environmentOf(folder, join(folder, 'lab')),
    });
    const [first, second] = stdout
      .trim()
      .split('\n')
      .map((each) => (JSON.parse(each) as { atMs: number }).atMs);
    assert.ok(second! > first!, stdout);
  });

  it('slots, and the slot of a key with a hash tag', async () => {
    const slots = await json<Slots>('slots', '--key', 'cart:{42}:items', '--by', 'memory');
    assert.equal(keysOf(slots), 'slotsCovered slotsAssigned state currentEpoch shards moving weights key');
    assert.equal(slots.slotsCovered, 16_384);
    assert.equal(
      slots.shards.reduce((sum, shard) => sum + shard.slots, 0),
      16_384,
    );
    assert.equal(slots.weights.slots.length, 16_384);
    assert.equal(slots.key?.hashTag, '42');
    assert.equal(slots.key?.slot, 8000); // CLUSTER KEYSLOT of "42"
  });

  it('lag: a figure for every replica, or the reason', async () => {
    type Figure = { lagMs: number | null; noFigure: string | null };
    const lag = await waitFor(async () => {
      const told = await json<{ redis: Figure[]; mongo: (Figure & { state: string })[] }>('lag');
      return told.mongo.length > 0 && told;
    });
    assert.equal(lag.redis.length, 3);
    for (const row of [...lag.redis, ...lag.mongo]) assert.notEqual(row.lagMs === null, row.noFigure === null);
    assert.equal(lag.mongo.find(({ state }) => state === 'PRIMARY')?.noFigure, 'primary');
  });

  it('cache', async () => {
    const cache = await json<{ cluster: { keys: number; usedMemoryBytes: number }; nodes: { keys: number }[] }>(
      'cache',
    );
    assert.equal(
      cache.cluster.keys,
      cache.nodes.reduce((sum, { keys }) => sum + keys, 0),
    );
    assert.ok(cache.cluster.usedMemoryBytes > 1_000_000);
  });

  it('backups', async () => {
    const backups = await json<{ stores: { id: string }[]; sets: object[] }>('backups');
    assert.deepEqual(
      backups.stores.map(({ id }) => id),
      ['lab'],
    );
  });

  it('runbooks', async () => {
    const runbooks = await json<{ id: string; usage: string; title: string }[]>('runbooks');
    assert.ok(runbooks.some(({ id }) => id === 'redis.failover'));
    for (const { title } of runbooks) assert.notEqual(title, 'title');
  });

  it('about: which console this is, and the lab that runs', async () => {
    const about = await json<{ running: { lab: string | null } }>('about');
    assert.equal(keysOf(about), 'version commit licence folders secrets running');
    assert.equal(about.running.lab, join(folder, 'lab'));
  });

  it('the reporting commands print plain text without escape codes', async () => {
    const commands = [
      ...['fleet', 'slots', 'lag', 'cache', 'keys', 'slowlog', 'clients', 'commands', 'settings', 'cache-advice'],
      ...[
        'queries',
        'operations',
        'pools',
        'pool-settings',
        'indexes',
        'elections',
        'reads',
        'collections',
        'users',
        'exposed',
      ],
      ...['fields almashooq.orders', 'documents almashooq.orders --limit 1', 'backups', 'runbooks', 'about'],
    ];
    for (const command of commands) {
      const { code, stdout, stderr } = await marsad(command.split(' '));
      assert.equal(code, 0, `${command}: ${stderr}`);
      assert.ok(!stdout.includes('\u001B') && !stdout.includes('\\u00'), command);
      assert.ok(stdout.length > 20, command);
    }
  });

  it('a missing collection is an error, not an empty result', async () => {
    for (const command of ['fields shop.nope', 'documents shop.nope', 'documents orders']) {
      const { code, stderr } = await marsad(command.split(' '));
      assert.equal(code, 2, command);
      assert.match(stderr, /There is no collection/);
    }
  });
});

describe('lab', () => {
  it('status names the servers that run', async () => {
    const status = await json<{ running: boolean; servers: { pid: number }[] }>('lab', 'status');
    assert.equal(status.running, true);
    assert.equal(status.servers.length, 9);
  });

  it('load is switched on and off', async () => {
    assert.equal((await json<{ load: string }>('lab', 'load', 'on')).load, 'on');
    assert.equal((await json<{ load: string }>('lab', 'load', 'off')).load, 'off');
  });

  it('servers with a login and TLS beside the rest, whose passwords nobody has to type', async () => {
    const status = await json<{ hasSecure: boolean }>('lab', 'start', '--login');
    assert.equal(status.hasSecure, true);
    // A command looks but once; on a busy machine a server may answer later than that.
    const users = await waitFor(() =>
      json<{ rows: { name: string; isOwn: boolean }[] }>('users', '--profile', 'lab-secure'),
    );
    assert.deepEqual(
      users.rows.map(({ name, isOwn }) => [name, isOwn]),
      [['lab_admin', true]],
    );
    await waitFor(async () => {
      const fleet = await json<{ redis: { nodes: object[] } | null }>('fleet', '--profile', 'lab-secure');
      return fleet.redis?.nodes.length === 1;
    });
  });
});

describe('commands that run until interrupted', () => {
  it('logs --follow exits when its output pipe or terminal is closed', async () => {
    const env = environmentOf(folder, join(folder, 'lab'));
    const follow = async (leave: (child: ChildProcess) => void): Promise<void> => {
      const args = [MAIN, 'logs', '--follow', '--all'];
      const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
      const ended = once(child, 'exit');
      await once(child.stdout, 'data');
      leave(child);
      assert.deepEqual(await ended, [0, null]);
    };
    await Promise.all([follow((child) => child.stdout!.destroy()), follow((child) => child.kill('SIGHUP'))]);
  });

  it('logs --file - reports standard input as it arrives', async () => {
    const args = [MAIN, 'logs', '--file', '-'];
    const child = spawn(process.execPath, args, { env: environmentOf(folder, folder), stdio: 'pipe' });
    const ended = once(child, 'exit');
    child.stdin.write('12:M 20 Dec 2026 03:12:01.500 # Cluster state changed: fail\n');
    assert.match(String(await once(child.stdout, 'data')), /stdin .*Cluster state changed: fail/);
    child.stdin.end('12:M 20 Dec 2026 03:12:04.500 # Cluster state changed: ok');
    assert.match(String(await once(child.stdout, 'data')), /changed: ok · 3(\.0)? s/);
    assert.deepEqual(await ended, [0, null]);
  });

  it('serve prints a sign-in URL, and shuts down cleanly on Ctrl-C', async () => {
    let asked = false;
    const result = await marsad(['serve'], {
      onStderr(text, kill) {
        if (asked || !text.includes('Ctrl-C stops')) return;
        asked = true;
        kill('SIGINT');
      },
    });
    assert.equal(result.code, 0, result.stderr);
    assert.match(result.stdout, /^Open http:\/\/marsad-[0-9a-f]{16}\.localhost:\d+\/enter\?token=[\w-]{43}\n$/);
  });
});
