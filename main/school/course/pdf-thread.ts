// Sets a paper as a PDF in a thread. It takes many seconds, and a page gives up its connection to an engine that is silent for so long.

import { parentPort, workerData } from 'node:worker_threads';
import type { Language } from '../../../shared/text.ts';
import type { PdfPage } from '../../kit/documents/page.ts';
import { pdfOfMarkdown } from '../../kit/documents/pdf-of-markdown.ts';
import { drawLessonPicture } from './draw-picture.ts';
import type { CourseHandout } from './handouts.ts';

const {
  title,
  markdown,
  cover,
  pictures = [],
  language,
} = workerData as CourseHandout & { readonly language: Language };
const figures = new Map(
  [...pictures].map(([place, picture]) => [place, (page: PdfPage) => drawLessonPicture(page, picture, language)]),
);
const pdf = await pdfOfMarkdown(markdown, { title, language, cover, hasChapters: true, hasDigest: false, figures });
parentPort!.postMessage(pdf.toString('base64'));
