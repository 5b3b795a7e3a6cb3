// Aligned columns for the terminal. Cells may carry colour; widths count only what is seen.

import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { styleTerminalText } from './printer.ts';

export interface TerminalColumn {
  readonly title: string;
  /** Figures stand on the right. */
  readonly align?: 'right';
}

const GAP = '  ';

/** A header and one line per row; nothing but the header's absence when there are no rows. */
export function formatTable(columns: readonly TerminalColumn[], rows: readonly (readonly string[])[]): string[] {
  if (rows.length === 0) return [];
  const widths = columns.map(({ title }, index) =>
    rows.reduce((widest, row) => Math.max(widest, widthOf(row[index] ?? '')), widthOf(title)),
  );
  const line = (cells: readonly string[]): string =>
    columns
      .map((column, index) => pad(cells[index] ?? '', widths[index]!, column.align))
      .join(GAP)
      .trimEnd();
  return [styleTerminalText('dim', line(columns.map(({ title }) => title))), ...rows.map(line)];
}

/** Node measures text only to place a cursor behind it. */
const ruler = createInterface({ input: new PassThrough() });

/** Columns of the terminal: Chinese characters take two, the marks above Arabic letters none. */
function widthOf(cell: string): number {
  if (/^[ -~]*$/.test(cell)) return cell.length;
  ruler.setPrompt(stripVTControlCharacters(cell));
  return ruler.getCursorPos().cols;
}

function pad(cell: string, wanted: number, align: TerminalColumn['align']): string {
  const space = ' '.repeat(Math.max(0, wanted - widthOf(cell)));
  return align === 'right' ? space + cell : cell + space;
}

/** A title over lines, with a space before the next section; nothing when there are no lines. */
export function formatSection(title: string, lines: readonly string[]): string[] {
  return lines.length === 0
    ? []
    : [styleTerminalText('bold', title), ...lines.map((line) => (line === '' ? '' : `  ${line}`)), ''];
}
