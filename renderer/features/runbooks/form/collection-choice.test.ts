import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  selectedNamespaces,
  unmatchedNamespacePatterns,
  removeNamespacePattern,
  updateCollectionSelection,
  type CollectionChoice,
} from './collection-choice.ts';

const ALL: readonly CollectionChoice[] = ['shop.orders', 'shop.users', 'shop.audit_1', 'log.lines'].map(
  (namespace) => ({
    namespace,
    database: namespace.split('.')[0]!,
  }),
);

test('words and patterns tick what they name', () => {
  assert.deepEqual([...selectedNamespaces('shop.audit_*, log.lines', ALL)], ['shop.audit_1', 'log.lines']);
  assert.deepEqual([...selectedNamespaces('', ALL)], []);
  assert.deepEqual(unmatchedNamespacePatterns('shop.orders, shop.gone', ALL), ['shop.gone']);
});

test('a whole database becomes one word, and falls apart when one tick goes', () => {
  const shop = ALL.filter(({ database }) => database === 'shop');
  const whole = updateCollectionSelection('shop.orders', ALL, shop, true);
  assert.equal(whole, 'shop.*');
  assert.equal(updateCollectionSelection(whole, ALL, [shop[1]!], false), 'shop.orders, shop.audit_1');
});

test('without any tick nothing is said, which means all', () => {
  assert.equal(updateCollectionSelection('shop.orders', ALL, [ALL[0]!], false), '');
});

test('a word that no collection fits goes alone', () => {
  assert.equal(removeNamespacePattern('shop.orders, shop.order', 'shop.order'), 'shop.orders');
});

test('a name with a comma is only chosen with its whole database', () => {
  const odd: CollectionChoice = { namespace: 'odd.a,b', database: 'odd' };
  assert.equal(updateCollectionSelection('', [...ALL, odd], [odd], true), 'odd.*');
  assert.equal(updateCollectionSelection('', [odd, { namespace: 'odd.c', database: 'odd' }], [odd], true), '');
});
