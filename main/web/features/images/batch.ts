// Many originals, a few at a time, with the rate and the time that is left.

import { join } from 'node:path';
import type { Clock } from '../../../../shared/clock.ts';
import {
  allPictureMarkup,
  isImageOptimised,
  PICTURE_MARKUP_FILE,
  type ImageResult,
} from '../../../../shared/model/web/images.ts';
import type { Progress } from '../../../../shared/model/runs/progress.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { convertImage, type OriginalImage, type ImageConversionOptions } from './convert.ts';
import { prepareImageOutputFolder, writeImageAtomically } from './whole-files.ts';

export interface ImageProgressMeter {
  count(result: ImageResult): void;
  of(total: number): Progress;
}

/** Images that needed no work are done, but do not count for the rate: a resumed run would promise too much. */
export function createImageProgressMeter(clock: Pick<Clock, 'now'>): ImageProgressMeter {
  const startedMs = clock.now();
  let done = 0;
  let worked = 0;
  let perSecond: number | null = null;
  return {
    count(result) {
      done += 1;
      if (!isImageOptimised(result) || result.kept === result.files.length) return;
      worked += 1;
      perSecond = (worked * 1000) / Math.max(1, clock.now() - startedMs);
    },
    of: (total) => ({
      done,
      total,
      unit: 'files',
      perSecond,
      detail: null,
      remainingMs: perSecond === null ? null : Math.round((total - done) / perSecond) * 1000,
    }),
  };
}

export interface ImageBatchOptions extends ImageConversionOptions {
  readonly base: string;
  readonly jobs: number;
  readonly clock: Pick<Clock, 'now'>;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
}

/** One bad image stops no other. A folder that takes no more files stops all; what is whole stays for the next run. */
export async function convertImageBatch(
  originals: readonly OriginalImage[],
  options: ImageBatchOptions,
): Promise<readonly ImageResult[]> {
  const { folder, base, jobs, clock, signal, onProgress } = options;
  await prepareImageOutputFolder(folder);
  const pace = createImageProgressMeter(clock);
  onProgress(pace.of(originals.length));
  const one = async (original: OriginalImage, stopped: AbortSignal): Promise<ImageResult> => {
    stopped.throwIfAborted();
    const result = await convertImage(original, options, stopped);
    pace.count(result);
    onProgress(pace.of(originals.length));
    return result;
  };
  const results = await mapConcurrently(originals, jobs, one, signal);
  const made = results.filter(isImageOptimised);
  if (made.length > 0)
    await writeImageAtomically(join(folder, PICTURE_MARKUP_FILE), [Buffer.from(allPictureMarkup(made, base))]);
  return results;
}
