import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeRevertBatch } from '../write-batch.ts';

/** Reverts `wrong` to `old`. The write gets no reply, and `lateValue` reaches the server after the value was read again. */
async function revertWithLateWrite(lateValue) {
  let [stored, isSent] = ['wrong', false];
  const touches = new Map();
  const pages = [];
  const subject = { container: 'shop.products', changes: [{ before: 'old', after: 'wrong', position: 1 }] };
  const model = {
    merge: (_, now) => (touches.size > 0 ? { result: now, conflicts: ['price'] } : { result: 'old', conflicts: [] }),
    isSame: (a, b) => a === b,
    differences: (a, b) => (a === b ? [] : ['price']),
  };
  const { settled } = await writeRevertBatch([subject], {
    mistake: {
      touchesOf: () => touches,
      async catchUp() {
        if (!isSent) return;
        stored = lateValue;
        touches.set('price', 2);
      },
    },
    live: {
      model,
      read: async (subjects) => subjects.map(() => stored),
      async write() {
        isSent = true;
        return ['unsure'];
      },
    },
    log: {
      async saveEdits(_, edits) {
        const page = pages.push(edits.map(({ now, result }) => [now, result])) - 1;
        return { remove: async (indexes) => (pages[page] = pages[page].filter((_, at) => !indexes.includes(at))) };
      },
    },
  });
  return { conflicts: settled[0].conflicts, undoLog: pages.flat() };
}

test('a write of the revert that arrives late is no conflict, and can be undone', async () => {
  assert.deepEqual(await revertWithLateWrite('old'), { conflicts: [], undoLog: [['wrong', 'old']] });
});

test('a write of another client in its place is a conflict, and is not undone', async () => {
  assert.deepEqual(await revertWithLateWrite('newer'), { conflicts: ['price'], undoLog: [] });
});
