import assert from 'node:assert/strict';
import { test } from 'node:test';
import { filledQuery, laterStages, typedShape, unfillable } from './typed-shape.ts';
import { shapeOf } from './query-shape.ts';

test('the text of a shape is read back, and filled with what a document has', () => {
  const filter = { user: 5, at: { $gt: new Date(0) }, 'items.sku': { $in: ['a', 'b'] }, state: { $ne: 'x' } };
  const { text } = shapeOf({ find: 'orders', filter, sort: { at: -1 } })!;
  const shape = typedShape(text)!;
  assert.deepEqual(shape.sort, { at: -1 });
  const at = new Date(5);
  assert.deepEqual(filledQuery(shape, { user: 7, at, items: [{ sku: 'c' }], state: 'open' }).filter, {
    at: { $gte: at },
    'items.sku': { $in: ['c'] },
    state: { $ne: null },
    user: 7,
  });
});

test('stages behind the sort are left out, and other texts are refused', () => {
  assert.deepEqual(typedShape('{a: ?} sort {b: 1} $group $limit')!.sort, { b: 1 });
  assert.deepEqual(typedShape('{a: ?}'), { filter: { a: '?' }, sort: {} });
  assert.equal(typedShape('words'), null);
});

test('a pipeline without a sort is read back, and what cannot be tried is named', () => {
  const { text } = shapeOf({ aggregate: 'orders', pipeline: [{ $match: { a: 1 } }, { $lookup: {} }, { $group: {} }] })!;
  assert.deepEqual(typedShape(text), { filter: { a: '?' }, sort: {} });
  assert.deepEqual([laterStages(text), laterStages('{a: ?}'), unfillable(text)], ['$lookup $group', null, null]);
  assert.equal(unfillable(shapeOf({ find: 'orders', filter: { a: 1, $where: 'true' } })!.text), '$where');
});
