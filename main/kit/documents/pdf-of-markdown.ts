// Evidence on paper: Markdown as a PDF that can go into a change ticket. Latin and Arabic, each line in its own order, nothing
// fetched. The header carries the SHA-256 of the Markdown, so that paper and file can be compared.

import { hash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Language } from '../../../shared/text.ts';
import { parseMarkdownBlocks } from './blocks.ts';
import { drawPdfBlocks } from './draw-blocks.ts';
import { loadFontFaces } from './fonts.ts';
import { layOutTextLines, type TextDirection } from './lines.ts';
import { createPdfPage, PDF_COLOURS, PDF_PAGE_MARGIN, type PdfDrawing, type PdfPage } from './page.ts';

/** A first page with the title, and the chapters with their page numbers. */
export interface PdfCover {
  readonly subtitle: string;
  /** The heading above the chapters. */
  readonly contents: string;
}

export interface PdfOptions {
  /** In the header of every page, and the document's own title. */
  readonly title: string;
  /** `ar` sets the document from right to left. */
  readonly language: Language;
  /** At the foot of every page, beside its number. */
  readonly footer?: string;
  /** The moment the document says it was made; the same Markdown and moment give the same text and pages. */
  readonly createdMs?: number;
  /** Each heading of the first rank begins a page, so that a chapter can be printed alone. */
  readonly hasChapters?: boolean;
  readonly cover?: PdfCover | undefined;
  /** False for what is no evidence, such as a handout. */
  readonly hasDigest?: boolean;
  /** A paragraph that holds only one of these names is drawn by its function. */
  readonly figures?: ReadonlyMap<string, (page: PdfPage) => void>;
}

/** A report of hundreds of pages takes seconds, in the process that also reads the servers and renews leases. */
const SLICE_MS = 20;
const SMALL = 7.5;
const PAGE_WORDS: Readonly<Record<Language, (page: number, of: number) => string>> = {
  en: (page, of) => `Page ${page} of ${of}`,
  ar: (page, of) => `صفحة ${page} من ${of}`,
};

export async function pdfOfMarkdown(markdown: string, options: PdfOptions): Promise<Buffer> {
  const { title, language, createdMs = Date.now() } = options;
  const direction: TextDirection = language === 'ar' ? 'rtl' : 'ltr';
  const page = await createPdfPage({ faces: await loadFontFaces(), direction, title, language, createdMs });
  const bytes = collect(page.document);
  let pausedMs = performance.now();
  for (const _ of drawDocument(page, markdown, options)) {
    if (performance.now() - pausedMs < SLICE_MS) continue;
    await nextTurn();
    pausedMs = performance.now();
  }
  page.document.end();
  return bytes;
}

function* drawDocument(page: PdfPage, markdown: string, options: PdfOptions): PdfDrawing {
  const { title, cover, hasChapters = false } = options;
  const chapters: Chapter[] = [];
  if (cover) page.document.addPage();
  for (const block of parseMarkdownBlocks(markdown)) {
    if (hasChapters && block.type === 'heading' && block.depth === 1) {
      page.need(Number.POSITIVE_INFINITY);
      const name = block.spans.map(({ text }) => text).join('');
      chapters.push({ name, page: page.document.bufferedPageRange().count });
      page.document.outline.addItem(name);
    }
    const figure = block.type === 'paragraph' && options.figures?.get(block.spans.map(({ text }) => text).join(''));
    if (figure) figure(page);
    else yield* drawPdfBlocks(page, [block], { left: page.left, right: page.right });
  }
  if (cover) drawCover(page, title, cover, chapters);
  yield* stampPages(page, options, hash('sha256', markdown));
}

interface Chapter {
  readonly name: string;
  readonly page: number;
}

function drawCover(page: PdfPage, title: string, { subtitle, contents }: PdfCover, chapters: readonly Chapter[]): void {
  const { faces, direction, left, right } = page;
  const write = (text: string, size: number, align: 'start' | 'end' = 'start'): void => {
    for (const line of layOutTextLines([{ text, style: 'plain' }], {
      faces,
      size,
      width: right - left - 40,
      direction,
    }))
      page.line(line, { left, right, size, align });
  };
  page.document.switchToPage(0);
  page.y = 180;
  write(title, 30);
  write(subtitle, 13);
  page.y += 70;
  write(contents, 16);
  for (const chapter of chapters) {
    const top = (page.y += 8);
    write(String(chapter.page), 11, 'end');
    page.y = top;
    write(chapter.name, 11);
  }
}

function* stampPages(
  page: PdfPage,
  { title, language, footer = '', cover, hasDigest = true }: PdfOptions,
  digest: string,
): PdfDrawing {
  const { count } = page.document.bufferedPageRange();
  const middle = page.document.page.width / 2;
  const { left, right, bottom } = page;
  for (let index = cover ? 1 : 0; index < count; index += 1) {
    yield;
    page.document.switchToPage(index);
    small(page, title, { y: PDF_PAGE_MARGIN - 14, left, right: right - 210, align: 'start' });
    if (hasDigest)
      small(page, `SHA-256 ${digest.slice(0, 32)}`, { y: PDF_PAGE_MARGIN - 14, left, right, align: 'end' }, 'code');
    page.document
      .moveTo(left, PDF_PAGE_MARGIN + 2)
      .lineTo(right, PDF_PAGE_MARGIN + 2)
      .lineWidth(0.5)
      .stroke(PDF_COLOURS.line);
    small(page, footer, { y: bottom + 16, left, right: middle + 120, align: 'start' });
    small(page, PAGE_WORDS[language](index + 1, count), { y: bottom + 16, left, right, align: 'end' });
  }
}

interface Place {
  readonly y: number;
  readonly left: number;
  readonly right: number;
  readonly align: 'start' | 'end';
}

/** One line; what does not fit is left out. */
function small(page: PdfPage, text: string, { y, left, right, align }: Place, style: 'plain' | 'code' = 'plain'): void {
  const { direction, faces } = page;
  const width = right - left;
  const [line] = layOutTextLines([{ text: text.replaceAll('\n', ' '), style }], {
    faces,
    size: SMALL,
    width,
    direction,
  });
  const isMirrored = direction === 'rtl' && align === 'start';
  const inset = page.right - right; // a line at the start is kept off what stands at the end
  const place = isMirrored ? { left: left + inset, right: right + inset } : { left, right };
  page.y = y;
  page.line(line!, { ...place, size: SMALL, align, ink: PDF_COLOURS.muted });
}

function collect(document: PDFKit.PDFDocument): Promise<Buffer> {
  const chunks: Buffer[] = [];
  return new Promise((resolve, reject) => {
    document.on('data', (chunk: Uint8Array) => chunks.push(Buffer.from(chunk)));
    document.on('end', () => resolve(Buffer.concat(chunks)));
    document.on('error', reject);
  });
}
