import assert from 'node:assert/strict';
import { test } from 'node:test';
import { marked } from 'marked';
import { getDocument } from 'pdfjs-dist/legacy/build/pdf.mjs';
import * as md from '../../../shared/writers/markdown.ts';
import { sanitiseUserMarkdown } from './typed-markdown.ts';
import { pdfOfMarkdown } from './pdf-of-markdown.ts';
import { loadFontFaces } from './fonts.ts';
import { layOutTextLines } from './lines.ts';

const OPTIONS = { title: 'Fail over shop', language: 'en', createdMs: 0 } as const;

/** The text of every page, as a reader that copies it gets it. */
async function pagesOf(bytes: Buffer): Promise<string[]> {
  const task = getDocument({ data: new Uint8Array(bytes), verbosity: 0 });
  const document = await task.promise;
  const pages: string[] = [];
  for (let number = 1; number <= document.numPages; number += 1) {
    const { items } = await (await document.getPage(number)).getTextContent();
    pages.push(items.map((item) => ('str' in item ? item.str : '')).join(' '));
  }
  await task.destroy();
  return pages.map((page) => page.replaceAll(/\s+/g, ' '));
}

test('a sign can be copied although an earlier document drew it only as a part of another', async () => {
  await pdfOfMarkdown('; é أ', OPTIONS);
  assert.match((await pagesOf(await pdfOfMarkdown('12,400', OPTIONS)))[0] ?? '', /12,400/);
});

test('headings, lists, tables and code are on the page, with title, digest and page number', async () => {
  const markdown =
    '# Plan\n\n- one **strong**\n  1. two\n\n| a | b |\n|---|--:|\n| left | 12,400 |\n\n```\nCLUSTER FAILOVER\n```\n';
  const [page, ...more] = await pagesOf(await pdfOfMarkdown(markdown, { ...OPTIONS, footer: 'Marsad' }));
  assert.equal(more.length, 0);
  for (const words of ['Plan', 'one', 'strong', '1.', 'two', 'left', '12,400', 'CLUSTER FAILOVER', 'Fail over shop'])
    assert.ok(page?.includes(words), `${words} in ${page}`);
  assert.match(page ?? '', /SHA-256 [0-9a-f]{32}.*Marsad.*Page 1 of 1/);
});

test('the same Markdown gives the same document', async () => {
  const [one, two] = await Promise.all([
    pdfOfMarkdown('# A\n\nb → c', OPTIONS),
    pdfOfMarkdown('# A\n\nb → c', OPTIONS),
  ]);
  assert.deepEqual(one, two);
});

test('long text flows over pages, a table repeats its header', async () => {
  const rows = Array.from({ length: 120 }, (_, n) => `| node-${n} | primary | ok |`).join('\n');
  const pages = await pagesOf(await pdfOfMarkdown(`| where | role | state |\n|---|---|---|\n${rows}\n`, OPTIONS));
  assert.ok(pages.length > 1);
  for (const page of pages) assert.match(page, /where +role +state/);
  for (let n = 0; n < 120; n += 1) assert.ok(pages.some((page) => page.includes(`node-${n} `)));
});

test('a long document lets other work go on', async (context) => {
  await pdfOfMarkdown('warm', OPTIONS);
  // Every look at the clock finds the time slice used up, however fast the machine is.
  let [nowMs, turns] = [0, 0];
  context.mock.method(performance, 'now', () => (nowMs += 100));
  const count = (): void => {
    turns += 1;
    timer = setImmediate(count);
  };
  let timer = setImmediate(count);
  await pdfOfMarkdown(`| a |\n|---|\n${'| row |\n'.repeat(200)}`, OPTIONS).finally(() => clearImmediate(timer));
  assert.ok(nowMs >= 200 * 100 && turns >= 200, `${turns} turns`);
});

test('chapters begin on pages of their own, and the first on the first', async () => {
  const pages = await pagesOf(await pdfOfMarkdown('# One\n\n## Part\n\n# Two', { ...OPTIONS, hasChapters: true }));
  assert.deepEqual(
    pages.map((page) => page.match(/One|Part|Two/g)),
    [['One', 'Part'], ['Two']],
  );
});

test('a cover lists the chapters with their pages, and a handout has no digest', async () => {
  const cover = { subtitle: 'For the trainer', contents: 'Contents' };
  const options = { ...OPTIONS, cover, hasChapters: true, hasDigest: false };
  const pages = await pagesOf(await pdfOfMarkdown('# One\n\n# Two', options));
  assert.match(pages[0] ?? '', /For the trainer.*Contents.*2.*One.*3.*Two/);
  assert.match(pages[2] ?? '', /Two.*Page 3 of 3/);
  assert.doesNotMatch(pages.join(), /SHA-256/);
});

test('what no face can draw, and what hides in text, is written as its code point', async () => {
  const [page] = await pagesOf(await pdfOfMarkdown('key 日 and a\u202Egnp.exe', OPTIONS));
  assert.match(page ?? '', /key \\u\{65e5\} and a ?\\u\{202e\} ?gnp\.exe/);
});

test('what a person typed is on the page as it was typed', async () => {
  const texts = [
    '<img src=x>',
    '[l](u)',
    '![i](u)',
    '**b** _i_ `c`',
    'a | b \\| c',
    '&amp; &#60;',
    'http://a.example/_b_',
    '1. # - +',
  ];
  const markdown = md.renderMarkdown(texts.flatMap((text) => [md.paragraph(text), md.table(['cell'], [[text]])]));
  const page = (await pagesOf(await pdfOfMarkdown(markdown, OPTIONS))).join('').replaceAll(' ', '');
  for (const text of texts) assert.equal(page.split(text.replaceAll(' ', '')).length, 3, text);
});

test('typed Markdown keeps its lists and code, and has no HTML, no image and no open end', () => {
  const typed = '# Why\n\n1. **disk** `full`\n2. <img src=x> ![i](u)\n\n<script>\n</script>\n\n```\nleft open';
  const html = marked.parse(md.renderMarkdown([...sanitiseUserMarkdown(typed, 2), md.heading(2, 'Next')]), {
    async: false,
  });
  assert.equal(html.match(/(?<=<)\w+/g)?.join(' '), 'h3 ol li strong code li p pre code h2');
});

test('Arabic is set from the right, its code from the left', async () => {
  const faces = await loadFontFaces();
  const [line] = layOutTextLines(
    [
      { text: 'العقدة ', style: 'plain' },
      { text: '127.0.0.1:7004', style: 'code' },
      { text: ' رئيسية (الآن)', style: 'plain' },
    ],
    { faces, size: 10, width: 500, direction: 'rtl' },
  );
  const seen = line!.pieces.map(({ text }) => text.trim());
  assert.deepEqual(
    seen.filter((text) => text !== ''),
    ['رئيسية )الآن(', '127.0.0.1:7004', 'العقدة'],
  );
});

test('an Arabic document reads back', async () => {
  const [page] = await pagesOf(await pdfOfMarkdown('# مرحبا', { ...OPTIONS, title: 'مرصد', language: 'ar' }));
  for (const letter of 'مرحبا') assert.ok(page?.normalize('NFKC').includes(letter), page);
});

test('a word wider than the line, an endless cell and an empty document do no harm', async () => {
  const long = 'x'.repeat(20_000);
  assert.ok((await pagesOf(await pdfOfMarkdown(`${long}\n\n| a |\n|---|\n| ${long} |\n`, OPTIONS))).length > 2);
  assert.equal((await pagesOf(await pdfOfMarkdown('', OPTIONS))).length, 1);
});
