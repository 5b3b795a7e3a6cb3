// Parses the reply to SLOWLOG GET.

export interface SlowLogEntry {
  readonly id: string;
  readonly atMs: number;
  readonly tookMs: number;
  /** The command and its arguments. The server keeps 32 of them, and cuts each off after 128 bytes. */
  readonly words: readonly Buffer[];
  /** `host:port` */
  readonly client: Buffer;
  readonly clientName: Buffer;
}

const bytesOf = (word: unknown): Buffer => (Buffer.isBuffer(word) ? word : Buffer.alloc(0));

export function parseSlowLog(reply: unknown): readonly SlowLogEntry[] {
  const entries: readonly unknown[][] = Array.isArray(reply) ? reply.filter((entry) => Array.isArray(entry)) : [];
  return entries.map(([id, at, micros, words, client, clientName]) => ({
    id: String(id),
    atMs: Number(at) * 1000,
    tookMs: Number(micros) / 1000,
    words: Array.isArray(words) ? words.map(bytesOf) : [],
    client: bytesOf(client),
    clientName: bytesOf(clientName),
  }));
}
