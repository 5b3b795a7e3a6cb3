import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { BSON } from 'mongodb';
import Papa from 'papaparse';
import { readAsImport } from '../../../../test/fixtures/data/import-file.ts';
import { CsvSplitter } from './csv-records.ts';

async function read(...given: Parameters<typeof readAsImport>) {
  const { documents, rejected } = await readAsImport(...given);
  return { documents, rejected };
}

const rowsOf = (count: number, row: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => `${row(n)}\n`).join('');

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
    '```csv\nname, price, day\n"درعا, 1", －１２３４．５,"2026-01-31"\nb, 2.25,\n```\n',
    Buffer.from('\ufeffname\tprice\tday\r\nدرعا, 1\t-1234.5\t2026-01-31T03:00:00+03:00\nb\t2.25\t', 'utf16le'),
  ])
    assert.deepEqual(await read(content), { documents, rejected: [] }, String(content));
});

test('ambiguous values, and text that resembles a number, stay strings until a type is chosen', async () => {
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
  assert.deepEqual(await read(`n,text\r\n${csv}many,x\r\n1\r\n1,2,3\r\n1,"open`), {
    documents,
    rejected: [8002, 8003, 8004, 8005],
  });
  const lines = documents.map((each) => JSON.stringify(each)).join('\n');
  assert.deepEqual(await read(`{"a": "open\n${lines}\n{"a": tru}\n7`), { documents, rejected: [1, 4002, 4003] });
  assert.deepEqual(await read(JSON.stringify(documents, null, 1).slice(0, -1)), { documents, rejected: [16_002] });
});

test('a file that would be misread is refused with its cause', async () => {
  await assert.rejects(read('1,tea\n2,rice\n'), /header/);
  assert.equal((await read('1,tea\n2,rice\n', { names: ['n', 'name'] })).documents.length, 2);
  await assert.rejects(read('a,a.b\n1,2\n'), /Two columns/);
  await assert.rejects(read('PK\x03\x04'), /Excel/);
  await assert.rejects(read(''), /no rows/);
});

test('CSV is split as Papa Parse splits it, up to the first wrong quote', () => {
  const parts = fc.array(fc.constantFrom('"', '""', ',', ', ', '\t', '\n', ' ', 'a', 'ع😀'), { maxLength: 20 });
  fc.assert(
    fc.property(parts, fc.constantFrom(',', '\t'), (pieces, delimiter) => {
      const [text, dialect] = [`${pieces.join('')}\n`, { delimiter, newline: '\n' }] as const;
      const expected: unknown[] = [];
      Papa.parse(text, { ...dialect, step: ({ data, errors }) => expected.push(errors.length > 0 ? null : data) });
      const records = [...new CsvSplitter(dialect).split(Buffer.from(text), true)];
      const length = expected.includes(null) ? expected.indexOf(null) + 1 : expected.length - 1;
      assert.deepEqual(
        records.slice(0, length).map(({ cells, hasOpenQuote }) => (hasOpenQuote ? null : cells)),
        expected.slice(0, length),
      );
      assert.equal(records.map(({ source }) => source).join(''), text);
    }),
    { numRuns: 5000, seed: 4180 },
  );
});

test('the last rows of a file count as much as the first', async () => {
  const start = `price;kg;pieces;house;size\n${rowsOf(1200, (n) => `19,99;${n % 9};${n};${n};${n}`)}`;
  const { documents, rejected, warnings } = await readAsImport(`${start}1;1,250;12.000;007;1\n1;1;1;1;large\n`);
  assert.deepEqual(documents.at(-1), { price: 1, kg: 1.25, pieces: 12_000, house: '007', size: 1 });
  assert.deepEqual([documents[5]!['house'], rejected], ['5', [1203]]);
  assert.deepEqual(warnings, [
    'mixed house',
    'rewritten price',
    'like-others kg',
    'rewritten kg',
    'like-others pieces',
    'rewritten pieces',
    'misfits size',
  ]);
});

