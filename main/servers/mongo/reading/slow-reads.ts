// What changes seldom and is therefore read seldom: the set's configuration (at once when the set says that it changed) and
// the size of its oplog, and whether that is full. What the user may not read has a name.

import type { Document, MongoClient } from 'mongodb';
import { isWithheld, isRefused } from '../errors.ts';
import type { RefusedCommands } from '../rights.ts';
import { bsonToNumber, parseReplicaSetConfig, type ReplicaSetConfig, type ReplicaSetStatus } from './set-status.ts';

const EVERY_MS = 60_000;
/** Nothing else shows a resize, and the run that made it waits for the board to see it. */
const OPLOG_EVERY_MS = 20_000;
const TIMEOUT_MS = 2000;
/** A full oplog drops up to a tenth of its size at once. */
const FULL_FROM_SHARE = 0.85;

export class ReplicaSetMetadataCache {
  #config: ReplicaSetConfig | null = null;
  #configReadMs = -EVERY_MS;
  #oplogSizeBytes: number | null = null;
  #oplogFull: boolean | null = null;
  #oplogReadMs = -EVERY_MS;
  readonly #refused: RefusedCommands = new Map();

  get config(): ReplicaSetConfig | null {
    return this.#config;
  }

  get oplogSizeBytes(): number | null {
    return this.#oplogSizeBytes;
  }

  /** It drops what is older. Null: not known. */
  get oplogFull(): boolean | null {
    return this.#oplogFull;
  }

  get refused(): RefusedCommands {
    return this.#refused;
  }

  async refresh(status: ReplicaSetStatus, source: MongoClient, nowMs: number): Promise<void> {
    await Promise.all([this.#refreshConfig(status, source, nowMs), this.#refreshOplog(source, nowMs)]);
  }

  async #refreshConfig(status: ReplicaSetStatus, source: MongoClient, nowMs: number): Promise<void> {
    const isOutdated =
      status.configVersion !== 0 && this.#config !== null && this.#config.version !== status.configVersion;
    if (isOutdated || nowMs - this.#configReadMs >= EVERY_MS) {
      this.#configReadMs = nowMs;
      const reply = await this.#read('replSetGetConfig', source, 'admin', { replSetGetConfig: 1 });
      if (reply !== null) this.#config = parseReplicaSetConfig(reply);
    }
  }

  async #refreshOplog(source: MongoClient, nowMs: number): Promise<void> {
    if (nowMs - this.#oplogReadMs >= OPLOG_EVERY_MS) {
      this.#oplogReadMs = nowMs;
      const reply = await this.#read('collStats on local.oplog.rs', source, 'local', { collStats: 'oplog.rs' });
      this.#oplogSizeBytes = reply === null ? null : bsonToNumber(reply['maxSize']);
      const usedBytes = reply === null ? null : bsonToNumber(reply['size']);
      this.#oplogFull =
        this.#oplogSizeBytes === null || usedBytes === null
          ? null
          : usedBytes >= this.#oplogSizeBytes * FULL_FROM_SHARE;
    }
  }

  /** Null when the user may not (noted), or when it fails now (the next time comes). */
  async #read(privilege: string, source: MongoClient, database: string, command: Document): Promise<Document | null> {
    try {
      const reply = await source.db(database).command(command, { maxTimeMS: TIMEOUT_MS });
      this.#refused.delete(privilege);
      return reply;
    } catch (error) {
      if (isRefused(error)) this.#refused.set(privilege, isWithheld(error));
      return null;
    }
  }
}
