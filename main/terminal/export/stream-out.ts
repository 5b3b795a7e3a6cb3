// Writes a result of any size to stdout or to a file. The next chunk is asked for only when the last one was written.

import { randomBytes } from 'node:crypto';
import { fstatSync, writeFileSync } from 'node:fs';
import { open, realpath, rm, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { CSV_BOM } from '../../../shared/writers/csv.ts';
import { appError } from '../../kit/app-error.ts';
import { renamePath } from '../../kit/platform/files.ts';
import { escapeFileForTerminal } from '../printable.ts';
import { isDiskFull } from '../terminal.ts';

export interface StreamedOutput {
  /** False: the reader closed the pipe first, as `head` does. That is no failure. */
  readonly isComplete: boolean;
  /** Control characters were written as `\u001b`. */
  readonly hasEscapes: boolean;
}

export async function streamToStdout(chunks: AsyncIterable<string>, signal: AbortSignal): Promise<StreamedOutput> {
  const { stdout } = process;
  // For a file, Node's own stream would not notice that a full disk took only a part of the last chunk.
  const isFile = fstatSync(stdout.fd).isFile();
  let hasEscapes = false;
  for await (const chunk of chunks) {
    const text = escapeFileForTerminal(chunk);
    hasEscapes ||= text.length !== chunk.length;
    try {
      if (isFile) writeFileSync(stdout.fd, text);
      else await written(stdout, text, signal);
    } catch (error) {
      if (/^(EPIPE|EOF|ECONNRESET)$/.test(codeOf(error))) return { isComplete: false, hasEscapes };
      throw writeError('stdout', error);
    }
  }
  return { isComplete: true, hasEscapes };
}

function written(stream: NodeJS.WriteStream, text: string, signal: AbortSignal): Promise<void> {
  return new Promise((done, fail) => {
    const abort = (): void => fail(signal.reason);
    signal.addEventListener('abort', abort);
    stream.write(text, (error) => {
      signal.removeEventListener('abort', abort);
      if (error) fail(error);
      else done();
    });
  });
}

/**
 * The file gets its name only when it is complete, so a failure leaves no half file and keeps an older one. A device or a named pipe is
 * written directly. Returns the absolute path.
 */
export async function streamToFile(out: string, chunks: AsyncIterable<string>): Promise<string> {
  const path = resolve(out);
  const isSpecial = (await stat(path).catch(discardAs('optional', null)))?.isFile() === false;
  const target = await realpath(path).catch(discardAs('optional', () => path));
  const partial = isSpecial ? null : `${target}.${randomBytes(4).toString('hex')}.partial`;
  try {
    await using file = await open(partial ?? path, partial === null ? 'w' : 'wx', 0o600);
    for await (const chunk of chunks) await file.writeFile(chunk);
    await file.close();
    if (partial !== null) await renamePath(partial, target);
    return path;
  } catch (error) {
    if (partial !== null) await rm(partial, { force: true }).catch(discardAs('clean-up'));
    throw writeError(path, error);
  }
}

export async function* withCsvBom(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  yield CSV_BOM;
  yield* chunks;
}

const codeOf = (error: unknown): string => String((error as NodeJS.ErrnoException).code);

function writeError(path: string, cause: unknown): unknown {
  if (cause instanceof AppError) return cause;
  const code = codeOf(cause);
  if (isDiskFull(code)) return appError('limited', 'terminal.disk-full', { path, code }, { cause });
  return appError('bad_request', 'terminal.cannot-written', { path, code }, { cause });
}
