// Images for the web: what was made of each original, how much smaller it is, and the markup that shows it. A saving is only ever
// told together with what it is compared to.

import type { Wording } from '../../text.ts';
import type { Progress } from '../runs/progress.ts';

export const IMAGE_FORMATS = ['avif', 'webp', 'jpeg'] as const;
export type ImageFormat = (typeof IMAGE_FORMATS)[number];
export const IMAGE_FORMAT_LABELS: Readonly<Record<ImageFormat, string>> = { avif: 'AVIF', webp: 'WebP', jpeg: 'JPEG' };

export const IMAGE_WIDTHS = [320, 640, 1280, 1920] as const;
export const IMAGE_QUALITY = 80;

/** Of the drop area, whose files travel to the engine and back in pieces. */
export const IMAGE_UPLOAD_LIMITS = { files: 100, fileBytes: 30_000_000, pieceBytes: 1_000_000 } as const;

export interface ImageFile {
  readonly name: string;
  readonly format: ImageFormat;
  readonly width: number;
  readonly height: number;
  readonly sizeBytes: number;
}

export interface OptimisedImage {
  readonly state: 'made';
  readonly source: string;
  readonly sizeBytes: number;
  /** As it is seen: after it was turned upright. */
  readonly width: number;
  readonly height: number;
  readonly isTransparent: boolean;
  /** Narrowest first. */
  readonly files: readonly ImageFile[];
  /** Of its files, those that were there from an earlier run. */
  readonly kept: number;
}

/** `skipped`: it is whole, but not for this tool. `failed`: it should have worked. */
export interface SkippedOrFailedImage {
  readonly state: 'skipped' | 'failed';
  readonly source: string;
  readonly why: Wording;
}

export type ImageResult = OptimisedImage | SkippedOrFailedImage;

export interface ImageFormatSize {
  readonly format: ImageFormat;
  readonly sizeBytes: number;
  /** Against `againstBytes` of its row, 0–1; below 0 where it is larger. */
  readonly saving: number;
}

export interface ImageSavingsRow {
  readonly images: number;
  readonly againstBytes: number;
  readonly formats: readonly ImageFormatSize[];
}

export interface ImageSavingsReport {
  /** The widest file of each image against its original: fewer pixels and another format together. */
  readonly widest: ImageSavingsRow & { readonly narrowed: number };
  /** Against the JPEG of the same width: what the format alone saves. */
  readonly byWidth: readonly (ImageSavingsRow & { readonly width: number })[];
  /** A visitor loads one file of an image; the disk holds them all. */
  readonly all: { readonly files: number; readonly sizeBytes: number };
}

export const isImageOptimised = (result: ImageResult): result is OptimisedImage => result.state === 'made';

const bytesOf = (files: readonly { readonly sizeBytes: number }[]): number =>
  files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

export function widestImageVariants({ files }: OptimisedImage): readonly ImageFile[] {
  return files.filter(({ width }) => width === files.at(-1)?.width);
}

/** Null where nothing was made. */
export function imageSavingsReport(images: readonly OptimisedImage[]): ImageSavingsReport | null {
  if (images.length === 0) return null;
  const row = (files: readonly ImageFile[], againstBytes: number): ImageSavingsRow => ({
    images: files.length / IMAGE_FORMATS.length,
    againstBytes,
    formats: IMAGE_FORMATS.map((format) => {
      const sizeBytes = bytesOf(files.filter((file) => file.format === format));
      return { format, sizeBytes, saving: 1 - sizeBytes / againstBytes };
    }),
  });
  const files = images.flatMap((image) => image.files);
  const onDisk = [...new Map(files.map((file) => [file.name, file])).values()];
  return {
    widest: {
      ...row(images.flatMap(widestImageVariants), bytesOf(images)),
      narrowed: images.filter((image) => image.width > (image.files.at(-1)?.width ?? 0)).length,
    },
    byWidth: IMAGE_WIDTHS.flatMap((width) => {
      const same = files.filter((file) => file.width === width);
      return same.length === 0
        ? []
        : [{ width, ...row(same, bytesOf(same.filter(({ format }) => format === 'jpeg'))) }];
    }),
    all: { files: onDisk.length, sizeBytes: bytesOf(onDisk) },
  };
}

/**
 * A browser takes the first source that it can read, so the smallest format stands first, and one that is larger than the JPEG is left out.
 * It stays for a transparent image, whose JPEG has a white background. `base`: the address of the folder on the site.
 */
export function pictureMarkup({ files, isTransparent }: OptimisedImage, base: string): string {
  const folder = base === '' || base.endsWith('/') ? base : `${base}/`;
  // A space or a comma would end an address inside `srcset`.
  const address = ({ name }: ImageFile): string =>
    `${folder.replaceAll(/[\s",<>]/g, encodeURIComponent).replaceAll('&', '&amp;')}${encodeURIComponent(name)}`;
  const filesOf = (format: ImageFormat): readonly ImageFile[] => files.filter((file) => file.format === format);
  const widest = filesOf('jpeg').at(-1)!;
  const choice = (format: ImageFormat): string =>
    `srcset="${filesOf(format)
      .map((file) => `${address(file)} ${file.width}w`)
      .join(', ')}" sizes="(max-width: ${widest.width}px) 100vw, ${widest.width}px"`;
  const sources = (['avif', 'webp'] as const)
    .filter((format) => isTransparent || bytesOf(filesOf(format)) < bytesOf(filesOf('jpeg')))
    .sort((one, other) => bytesOf(filesOf(one)) - bytesOf(filesOf(other)));
  return [
    '<picture>',
    ...sources.map((format) => `  <source type="image/${format}" ${choice(format)}>`),
    `  <img src="${address(widest)}" ${choice('jpeg')} width="${widest.width}" height="${widest.height}" alt="" loading="lazy" decoding="async">`,
    '</picture>',
  ].join('\n');
}

export const PICTURE_MARKUP_FILE = 'marsad-pictures.html';

export function allPictureMarkup(images: readonly OptimisedImage[], base: string): string {
  return images.map((image) => `${pictureMarkup(image, base)}\n`).join('\n');
}

export interface UploadedImage {
  readonly id: string;
  readonly name: string;
  /** Null while it waits or is worked on. */
  readonly result: ImageResult | null;
  /** A small picture of it, as a `data:` address. */
  readonly preview: string | null;
}

export interface ImageUploadState {
  readonly images: Readonly<Record<string, UploadedImage>>;
  /** Null while nothing is worked on. */
  readonly progress: Progress | null;
}
