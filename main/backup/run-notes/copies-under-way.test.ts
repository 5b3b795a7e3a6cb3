import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { machineName } from '../../kit/platform/process-table.ts';
import { NO_PROCESS, ownProcessIdentity, processIdentityOf } from '../../kit/process/process-identity.ts';
import { copyAsOnlyWriter } from './copies-under-way.ts';

const SET = '2026-11-20T02-00-00Z-k3f9';
const ELSEWHERE = { host: 'another machine', pid: 7, started: '1' };

/** Another writer has left `note`. `meanwhile` is called after each pause. Returns when the copy began, or null. */
async function copiedAfterMs(note, meanwhile = () => {}, setId = SET) {
  const name = `.copying/${setId}.${randomUUID()}`;
  const store = { files: new Map([[name, typeof note === 'string' ? note : JSON.stringify(note)]]), isComplete: false };
  let [nowMs, beganMs] = [0, null];
  const objects = {
    get: async (path) => store.files.get(path) ?? null,
    put: async (path, text) => void store.files.set(path, text),
    folder: () => ({
      sizes: async () => new Map([...store.files.keys()].map((path) => [path.split('/')[1], 1])),
      remove: async (path) => void store.files.delete(`.copying/${path}`),
    }),
  };
  const { signal } = new AbortController();
  const clock = {
    now: () => nowMs,
    async sleep(ms, given) {
      if (given !== signal) return new Promise(() => {});
      meanwhile((nowMs += ms), store, name);
    },
  };
  const target = { objects, setId: SET, clock, signal, isComplete: async () => store.isComplete };
  await copyAsOnlyWriter(target, async () => void (beganMs = nowMs));
  assert.deepEqual([...store.files.keys()], setId === SET ? [] : [name]);
  return beganMs;
}

test('a copy begins at once beside the note of an ended process, of an ended copy, or of another backup', async () => {
  assert.equal(await copiedAfterMs({ host: machineName(), ...NO_PROCESS }), 0);
  assert.equal(await copiedAfterMs({ host: machineName(), ...ownProcessIdentity() }), 0);
  assert.equal(await copiedAfterMs(ELSEWHERE, undefined, '2026-11-21T02-00-00Z-k3f9'), 0);
});

test('a copy takes over from a writer whose note has not changed for a minute', async () => {
  for (const note of [ELSEWHERE, { host: machineName(), ...processIdentityOf(process.ppid) }, 'damaged']) {
    const beganMs = await copiedAfterMs(note);
    assert.ok(beganMs >= 60_000 && beganMs <= 65_000, String(beganMs));
  }
});

test('a copy waits for a writer that renews its note, and is made only if that one fails', async () => {
  const endingAs = (isComplete) => (nowMs, store, name) => {
    store.files.set(name, JSON.stringify({ ...ELSEWHERE, beat: Math.floor(nowMs / 10_000) }));
    if (nowMs < 3_600_000) return;
    store.files.delete(name);
    store.isComplete = isComplete;
  };
  assert.equal(await copiedAfterMs(ELSEWHERE, endingAs(true)), null);
  assert.ok((await copiedAfterMs(ELSEWHERE, endingAs(false))) >= 3_600_000);
});
