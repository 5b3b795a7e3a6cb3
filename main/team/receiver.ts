// Copies the batches of the deployment's other consoles from a store into this machine's copy. A batch that cannot be read is named and
// skipped, and the next process tries it again.

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../shared/clock.ts';
import { AppError, type ErrorData } from '../../shared/errors.ts';
import type { BackupKeys, WrappedKey } from '../backup/history.ts';
import { appError } from '../kit/app-error.ts';
import { mapConcurrently } from '../kit/at-once.ts';
import { contentOf, keyIdOfChain, type Batch, type BatchContent, type ParsedBatch } from './batch.ts';
import type { ChainFile } from './chain-files.ts';
import { unreadableBatchError, type HistoryStore } from './history-store.ts';
import type { LocalCopy } from './local-copy.ts';
import type { Place } from './place.ts';

export interface ReceiverOptions {
  readonly copy: LocalCopy;
  readonly profileId: string;
  readonly clock: Clock;
  readonly keys: BackupKeys;
  readonly encrypts: boolean;
  onConsoleChanged(consoleId: string): void;
  /** `isNews`: it is worth asking the servers for their ids again. */
  isOurs(place: Place, isNews: boolean): Promise<boolean>;
}

/** A console that was of another deployment when `file` was its newest. */
interface Stranger {
  readonly sinceMs: number;
  readonly atMs: number;
  readonly file: string;
  readonly place: Place | undefined;
}

const READS_AT_ONCE = 6;
/** A run of this process, and the other processes of this machine, wait this long for a first large reading. */
const TURN_MS = 25;
/** A console of another deployment is looked at again after this long, and then ever more rarely. */
const FIRST_RECHECK_MS = 5000;

export class Receiver {
  /** By the file's path. */
  readonly skipped = new Map<string, ErrorData>();
  readonly #options: ReceiverOptions;
  /** The paths of the files that hold nothing new. */
  readonly #done = new Set<string>();
  /** The consoles whose chain has got or lost a hole, which changes how their runs are read. */
  readonly #reread = new Set<string>();
  readonly #strangers = new Map<string, Stranger>();

  constructor(options: ReceiverOptions) {
    this.#options = options;
  }

  /** Resolves with false if a file has gone since the listing. */
  async receive(store: HistoryStore): Promise<boolean> {
    const { copy } = this.#options;
    const files: ChainFile[] = [];
    for (const [consoleId, chain] of store.chains()) {
      const isOwn = copy.get('SELECT 1 FROM own WHERE consoleId = ?', consoleId) !== undefined;
      if (!isOwn && (await this.#isOfTeam(store, consoleId, chain))) files.push(...chain);
    }
    const wanted = files.filter((file) => !this.#done.has(store.pathOf(file)) && this.#hasNews(store, file));
    // A network mount that hangs blocks one of Node's four threads for each read, and the journals of runs need them too.
    const found = await mapConcurrently(wanted, store.isRemote ? READS_AT_ONCE : 1, async (file) => {
      const batches = await this.#read(store, file);
      if (batches) await this.#take(store.pathOf(file), file, batches);
      return batches !== null;
    });
    this.#judgeKeys();
    for (const consoleId of this.#reread) this.#options.onConsoleChanged(consoleId);
    this.#reread.clear();
    return found.every(Boolean);
  }

  /** Only who has the connection's present key or passphrase can wrap a data key with it. Encryption may be turned on or changed at any time. */
  #judgeKeys(): void {
    const { copy, profileId, keys, onConsoleChanged } = this.#options;
    const consoles = copy.all<{ id: string; knowsKey: number }>(
      'SELECT id, knowsKey FROM consoles WHERE profile = ?',
      profileId,
    );
    for (const { id, knowsKey } of consoles) {
      const opened = copy.all<{ wrapped: string }>('SELECT wrapped FROM keys WHERE console = ?', id);
      const knows = Number(opened.some(({ wrapped }) => keys.isCurrent(JSON.parse(wrapped) as WrappedKey)));
      if (knows === knowsKey) continue;
      copy.run('UPDATE consoles SET knowsKey = ? WHERE id = ?', knows, id);
      onConsoleChanged(id);
    }
  }

  #hasNews(store: HistoryStore, file: ChainFile): boolean {
    const { count } = this.#options.copy.get<{ count: number }>(
      'SELECT count(*) AS count FROM batches WHERE console = ? AND number BETWEEN ? AND ?',
      file.consoleId,
      file.first,
      file.last,
    )!;
    if (count <= file.last - file.first) return true;
    this.#done.add(store.pathOf(file));
    return false;
  }

  /** The newest batch that can be read says where its console is connected. */
  async #isOfTeam(store: HistoryStore, consoleId: string, chain: readonly ChainFile[]): Promise<boolean> {
    const { copy, profileId, clock, isOurs } = this.#options;
    const known = copy.get<{ profile: string }>('SELECT profile FROM consoles WHERE id = ? AND isFollowed', consoleId);
    if (known) return known.profile === profileId;
    const [nowMs, newest, before] = [clock.now(), chain.at(-1)!.name, this.#strangers.get(consoleId)];
    const restMs = before ? Math.max(FIRST_RECHECK_MS, before.atMs - before.sinceMs) : 0;
    if (before && (before.file === newest || Math.abs(nowMs - before.atMs) < restMs))
      return before.place !== undefined && isOurs(before.place, false); // this console may know its servers better by now
    let place: Place | undefined;
    for (const file of chain.toReversed()) {
      const batches = await this.#read(store, file);
      if (batches === null) return false;
      place = batches.findLast((each) => typeof each === 'object')?.place;
      if (place) break;
      await this.#take(store.pathOf(file), file, batches);
    }
    this.#strangers.set(consoleId, { sinceMs: before?.sinceMs ?? nowMs, atMs: nowMs, file: newest, place });
    return place !== undefined && isOurs(place, true);
  }

  /** A link, an oversized file, or one of a user whose files this one may not read, must not hide the others. */
  async #read(store: HistoryStore, file: ChainFile): Promise<readonly ParsedBatch[] | null> {
    return store.read(file).catch((error: unknown) => {
      if (!(error instanceof AppError) || !['damaged', 'limited', 'denied'].includes(error.code)) throw error;
      this.skipped.set(store.pathOf(file), error.toData());
      return [];
    });
  }

