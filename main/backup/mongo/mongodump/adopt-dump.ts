// Turns a dump of mongodump into files of a set. Reads every byte of the dump once, checks it, and packs it like any set. Nothing counts
// before the whole dump was read.

import type { DumpReading } from '../../dumps/decompress.ts';
import { damaged } from '../../set/errors.ts';
import type { SetFormat } from '../../set/file-writer.ts';
import type { DumpInSet, MongoCollectionInSet, SetFile } from '../../set/manifest.ts';
import { inDumpFile, readDumpFile, runsOf } from './dump-stream.ts';
import { collectionsIn, type Dump, type DumpArchive, type DumpFolder, isOplog } from './find-dump.ts';
import { type ArchivedCollection, type ArchivePrelude, nameOf, readArchive } from './read-archive.ts';
import { collectionWriter, oplogWriter, type SetWriter, type WrittenDump } from './set-writers.ts';
import { appError } from '../../../kit/app-error.ts';

export interface AdoptOptions {
  readonly format: SetFormat;
  readonly signal: AbortSignal;
  /** Waits before bytes of the dump are used. */
  readonly pace: (bytes: number) => Promise<void>;
  /** `bytes` more were read, and belong to `namespace`. */
  readonly onRead: (bytes: number, namespace: string) => void;
}

export interface AdoptedDump {
  readonly collections: readonly MongoCollectionInSet[];
  readonly files: readonly SetFile[];
  readonly oplog: DumpInSet['oplog'];
}

/** Each holds at least one chunk in memory. By default mongodump writes four at once. */
const MAX_OPEN = 32;
const OPLOG = 'oplog';

/** Throws `damaged` with file and place. The caller removes what was written until then. */
export async function adoptDump(dump: Dump, options: AdoptOptions): Promise<AdoptedDump> {
  const written =
    dump.kind === 'folder'
      ? await adoptFolder(dump, options)
      : await inDumpFile(dump.path, () => adoptArchive(dump, options));
  const collections = written.flatMap(({ collection }) => collection ?? []);
  return {
    collections: collections.sort((a, b) => (a.metadataFile < b.metadataFile ? -1 : 1)),
    files: written.flatMap(({ files }) => files),
    oplog: written.find(({ oplog }) => oplog)?.oplog ?? null,
  };
}

async function adoptFolder(dump: DumpFolder, options: AdoptOptions): Promise<readonly WrittenDump[]> {
  const { collections, files, oplogFile } = dump;
  const written: WrittenDump[] = [];
  for (const [index, collection] of collections.entries()) {
    const path = files[index] ?? null;
    const onRead = reading(options, () => `${collection.database}.${collection.name}`);
    const runs = path === null ? null : { path, onRead };
    written.push(await fill(await collectionWriter(options.format, collection), runs));
  }
  if (oplogFile !== null) {
    // mongodump packs it like the others, but without the ending.
    const runs = {
      path: oplogFile,
      ...(dump.isPacked && { mayBeCompressed: true }),
      onRead: reading(options, () => OPLOG),
    };
    written.push(await fill(await oplogWriter(options.format), runs));
  }
  return written;
}

async function fill(writer: SetWriter, file: (DumpReading & { path: string }) | null): Promise<WrittenDump> {
  try {
    if (file !== null) {
      await inDumpFile(file.path, async () => {
        for await (const run of runsOf(readDumpFile(file.path, file))) {
          if (run.documents === null) throw damaged('damage.document-without-length', { offset: run.offset });
          await writer.write(run);
        }
      });
    }
    return await writer.finish();
  } catch (error) {
    await writer.abandon();
    throw error;
  }
}

/** Collections are interleaved, so each has its writer from its first block to its end. */
async function adoptArchive({ path }: DumpArchive, options: AdoptOptions): Promise<readonly WrittenDump[]> {
  const written: WrittenDump[] = [];
  const open = new Map<ArchivedCollection, SetWriter>();
  /** Collections that still have to be written. */
  let waiting: Map<ArchivedCollection, Waiting> = new Map();
  let namespace = '';
  const writerOf = async (of: ArchivedCollection): Promise<SetWriter | undefined> => {
    const next = waiting.get(of);
    if (!next) return open.get(of);
    if (open.size >= MAX_OPEN) {
      throw appError('unsupported', 'backup.more-than-collections-interleaved-archive', { mostOpen: MAX_OPEN });
    }
    waiting.delete(of);
    const writer = await next.create();
    open.set(of, writer);
    return writer;
  };
  const onRead = reading(options, () => namespace);
  try {
    for await (const part of readArchive(readDumpFile(path, { mayBeCompressed: true, onRead }))) {
      if (part.kind === 'prelude') {
        waiting = writersFor(part.prelude, options.format);
        continue;
      }
      const { of } = part;
      namespace = nameOf(of);
      const writer = await writerOf(of);
      if (part.kind === 'documents') await writer?.write(part.run);
      else if (writer) {
        written.push(await writer.finish());
        open.delete(of);
      }
    }
    // Views may have no block. With --viewsAsCollections they have documents, which end with a block.
    const late = [...waiting].filter(([, { isView }]) => !isView).map(([of]) => of);
    for (const of of [...open.keys(), ...late]) throw damaged('damage.archive-ends-before-part', { name: nameOf(of) });
    for (const of of [...waiting.keys()]) written.push(await (await writerOf(of))!.finish());
    return written;
  } finally {
    for (const writer of open.values()) await writer.abandon();
  }
}

interface Waiting {
  readonly isView: boolean;
  readonly create: () => Promise<SetWriter>;
}

function writersFor(prelude: ArchivePrelude, format: SetFormat): Map<ArchivedCollection, Waiting> {
  const collections = collectionsIn(prelude);
  return new Map(
    prelude.announced.flatMap((of, index): [ArchivedCollection, Waiting][] => {
      const collection = collections[index] ?? null;
      if (collection !== null)
        return [[of, { isView: collection.type === 'view', create: () => collectionWriter(format, collection) }]];
      return isOplog(of.database, of.collection) ? [[of, { isView: false, create: () => oplogWriter(format) }]] : [];
    }),
  );
}

function reading({ pace, signal, onRead }: AdoptOptions, namespaceOf: () => string) {
  return async (bytes: number): Promise<void> => {
    signal.throwIfAborted();
    await pace(bytes);
    onRead(bytes, namespaceOf());
  };
}
