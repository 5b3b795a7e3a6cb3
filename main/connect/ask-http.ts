// One HTTP request. Redirects are not followed, the answer is read up to a limit, nothing secret is sent. A name never leads to the
// services that a cloud offers its own machines.

import { lookup } from 'node:dns';
import type { IncomingMessage } from 'node:http';
import { BlockList, isIP, type LookupFunction } from 'node:net';
import { AppError } from '../../shared/errors.ts';
import type { Wording } from '../../shared/text.ts';
import { appError, errorPart, errorWording } from '../kit/app-error.ts';
import { readPlain } from '../kit/files/plain-file.ts';
import { USER_AGENTS } from '../kit/user-agents.ts';
import { trustSystemAuthorities } from './tls-files.ts';

export interface HttpQuestion {
  readonly url: string;
  readonly method: 'GET' | 'HEAD' | 'POST';
  /** JSON. */
  readonly body: string | null;
  readonly timeoutMs: number;
  readonly caFile: string | null;
}

const MAX_BYTES = 64 * 1024;

export interface Answer {
  readonly status: number;
  readonly body: string;
  readonly tookMs: number;
}

export async function askHttp(http: HttpQuestion, signal: AbortSignal): Promise<Answer> {
  const url = new URL(http.url);
  const ca = http.caFile === null ? undefined : await readPlain(http.caFile, { mayBeLink: true });
  if (ca === undefined && url.protocol === 'https:') trustSystemAuthorities();
  // Only now: this module brings a second HTTP client with it, which would slow down the start of every command.
  const { request: send } = url.protocol === 'https:' ? await import('node:https') : await import('node:http');
  const beganMs = performance.now();
  const { promise, resolve, reject } = Promise.withResolvers<Answer>();
  const ended = AbortSignal.any([signal, AbortSignal.timeout(http.timeoutMs)]);
  const request = send(
    url,
    {
      method: http.method,
      signal: ended,
      agent: false,
      lookup: lookupElsewhere,
      headers: {
        'user-agent': USER_AGENTS.plain,
        accept: '*/*',
        ...(http.body === null ? {} : { 'content-type': 'application/json' }),
      },
      ...(ca === undefined ? {} : { ca }),
    },
    (response) => {
      readBody(response).then(
        (body) => resolve({ status: response.statusCode ?? 0, body, tookMs: performance.now() - beganMs }),
        reject,
      );
    },
  );
  request.on('error', reject);
  request.end(http.body ?? undefined);
  return promise;
}

/** A name is no way around what may not be asked: it counts where it leads to. */
const lookupElsewhere: LookupFunction = (host, options, done) => {
  lookup(host, { ...options, all: true }, (error, found) => {
    if (error !== null) return done(error, []);
    if (found.some(({ address }) => isLinkLocal(address))) return done(linkLocalError(host), []);
    if (options.all === true) return done(null, found);
    done(null, found[0]!.address, found[0]!.family);
  });
};

async function readBody(response: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of response as AsyncIterable<Buffer>) {
    parts.push(part.subarray(0, MAX_BYTES - size));
    size += part.length;
    if (size >= MAX_BYTES) break; // leaving the loop ends the connection
  }
  return Buffer.concat(parts).toString('utf8');
}

/** Why `askHttp` rejected. */
export function reasonOf(error: unknown): string | Wording {
  if (error instanceof AppError) return errorWording(error);
  if (!(error instanceof Error)) return errorPart('http.unasked');
  if (error.name === 'AbortError' || error.name === 'TimeoutError') return errorPart('http.late');
  return error.message || String('code' in error ? error.code : error.name);
}

const LINK_LOCAL = new BlockList();
LINK_LOCAL.addSubnet('169.254.0.0', 16);
LINK_LOCAL.addSubnet('fe80::', 10, 'ipv6');
for (const [address, family] of [
  ['fd00:ec2::254', 'ipv6'], // Amazon's
  ['100.100.100.200', 'ipv4'], // Alibaba's
  ['168.63.129.16', 'ipv4'], // Azure's
] as const)
  LINK_LOCAL.addAddress(address, family);

export function isLinkLocal(host: string): boolean {
  const address = host.replace(/^\[|\]$/g, '');
  const family = isIP(address);
  return family !== 0 && LINK_LOCAL.check(address, family === 6 ? 'ipv6' : 'ipv4');
}

export function linkLocalError(host: string): AppError {
  return appError('denied', 'runbook-files.address-machines-own-services-such', { host });
}
