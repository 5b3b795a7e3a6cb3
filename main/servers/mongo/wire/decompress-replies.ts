// The driver decompresses a reply in pieces of 16 kB, each by a job in Node's thread pool, and then copies them together. A cursor cannot ask
// for its next batch meanwhile. The message tells its own size, so one job can fill one buffer.

import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { constants, zstdDecompress } from 'node:zlib';

const require = createRequire(import.meta.url);
const compression = require('mongodb/lib/cmap/wire_protocol/compression.js') as {
  decompressResponse(message: Buffer): Promise<unknown>;
};
const { OpMsgResponse } = require('mongodb/lib/cmap/commands.js') as {
  OpMsgResponse: new (message: Buffer, header: object, body: Buffer) => unknown;
};

const ofDriver = compression.decompressResponse;

const OP_COMPRESSED = 2012;
const OP_MSG = 2013;
const ZSTD = 3;
const MAX_MESSAGE_BYTES = 48_000_000;
/** The offsets of OP_COMPRESSED's fields. */
const AT = { requestId: 4, responseTo: 8, opCode: 12, originalOpCode: 16, size: 20, compressor: 24, data: 25 } as const;

/** The driver has no option for it, so this replaces its function for all clients of the process. */
export function decompressRepliesInOnePiece(): void {
  compression.decompressResponse = (message) => (isZstdReply(message) ? decompress(message) : ofDriver(message));
}

function isZstdReply(message: Buffer): boolean {
  return (
    message[AT.compressor] === ZSTD &&
    message.readInt32LE(AT.opCode) === OP_COMPRESSED &&
    message.readInt32LE(AT.originalOpCode) === OP_MSG &&
    message.readUInt32LE(AT.size) <= MAX_MESSAGE_BYTES
  );
}

async function decompress(message: Buffer): Promise<unknown> {
  const length = message.readUInt32LE(AT.size);
  // Node allocates a second buffer if the first one is full.
  const chunkSize = length + constants.Z_MIN_CHUNK;
  const body = await promisify(zstdDecompress)(message.subarray(AT.data), { chunkSize, maxOutputLength: chunkSize });
  if (body.length !== length) return ofDriver(message); // which throws its own error
  const [requestId, responseTo] = [message.readInt32LE(AT.requestId), message.readInt32LE(AT.responseTo)];
  return new OpMsgResponse(message, { length, requestId, responseTo, opCode: OP_MSG, fromCompressed: true }, body);
}
