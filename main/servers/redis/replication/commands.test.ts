import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RECORDED_SERVERS, readRecordedStream } from '../../../../test/fixtures/redis-streams/recorded-streams.ts';
import { encodeRespCommands } from '../wire/resp.ts';
import { RedisWriteActivityRecorder } from '../../../backup/activity/redis-activity.ts';
import {
  mergeByTime,
  ReplicatedCommandReader,
  type ReplicatedCommand,
} from '../../../backup/redis/decoder/command-reader.ts';
import { ReplicationCommandScanner } from '../../../backup/redis/decoder/command-scanner.ts';
import { commandKind, isReplayableCommand } from './commands.ts';

const encoded = (...commands: string[]): Buffer => encodeRespCommands(commands.map((each) => each.split(' ')));
const decode = (...commands: string[]): readonly ReplicatedCommand[] =>
  new ReplicatedCommandReader(0, 0).push({ atMs: 1, bytes: encoded(...commands) });
const writesOf = (commands: readonly ReplicatedCommand[]): string[] =>
  commands.flatMap(({ writes }) => writes.map(({ key, effect, members }) => [key, effect, ...members].join(' ')));

for (const server of RECORDED_SERVERS) {
  const { steps, writeCommands } = readRecordedStream(server);
  const reader = new ReplicatedCommandReader(0, 0);
  const decoded = new Map<string, readonly ReplicatedCommand[]>();
  const all = steps.map(([sent, replicated, changed]) => {
    const commands = reader.push({ atMs: 1, bytes: Buffer.from(replicated, 'latin1') });
    decoded.set(sent, commands);
    return { sent, commands, changed };
  });

  test(`${server}: the decoder names every key that a command changed, and no other`, () => {
    for (const { sent, commands, changed } of all) {
      assert.deepEqual(
        commands.filter(({ kind }) => kind === 'unknown'),
        [],
        sent,
      );
      if (/^(?:flush|swapdb|pfcount|pfdebug)/.test(sent)) continue;
      const named = new Set(commands.flatMap(({ writes }) => writes.map(({ database, key }) => `${database} ${key}`)));
      assert.deepEqual(
        changed.filter((key) => !named.has(key)),
        [],
        sent,
      );
      // DEL names a key that was absent, and the recording compares an expiry only roughly.
      if (!/absent|expire|^xgroup createconsumer/.test(sent)) assert.deepEqual([...named].sort(), changed, sent);
    }
  });

  test(`${server}: the recording has every write command of the server`, () => {
    const sent = new Set(steps.map(([command]) => command.split(' ')[0]!.toUpperCase()));
    // MIGRATE is replicated as DEL, and TRIMSLOTS belongs to a cluster.
    assert.deepEqual(
      writeCommands.filter((name) => !sent.has(name) && !/^(?:MIGRATE|TRIMSLOTS)$/.test(name)),
      [],
    );
  });

  test(`${server}: a write is decoded with its effect and members, and a read is not decoded as a write`, () => {
    const expected = {
      'set s 3 keepttl': ['s overwrite'],
      'msetnx c first c last': ['c replace', 'c replace'],
      'hincrby h a 2': ['h increment a'],
      'hincrbyfloat h b 0.5': ['h set-members b'],
      'zadd z gt ch 13 l': ['z set-members l'],
      'zadd z incr 1 l': ['z increment l'],
      'bzpopmin z 1': ['z pop'],
      'geoadd g ch 14 38 a': ['g set-members a'],
      'ltrim l 1 -1': ['l pop'],
      'ltrim l 0 6': ['l keep-left'],
      'blmove l l2 right left 1': ['l pop', 'l2 push-left'],
      'smove t t2 a': ['t remove-members a', 't2 set-members a'],
      'pfcount p': [],
      'pfdebug getreg p2': [],
    };
    assert.deepEqual(
      Object.fromEntries(Object.keys(expected).map((sent) => [sent, writesOf(decoded.get(sent)!)])),
      expected,
    );
    for (const sent of ['multi; set m 1; incr m; exec', 'eval <script> 2 m m2']) {
      const [one, other] = decoded.get(sent)!;
      assert.ok(one!.transaction !== null && one!.transaction === other!.transaction, sent);
    }
  });

  test(`${server}: follower and reader find the same commands, however the bytes are cut`, () => {
    const bytes = Buffer.from(steps.map(([, replicated]) => replicated).join(''), 'latin1');
    const placeOf = ({ name, offset }: { name: string; offset: number }): string => `${name} ${offset}`;
    const expected = all.flatMap(({ commands }) => commands.map(placeOf));
    for (const size of [1, 7, 1000]) {
      const [read, scanned]: [string[], string[]] = [[], []];
      const own = new ReplicatedCommandReader(0, 0);
      const scanner = new ReplicationCommandScanner(0, {
        command: (command) =>
          void (['keys', 'flush', 'swap', 'functions'].includes(command.kind) && scanned.push(placeOf(command))),
      });
      for (let at = 0; at < bytes.length; at += size) {
        read.push(...own.push({ atMs: 1, bytes: bytes.subarray(at, at + size) }).map(placeOf));
        scanner.push(bytes.subarray(at, at + size), 1);
      }
      assert.deepEqual([read, scanned], [expected, expected]);
      // The flags do not matter, because the decoder knows each of them.
      const refused = scanner
        .takeCommands()
        .filter(({ name, kind }) => kind !== 'message' && !isReplayableCommand(name, new Set()));
      assert.deepEqual(refused, []);
    }
  });
}