test('a column without evidence for one format stays text, and the plan says why', async () => {
  for (const [content, warning] of [
    ['a;b\nx;12.000\nx;5', 'ambiguous b'],
    ['a\tb\nx\t1.250\nx\t7.125', 'ambiguous b'],
    ['a,b\nx,12.000\nx,5', 'ambiguous b'],
    ['a;b\n52.52;12.000\n13.4;5', 'ambiguous b'],
    ['a,b\nx,1.5\nx,2.5\nx,"1,5"', 'mixed b'],
    ['a,b\nx,13/01/2026\nx,14/01/2026\nx,01/13/2026', 'mixed b'],
    ['a,b\nx,15/06/1447\nx,٠١/٠٩/١٤٤٦\nx,1448-06-15\nx,2026-01-01', 'hijri b'],
    ['a,b\nx,4711-01-02\nx,2011-03-04', 'far-year b'],
    ['a,b\nx,2569-01-31 10:00', 'far-year b'],
    ['a,b\nx,192.168.100.200\nx,10.100.100.100', 'identifier b'],
    ['a,b\nx,555 123 456', 'identifier b'],
    ['a,version\nx,1.10\nx,1.9', 'identifier version'],
    ['a,section\nx,1.1\nx,1.10', 'identifier section'],
    ['a,sizes\nx,"38,40"\nx,40', 'identifier sizes'],
    ['a,category_ids\nx,"101,205"\nx,"310,422,518"\nx,117', 'identifier category_ids'],
    ['a,b\n19.99,"38,40"\n5.5,"42,44"', 'ambiguous b'],
    ['a,Postal Code\nx,12345', 'identifier Postal Code'],
    ['a,رقم الجوال\nx,966501234567', 'identifier رقم الجوال'],
  ] as const) {
    const { documents, warnings } = await readAsImport(content);
    const { data } = Papa.parse<string[]>(content, { delimiter: content[1]! });
    const values = documents.map((document) => document[data[0]![1]!]);
    assert.deepEqual([values, warnings], [data.slice(1).map((cells) => cells[1]), [warning]], content);
  }
});

test('the zeros at the end of a price get no warning', async () => {
  const { documents, warnings } = await readAsImport('item,price\ndesk,1250.50\npen,3.00\ngift,0.00\nink,19.99\n');
  assert.deepEqual([documents.map(({ price }) => price), warnings], [[1250.5, 3, 0, 19.99], []]);
});

test('the plan names each column with a cell that would not print back as written', async () => {
  for (const cell of ['1.5000', '1e-3', '+5', '"1,234.5"', '١٫٥', 'N/A']) {
    const { documents, warnings } = await readAsImport(`a,b,c\nx,1.5,1.5\nx,${cell},2\nx,${cell},7.25\n`);
    assert.deepEqual([documents[0], warnings], [{ a: 'x', b: 1.5, c: 1.5 }, ['rewritten b']], cell);
  }
  const content = 'a,b,c,d,e\nTRUE,31/12/2026,2026-12-31,9007199254740993,1.10\n';
  const { warnings } = await readAsImport(content, { types: new Map([['e', 'decimal']]) });
  assert.deepEqual(warnings, ['rewritten a', 'rewritten b']);
});

test("the user's types come first, then those of the collection, then the file's evidence", async () => {
  const { documents } = await readAsImport('zip,sku,n,big,phone\n11564,12,3,4,966501234567\n', {
    types: new Map([['sku', 'string']]),
    storedTypes: async () => [['int', 'missing'], ['int'], ['string'], ['long']],
  });
  assert.deepEqual(documents, [{ zip: 11_564, sku: '12', n: '3', big: 4n, phone: '966501234567' }]);
});

test('the error of a formula rejects its row, and leaves its column a number', async () => {
  const { documents, rejected } = await readAsImport('name,price\na,1.5\nb,#DIV/0!\nc,7.25\n');
  assert.deepEqual([documents.map(({ price }) => price), rejected], [[1.5, 7.25], [3]]);
});

test('a totals row stops the plan, and lastLine excludes it', async () => {
  const content = 'id,price\n1,0.1\n2,0.2\nTotal,0.3\n';
  assert.deepEqual((await readAsImport(content)).warnings, ['total price']);
  assert.deepEqual(
    (await read(content, { lastLine: 3 })).documents.map(({ id }) => id),
    [1, 2],
  );
});

