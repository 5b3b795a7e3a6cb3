// What the editor offers first: nothing a tired operator would have to correct.

import { test } from 'node:test';
import assert from 'node:assert/strict';
import { schedulePresetsFor } from './presets.ts';

test('what a restore has set aside is not offered to be rebuilt every week', () => {
  const offered = schedulePresetsFor(
    ['shop.__before_1ab.orders', 'shop__restore_1ab.orders', 'shop.orders', 'shop.__before_1ab.products'],
    false,
  );
  const parameters = Object.fromEntries(offered.map((each) => [each.id, each.parameters]));
  assert.equal(parameters['maintenance']!.collections, 'shop.orders');
  assert.equal(parameters['old-orders']!.namespace, 'shop.orders');
  assert.equal(parameters['old-carts']!.namespace, '', 'the editor asks');
});

test('removing old backups is offered where a store keeps sets for a time only', () => {
  const offered = (hasRetention: boolean): boolean =>
    schedulePresetsFor([], hasRetention).some(({ runbookId }) => runbookId === 'backup.retain');
  assert.ok(offered(true));
  assert.ok(!offered(false));
});
