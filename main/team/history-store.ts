// The folder `history` of one store, as this process knows it. Only its listing is repeated, so an idle console costs one request a round.

import type { ErrorData } from '../../shared/errors.ts';
import type { ObjectStore } from '../backup/history.ts';
import { appError } from '../kit/app-error.ts';
import { parseBatches, type ParsedBatch } from './batch.ts';
import { chainFilesAmong, HISTORY_FOLDER, linesOfFile, MAX_FILE_BYTES, type ChainFile } from './chain-files.ts';
import { discardAs } from '../../shared/errors/discard.ts';

export interface HistoryStoreOptions {
  readonly id: string;
  readonly isRemote: boolean;
  /** `verify` refuses the empty folder of a disk that is not mounted. */
  open(): Promise<{ readonly objects: ObjectStore; readonly verify: (() => Promise<void>) | undefined }>;
}

export class HistoryStore {
  readonly id: string;
  readonly isRemote: boolean;
  /** Why the last try to write or to read failed. */
  readonly failures = new Map<'write' | 'read', ErrorData>();
  /** Rises with every answer, so that a waiter can tell a long exchange from a store that hangs. */
  answers = 0;
  readonly #open: HistoryStoreOptions['open'];
  #names: Set<string> | undefined;
  /** The files that it was found to have since the last listing. */
  #completed: object | undefined;
  #place = '';
  #requests = 0;

  constructor({ id, isRemote, open }: HistoryStoreOptions) {
    this.id = id;
    this.isRemote = isRemote;
    this.#open = open;
  }

  pathOf({ name }: ChainFile): string {
    return `${this.#place}/${HISTORY_FOLDER}/${name}`;
  }

  /** True while a request is under way. */
  get isAsked(): boolean {
    return this.#requests > this.answers;
  }

  get isListed(): boolean {
    return this.#names !== undefined;
  }

  /** By console, as of the last listing and this process's writes since. */
  chains(): ReadonlyMap<string, readonly ChainFile[]> {
    return chainFilesAmong(this.#names ?? []);
  }

  async list(): Promise<void> {
    this.#names = new Set(await this.#ask((objects) => objects.files(HISTORY_FOLDER)));
    this.#completed = undefined;
  }

  isKnownToHave(files: ReadonlyMap<string, unknown>): boolean {
    return this.#completed === files;
  }

  /** Null if the file has gone, as it does when its console packs it. */
  async read(file: ChainFile): Promise<readonly ParsedBatch[] | null> {
    const content = await this.#ask((objects) => objects.get(`${HISTORY_FOLDER}/${file.name}`, MAX_FILE_BYTES));
    return content && parseBatches(linesOfFile(file, content), file.consoleId, file.first);
  }

  /** Writes the files that are missing, and only then removes those that `isReplaced`. */
  async complete(wanted: ReadonlyMap<string, () => string>, isReplaced: (file: ChainFile) => boolean): Promise<void> {
    for (const [name, content] of wanted) {
      if (this.#names!.has(name)) continue;
      await this.#ask((objects) => objects.put(`${HISTORY_FOLDER}/${name}`, content()));
      this.#names!.add(name);
    }
    this.#completed = wanted;
    const replaced = [...this.chains().values()].flat().filter((file) => !wanted.has(file.name) && isReplaced(file));
    if (replaced.length === 0) return;
    for (const { name } of replaced) this.#names!.delete(name);
    // A store that forbids deletions only keeps some batches twice.
    await this.#ask((objects) => objects.remove(replaced.map(({ name }) => `${HISTORY_FOLDER}/${name}`))).catch(
      discardAs('clean-up'),
    );
  }

  async #ask<Answer>(request: (objects: ObjectStore) => Promise<Answer>): Promise<Answer> {
    const { objects, verify } = await this.#open();
    this.#place = objects.location;
    this.#requests += 1;
    try {
      await verify?.();
      return await request(objects);
    } finally {
      this.answers += 1;
    }
  }
}

export const unreadableBatchError = (kind: 'newer' | 'damaged', file: string, number: number): ErrorData =>
  appError('damaged', kind === 'newer' ? 'team.newer-file' : 'team.changed-entry', { file, number }).toData();
