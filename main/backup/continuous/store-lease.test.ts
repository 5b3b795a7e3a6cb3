import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackupSetCatalogue } from '../catalogue.ts';
import { ActiveBackupStore } from './active-store.ts';
import { readBackupHeartbeat } from './heartbeat.ts';

const { signal } = new AbortController();

function consoles() {
  const store = { note: null as string | null, nowMs: 0 };
  const notes = {
    objects: { get: async () => store.note, put: async (_: string, to: string) => void (store.note = to) },
  };
  const deployment = { fileOwnerOf: async () => 'a', fileOwnersOf: () => ['a'] };
  const backups = { find: async () => notes, deployment: async () => deployment } as unknown as BackupSetCatalogue;
  const clock = { now: () => store.nowMs, sleep: () => new Promise<void>((resolve) => setImmediate(resolve)) };
  const about = { backups, profileId: 'shop', storeIds: ['only'], clock, beatMs: 2000 };
  const open = () => new ActiveBackupStore({ ...about, sides: ['mongo'], describe: () => null, onChange() {} });
  return { store, backups, a: open(), b: open() };
}

test('of two that begin together one gets the lease, and keeps it while it beats', async () => {
  const { a, b } = consoles();
  const taken = await Promise.all([a.tryToTake(signal), b.tryToTake(signal)]);
  assert.deepEqual(taken.map(Boolean), [false, true]);
  for (let beat = 0; beat < 20; beat += 1)
    assert.deepEqual([await b.beat({}, signal), await a.tryToTake(signal)], [true, null]);
});

test('a frozen console is no longer certain before it is replaced, and learns of it at its next beat', async () => {
  const { a, b, store, backups } = consoles();
  await a.tryToTake(signal);
  await a.beat({ mongo: { phase: 'saving', savedUpToMs: 7, problem: null } }, signal);
  let looks = 0;
  for (; (await b.tryToTake(signal)) === null && looks < 20; looks += 1) store.nowMs += 2000;
  assert.deepEqual([looks, a.isHeld, b.isHeld, await a.beat({}, signal)], [7, false, true, false]);
  await a.giveBack({}, false);
  const heartbeat = await readBackupHeartbeat(backups, 'shop');
  assert.deepEqual([heartbeat?.on, heartbeat?.sides.mongo?.savedUpToMs, await b.beat({}, signal)], [true, 7, true]);
});

test('a turn that was given back, or whose file is damaged, is taken at once', async () => {
  const { a, b, store } = consoles();
  await a.tryToTake(signal);
  await a.giveBack({}, true);
  assert.ok(await b.tryToTake(signal));
  store.note = '{"on":';
  assert.ok(await a.tryToTake(signal));
});
