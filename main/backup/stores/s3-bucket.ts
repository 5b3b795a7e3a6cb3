// One bucket, or a part of it, through the vendor's SDK: credentials, TLS, addresses. Every request goes through `ask`, so every failure is
// reported in the same words.

import { pipeline, Readable, Transform } from 'node:stream';
import {
  ListObjectsV2Command,
  S3Client,
  type S3ClientConfig,
  type $Command,
  type S3ClientResolvedConfig,
  type ServiceInputTypes,
  type ServiceOutputTypes,
} from '@aws-sdk/client-s3';
import { fromIni } from '@aws-sdk/credential-provider-ini';
import { AppError } from '../../../shared/errors.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { S3Store, StoreKeys } from '../../../shared/model/profile.ts';
import { readPlain } from '../../kit/files/plain-file.ts';
import { trustSystemAuthorities } from '../../connect/tls-files.ts';
import { damaged } from '../set/errors.ts';
import { isCut, s3Error } from './s3-errors.ts';
import { appError } from '../../kit/app-error.ts';

const CONNECT_TIMEOUT_MS = 10_000;
/** Long enough for a part of a few MB over a slow line. */
const REQUEST_TIMEOUT_MS = 120_000;
const ATTEMPTS = 4;
/** Far more than a page with a thousand names needs. */
const LARGEST_ANSWER_BYTES = 32 * 1024 * 1024;

export interface Bucket {
  readonly target: S3Store;
  readonly clock: Clock;
  readonly place: string;
  /** The key of a path below the store's prefix. */
  keyOf(path: string): string;
  /** The parameters that name one object in a command. */
  at(path: string): { readonly Bucket: string; readonly Key: string };
  /** The parameters that name all objects whose path begins with `start`. */
  below(start: string): { readonly Bucket: string; readonly Prefix: string };
  /** Runs one request. `about`: the path that the message names if it fails. Rejects with the signal's reason if it is aborted. */
  ask<Answer>(
    about: string,
    signal: AbortSignal | undefined,
    request: (client: S3Client, options: { readonly abortSignal?: AbortSignal }) => Promise<Answer>,
  ): Promise<Answer>;
  /** Runs a request of a single command. */
  send<Input extends ServiceInputTypes, Output extends ServiceOutputTypes>(
    about: string,
    command: $Command<Input, Output, S3ClientResolvedConfig, ServiceInputTypes, ServiceOutputTypes>,
    signal?: AbortSignal,
  ): Promise<Output>;
  close(): void;
}

export function openBucket(target: S3Store, keys: StoreKeys | undefined, clock: Clock): Bucket {
  const place = `s3://${target.bucket}${target.prefix === '' ? '' : `/${target.prefix}`}`;
  let client: Promise<S3Client> | undefined;

  const close = (): void => {
    client?.then((open) => open.destroy()).catch(() => undefined); // one that did not open holds nothing
    client = undefined;
  };

  /** The bucket's refusal of a small request; null if it answers, or cannot be reached at all. */
  const refusalOf = (open: S3Client): Promise<unknown> =>
    open.send(new ListObjectsV2Command({ Bucket: target.bucket, MaxKeys: 1 })).then(
      () => null,
      (error: unknown) => (isAnswer(error) ? error : null),
    );

  const ask: Bucket['ask'] = async (about, signal, request) => {
    signal?.throwIfAborted();
    try {
      client ??= openClient(target, keys, place);
      return await request(await client, signal === undefined ? {} : { abortSignal: signal });
    } catch (error) {
      signal?.throwIfAborted();
      const refusal = isCut(error) && client !== undefined ? await refusalOf(await client) : null;
      const told = s3Error(refusal ?? error, place, about);
      // So that the next try reads the authority's file and the credentials again.
      if (told instanceof AppError && ['denied', 'not_found', 'bad_request'].includes(told.code)) close();
      throw told;
    }
  };

  const keyOf = (path: string): string => (target.prefix === '' ? path : `${target.prefix}/${path}`);

  return {
    target,
    clock,
    place,
    keyOf,
    at: (path) => ({ Bucket: target.bucket, Key: keyOf(path) }),
    below: (start) => ({ Bucket: target.bucket, Prefix: keyOf(start) }),
    ask,
    send: (about, command, signal) => ask(about, signal, (open, options) => open.send(command, options)),
    close,
  };
}

function isAnswer(error: unknown): boolean {
  const { $metadata } = error as { readonly $metadata?: { readonly httpStatusCode?: number } };
  return $metadata?.httpStatusCode !== undefined;
}

async function openClient(target: S3Store, keys: StoreKeys | undefined, place: string): Promise<S3Client> {
  const ca = target.caFile === undefined ? undefined : await readAuthority(target.caFile, place);
  if (ca === undefined && !target.endpoint?.startsWith('http:')) trustSystemAuthorities();
  const client = new S3Client({
    region: target.region,
    ...(target.endpoint === undefined ? {} : { endpoint: target.endpoint }),
    forcePathStyle: target.pathStyle,
    ...signInOf(target, keys, place),
    maxAttempts: ATTEMPTS,
    // We send a SHA-256 of our own; S3 gets other checksums only if it insists.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    // While it waits for “100 Continue”, the SDK uses another agent, which does not know our authority.
    expectContinueHeader: false,
    requestHandler: {
      connectionTimeout: CONNECT_TIMEOUT_MS,
      requestTimeout: REQUEST_TIMEOUT_MS,
      httpsAgent: { keepAlive: true, maxSockets: 50, ...(ca === undefined ? {} : { ca }) },
    },
  });
  client.middlewareStack.add(
    (next, { commandName }) =>
      async (args) => {
        const answer = await next(args);
        const response = answer.response as { body?: unknown; readonly statusCode: number };
        const isContent = commandName === 'GetObjectCommand' && response.statusCode < 300;
        if (!isContent && response.body instanceof Readable) response.body = bounded(response.body);
        return answer;
      },
    { step: 'deserialize', priority: 'low', name: 'boundAnswer' },
  );
  return client;
}

/** The SDK reads a whole answer into memory before it looks at it. Only contents of objects are streamed. */
function bounded(body: Readable): Readable {
  let bytes = 0;
  const counted = new Transform({
    transform(part: Buffer, _encoding, done) {
      bytes += part.length;
      if (bytes <= LARGEST_ANSWER_BYTES) done(null, part);
      else done(damaged('damage.answer-has-no-end'));
    },
  });
  pipeline(body, counted, () => undefined); // whoever reads hears of it
  return counted;
}

async function readAuthority(file: string, place: string): Promise<Buffer> {
  try {
    return await readPlain(file, { mayBeLink: true });
  } catch (cause) {
    throw appError('not_found', 'backup.authority-file-cannot-read', { place, file }, { cause });
  }
}

/**
 * Without credentials of ours the SDK looks for them in the places AWS's own tools use. A named profile is the only source: the default
 * chain would go on after a mistyped name, and sign in with the role of the machine.
 */
function signInOf(
  { credentials, awsProfile }: S3Store,
  keys: StoreKeys | undefined,
  place: string,
): Pick<S3ClientConfig, 'credentials' | 'profile'> {
  if (credentials !== 'keystore')
    return awsProfile === undefined ? {} : { profile: awsProfile, credentials: fromIni({ profile: awsProfile }) };
  if (keys !== undefined) return { credentials: keys };
  throw appError('denied', 'backup.keys-not-known-here', { place });
}
