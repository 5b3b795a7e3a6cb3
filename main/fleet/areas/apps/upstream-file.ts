// The `server` lines of an nginx upstream file: a server with the word `down` gets no requests. Nothing else in the file is touched.

import { AppError } from '../../../../shared/errors.ts';
import { appError, errorWording } from '../../../kit/app-error.ts';
import { readRegularFile } from '../../../kit/files/plain-file.ts';

/** Every byte comes back as it was, whatever the encoding of its comments. */
export const NGINX_UPSTREAM_ENCODING = 'latin1';

/** Throws `unreachable`. */
export async function readNginxUpstreamFile(file: string): Promise<string> {
  try {
    return (await readRegularFile(file, { mayBeLink: true, mostBytes: 1_000_000 })).toString(NGINX_UPSTREAM_ENCODING);
  } catch (error) {
    const reason = error instanceof AppError ? errorWording(error) : (error as NodeJS.ErrnoException).code;
    throw appError('unreachable', 'apps.file-unread', { file, reason });
  }
}

interface ServerLine {
  readonly start: number;
  /** Behind its semicolon. */
  readonly after: number;
  /** Where its last word ends. */
  readonly end: number;
  /** Where the word `down` stands, with one blank before it. */
  readonly downs: readonly (readonly [from: number, to: number])[];
}

/** A server may stand in several blocks. */
function linesOf(content: string, upstream: string): ServerLine[] {
  const bare = content.replaceAll(/#.*/g, (comment) => ' '.repeat(comment.length));
  // A statement without an end matches, too: else each `server` in a file of another kind would be read to the end of that file.
  return [...bare.matchAll(/(?<![^\s;{])server\s+([^\s;{}]+)[^;{}]*;?/g)]
    .filter(([line, address]) => line.endsWith(';') && (address === upstream || `${address}:80` === upstream))
    .map(({ 0: line, index }) => ({
      start: index,
      after: index + line.length,
      end: index + line.slice(0, -1).trimEnd().length,
      downs: [...line.matchAll(/[ \t]?(?<=\s)down(?=[\s;])/g)].map(
        (down) => [index + down.index, index + down.index + down[0].length] as const,
      ),
    }));
}

/** Null: the file has no line for it. */
export function isDrainedInUpstreamFile(content: string, upstream: string): boolean | null {
  const lines = linesOf(content, upstream);
  return lines.length === 0 ? null : lines.every(({ downs }) => downs.length > 0);
}

export function withUpstreamDrained(content: string, upstream: string, drained: boolean): string {
  return linesOf(content, upstream).reduceRight((text, { end, downs }) => {
    if (drained) return downs.length > 0 ? text : `${text.slice(0, end)} down${text.slice(end)}`;
    return downs.reduceRight((rest, [from, to]) => rest.slice(0, from) + rest.slice(to), text);
  }, content);
}

/** Gives a server a line below each line of `like`, with the same options. */
export function withUpstreamServer(content: string, upstream: string, like: string): string {
  if (linesOf(content, upstream).length > 0) return content;
  return linesOf(content, like).reduceRight((text, { start, after }) => {
    const line = withUpstreamDrained(text.slice(start, after), like, false).replace(/(?<=^server\s+)[^\s;]+/, upstream);
    const indent = /[ \t]*$/.exec(text.slice(0, start))![0];
    const at = after + /^(?:[ \t]*#.*)?/.exec(text.slice(after))![0].length;
    return `${text.slice(0, at)}\n${indent}${line}${text.slice(at)}`;
  }, content);
}

/** Takes back what {@link withUpstreamServer} did. */
export function withoutUpstreamServer(content: string, upstream: string): string {
  return linesOf(content, upstream).reduceRight(
    (text, { start, after }) => text.slice(0, start).replace(/\n[ \t]*$/, '') + text.slice(after),
    content,
  );
}
