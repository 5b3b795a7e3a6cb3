// The ledger, the plan, the preview and the run of a revert go through the same slices, and opening a small one costs more than decoding it.
// So its manifest and stored bytes stay in memory for a while. They are never unpacked here, and each reading checks their hashes again.
// Listings are not kept, so a slice that was saved since is always found.

import { discardAs } from '../../../shared/errors/discard.ts';
import { limits } from '../../../shared/limits.ts';
import type { BackupCatalogue, BackupSetCatalogue } from '../catalogue.ts';
import type { OpenedBackup } from '../set/open-set.ts';

const KEPT_MS = 5 * 60_000;
/** About what a parsed manifest takes. */
const MANIFEST_BYTES = 8 * 1024;

const kept = new WeakMap<BackupSetCatalogue, Map<string, OpenedBackup>>();
let keptBytes = 0;

export function withKeptSlices(backups: BackupCatalogue): BackupCatalogue {
  return { ...backups, oplog: keeping(backups.oplog), stream: keeping(backups.stream) };
}

function keeping(slices: BackupSetCatalogue): BackupSetCatalogue {
  const known = kept.get(slices) ?? kept.set(slices, new Map()).get(slices)!;
  return {
    ...slices,
    open: async (id, reading) => known.get(id) ?? keep(await slices.open(id, reading), known),
  };
}

/** The first ones stay. Each reading begins with them, so it would find none if newer ones took their place. */
async function keep(slice: OpenedBackup, known: Map<string, OpenedBackup>): Promise<OpenedBackup> {
  const { id, files } = slice.manifest;
  const sizeBytes = files.reduce((sum, file) => sum + file.sizeBytes, MANIFEST_BYTES);
  const hasRoom = (): boolean => !known.has(id) && keptBytes + sizeBytes <= limits.revertKeptSliceBytes;
  if (!hasRoom() || files.some(({ chunks }) => chunks?.stored.length !== 1)) return slice;
  const stored = new Map<string, Buffer>();
  const reading = files.map(async ({ path, sizeBytes: length }) => {
    for await (const bytes of slice.files.read(path, 0, [length])) stored.set(path, bytes);
  });
  // The caller reads it again, and reports what is wrong.
  if (!(await Promise.all(reading).catch(discardAs('tried-again', null)))) return slice;
  const forget = (): void => {
    if (known.get(id) === inMemory && known.delete(id)) keptBytes -= sizeBytes;
  };
  const inMemory: OpenedBackup = {
    ...slice,
    files: { ...slice.files, cached: (path) => stored.get(path) },
    async onDamage(faults) {
      forget();
      await slice.onDamage?.(faults);
    },
  };
  if (hasRoom()) {
    known.set(id, inMemory);
    keptBytes += sizeBytes;
    setTimeout(forget, KEPT_MS).unref();
  }
  return inMemory;
}
