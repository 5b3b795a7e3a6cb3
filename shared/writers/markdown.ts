// The one writer of Markdown, and so of what goes into a PDF. A string is always text: only these functions make markup.

/** An array is its parts in a row. */
export type Inline =
  | string
  | { readonly strong: Inline }
  | { readonly emphasis: Inline }
  | { readonly code: string }
  | readonly Inline[];

export interface Block {
  readonly markdown: string;
}

export interface ListItem {
  readonly text: Inline;
  readonly isChecked?: boolean;
  readonly below?: readonly Block[];
}

export const strong = (content: Inline): Inline => ({ strong: content });
export const emphasis = (content: Inline): Inline => ({ emphasis: content });
export const code = (text: string): Inline => ({ code: text });

export function renderMarkdown(blocks: readonly Block[]): string {
  return `${joined(blocks, '\n\n')}\n`;
}

export function heading(level: number, content: Inline): Block {
  return { markdown: `${'#'.repeat(level)} ${inline(content).trim()}` };
}

export function paragraph(content: Inline): Block {
  return { markdown: line(content) };
}

/** A text whose line ends count. */
export function paragraphs(text: string): Block {
  return { markdown: joined(text.split('\n').map(paragraph), '\n\n') };
}

export function list(items: readonly (Inline | ListItem)[], mark: '-' | `${number}.` = '-'): Block {
  const lines = items.map((item) => {
    const {
      text,
      isChecked,
      below = [],
    }: ListItem = typeof item === 'object' && 'text' in item ? item : { text: item };
    const box = isChecked === undefined ? '' : isChecked ? '[x] ' : '[ ] ';
    const body = joined([{ markdown: box + line(text) }, ...below], '\n');
    return `${mark} ${body.replaceAll(/\n(?=.)/g, `\n${' '.repeat(mark.length + 1)}`)}`;
  });
  return { markdown: lines.join('\n') };
}

/** `figures`: the columns that are aligned to the right. */
export function table(
  head: readonly Inline[],
  rows: readonly (readonly Inline[])[],
  figures: readonly number[] = [],
): Block {
  const row = (cells: readonly Inline[]): string => `| ${cells.map((cell) => inline(cell, true).trim()).join(' | ')} |`;
  const rule = `|${head.map((_, column) => (figures.includes(column) ? '--:|' : '---|')).join('')}`;
  return { markdown: [row(head), rule, ...rows.map(row)].join('\n') };
}

export function codeBlock(lines: readonly string[]): Block {
  const text = lines.flatMap((each) => each.split(/\r?\n/).map(visible)).join('\n');
  const fence = fenceAround(text, 3);
  return { markdown: lines.length === 0 ? '' : `${fence}\n${text}\n${fence}` };
}

export function quote(blocks: readonly Block[]): Block {
  return { markdown: joined(blocks, '\n\n').replaceAll(/^/gm, '> ') };
}

/** Nothing where the blocks are empty. */
export function section(level: number, title: Inline, ...blocks: readonly Block[]): Block {
  return { markdown: joined(blocks, '') === '' ? '' : joined([heading(level, title), ...blocks], '\n\n') };
}

function joined(blocks: readonly Block[], between: string): string {
  return blocks.flatMap(({ markdown }) => markdown || []).join(between);
}

/** At the start of a line, these would begin a list, a rule or a heading. */
function line(content: Inline): string {
  return inline(content)
    .trim()
    .replace(/^[-+=:]/, '\\$&')
    .replace(/^(\d+)([.)])(?= |$)/, '$1\\$2');
}

function inline(content: Inline, isInTable = false): string {
  if (typeof content === 'string') return escaped(content);
  // A table ends its cell at a bar, even inside code.
  if ('code' in content)
    return isInTable && content.code.includes('|') ? escaped(content.code) : codeSpan(content.code);
  if ('strong' in content) return marked('**', inline(content.strong, isInTable));
  if ('emphasis' in content) return marked('*', inline(content.emphasis, isInTable));
  return content.map((part) => inline(part, isInTable)).join('');
}

const marked = (mark: string, text: string): string => (text.trim() === '' ? text : `${mark}${text.trim()}${mark}`);

/** Markup, entities, and what makes a link of a bare address. An underscore inside a word is no markup. */
const SPECIAL = /[\\`*[\]<>#|~$@]|&(?=#|\w+;)|(?<![A-Za-z\d])_|_(?![A-Za-z\d])|:(?=\/\/)|(?<=www)\./gi;

function escaped(text: string): string {
  return visible(text.replaceAll(/\s+/g, ' ')).replaceAll(SPECIAL, '\\$&');
}

function codeSpan(value: string): string {
  const text = visible(value.replaceAll(/\s/g, ' ')).trim();
  const fence = fenceAround(text, 1);
  const padding = text.includes('`') ? ' ' : '';
  return text === '' ? '' : `${fence}${padding}${text}${padding}${fence}`;
}

function fenceAround(text: string, minLength: number): string {
  return '`'.repeat((text.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length + 1), minLength));
}

/** Control characters, and those that reverse the text behind them. */
function visible(text: string): string {
  return text.replaceAll(
    /(?!\t)[\p{Cc}\u2028\u2029\u202A-\u202E]/gu,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
