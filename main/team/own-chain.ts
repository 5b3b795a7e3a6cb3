// This console's chain for one connection: its key, the deployment that it is of, and its batches. It never talks to a store, so a store
// that fails loses nothing.

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../shared/clock.ts';
import { isError } from '../../shared/errors/kinds.ts';
import type { BackupKeys, WrappedKey } from '../backup/history.ts';
import { machineName } from '../kit/platform/process-table.ts';
import { keyIdOfChain, newSigningKey, sealBatch, type DataKey, type LogPiece, type SigningKey } from './batch.ts';
import { chainFileName, markOf, rangesOfChain, type BatchRange, type ChainFile } from './chain-files.ts';
import type { LocalCopy } from './local-copy.ts';
import { takePiece, type OwnLog } from './own-logs.ts';
import { idsOf, isSameDeployment, withReading, type Place } from './place.ts';
import type { RunBeat } from './team-history.ts';

export interface OwnChainOptions {
  readonly copy: LocalCopy;
  readonly profileId: string;
  readonly clock: Clock;
  operator(): string;
}

export interface OwnIdentity extends SigningKey {
  readonly place: Place;
  readonly placeReadMs: number;
  readonly wrappedKey: string | null;
  readonly dataKey: Uint8Array | null;
}

interface ChainContents {
  readonly consoleId: string;
  readonly count: number;
  /** The files that a store should have, with a function that makes each one. */
  readonly files: ReadonlyMap<string, () => string>;
}

const BATCH_BYTES = 1024 * 1024;

export class OwnChain {
  readonly #options: OwnChainOptions;
  readonly #copy: LocalCopy;
  /** The backup keys that the data key was last checked against. */
  #checked: { readonly keys: BackupKeys; readonly consoleId: string; readonly dataKey: DataKey | null } | undefined;
  #contents: ChainContents | undefined;
  /** The servers have ids that no batch names yet. Until one does, other consoles may take this one for a stranger. */
  #hasNewIds = false;

  constructor(options: OwnChainOptions) {
    this.#options = options;
    this.#copy = options.copy;
  }