  async #take(path: string, { consoleId, first }: ChainFile, batches: readonly ParsedBatch[]): Promise<void> {
    const { copy } = this.#options;
    const keys = new Map<string, Uint8Array | ErrorData>();
    for (const batch of batches)
      if (typeof batch === 'object' && batch.key && !keys.has(batch.key.key))
        keys.set(batch.key.key, await this.#keyOf(batch, path));
    const takeOne = (batch: ParsedBatch, number: number): ErrorData | undefined => {
      if (copy.get('SELECT 1 FROM batches WHERE console = ? AND number = ?', consoleId, number)) return undefined;
      if (typeof batch === 'string') return unreadableBatchError(batch, path, number);
      const key = batch.key && keys.get(batch.key.key)!;
      if (key !== null && !(key instanceof Uint8Array)) return key;
      const content = contentOf(batch, key);
      if (content === null) return unreadableBatchError('damaged', path, number);
      this.#insert(batch, content);
      return undefined;
    };
    for (let index = 0; index < batches.length; await nextTurn())
      copy.transaction(() => {
        for (
          const untilMs = performance.now() + TURN_MS;
          index < batches.length && performance.now() < untilMs;
          index += 1
        ) {
          const error = takeOne(batches[index]!, first + index);
          if (error) this.#skip(path, error, consoleId, first + index);
        }
      });
    this.#done.add(path);
  }

  #skip(path: string, error: ErrorData, consoleId: string, number: number): void {
    if (!this.skipped.has(path)) this.skipped.set(path, error);
    const NOTE = 'INSERT INTO listed VALUES (?, ?) ON CONFLICT DO UPDATE SET number = max(number, excluded.number)';
    this.#options.copy.run(NOTE, consoleId, number);
    this.#reread.add(consoleId);
  }

  async #keyOf({ consoleId, key: wrapped }: Batch, file: string): Promise<Uint8Array | ErrorData> {
    const { copy, keys } = this.#options;
    // A forger could copy the wrapped key of a genuine console, so a key counts only for the console that it was wrapped for.
    const row = [consoleId, JSON.stringify(wrapped)];
    const kept = copy.get<{ key: Uint8Array }>('SELECT key FROM keys WHERE console = ? AND wrapped = ?', ...row);
    if (kept) return kept.key;
    try {
      const key = await keys.open(keyIdOfChain(consoleId), wrapped!);
      copy.run('INSERT OR IGNORE INTO keys VALUES (?, ?, ?)', ...row, key);
      return key;
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
      return appError('denied', this.#options.encrypts ? 'team.encrypted-file' : 'team.encrypted-elsewhere', {
        file,
      }).toData();
    }
  }

  #insert({ consoleId, number, hash, writtenMs }: Batch, { operator, machine, beats, pieces }: BatchContent): void {
    const { copy, profileId, clock } = this.#options;
    const last = copy.get<{ number: number }>('SELECT number FROM consoles WHERE id = ?', consoleId)?.number ?? 0;
    if (number !== last + 1 || copy.get('SELECT 1 FROM listed WHERE console = ? AND number >= ?', consoleId, number))
      this.#reread.add(consoleId);
    copy.run('INSERT INTO batches VALUES (?, ?, ?, 0)', consoleId, number, hash);
    copy.run(
      `INSERT INTO consoles VALUES (?, ?, '', '', ?, 0, 0, 0, NULL, 1)
       ON CONFLICT DO UPDATE SET isFollowed = 1, profile = excluded.profile`,
      consoleId,
      profileId,
      clock.now(),
    );
    copy.run(
      'UPDATE consoles SET operator = ?, machine = ?, writtenMs = ?, number = ? WHERE id = ? AND number < ?',
      operator,
      machine,
      writtenMs,
      number,
      consoleId,
      number,
    );
    for (const { kind, name, start, lines } of pieces)
      copy.run(
        'INSERT INTO pieces VALUES (NULL, ?, ?, ?, ?, ?, ?)',
        kind,
        name,
        consoleId,
        number,
        start,
        JSON.stringify(lines),
      );
    for (const { runId, progress } of beats)
      copy.run(
        `INSERT INTO beats VALUES (?, ?, ?, ?, ?, ?, 0) ON CONFLICT DO UPDATE SET number = excluded.number, heardMs = excluded.heardMs,
         writtenMs = excluded.writtenMs, progress = excluded.progress, isGone = 0 WHERE excluded.number > number`,
        consoleId,
        runId,
        number,
        clock.now(),
        writtenMs,
        JSON.stringify(progress),
      );
  }
}
