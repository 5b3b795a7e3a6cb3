// `marsad images <files or folders>`: needs no connection and no engine.

import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import type { Command } from 'commander';
import {
  IMAGE_FORMAT_LABELS,
  IMAGE_FORMATS,
  IMAGE_QUALITY,
  isImageOptimised,
  PICTURE_MARKUP_FILE,
  pictureMarkup,
  imageSavingsReport,
  type ImageResult,
  type ImageSavingsReport,
  type ImageSavingsRow,
} from '../../../../shared/model/web/images.ts';
import type { Progress } from '../../../../shared/model/runs/progress.ts';
import { appError } from '../../../kit/app-error.ts';
import { systemClock } from '../../../kit/system-clock.ts';
import { EXIT, type ExitCode } from '../../../terminal/exit-codes.ts';
import { formatCliBytes } from '../../../terminal/figures.ts';
import { escapeForTerminal } from '../../../terminal/printable.ts';
import { addJsonOption, runCliSession, type CommonCliOptions, type Session } from '../../../terminal/session.ts';
import { formatSection, formatTable } from '../../../terminal/table.ts';
import { spokenLanguage, terminalWords } from '../../../terminal/words.ts';
import { parseInteger } from '../../../../shared/input/numbers.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface ImagesOptions extends CommonCliOptions {
  readonly out: string;
  readonly base: string;
  readonly quality: string;
  readonly jobs?: string;
}

/** Node works on four images at most, however many are asked for; each of them uses several cores. */
const MAX_JOBS = 4;

const jsonHelp = (): string => `
JSON (--json):
  folder, markupFile, images[]: source, state (made, skipped, failed), why, sizeBytes, width, height, isTransparent, kept, markup,
    files[]: name, format, width, height, sizeBytes
  report: widest, byWidth[] (images, againstBytes, formats[]: format, sizeBytes, saving), all (files, sizeBytes)
${t('help.exit')}`;

export function registerImages(program: Command): void {
  addJsonOption(program.command('images'))
    .argument('<paths...>', t('help.paths'))
    .description(t('help'))
    .option('--out <folder>', t('help.out'), 'web-images')
    .option('--base <address>', t('help.base'), '/images/')
    .option('--quality <number>', t('help.quality'), String(IMAGE_QUALITY))
    .option('--jobs <number>', t('help.jobs'))
    .addHelpText('after', `\n${t('help.more')}\n${jsonHelp()}`)
    .action((paths: readonly string[], options: ImagesOptions) =>
      runCliSession(options, (session) => makeImages(session, paths, options)),
    );
}

/** The library brings a program for each kind of machine, and an installation may lack the right one. */
export function throwImageLibraryError(cause: unknown): never {
  throw appError('unsupported', 'images.no-library', { said: String(cause).split('\n')[0] }, { cause });
}

function wholeNumber(option: string, written: string, most: number): number {
  const number = parseInteger(written, 1, most);
  if (number !== undefined) return number;
  throw appError('bad_request', 'images.bad-number', { option, most });
}

async function makeImages(session: Session, paths: readonly string[], options: ImagesOptions): Promise<ExitCode> {
  const { printer, signal } = session;
  const quality = wholeNumber('--quality', options.quality, 100);
  const jobs = wholeNumber('--jobs', options.jobs ?? String(Math.min(MAX_JOBS, availableParallelism())), MAX_JOBS);
  const { findOriginalImages } = await import('./find-originals.ts');
  const originals = await findOriginalImages(paths);
  const { convertImageBatch } = await import('./batch.ts').catch(throwImageLibraryError);
  const { base } = options;
  const folder = resolve(options.out);
  const onProgress = (progress: Progress): void => printer.progress(progressLine(progress));
  const results = await convertImageBatch(originals, {
    folder,
    quality,
    base,
    jobs,
    signal,
    onProgress,
    clock: systemClock,
  });
  const report = imageSavingsReport(results.filter(isImageOptimised));
  const markupFile = report === null ? null : join(folder, PICTURE_MARKUP_FILE);
  const images = results.map((result) =>
    isImageOptimised(result) ? { ...result, markup: pictureMarkup(result, base) } : { ...result, why: result.why.en },
  );
  printer.result({ folder, markupFile, images, report }, () => [
    ...formatSection(t('left'), leftLines(results)),
    ...(report === null ? [t('nothing')] : [...reportLines(report), ...closingLines(results, report, folder, base)]),
  ]);
  if (report === null) return EXIT.failed;
  return results.some(({ state }) => state === 'failed') ? EXIT.incomplete : EXIT.done;
}

function progressLine({ done, total, perSecond, remainingMs }: Progress): string {
  const count = t('progress', { done, total: total ?? done });
  if (perSecond === null || remainingMs === null) return count;
  return `${count} · ${t('progress.rate', { perMinute: perSecond * 60, leftMs: remainingMs })}`;
}

function leftLines(results: readonly ImageResult[]): readonly string[] {
  return results.flatMap((result) =>
    isImageOptimised(result)
      ? []
      : [`${escapeForTerminal(result.source)}  ${escapeForTerminal(result.why[spokenLanguage()])}`],
  );
}

function reportLines({ widest, byWidth }: ImageSavingsReport): readonly string[] {
  const right = (title: string) => ({ title, align: 'right' as const });
  const formats = IMAGE_FORMATS.map((format) => right(IMAGE_FORMAT_LABELS[format]));
  const sizes = (row: ImageSavingsRow): readonly string[] =>
    row.formats.map(({ sizeBytes, saving }) => {
      const change = `(${saving > 0 ? '−' : '+'}${Math.abs(Math.round(saving * 100))} %)`;
      return sizeBytes === row.againstBytes ? formatCliBytes(sizeBytes) : `${formatCliBytes(sizeBytes)} ${change}`;
    });
  return [
    ...formatSection(t('widest'), [
      ...formatTable(
        [right(t('images')), right(t('originals')), ...formats],
        [[String(widest.images), formatCliBytes(widest.againstBytes), ...sizes(widest)]],
      ),
      ...(widest.narrowed > 0 ? [t('narrowed', { narrowed: widest.narrowed, images: widest.images })] : []),
    ]),
    ...formatSection(
      t('byWidth'),
      formatTable(
        [right(t('width')), right(t('images')), ...formats],
        byWidth.map((row) => [String(row.width), String(row.images), ...sizes(row)]),
      ),
    ),
  ];
}

function closingLines(results: readonly ImageResult[], { all }: ImageSavingsReport, folder: string, base: string) {
  const made = results.filter(isImageOptimised);
  const kept = made.reduce((sum, image) => sum + image.kept, 0);
  const transparent = made.filter(({ isTransparent }) => isTransparent).length;
  return [
    t('written', { ...all, folder }),
    ...(kept > 0 ? [t('kept', { kept })] : []),
    ...(transparent > 0 ? [t('transparent', { transparent })] : []),
    t('markup', { file: join(folder, PICTURE_MARKUP_FILE) }),
    ...(made.length === 1 ? ['', ...pictureMarkup(made[0]!, base).split('\n')] : []),
  ];
}
