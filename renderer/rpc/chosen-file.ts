// The page's one reader of text files that people choose or drop. It applies the same limits and decoding as the command line.

import { decodeText } from '../../shared/input/decode-text.ts';
import type { ParseResult } from '../../shared/input/fault.ts';
import { checkFileSizeLimit, type UserFileKind } from '../../shared/input/file-limits.ts';

export async function readChosenFile(file: File, kind: UserFileKind): Promise<ParseResult<string>> {
  return checkFileSizeLimit(file.size, kind) ?? decodeText(new Uint8Array(await file.arrayBuffer()), kind);
}

const LOG_TAIL_BYTES = 200_000;

/** A log may have gigabytes, and may be UTF-16. The lines that matter are at its end, and are ASCII. */
export async function readChosenLogTail(file: File): Promise<string> {
  return (await file.slice(-LOG_TAIL_BYTES).text()).replaceAll('\0', '');
}
