import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { marked } from 'marked';
import * as md from './markdown.ts';

const PIECES = [
  ...'\\`*_[]()<>#|~$@&!:;=+-. \n\t1aم',
  '```',
  '<img src=x>',
  '&amp;',
  '&#60;',
  'http://a.example',
  'www.',
  'a@b.example',
  '1. ',
  '\n\n',
];
const hostile = fc.string({ unit: fc.constantFrom(...PIECES), minLength: 1 }).filter((text) => text.trim() !== '');

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'", '#60': '<' };

/** The tags that a Markdown parser makes of it, and the text that a browser would show. */
function rendered(blocks: readonly md.Block[]): { tags: string[]; text: string } {
  const html = marked.parse(md.renderMarkdown(blocks), { async: false });
  const text = html.replaceAll(/<[^>]*>/g, '').replaceAll(/&(#?\w+);/g, (all, name: string) => ENTITIES[name] ?? all);
  return { tags: html.match(/<[^>]*>/g) ?? [], text: text.replaceAll(/\s/g, '') };
}

const PLACES: readonly ((text: string) => md.Block)[] = [
  (text) => md.heading(2, text),
  (text) => md.paragraph(text),
  (text) => md.paragraph(['a ', md.strong(text), ' ', md.code(text), ' ', md.emphasis(text)]),
  (text) => md.list([text, { text, isChecked: true, below: [md.list([text]), md.codeBlock([text])] }], '1.'),
  (text) => md.table([text, text], [[text, md.code(text.replaceAll('|', '!'))]]),
  (text) => md.quote([md.paragraph(text)]),
  (text) => md.codeBlock([text]),
];

test('in every place, a text makes no markup and loses no character', () => {
  fc.assert(
    fc.property(hostile, (text) => {
      for (const place of PLACES) {
        const [got, plain] = [text, 'X'].map((each) => rendered([place(each), md.paragraph('end')]));
        // A loose list wraps its items in paragraphs.
        const structure = (tags: string[]) => tags.filter((tag) => !/^<\/?p>$/.test(tag));
        assert.deepEqual(structure(got!.tags), structure(plain!.tags));
        const bare = (shown: string) => shown.replaceAll(/\s/g, '').replaceAll('|', '!');
        assert.equal(bare(got!.text), bare(plain!.text.replaceAll('X', () => text)));
      }
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('control characters are made visible', () => {
  for (const place of PLACES) assert.match(rendered([place('a\u001B[31m\u202Eb')]).text, /a\\u001b\[31m\\u202eb/);
});
