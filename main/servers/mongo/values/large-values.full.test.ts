import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeDocumentStart, decodeFieldsAt, encodeDocument } from './documents.ts';
import { formatMongoshIndented, formatMongoshStart } from './print.ts';

const events = Array.from({ length: 5000 }, (_, n) => ({ n, tags: ['a', 'b', 'c'] }));

test('the start of a large document is printed as in the whole, without the rest', () => {
  for (const document of [{ inner: { events }, last: 1 }, { events, $oid: 1 }, { short: [1, 2] }]) {
    const start = formatMongoshStart(document, 300);
    assert.equal(start.slice(0, 301), formatMongoshIndented(document).slice(0, 301));
    assert.ok(start.length < 2000);
  }
});

test('the start of a document has all fields, and the first items of each array', () => {
  const { inner, last } = decodeDocumentStart(encodeDocument({ inner: { events }, last: 'x' }), 2);
  assert.deepEqual([inner.events.length, inner.events[1].tags, last], [2, ['a', 'b'], 'x']);
});

test('an edit decodes only the fields that it names', () => {
  const bytes = encodeDocument({ events, inner: { a: 'x', b: 'y' }, last: 'z' });
  assert.deepEqual(decodeFieldsAt(bytes, ['inner.a', 'new']), { inner: { a: 'x', b: 'y' } });
});