test('values at the edges of their types are converted', async () => {
  const content =
    'from,until,born,kg,mobile,user_id,tiny\n0001-01-01,9999-12-31,31/12/1931,1.125,12,7.0,1e-999\n' +
    '1492-10-12T00:00:00Z,2026-01-01 10:00:00.123456,01/01/1900,7.500,5,8.0,1\n';
  const { documents, warnings } = await readAsImport(content);
  assert.deepEqual(documents[0], {
    from: new Date('0001-01-01'),
    until: new Date('9999-12-31'),
    born: new Date('1931-12-31'),
    kg: 1.125,
    mobile: 12,
    user_id: 7,
    tiny: new BSON.Decimal128('1e-999'),
  });
  assert.deepEqual(warnings, [
    'microseconds until',
    'rewritten born',
    'rewritten kg',
    'rewritten user_id',
    'rewritten tiny',
  ]);
});

test('a chosen type rejects invalid values, and the plan warns if it contradicts the format of the file', async () => {
  const types = new Map([
    ['day', 'date-dmy'],
    ['n', 'int'],
    ['kg', 'double'],
  ] as const);
  assert.deepEqual(await readAsImport('day;n;kg;price\n15/06/1447;1;1;2,5\n15/06/2026;12.000;1,250;2,5\n', { types }), {
    documents: [{ day: new Date('2026-06-15'), n: 12_000, kg: 1250, price: 2.5 }],
    rejected: [2],
    warnings: ['rejected', 'rewritten day', 'rewritten n', 'unlike-others kg', 'rewritten kg', 'rewritten price'],
  });
});

test('the header is found below a title, and may have years', async () => {
  const table = 'name,city,total\nAmal,Riyadh,12\nOmar,Jeddah,7\n';
  for (const title of ['Sales,December,\n,,\n', 'Sales,December\n', 'Account,123\nDay,2026-01-31\n\n', 'a,b,c\n\n'])
    assert.deepEqual(await read(title + table), await read(table), title);
  assert.deepEqual((await read('Staff,2026,\n\nname,city,job\na,b,c\nd,e,f\n')).documents[0], {
    name: 'a',
    city: 'b',
    job: 'c',
  });
  assert.deepEqual(await readAsImport('product,2025,2026\ntea,5,2010\nrice,7,8\n'), {
    documents: [
      { product: 'tea', 2025: 5, 2026: 2010 },
      { product: 'rice', 2025: 7, 2026: 8 },
    ],
    rejected: [],
    warnings: ['periods 2025'],
  });
  assert.deepEqual((await read('shop;30.12.2026;31.12.2026\na;1;2\n')).documents, [
    { shop: 'a', '30.12.2026': 1, '31.12.2026': 2 },
  ]);
  await assert.rejects(read('Amal,2019,2020\nOmar,2018,2021\n'), { id: 'import.no-header' });
  await assert.rejects(read('Staff,December,\nname,city,job\na,b,c\nd,e,f\n'), /line 1 or line 2/);
  await assert.rejects(read(`a,b,c\nx,1,y\n\n${table}`), /line 1 or line 4/);
});

test('a column without a name is imported, unless the user leaves it out', async () => {
  const content = ',name,,kind,\n0,tea,,,\n1,rice,note,,\n2,salt,,fine,white,\n';
  assert.deepEqual(await readAsImport(content), {
    documents: [
      { column1: 0, name: 'tea' },
      { column1: 1, name: 'rice', column3: 'note' },
    ],
    rejected: [4],
    warnings: ['rejected', 'unnamed column1', 'unnamed column3'],
  });
  const types = new Map([['column1', 'skip']] as const);
  assert.deepEqual((await read(',name\n0,tea\n', { types })).documents, [{ name: 'tea' }]);
  assert.deepEqual((await read('0,tea\n', { names: ['', 'name'] })).documents, [{ name: 'tea' }]);
});

