// Reads MONITOR for a short while. The socket can send nothing else, so it needs no permit.

import type { Lifetime } from '../../../../shared/lifetime.ts';
import { systemClock } from '../../../kit/system-clock.ts';
import { toRedisError } from '../errors.ts';
import type { MonitoredCommand, MonitorOptions, RedisSocketOptions } from '../redis-access.ts';
import { openPipelineSocket } from './command-pipe.ts';
import { encodeRespCommand, RespErrorReply, RespReplyReader, type FlatRespReply } from './resp.ts';

const SILENCE_MS = 10_000;
/** A line holds the whole value that a client writes. Its command and keys come first. */
const MAX_LINE_BYTES = 4096;
const LINE_FEED = 10;

/** Rejects with an AppError. The sample also ends at `maxBytes`, so that the server's output buffer stays small on a busy server. */
export async function sampleMonitor(
  place: RedisSocketOptions,
  lifetime: Lifetime,
  { durationMs, maxBytes, signal, onCommand }: MonitorOptions,
): Promise<void> {
  const full = new AbortController();
  const replies = new RespReplyReader();
  let line: Buffer = Buffer.alloc(0);
  let bytes = 0;
  let client = '';

  function push(portion: Buffer, onReply: (reply: FlatRespReply) => void): void {
    for (let start = 0; start < portion.length && !full.signal.aborted;) {
      const end = portion.indexOf(LINE_FEED, start) + 1 || portion.length;
      line = Buffer.concat([line, portion.subarray(start, Math.min(end, start + MAX_LINE_BYTES - line.length))]);
      bytes += end - start;
      start = end;
      if (portion[end - 1] === LINE_FEED) {
        const command = parseMonitorLine(line.toString('latin1'));
        if (command === null) replies.push(line, onReply);
        else {
          // The commands of a script follow the EVAL that runs it.
          if (command.client !== 'lua') client = command.client;
          onCommand({ ...command, client });
        }
        line = Buffer.alloc(0);
      }
      if (bytes >= maxBytes) full.abort();
    }
  }

  const safety = { permit: () => undefined };
  const pipe = await openPipelineSocket(place, { safety, lifetime, reader: { push }, silenceMs: SILENCE_MS });
  try {
    const [answer] = await pipe.exchange(encodeRespCommand(['MONITOR']), 1);
    if (answer instanceof RespErrorReply) throw toRedisError(new Error(answer.message), place);
    await systemClock.sleep(durationMs, AbortSignal.any([signal, full.signal])).catch(() => signal.throwIfAborted());
  } finally {
    pipe.close();
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\u0007', b: '\b' };

/** `+1700000000.123456 [0 127.0.0.1:5000] "get" "k"`. An argument that the end of `line` cuts off is left out. */
function parseMonitorLine(line: string): MonitoredCommand | null {
  const [, database, client = '', rest = ''] = /^\+\d+\.\d+ \[(\d+) (.*?)\] (".*)/s.exec(line) ?? [];
  if (database === undefined) return null;
  const unescape = (_: string, hex: string | undefined, other: string): string =>
    hex === undefined ? (ESCAPES[other] ?? other) : String.fromCharCode(Number.parseInt(hex, 16));
  const [name = '', ...args] = Array.from(rest.matchAll(/"((?:[^"\\]|\\.)*)"(?: |\r|$)/gy), ([, word]) =>
    Buffer.from(word!.replaceAll(/\\(?:x([\da-f]{2})|(.))/g, unescape), 'latin1'),
  );
  return { database: Number(database), client, name: String(name).toLowerCase(), args };
}
