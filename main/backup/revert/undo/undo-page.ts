// The bytes of a page of the undo log: compressed JSON. Each edit has a line of its own, so that some can be removed without encoding the
// others again. While clients write, that happens to nearly every page.

import { promisify } from 'node:util';
import { constants, zstdCompress, zstdDecompress } from 'node:zlib';
import { limits } from '../../../../shared/limits.ts';
import { freeChunk } from '../../../kit/garbage.ts';
import { allItems, splitList, type LazyList } from '../lazy-list.ts';
import type { RevertMergeResult, RevertMergeStrategy } from '../merge.ts';

/** Level 1, as for backups. */
const ZSTD_PARAMETERS = { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_checksumFlag]: 1 };
const EDIT_END = ',\n';
const LINE_FEED = 10;

export function packPage(json: string | Buffer): Promise<Buffer> {
  // Each piece of the output takes a turn of the event loop.
  const chunkSize = constants.Z_DEFAULT_CHUNK + (json.length >> 2);
  return promisify(zstdCompress)(json, { params: ZSTD_PARAMETERS, chunkSize });
}

export function packEdits<Value>(
  model: RevertMergeStrategy<Value>,
  edits: LazyList<RevertMergeResult<Value>>,
): Promise<Buffer> {
  const encoded = (value: Value | null): string | null => (value === null ? null : model.encode(value));
  const lineOf = ({ subject, now, result }: RevertMergeResult<Value>): string =>
    JSON.stringify([subject.container, subject.id.toString('base64'), encoded(now), encoded(result)]) + EDIT_END;
  // The text is made a few lines at a time, so that its strings die young.
  return packLines(
    splitList(edits, limits.undoRowsAtOnce).map((part) => Buffer.from(allItems(part).map(lineOf).join(''))),
  );
}

/** `packed` is a result of `packEdits`, and `indexes` ascend. */
export async function withoutEdits(packed: Buffer, indexes: readonly number[]): Promise<Buffer> {
  const json = await promisify(zstdDecompress)(packed, { chunkSize: limits.revertBatchBytes });
  const kept: Buffer[] = [];
  let [at, line] = ['['.length, 0];
  const skipTo = (wanted: number): number => {
    for (; line < wanted; line += 1) at = json.indexOf(LINE_FEED, at) + 1;
    return at;
  };
  for (const index of indexes) {
    kept.push(json.subarray(at, skipTo(index)));
    skipTo(index + 1);
  }
  return packLines([...kept, json.subarray(at)]).finally(() => freeChunk(json));
}

/** The closing bracket takes the place of the last line's comma. */
function packLines(lines: readonly Buffer[]): Promise<Buffer> {
  const json = Buffer.concat([Buffer.from('['), ...lines]);
  if (json.length === 1) return packPage('[]');
  json.write(']', json.length - EDIT_END.length);
  return packPage(json).finally(() => freeChunk(json));
}
