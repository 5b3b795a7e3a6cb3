// A batch is what a console adds to the history at one time: one signed line, which holds the hash of the line before it. Its header is
// never encrypted, so a chain can be checked without a key. Batches come from a store that others can write to, and are parsed as such.

import { createPrivateKey, createPublicKey, generateKeyPairSync, hash, sign, verify } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { parsedOr } from '../../shared/errors/discard.ts';
import { decryptText, encryptText, WrappedKey } from '../backup/history.ts';
import { hasNewerFormatVersion } from '../kit/files/stored-version.ts';
import { Place } from './place.ts';
import type { RunBeat } from './team-history.ts';

const VERSION = 1;
const MAX_CONTENT_BYTES = 256 * 1024 * 1024;
const SIGNATURE_FIELD = ',"signature":"';

const Header = z.object({
  version: z.literal(VERSION),
  publicKey: z.base64(),
  number: z.int().min(1),
  previous: z.string().nullable(),
  writtenMs: z.number(),
  place: Place,
  /** The last number that the console had read of each other console. It shows a chain whose end was cut off. */
  seen: z.record(z.string(), z.int()),
  key: WrappedKey.nullable(),
  content: z.string(),
  signature: z.base64(),
});

const Name = z.string().max(200);
const Content = z.object({
  operator: Name,
  machine: Name,
  beats: z.array(
    z.object({ runId: Name, progress: z.record(z.string(), z.looseObject({ done: z.number(), unit: z.string() })) }),
  ),
  /** `start`: the index of the first line in its log. */
  pieces: z.array(z.object({ kind: Name, name: Name, start: z.int().min(0), lines: z.array(z.string()) })),
});
export type BatchContent = z.infer<typeof Content>;
export type LogPiece = BatchContent['pieces'][number];

export interface Batch extends z.infer<typeof Header> {
  readonly line: string;
  readonly hash: string;
  readonly consoleId: string;
}

export interface SigningKey {
  readonly consoleId: string;
  readonly publicKey: string;
  readonly privateKey: string;
}

export interface DataKey {
  readonly wrapped: WrappedKey;
  readonly key: Uint8Array;
}

const consoleIdOf = (publicKey: string): string => hash('sha256', publicKey).slice(0, 20);
const contextOf = (consoleId: string, number: number): string => `history ${consoleId} ${number}`;

/** What a console's data key is wrapped for, in place of a backup's id. */
export const keyIdOfChain = (consoleId: string): string => `history-${consoleId}`;

export function newSigningKey(): SigningKey {
  const pair = generateKeyPairSync('ed25519');
  const publicKey = pair.publicKey.export({ format: 'der', type: 'spki' }).toString('base64');
  const privateKey = pair.privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
  return { consoleId: consoleIdOf(publicKey), publicKey, privateKey };
}

export function sealBatch(
  { consoleId, publicKey, privateKey }: SigningKey,
  dataKey: DataKey | null,
  header: Pick<Batch, 'number' | 'previous' | 'writtenMs' | 'place' | 'seen'>,
  content: Omit<BatchContent, 'beats'> & { readonly beats: readonly RunBeat[] },
): Pick<Batch, 'line' | 'hash'> {
  const packed = gzipSync(JSON.stringify(content)).toString('base64');
  const signed = JSON.stringify({
    version: VERSION,
    publicKey,
    ...header,
    key: dataKey?.wrapped ?? null,
    content: dataKey ? encryptText(packed, dataKey.key, contextOf(consoleId, header.number)) : packed,
  }).slice(0, -1);
  const signature = sign(null, Buffer.from(signed), createPrivateKey(privateKey)).toString('base64');
  const line = `${signed}${SIGNATURE_FIELD}${signature}"}`;
  return { line, hash: hash('sha256', line) };
}

export type ParsedBatch = Batch | 'newer' | 'damaged';

/** The lines of one file, which are that console's batches from `first` on. */
export function parseBatches(lines: readonly string[], consoleId: string, first: number): readonly ParsedBatch[] {
  const batches: ParsedBatch[] = [];
  // From the end: a genuine batch vouches for the one before it, and a hash costs far less than a signature.
  for (let index = lines.length - 1; index >= 0; index -= 1) {
    const [batch, next] = [parseLine(lines[index]!), batches[index + 1]];
    const isGenuine = (each: Batch): boolean =>
      each.consoleId === consoleId &&
      each.number === first + index &&
      ((typeof next === 'object' && next.previous === each.hash) || hasValidSignature(each));
    batches[index] = typeof batch === 'string' || isGenuine(batch) ? batch : 'damaged';
  }
  return batches;
}

function parseLine(line: string): ParsedBatch {
  const json = parsedOr(null, (): unknown => JSON.parse(line));
  if (hasNewerFormatVersion(VERSION, json)) return 'newer';
  const { data } = Header.safeParse(json);
  return data ? { ...data, line, hash: hash('sha256', line), consoleId: consoleIdOf(data.publicKey) } : 'damaged';
}

function hasValidSignature({ line, publicKey, signature }: Batch): boolean {
  // Whatever followed the signature would be unsigned, and could replace a field before it.
  const end = `${SIGNATURE_FIELD}${signature}"}`;
  const check = (): boolean => {
    const key = createPublicKey({ key: Buffer.from(publicKey, 'base64'), format: 'der', type: 'spki' });
    return verify(null, Buffer.from(line.slice(0, -end.length)), key, Buffer.from(signature, 'base64'));
  };
  return line.endsWith(end) && parsedOr(false, check);
}

/** Null if it does not decrypt or parse. */
export function contentOf({ content, consoleId, number }: Batch, key: Uint8Array | null): BatchContent | null {
  return parsedOr(null, () => {
    const packed = Buffer.from(key ? decryptText(content, key, contextOf(consoleId, number)) : content, 'base64');
    return Content.parse(JSON.parse(String(gunzipSync(packed, { maxOutputLength: MAX_CONTENT_BYTES }))));
  });
}