test('a stray quote causes only one row to be rejected', async () => {
  for (const odd of [
    { 10: '"Best" tea' },
    { 10: '"Best tea' },
    { 10: '"Best tea', 13: 'pipe 5"' },
    { 10: '"Best', 500: '"a\nb"' },
  ]) {
    const { documents, rejected } = await read(
      `item\tqty\n${rowsOf(1000, (n) => `${odd[n as 10] ?? `item ${n}`}\t${n}`)}`,
    );
    assert.deepEqual([documents.length, rejected], [999, [12]], JSON.stringify(odd));
  }
  const address = 'Flat 2\nMain Street, 5\nRiyadh, SA';
  assert.deepEqual((await read(`n,address\n1,"${address}"\n`)).documents, [{ n: 1, address }]);
  const items = Array.from({ length: 50 }, (_, n) => ({ n, tags: [{ name: `item ${n}` }] }));
  for (const json of [JSON.stringify(items), JSON.stringify(items, null, 2)])
    for (const damaged of ['"item "10"', '"item 10']) {
      const { documents, rejected } = await read(json.replace('"item 10"', damaged));
      assert.deepEqual([documents, rejected.length], [items.toSpliced(10, 1), 1]);
    }
  const unclosed = await read(JSON.stringify(items, null, 2).replace(/("item 10"\s*)\}/, '$1'));
  assert.deepEqual([unclosed.documents, unclosed.rejected.length], [items.toSpliced(10, 1), 1]);
});

test('no byte is searched more than a few times, whatever the quotes are', () => {
  for (const line of ['a","b\n', '"a\n', 'a,""b\n', 'a,b\n']) {
    const content = Buffer.from(`"${line.repeat(2000)}`);
    const splitter = new CsvSplitter({ delimiter: ',', newline: '\n' });
    const { concat } = Buffer;
    let reads = 0;
    const counting: ProxyHandler<Buffer> = {
      get(bytes, key) {
        reads += 1;
        if (key === 'subarray') return (from: number, to?: number) => new Proxy(bytes.subarray(from, to), counting);
        const value: unknown = Reflect.get(bytes, key);
        return typeof value === 'function' ? value.bind(bytes) : value;
      },
    };
    Buffer.concat = (parts) => new Proxy(concat(parts.map((part) => part.slice())), counting) as Buffer<ArrayBuffer>;
    try {
      for (let at = 0; at < content.length; at += 50) Array.from(splitter.split(content.subarray(at, at + 50), false));
      Array.from(splitter.split(Buffer.alloc(0), true));
    } finally {
      Buffer.concat = concat;
    }
    assert.ok(reads > content.length && reads < 30 * content.length, `${line}: ${reads}`);
  }
});

test('a file that is not a table is rejected, and a single-column list is read', async () => {
  for (const [content, cause] of [
    [JSON.stringify([['name'], ['Amal']], null, 2), /not a document/],
    [JSON.stringify(['tea', 'rice'], null, 2), /not a document/],
    ['[1, 2, 3]', /not a document/],
    ['["a","b"]\n["c","d"]\n', /not a document/],
    ['<?xml version="1.0"?>\n<rows>\n<row name="Amal"/>\n</rows>\n', /XML/],
    ['<table>\n<tr><td>Amal</td></tr>\n</table>\n', /web page/],
    ["-- dump\nINSERT INTO t VALUES (1,'a');\nINSERT INTO t VALUES (2,'b');\n", /SQL/],
    ['- name: Amal\n  city: Riyadh\n- name: Omar\n', /YAML/],
    ['[db]\nhost=a\nport=1\n', /settings/],
    ['| a | b |\n|---|---|\n| 1 | x |\n', /laid out/],
    ['NAME    AGE\nweb-0   5d\n', /laid out/],
    ['2026-01-31 10:00:00,123 INFO server has started\n2026-01-31 10:00:01,456 INFO it is ready\n', /log/],
    ['This is the first line of a long letter.\nAnd this is the second.\n', /a text/],
    [
      'Dear Amal,I write\nto say,as before,that\nall is well\nhere,there,and,everywhere\nand so,on,and on\n',
      /table|header/,
    ],
  ] as const)
    await assert.rejects(read(content), cause, content);
  for (const content of [
    'email\na@example.com\n',
    '[id],[name]\nx,y\n',
    '<TICKER>,<PER>\nx,y\n',
    'What do you like about our new shop?\nAll: really.\n',
  ])
    assert.equal((await read(content)).documents.length, 1, content);
  assert.equal((await read('host: a\nport: 1\n', { headerLine: 1 })).documents.length, 1);
});

