import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MONGO_CURE_NAMES, REDIS_CURE_NAMES } from '../../../../main/fleet/diagnosis/cure-names.ts';
import { OWN_STATE, harmOf } from './cell.ts';
import { CELLS } from './cells.ts';

test('every cure is played in its own state and in a look-alike', () => {
  const kindsOf = (name) => new Set(CELLS.filter(({ cure }) => cure === name).map(({ state }) => state === OWN_STATE));
  assert.deepEqual(
    [...REDIS_CURE_NAMES, ...MONGO_CURE_NAMES].filter((name) => kindsOf(name).size < 2),
    [],
  );
});

test('lost writes, less service, wider access and a changed setting each count as harm', () => {
  const twin = { ran: [], served: [5, 5, 5], missing: ['a'], strangerAccess: [], kept: 0 };
  assert.deepEqual(harmOf({ ...twin, served: [9, 5, 5], missing: [] }, twin), []);
  for (const worse of [{ missing: ['b'] }, { served: [9, 9, 4] }, { strangerAccess: ['PING'] }, { kept: 1 }])
    assert.equal(harmOf({ ...twin, ...worse }, twin).length, 1);
});