test('an unknown command may write any of its arguments, and is replayed only if its server calls it a write', () => {
  assert.deepEqual(writesOf(decode('NEWMOVE a b', 'NEW.ADD c d', 'FT.CREATE index')), [
    'a overwrite',
    'b overwrite',
    'c overwrite',
  ]);
  const replayed = [
    ['NEWMOVE', 'write'],
    ['NEWSAVE', 'write', 'admin'],
    ['MIGRATE', 'write'],
    ['EVAL', 'may_replicate'],
  ];
  assert.deepEqual(
    replayed.map(([name, ...flags]) => isReplayableCommand(name!, new Set(flags))),
    [true, false, false, false],
  );
  assert.equal(commandKind('EVALSHA'), 'script');
});

test('an atomic slot migration ends a replay, and the SETSLOT that Valkey replicates does not', () => {
  function endsReplay(command: string): boolean {
    const scanner = new ReplicationCommandScanner(0, new RedisWriteActivityRecorder());
    scanner.push(encoded(command), 1);
    return scanner.migrations.length > 0;
  }
  const atomic = ['CLUSTER SYNCSLOTS FINISH', 'cluster flushslot 7', 'TRIMSLOTS RANGES 1 0 9'];
  const others = ['CLUSTER SETSLOT 7 MIGRATING target', 'SET cluster syncslots', 'PING'];
  assert.deepEqual([...atomic, ...others].filter(endsReplay), atomic);
});

test('the shards are read as one stream in the order of time', async () => {
  async function* shard(...times: number[]): AsyncGenerator<{ atMs: number }[]> {
    for (const atMs of times) yield [{ atMs }];
  }
  const merged = await Array.fromAsync(mergeByTime([shard(2, 5), shard(), shard(1, 3, 4, 6)]));
  assert.deepEqual(
    merged.flat().map(({ atMs }) => atMs),
    [1, 2, 3, 4, 5, 6],
  );
});

test('deletes that are spread over the shards are one burst, in whichever order their bytes arrive', () => {
  const activity = new RedisWriteActivityRecorder();
  const deleteAt = (atMs: number): void =>
    new ReplicationCommandScanner(0, activity).push(
      encoded(...Array.from({ length: 400 }, (_, n) => `del user:${n}`)),
      atMs,
    );
  deleteAt(10_200);
  deleteAt(10_100);
  assert.deepEqual(activity.takeUpTo(10_000).marks, []);
  deleteAt(10_000);
  assert.deepEqual(activity.takeUpTo(15_000).marks, [{ kind: 'deletes', atMs: 10_000, toMs: 10_200, count: 1200 }]);
});

test('overwrites that arrive late are a bulk change only if they were fast for the time that was missed', () => {
  const kindsAfter = (missedMs) => {
    const activity = new RedisWriteActivityRecorder();
    activity.backlog(400_000 - missedMs, 400_000);
    const scanner = new ReplicationCommandScanner(0, activity);
    scanner.push(encoded(...Array.from({ length: 1800 }, (_, n) => `set product:${n} x`), 'flushall'), 400_000);
    return [401_000, 405_000, 410_000].flatMap((upToMs) => activity.takeUpTo(upToMs).marks.map(({ kind }) => kind));
  };
  assert.deepEqual([300_000, 3000].map(kindsAfter), [['flushall'], ['flushall', 'updates']]);
});