test('Windows-1256 is detected wherever it begins, and other code pages are refused', async () => {
  const encoded = (text: string, encoding: string): Buffer => {
    const letters = new TextDecoder(encoding).decode(Uint8Array.from({ length: 256 }, (_, byte) => byte));
    return Buffer.from(Array.from(text, (letter) => letters.indexOf(letter)));
  };
  for (const before of ['', rowsOf(3000, () => 'x'.repeat(100))]) {
    const { documents, warnings } = await readAsImport(encoded(`city\n${before}درعا\nمكة المكرمة\n`, 'windows-1256'));
    assert.deepEqual([documents.slice(-2), warnings], [[{ city: 'درعا' }, { city: 'مكة المكرمة' }], ['code-page']]);
  }
  for (const [city, encoding] of [
    ['Köln\nGrößenwahn', 'windows-1252'],
    ['Москва\nКазань', 'windows-1251'],
    ['МОСКВА\nНОВОСИБИРСК', 'windows-1251'],
    ['Αθήνα\nΘεσσαλονίκη', 'windows-1253'],
    ['ירושלים\nחיפה', 'windows-1255'],
  ] as const)
    await assert.rejects(read(encoded(`city\n${city}\n`, encoding)), /not UTF-8/, city);
  const western = await read(encoded('city\nKöln\n', 'windows-1252'), { encoding: 'windows-1252' });
  assert.deepEqual(western.documents, [{ city: 'Köln' }]);
});

test('an odd row or name does not make an ordinary file look like another kind', async () => {
  for (const [content, documents] of [
    ['name,age\n\nAmal,unknown\nOmar,5\nLina,6\n', 3],
    ['name,n\nA,1\nB,2\n\nC,x\nD,4\nE,5\n', 5],
    ['# of items\n5\n6\n', 2],
    ['<b>name</b>,n\nx,1\n', 1],
    ['{\n"a": [\n{"b": 1},\n{"b": 2}\n]\n}\n{\n"a": 1\n}', 2],
  ] as const) {
    const outcome = await read(content);
    assert.deepEqual([outcome.documents.length, outcome.rejected], [documents, []], content);
  }
});

test('the plan names a number that a spreadsheet has shortened', async () => {
  assert.deepEqual((await readAsImport('a,b\nx,100200300\nx,9.66501E+11\n')).warnings, ['shortened b']);
  assert.deepEqual((await readAsImport('a,b\nx,1.5E+03\nx,6.02e+23\n')).warnings, ['rewritten b']);
});

test('a first row of texts is no header if the rows below have texts of the same form', async () => {
  for (const [first, second] of [
    ['amal@example.com', 'omar.k@example.org'],
    ['https://example.com/a', 'http://example.org'],
    ['3b241101-e2bb-4255-8caf-4136c566a962', '9346b1ff-bd4f-42c4-9caa-7b3c124201a4'],
    ['0501234567', '0559876543'],
    ['+966 50 123 4567', '+966 55 987 6543'],
    ['SKU-001', 'SKU-002'],
  ]) {
    const content = `Amal,${first}\nOmar,${second}\n`;
    await assert.rejects(read(content), { id: 'import.no-header' }, content);
    assert.equal((await read(content, { names: ['a', 'b'] })).documents.length, 2);
    assert.equal((await read(`name,address1\n${content}`)).documents.length, 2);
  }
  assert.equal((await read('name,Q1\nAmal,A2\nOmar,B1\n')).documents.length, 2);
});

test('joined files whose columns have other positions are refused', async () => {
  for (const header of ['id,price,name', '\uFEFFname,id,price', 'sku,id,name,price'])
    await assert.rejects(read(`id,name,price\n1,Pen,5\n2,Book,7\n3,Bag,9\n${header}\n4,11,Cup\n`), /Line 5 /, header);
  assert.equal((await read('id,name,price\n1,Pen,5\nid,name,price\n2,name,7\n')).documents.length, 2);
});

test('year.month and year.week values are not read as decimals', async () => {
  const { documents } = await read('month,Fiscal Week,rent per month\n2026.10,2026.40,950.50\n2026.1,2026.4,2026.10\n');
  assert.deepEqual(documents, [
    { month: '2026.10', 'Fiscal Week': '2026.40', 'rent per month': 950.5 },
    { month: '2026.1', 'Fiscal Week': '2026.4', 'rent per month': 2026.1 },
  ]);
});
