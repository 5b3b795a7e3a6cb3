import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { BSON } from 'mongodb';
import { readAsImport } from '../../../../test/fixtures/data/import-file.ts';

async function read(...given: Parameters<typeof readAsImport>) {
  const { documents, rejected } = await readAsImport(...given);
  return { documents, rejected };
}

test('JSON as shells print it is read, without its banner', async () => {
  const printed =
    '{\n "n": NumberLong(5),\n "at": ISODate("1969-01-31T00:00:00Z"),\n}\n/* 2 */\n{ "at": {"$date": "1969-01-31T00:00:00Z"} }';
  const at = new Date('1969-01-31');
  assert.deepEqual(await read(`MongoDB shell\n${printed}`), { documents: [{ n: 5n, at }, { at }], rejected: [1] });
});

test('numbers are read as JSON.parse reads them, and malformed ones are rejected', async () => {
  const lines = Array.from({ length: 3000 }, (_, n) => `{"n":${((n * 7919) / 10 ** (n % 7)).toFixed(n % 9)}}`);
  const malformed = ['01', '1.', '.5', '1.2.3', '1e', '1e999', '9'.repeat(35)].map((n) => `{"n":${n}}`);
  assert.deepEqual(await read([...malformed, ...lines].join('\n')), {
    documents: lines.map((line) => JSON.parse(line)),
    rejected: [1, 2, 3, 4, 5, 6, 7],
  });
});

test('an integer beyond 64 bits stays exact as a Decimal128', async () => {
  const { documents } = await read('{"n":18446744073709551615}');
  assert.deepEqual(documents, [{ n: new BSON.Decimal128('18446744073709551615') }]);
});

test('what mongosh prints is read, and what it has shortened is rejected', async () => {
  const documents = [
    { _id: new BSON.ObjectId(), at: new Date(5), price: new BSON.Decimal128('1.50'), 'a b': [-1.5, { c: null }] },
    { texts: ["it's", `"it's" }`, '\x1b\\ ] ع', `${'long '.repeat(20)}\n`.repeat(3)], pattern: /[}'/]\//i },
    {
      id: new BSON.UUID(),
      bytes: new BSON.Binary(Buffer.from('ab')),
      at: new BSON.Timestamp({ t: 1, i: 2 }),
      min: new BSON.MinKey(),
    },
  ];
  // mongosh prints with Node's `inspect`, without `new`, and dates as calls.
  const printed = (value: unknown, options = {}): string =>
    inspect(value, { depth: 6, ...options })
      .replaceAll('new ', '')
      .replaceAll(/\d{4}-[\d-]+T[\d:.]+Z/g, "ISODate('$&')");
  const prompt = 'rs0 [direct: primary] shop>';
  const page = `${prompt} db.orders.find()\n${printed(documents)}\nType "it" for more\n`;
  for (const content of [printed(documents), documents.map((each) => printed(each)).join('\n')])
    assert.deepEqual(await read(content), { documents, rejected: [] });
  assert.deepEqual(await read(`${page}${prompt} it\n[ { n: Long('5') } ]\n${prompt} `), {
    documents: [...documents, { n: 5n }],
    rejected: [],
  });
  assert.deepEqual((await read(page)).rejected, [page.split('\n').length - 1]);
  const shortened = [
    { n: 1 },
    { a: { b: {}, c: { d: 1 } } },
    { a: [1, 2, 3, 4, 5, 6] },
    { a: 'x'.repeat(50) },
    { a: undefined },
    {},
  ];
  const outcome = await read(printed(shortened, { depth: 2, maxArrayLength: 5, maxStringLength: 9 }));
  assert.deepEqual([outcome.documents, outcome.rejected.length], [[{ n: 1 }], 5]);
});

test('a JSON number with more digits than a double holds keeps up to 34 of them', async () => {
  const { documents, rejected, warnings } = await readAsImport(
    [
      '{"n": 12345678901234567.89}',
      '{"n": 0.33333333333333333333}',
      '{"n": 0.10000000000000000555}', // how printf writes the double 0.1
      '{"n": 2.50000000000000000000}',
      '{"n": 0.30000000000000004}',
      `{"n": 0.${'3'.repeat(40)}}`,
    ].join('\n'),
  );
  const exact = ['12345678901234567.89', '0.33333333333333333333'].map((each) => BSON.Decimal128.fromString(each));
  assert.deepEqual(
    documents.map(({ n }) => n),
    [...exact, 0.1, 2.5, 0.1 + 0.2, 1 / 3],
  );
  assert.deepEqual([rejected, warnings], [[], ['rounded']]);
});
