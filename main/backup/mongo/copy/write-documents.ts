// The files of a collection in a set. Documents are copied once, into the memory in which the workers hash and pack them.

import { writeText, FileWriter, type SetFormat } from '../../set/file-writer.ts';
import type { SetFile } from '../../set/manifest.ts';
import { eachDocument } from '../bson/bson.ts';
import { ContentHash } from '../bson/content-hash.ts';
import type { FoundCollection } from '../collections/list-collections.ts';
import { metadataText } from '../collections/metadata.ts';
import { metadataFile } from '../collections/names.ts';

/** What a set says about the documents of a view. */
export const NO_DOCUMENTS = { documents: 0, sizeBytes: 0, contentHash: new ContentHash().toString() } as const;

export function writeMetadata(format: SetFormat, found: Omit<FoundCollection, 'storedUuid'>): Promise<SetFile> {
  return writeText(format, metadataFile(found.database, found.name), metadataText(found));
}

export class DocumentsFile {
  readonly #file: FileWriter;
  readonly #hash: ContentHash;
  #documents = 0;

  private constructor(file: FileWriter, hash: ContentHash) {
    this.#file = file;
    this.#hash = hash;
  }

  /** As {@link FileWriter.create}. */
  static async create(format: SetFormat, name: string): Promise<DocumentsFile> {
    const hash = new ContentHash();
    return new DocumentsFile(await FileWriter.create(format, name, (lanes) => hash.merge(lanes)), hash);
  }

  get documents(): number {
    return this.#documents;
  }

  /** Adds the documents of a BSON array in their order. Call it again only when it has resolved. */
  write(array: Buffer): Promise<{ readonly documents: number; readonly bytes: number }> {
    const ends: number[] = [];
    eachDocument(array, (from, to) => ends.push(from, to));
    return this.writeEach(array, ends);
  }

  /** The same for documents anywhere in `bytes`. `ends`: for each its beginning, then its end. */
  async writeEach(bytes: Buffer, ends: readonly number[]): Promise<{ documents: number; bytes: number }> {
    const before = this.#file.plainBytes;
    for (let index = 0; index < ends.length; index += 2) {
      const from = ends[index]!;
      const to = ends[index + 1]!;
      if (this.#file.addDocument(bytes, from, to)) continue;
      this.#hash.add(bytes, from, to); // reaches into the next chunk
      await this.#file.write(bytes, from, to);
    }
    this.#documents += ends.length / 2;
    return { documents: ends.length / 2, bytes: this.#file.plainBytes - before };
  }

  /** After this the file is on the disk. */
  async finish() {
    const file: SetFile = await this.#file.finish();
    const { plainBytes: sizeBytes } = this.#file;
    return { file, documents: this.#documents, sizeBytes, contentHash: this.#hash.toString() };
  }

  abandon(): Promise<void> {
    return this.#file.abandon();
  }
}
