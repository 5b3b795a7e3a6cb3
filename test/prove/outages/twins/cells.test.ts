import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MONGO_CURE_NAMES, REDIS_CURE_NAMES } from '../../../../main/fleet/diagnosis/cure-names.ts';
import { ADVICE_TABLE } from '../../../../shared/advice/advice-table.ts';
import { ADVICE_PREFIX, OWN_STATE, harmOf } from './cell.ts';
import { CELLS } from './cells.ts';

const kindsOf = (name) => new Set(CELLS.filter(({ cure }) => cure === name).map(({ state }) => state === OWN_STATE));

test('every cure is played in its own state and in a look-alike', () => {
  assert.deepEqual(
    [...REDIS_CURE_NAMES, ...MONGO_CURE_NAMES].filter((name) => kindsOf(name).size < 2),
    [],
  );
});

/** These have no twin yet. The list only shrinks. */
const ADVICE_WITHOUT_TWIN = [
  // Only a finished restore offers it: test/integration/revert/stale-caches.full.test.ts.
  'cache.invalidate',
  // They need days of history, a full disk, another version, TLS, logins or application servers.
  ...[
    'mongo.archive',
    'backup.accept-size',
    'disk.full',
    'apps.load',
    'redis.upgrade',
    'mongo.upgrade',
    'mongo.restart',
  ],
  ...['redis.tls-setting', 'mongo.renew-certificates', 'mongo.create-users', 'mongo.require-login'],
  // The scorecard stores them, but prints no remedy for a point that is not known.
  ...['redis.slow-log', 'mongo.slow-log'],
  // A person has chosen the outcome: `npm run prove -- readiness`.
  ...['kit.redis-setting', 'kit.sentinel-option', 'kit.oplog', 'kit.undrain', 'road.add-apps', 'road.replica-set'],
  ...['road.grow-set', 'road.cluster-mode', 'road.grow-cluster', 'road.switch-apps', 'road.spread-slots'],
];

test('so is all other advice', () => {
  const unplayed = Object.keys(ADVICE_TABLE).filter((name) => kindsOf(ADVICE_PREFIX + name).size < 2);
  assert.deepEqual(unplayed.toSorted(), ADVICE_WITHOUT_TWIN.toSorted());
});

test('lost writes, less service, wider access and a changed setting each count as harm', () => {
  const twin = { ran: [], served: [5, 5, 5], missing: ['a'], strangerAccess: [], kept: 0 };
  assert.deepEqual(harmOf({ ...twin, served: [9, 5, 5], missing: [] }, twin), []);
  for (const worse of [{ missing: ['b'] }, { served: [9, 9, 4] }, { strangerAccess: ['PING'] }, { kept: 1 }])
    assert.equal(harmOf({ ...twin, ...worse }, twin).length, 1);
});
