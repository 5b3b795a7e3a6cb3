// Sets a paper as a PDF in a thread. It takes many seconds, and a page gives up its connection to an engine that is silent for so long.

import { parentPort, workerData } from 'node:worker_threads';
import type { Language } from '../../../shared/text.ts';
import type { PdfPage } from '../../evidence/page.ts';
import { pdfOfMarkdown } from '../../evidence/pdf-of-markdown.ts';
import { drawPicture } from './draw-picture.ts';
import type { Paper } from './handouts.ts';

const { title, markdown, pictures = [], language } = workerData as Paper & { readonly language: Language };
const figures = new Map(
  [...pictures].map(([place, picture]) => [place, (page: PdfPage) => drawPicture(page, picture, language)]),
);
const pdf = await pdfOfMarkdown(markdown, { title, language, hasChapters: true, figures });
parentPort!.postMessage(pdf.toString('base64'));
