// A small Redis client on plain ioredis connections. Unlike ioredis' own cluster client it retries nothing, so every error code is seen.

import { Redis } from 'ioredis';

export const HOST = '127.0.0.1';
export const MASTER_NAME = 'shop';
const MAX_REDIRECTS = 5;

export interface Login {
  readonly username: string;
  readonly password: string;
}

/** Where a client begins: at nodes of a cluster, at Sentinels, or at the one primary. */
export interface Entry {
  readonly via: 'cluster' | 'sentinel' | 'primary';
  readonly ports: readonly number[];
}

export function connect(port: number, commandTimeout: number, login?: Login): Redis {
  const client = new Redis({
    host: HOST,
    port,
    ...login,
    commandTimeout,
    protocol: 2,
    retryStrategy: null,
    maxRetriesPerRequest: 0,
    enableReadyCheck: false,
    disableClientInfo: true,
  });
  client.on('error', () => undefined); // the command that failed reports it
  return client;
}

/** The first word of the server's error, or a name for an error that has no code. */
export function codeOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  if (message.includes('max number of clients')) return 'MAXCLIENTS';
  if (message.includes('timed out')) return 'TIMEOUT';
  return /^([A-Z]{3,}) /.exec(message)?.[1] ?? 'UNREACHABLE';
}

/** CRC16 (XMODEM) of the key or its hash tag, as the cluster specification defines it. */
export function slotOf(key: string): number {
  let crc = 0;
  for (const byte of Buffer.from(/^[^{]*\{([^}]+)\}/.exec(key)?.[1] ?? key)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % 16_384;
}

type Range = readonly [first: number, last: number, primary: readonly [host: string, port: number]];

export class Router {
  readonly #entry: () => Entry;
  readonly #login: Login;
  readonly #database: number;
  readonly #timeoutMs: number;
  readonly #connections = new Map<number, Promise<Redis>>();
  #ranges: Promise<readonly Range[]> | undefined;
  #isClosed = false;

  constructor(entry: () => Entry, login: Login, database: number, timeoutMs: number) {
    this.#entry = entry;
    this.#login = login;
    this.#database = database;
    this.#timeoutMs = timeoutMs;
  }

  async send(command: string, key: string, ...values: readonly (string | number)[]): Promise<unknown> {
    try {
      const slot = slotOf(key);
      const ranges = await (this.#ranges ??= this.#discover());
      let port = ranges.find(([first, last]) => first <= slot && slot <= last)?.[2][1] ?? this.#entry().ports[0]!;
      for (let redirects = 0, isAsking = false; ; redirects += 1) {
        const client = await this.#connection(port);
        if (isAsking) client.asking().catch(() => undefined); // the command behind it fails too
        try {
          return await client.call(command, key, ...values);
        } catch (error) {
          const [, kind, target] = /^\w+: (MOVED|ASK) \d+ .*:(\d+)$/.exec(String(error)) ?? [];
          if (kind === undefined || redirects === MAX_REDIRECTS) throw error;
          if (kind === 'MOVED') this.#ranges = undefined;
          [port, isAsking] = [Number(target), kind === 'ASK'];
        }
      }
    } catch (error) {
      if (['UNREACHABLE', 'TIMEOUT', 'READONLY', 'CLUSTERDOWN'].includes(codeOf(error))) this.#ranges = undefined;
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values())
      connection.then(
        (client) => client.disconnect(),
        () => undefined, // it never opened
      );
  }

  async #discover(): Promise<readonly Range[]> {
    const { via, ports } = this.#entry();
    if (via === 'primary') return [[0, 16_383, [HOST, ports[0]!]]];
    let firstError: unknown;
    for (const port of ports) {
      try {
        if (via === 'cluster') return (await (await this.#connection(port)).call('CLUSTER', 'SLOTS')) as Range[];
        const sentinel = connect(port, this.#timeoutMs);
        const asked = sentinel.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', MASTER_NAME);
        const [, primary] = (await asked.finally(() => sentinel.disconnect())) as string[];
        return [[0, 16_383, [HOST, Number(primary)]]];
      } catch (error) {
        firstError ??= error;
      }
    }
    this.#ranges = undefined;
    throw firstError;
  }

  #connection(port: number): Promise<Redis> {
    if (this.#isClosed) return Promise.reject(new Error('the client is closed'));
    if (!this.#connections.has(port)) this.#connections.set(port, this.#open(port));
    return this.#connections.get(port)!;
  }

  async #open(port: number): Promise<Redis> {
    const client = connect(port, this.#timeoutMs);
    client.once('end', () => this.#connections.delete(port));
    try {
      await client.auth(this.#login.username, this.#login.password);
      if (this.#database !== 0) await client.select(this.#database);
      return client;
    } catch (error) {
      client.disconnect();
      throw error;
    }
  }
}
