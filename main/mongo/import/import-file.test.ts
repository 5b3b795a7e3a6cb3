import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import fc from 'fast-check';
import { BSON } from 'mongodb';
import Papa from 'papaparse';
import type { CsvOptions } from './csv-layout.ts';
import { parseCsvRecords } from './csv-records.ts';
import { readImportBatches, inspectImportFile } from './import-file.ts';

const folder = await mkdtemp(join(tmpdir(), 'marsad-import-'));
after(() => rm(folder, { recursive: true }));

async function read(content: string | Buffer, options: Partial<CsvOptions> = {}, encoding = 'auto') {
  const path = join(folder, 'file');
  await writeFile(path, content);
  const all = { delimiter: undefined, headerLine: undefined, names: undefined, types: new Map(), ...options };
  const file = await inspectImportFile(path, Buffer.byteLength(content), encoding, all);
  const batches = await Array.fromAsync(readImportBatches(file, 700, new AbortController().signal));
  return {
    documents: batches.flatMap(({ array }) => Object.values(BSON.deserialize(array, { useBigInt64: true }))),
    rejected: batches.flatMap(({ rejected }) => rejected.map(({ line }) => line)),
  };
}

test('the same table is read from CSV as people save it', async () => {
  const documents = [
    { name: 'درعا, 1', price: -1234.5, day: new Date('2026-01-31') },
    { name: 'b', price: 2.25 },
  ];
  for (const content of [
    'name,price,day\n"درعا, 1",-1234.5,2026-01-31\nb,2.25,',
    '\ufeffsep=;\r\nname;price;day\r\nدرعا, 1;-1.234,5;31.01.2026\r\nb;2,25;\r\n',
    'Sales,,,\n,,,\nname,price,day,\n"درعا, 1","(1,234.50)",1/31/2026,\n\nname,price,day,\nb,2.25,,\n',
    'name, price, day\r"درعا, 1", -١٢٣٤٫٥, 31 Jan 2026\rb, 2.25, \r',
    Buffer.from('\ufeffname\tprice\tday\r\nدرعا, 1\t-1234.5\t2026-01-31T03:00:00+03:00\nb\t2.25\t', 'utf16le'),
  ])
    assert.deepEqual(await read(content), { documents, rejected: [] }, String(content));
});

test('what only looks like a number, or could be read in two ways, stays text until a type is chosen', async () => {
  const content = 'zip,phone,day,n,id,a.b,a.c[0]\n01234,+963911222333,01/02/2026,"1,234",9007199254740993,true,x\n';
  const row = {
    zip: '01234',
    phone: '+963911222333',
    day: '01/02/2026',
    n: '1,234',
    id: 9_007_199_254_740_993n,
    a: { b: true, c: ['x'] },
  };
  assert.deepEqual((await read(content)).documents, [row]);
  const types = new Map([
    ['day', 'date-dmy'],
    ['n', 'int'],
  ] as const);
  assert.deepEqual((await read(content, { types })).documents, [{ ...row, day: new Date('2026-02-01'), n: 1234 }]);
});

test('rows and letters that cross the parts of a large file stay whole, and keep their line numbers', async () => {
  const documents = Array.from({ length: 4000 }, (_, n) => ({ n, text: `"}\n${'ش'.repeat(n % 131)}` }));
  const csv = documents.map(({ n, text }) => `${n},"${text.replaceAll('"', '""')}"\r\n`).join('');
  assert.deepEqual(await read(`n,text\r\n${csv}007,x\r\n1\r\n1,2,3\r\n1,"open`), {
    documents,
    rejected: [8002, 8003, 8004, 8005],
  });
  const lines = documents.map((each) => JSON.stringify(each)).join('\n');
  assert.deepEqual(await read(`{"a": "open\n${lines}\n{"a": tru}\n7`), { documents, rejected: [1, 4002, 4003] });
  assert.deepEqual(await read(JSON.stringify(documents, null, 1).slice(0, -1)), { documents, rejected: [16_002] });
});

test('JSON as shells print it is read, without its banner', async () => {
  const printed =
    '{\n "n": NumberLong(5),\n "at": ISODate("1969-01-31T00:00:00Z"),\n}\n/* 2 */\n{ "at": {"$date": "1969-01-31T00:00:00Z"} }';
  const at = new Date('1969-01-31');
  assert.deepEqual(await read(`MongoDB shell\n${printed}`), { documents: [{ n: 5n, at }, { at }], rejected: [1] });
});

test('a file that would be misread is refused with its cause', async () => {
  const arabic = Buffer.from('city\n\xcf\xd1\xda\xc7\n', 'latin1');
  await assert.rejects(read(arabic), /Windows-1256/);
  assert.deepEqual((await read(arabic, {}, 'windows-1256')).documents, [{ city: 'درعا' }]);
  await assert.rejects(read('1,tea\n2,rice\n'), /header/);
  assert.equal((await read('1,tea\n2,rice\n', { names: ['n', 'name'] })).documents.length, 2);
  await assert.rejects(read('a,a.b\n1,2\n'), /Two columns/);
  await assert.rejects(read('PK\x03\x04'), /Excel/);
  await assert.rejects(read(''), /no rows/);
});

test('numbers are read as JSON.parse reads them, and malformed ones are rejected', async () => {
  const lines = Array.from({ length: 3000 }, (_, n) => `{"n":${((n * 7919) / 10 ** (n % 7)).toFixed(n % 9)}}`);
  const malformed = ['01', '1.', '.5', '1.2.3', '1e', '1e999', '9223372036854775808'].map((n) => `{"n":${n}}`);
  assert.deepEqual(await read([...malformed, ...lines].join('\n')), {
    documents: lines.map((line) => JSON.parse(line)),
    rejected: [1, 2, 3, 4, 5, 6, 7],
  });
});

test('CSV is split as Papa Parse splits it, also where its quotes are wrong', () => {
  const parts = fc.array(fc.constantFrom('"', '""', ',', ', ', '\t', '\n', ' ', 'a', 'ع😀'), { maxLength: 20 });
  fc.assert(
    fc.property(parts, fc.constantFrom(',', ', ', '\t'), (pieces, delimiter) => {
      const [text, dialect] = [`${pieces.join('')}\n`, { delimiter, newline: '\n' }] as const;
      const expected: unknown[] = [];
      Papa.parse(text, { ...dialect, step: ({ data, errors }) => expected.push(errors.length > 0 ? null : data) });
      const records = parseCsvRecords(text, dialect);
      assert.deepEqual(
        records.map(({ cells, hasOpenQuote }) => (hasOpenQuote ? null : cells)),
        expected,
      );
      assert.equal(records.map(({ source }) => source).join(''), text);
    }),
    { numRuns: 5000, seed: 4180 },
  );
});
