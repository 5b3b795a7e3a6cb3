// Writes documents of a dump into files of a set. Counts, checks and hashes them on the way.

import { compareMoments, type Moment } from '../../../../shared/backups/moment.ts';
import { damaged } from '../../set/errors.ts';
import type { SetFormat } from '../../set/file-writer.ts';
import type { DumpInSet, MongoCollectionInSet, SetFile } from '../../set/manifest.ts';
import { checkDocument, fieldsOf, momentOf } from '../bson/bson.ts';
import { storedName } from '../collections/list-collections.ts';
import { dataFile, MONGO_FOLDER } from '../collections/names.ts';
import { DocumentsFile, NO_DOCUMENTS, writeMetadata } from '../copy/write-documents.ts';
import { eachDocument, type DumpedDocuments } from './dump-stream.ts';
import type { DumpedCollection } from './dumped-collection.ts';

/** `oplog` null: the dump has one without entries. */
export interface WrittenDump {
  readonly collection?: MongoCollectionInSet;
  readonly oplog?: DumpInSet['oplog'];
  readonly files: readonly SetFile[];
}

export interface SetWriter {
  /** Throws `damaged` with the place of the document. */
  write(run: DumpedDocuments): Promise<void>;
  finish(): Promise<WrittenDump>;
  /** Removes a file that is not finished. */
  abandon(): Promise<void>;
}

export async function collectionWriter(format: SetFormat, collection: DumpedCollection): Promise<SetWriter> {
  const { database, name, type, indexes } = collection;
  const file = type === 'view' ? null : await DocumentsFile.create(format, dataFile(database, storedName(collection)));
  return {
    async write(run) {
      if (file === null) throw damaged('damage.view-and-has-documents', { offset: run.offset, database, name });
      await writeRun(file, run);
    },
    async finish() {
      const { file: data = null, ...content } = (await file?.finish()) ?? { ...NO_DOCUMENTS, file: null };
      const metadata = await writeMetadata(format, collection);
      const read = { indexes: indexes.length, readConcern: 'local', clusterTime: null } as const;
      const places = { dataFile: data?.path ?? null, metadataFile: metadata.path };
      return {
        collection: { database, name, type, ...content, ...read, ...places },
        files: data === null ? [metadata] : [data, metadata],
      };
    },
    abandon: async () => file?.abandon(),
  };
}

/** The writes that the server got while the dump went on. They must be in order. */
export async function oplogWriter(format: SetFormat): Promise<SetWriter> {
  const file = await DocumentsFile.create(format, `${MONGO_FOLDER}/oplog.bson`);
  let [from, upTo] = [null, null] as [Moment | null, Moment | null];
  const onEntry = (entry: Buffer): void => {
    const at = momentOf(fieldsOf(entry), 'ts');
    if (at === null) throw damaged('damage.entry-oplog-has-no-time');
    if (upTo !== null && compareMoments(at, upTo) < 0) throw damaged('damage.entries-oplog-not-in-order');
    from ??= at;
    upTo = at;
  };
  return {
    write: (run) => writeRun(file, run, onEntry),
    async finish() {
      const { documents: entries, file: written, sizeBytes, contentHash } = await file.finish();
      const { path } = written;
      const isEmpty = from === null || upTo === null;
      const oplog = isEmpty ? null : { file: path, from: from!, upTo: upTo!, entries, sizeBytes, contentHash };
      return { oplog, files: [written] };
    },
    abandon: () => file.abandon(),
  };
}

async function writeRun(
  file: DocumentsFile,
  run: DumpedDocuments,
  onDocument?: (document: Buffer) => void,
): Promise<void> {
  const ends: number[] = [];
  eachDocument(run, (document, from) => {
    checkDocument(document, 0, document.length);
    onDocument?.(document);
    ends.push(from, from + document.length);
  });
  if (run.documents !== null) await file.writeEach(run.documents, ends);
}
