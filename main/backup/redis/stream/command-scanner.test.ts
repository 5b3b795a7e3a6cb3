import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeRespCommand } from '../../../redis/wire/resp.ts';
import { RedisWriteActivityRecorder } from '../../activity/redis-activity.ts';
import { ReplicationCommandScanner } from './command-scanner.ts';

function endsReplay(command: string): boolean {
  const scanner = new ReplicationCommandScanner(0, new RedisWriteActivityRecorder());
  for (const byte of encodeRespCommand(command.split(' '))) scanner.push(Buffer.of(byte), 1);
  return scanner.migrations.length > 0;
}

test('an atomic slot migration ends a replay, and the SETSLOT that Valkey replicates does not', () => {
  const atomic = ['CLUSTER SYNCSLOTS FINISH', 'cluster flushslot 7', 'TRIMSLOTS RANGES 1 0 9'];
  const others = ['CLUSTER SETSLOT 7 MIGRATING target', 'SET cluster syncslots', 'PING'];
  assert.deepEqual([...atomic, ...others].filter(endsReplay), atomic);
});
