// The files of a collection in a set. Documents are copied once, into the memory in which the workers hash and pack them.

import { writeBackupTextFile, BackupFileWriter, type BackupWriteContext } from '../../set/file-writer.ts';
import type { ManifestFileEntry } from '../../set/manifest.ts';
import { eachBsonDocument } from '../../../servers/mongo/raw/bson.ts';
import { ContentHash } from '../bson/content-hash.ts';
import type { ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import { type CollectionMetadata, formatCollectionMetadata } from '../../../servers/mongo/collections/metadata.ts';
import { collectionMetadataPath } from '../collections/file-names.ts';
import { validateAndHashDocuments } from '../../workers/validate-documents.ts';

/** What a set says about the documents of a view. */
export const EMPTY_COLLECTION_TOTALS = {
  documents: 0,
  sizeBytes: 0,
  contentHash: new ContentHash().toString(),
} as const;

export function writeCollectionMetadata(
  format: BackupWriteContext,
  found: Omit<ListedCollection, 'storedUuid'> & CollectionMetadata,
): Promise<ManifestFileEntry> {
  return writeBackupTextFile(
    format,
    collectionMetadataPath(found.database, found.name),
    formatCollectionMetadata(found),
  );
}

export class BsonFileWriter {
  readonly #hash = new ContentHash();
  readonly #validatedFiles: Set<string> | undefined;
  #file!: BackupFileWriter;
  #documents = 0;
  /** A damaged document is saved as the server sent it. The verification then reads its file in full, and names it. */
  #hasFault = false;

  private constructor({ validatedFiles }: BackupWriteContext) {
    this.#validatedFiles = validatedFiles;
  }

  /** As {@link BackupFileWriter.create}. */
  static async create(format: BackupWriteContext, name: string): Promise<BsonFileWriter> {
    const writer = new BsonFileWriter(format);
    writer.#file = await BackupFileWriter.create(format, name, (lanes, hasFault) => {
      if (lanes) writer.#hash.merge(lanes);
      writer.#hasFault ||= hasFault;
    });
    return writer;
  }

  get documents(): number {
    return this.#documents;
  }

  /** Adds the documents of a BSON array in their order. Call it again only when it has resolved. */
  write(array: Buffer): Promise<{ readonly documents: number; readonly bytes: number }> {
    const ends: number[] = [];
    eachBsonDocument(array, (from, to) => ends.push(from, to));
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
      if (this.#validatedFiles && validateAndHashDocuments(bytes, from, to).fault) this.#hasFault = true;
      await this.#file.write(bytes, from, to);
    }
    this.#documents += ends.length / 2;
    return { documents: ends.length / 2, bytes: this.#file.plainBytes - before };
  }

  /** After this the file is on the disk. */
  async finish() {
    const file: ManifestFileEntry = await this.#file.finish();
    if (!this.#hasFault) this.#validatedFiles?.add(file.sha256);
    const { plainBytes: sizeBytes } = this.#file;
    return { file, documents: this.#documents, sizeBytes, contentHash: this.#hash.toString() };
  }

  abandon(): Promise<void> {
    return this.#file.abandon();
  }
}
