// What the key browser shows: decoded values and the consumer groups of a stream.

/** `json` is stored without whitespace and shown indented. `json-verbatim` has whitespace of its own, which is kept. */
export type RedisValueFormat = 'text' | 'json' | 'json-verbatim' | 'msgpack' | 'hex';
export type Compression = 'none' | 'gzip' | 'zstd';

export interface DecodedValue {
  readonly format: RedisValueFormat;
  readonly compression: Compression;
  readonly text: string;
  /** False if saving the text would also change parts that nobody edited. The value can still be edited as hex. */
  readonly isEditable: boolean;
  /** It is compressed, but too large to decompress. */
  readonly isOverLimit: boolean;
}

export interface VersionedRedisValue extends DecodedValue {
  /** For the parameter `expected` of `redis.edit-key`. */
  readonly version: string;
}

export interface ConsumerGroup {
  readonly name: string;
  readonly lastDeliveredId: string;
  readonly pending: number;
  /** Entries not yet delivered. Null before Redis 7, and where deleted entries keep the server from knowing. */
  readonly lag: number | null;
  readonly consumerCount: number;
  /** Those with the most pending entries. */
  readonly consumers: readonly { readonly name: string; readonly pending: number; readonly idleMs: number }[];
  readonly oldestPending: readonly {
    readonly id: string;
    readonly consumer: string;
    readonly idleMs: number;
    readonly deliveries: number;
  }[];
}