  /** Undefined before the first `settleAt`. */
  identity(): OwnIdentity | undefined {
    const row = this.#copy.get<Omit<OwnIdentity, 'place'> & { place: string }>(
      'SELECT * FROM own WHERE profile = ?',
      this.#options.profileId,
    );
    return row && { ...row, place: JSON.parse(row.place) as Place };
  }

  /** A connection that now leads to another deployment begins a new chain, and stops following the consoles of the old one. */
  settleAt(place: Place): void {
    const { profileId, clock } = this.#options;
    this.#copy.transaction(() => {
      const known = this.identity()?.place;
      // New addresses say nothing until the servers behind them have answered.
      if (known && Object.keys(place.servers).length === 0) return;
      const isSame = known !== undefined && (isSameDeployment(known, place) || Object.keys(known.servers).length === 0);
      if (!isSame) {
        this.#beginAnew();
        this.#copy.run('UPDATE consoles SET isFollowed = 0 WHERE profile = ?', profileId);
      }
      this.#hasNewIds ||= known !== undefined && idsOf(place).some((id) => !idsOf(known).includes(id));
      const now = JSON.stringify(isSame ? withReading(known, place) : place);
      this.#copy.run('UPDATE own SET place = ?, placeReadMs = ? WHERE profile = ?', now, clock.now(), profileId);
    });
  }

  /** True if the file's name says that it has batches which this machine did not make. */
  isForeign({ consoleId, last, mark }: ChainFile): boolean {
    return markOf(this.#hashOf(consoleId, last) ?? '') !== mark;
  }

  /** The data folder was copied or put back, and another machine has gone on with the chain. This one sends everything under a new key. */
  leaveChain(consoleId: string): void {
    this.#copy.transaction(() => {
      if (this.identity()?.consoleId !== consoleId) return;
      this.#beginAnew();
      this.#copy.run('DELETE FROM sent WHERE profile = ?', this.#options.profileId);
      this.#copy.run('UPDATE posted SET isNew = 1 WHERE profile = ?', this.#options.profileId);
    });
  }

  hasNews(): boolean {
    return (
      this.#hasNewIds ||
      this.#copy.get('SELECT 1 FROM posted WHERE profile = ? AND isNew', this.#options.profileId) !== undefined
    );
  }

  /** Puts what is new in `logs` into batches. `beats` makes a batch even if nothing is. Throws `denied` without the key of an encrypted store. */
  async seal(keys: BackupKeys, logs: readonly OwnLog[], beats: () => readonly RunBeat[]): Promise<void> {
    const dataKey = await this.#dataKey(keys);
    const waiting = [...logs];
    do {
      this.#copy.transaction(() => this.#sealOne(waiting, dataKey, beats()));
      if (waiting.length > 0) await nextTurn();
    } while (waiting.length > 0);
  }

  /** The same object until the chain grows. */
  files(): ChainContents {
    const { consoleId } = this.identity()!;
    const count = this.#last(consoleId)?.number ?? 0;
    if (this.#contents?.consoleId !== consoleId || this.#contents.count !== count)
      this.#contents = { consoleId, count, files: this.#filesOf(consoleId, count) };
    return this.#contents;
  }

  #filesOf(consoleId: string, count: number): ChainContents['files'] {
    const IN_RANGE = 'WHERE console = ? AND number BETWEEN ? AND ?';
    const bytesIn = ({ first, last }: BatchRange): number =>
      this.#copy.get<{ sum: number }>(`SELECT sum(bytes) AS sum FROM batches ${IN_RANGE}`, consoleId, first, last)!.sum;
    const textOf = ({ first, last }: BatchRange): string =>
      this.#copy
        .all<{ line: string }>(
          `SELECT line FROM batches JOIN lines USING (hash) ${IN_RANGE} ORDER BY number`,
          consoleId,
          first,
          last,
        )
        .map(({ line }) => `${line}\n`)
        .join('');
    return new Map(
      rangesOfChain(count, bytesIn).map((range) => [
        chainFileName(consoleId, range, this.#hashOf(consoleId, range.last)!),
        () => textOf(range),
      ]),
    );
  }

  #sealOne(waiting: OwnLog[], dataKey: DataKey | null, beats: readonly RunBeat[]): void {
    const { profileId, clock, operator } = this.#options;
    const pieces = this.#takePosted();
    for (let bytes = 0; bytes < BATCH_BYTES && waiting.length > 0;) {
      const piece = takePiece(this.#copy, profileId, waiting.at(-1)!, dataKey !== null);
      if (piece === null) waiting.pop();
      else if (piece.lines.length > 0) pieces.push(piece);
      bytes += piece?.lines.reduce((sum, line) => sum + line.length, 0) ?? 0;
    }
    if (pieces.length + beats.length === 0 && !this.#hasNewIds) return;
    this.#hasNewIds = false;
    const identity = this.identity()!;
    const last = this.#last(identity.consoleId);
    const others = this.#copy.all<{ id: string; number: number }>(
      'SELECT id, number FROM consoles WHERE profile = ? AND isFollowed',
      profileId,
    );
    const header = {
      number: (last?.number ?? 0) + 1,
      previous: last?.hash ?? null,
      writtenMs: clock.now(),
      place: identity.place,
      seen: Object.fromEntries(others.map(({ id, number }) => [id, number])),
    };
    const content = { operator: operator(), machine: machineName(), beats, pieces };
    const { line, hash } = sealBatch(identity, dataKey, header, content);
    this.#copy.run('INSERT INTO batches VALUES (?, ?, ?, ?)', identity.consoleId, header.number, hash, line.length);
    this.#copy.run('INSERT INTO lines VALUES (?, ?)', hash, line);
  }

  #takePosted(): LogPiece[] {
    const { profileId } = this.#options;
    const posted = this.#copy.all<{ kind: string; name: string; line: string }>(
      'SELECT kind, name, line FROM posted WHERE profile = ? AND isNew ORDER BY rowid',
      profileId,
    );
    if (posted.length === 0) return [];
    this.#copy.run('UPDATE posted SET isNew = 0 WHERE profile = ?', profileId);
    this.#copy.run(
      'DELETE FROM posted WHERE NOT isNew AND rowid NOT IN (SELECT max(rowid) FROM posted GROUP BY profile, kind, name)',
    );
    return posted.map(({ kind, name, line }) => ({ kind, name, start: 0, lines: [line] }));
  }

  /** The chain keeps its data key until the connection gets another passphrase or backup key. */
  async #dataKey(keys: BackupKeys): Promise<DataKey | null> {
    const { consoleId, wrappedKey, dataKey: lastKey } = this.identity()!;
    if (this.#checked?.keys === keys && this.#checked.consoleId === consoleId) return this.#checked.dataKey;
    const id = keyIdOfChain(consoleId);
    const stored = wrappedKey === null ? null : (JSON.parse(wrappedKey) as WrappedKey);
    const opened = async (wrapped: WrappedKey | null) => wrapped && { wrapped, key: await keys.open(id, wrapped) };
    // A failover at night is shared although nobody has typed the passphrase.
    const kept = await opened(stored && keys.isCurrent(stored) ? stored : null).catch((error: unknown) =>
      isError(error, 'backup.backup-passphrase-does-not-open') ? null : { wrapped: stored!, key: lastKey! },
    );
    const dataKey = kept ?? (await opened(await keys.create(id)));
    const wrapped = dataKey && JSON.stringify(dataKey.wrapped);
    const SAVE = 'UPDATE own SET wrappedKey = ?, dataKey = ? WHERE consoleId = ?';
    if (wrapped !== wrappedKey) this.#copy.run(SAVE, wrapped, dataKey?.key ?? null, consoleId);
    return (this.#checked = { keys, consoleId, dataKey }).dataKey;
  }

  /** The old chain's batches are dropped, so that they are read from the stores like any other console's. */
  #beginAnew(): void {
    const [old, { consoleId, publicKey, privateKey }] = [this.identity(), newSigningKey()];
    this.#copy.run(
      'DELETE FROM lines WHERE hash IN (SELECT hash FROM batches WHERE console = ?)',
      old?.consoleId ?? '',
    );
    this.#copy.run('DELETE FROM batches WHERE console = ?', old?.consoleId ?? '');
    const row = [this.#options.profileId, consoleId, publicKey, privateKey, JSON.stringify(old?.place ?? null)];
    this.#copy.run('INSERT OR REPLACE INTO own VALUES (?, ?, ?, ?, ?, 0, NULL, NULL)', ...row);
  }

  #last(consoleId: string): { readonly number: number; readonly hash: string } | undefined {
    return this.#copy.get('SELECT number, hash FROM batches WHERE console = ? ORDER BY number DESC LIMIT 1', consoleId);
  }

  #hashOf(consoleId: string, number: number): string | undefined {
    const sql = 'SELECT hash FROM batches WHERE console = ? AND number = ?';
    return this.#copy.get<{ hash: string }>(sql, consoleId, number)?.hash;
  }
}
