// Writes one slice outside any run, so without a journal: a slice that did not finish is discarded, and the next one holds it all.

import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../shared/clock.ts';
import type { SetCatalogue } from '../catalogue.ts';
import { damaged } from '../set/errors.ts';
import type { SetFormat } from '../set/file-writer.ts';
import { manifestText, NEW_MANIFEST, TOOL_VERSION, type Manifest } from '../set/manifest.ts';
import { sealedManifestText } from '../set/sealed-manifest.ts';
import { setIdOf } from '../set/set-folder.ts';
import type { WorkerPool } from '../workers/worker-pool.ts';

export interface SliceTarget {
  readonly catalogue: SetCatalogue;
  readonly storeId: string;
  readonly profileId: string;
  readonly operator: string;
  readonly clock: Clock;
  readonly pool: WorkerPool;
  readonly signal: AbortSignal;
}

export type SliceContent = Pick<Manifest, 'files'> & Partial<Manifest>;

/** The files are read back before the manifest makes them a slice. */
export async function writeSlice(
  { catalogue, storeId, profileId, operator, clock, pool, signal }: SliceTarget,
  write: (format: SetFormat) => Promise<SliceContent>,
): Promise<Manifest> {
  const startedMs = clock.now();
  const id = setIdOf(startedMs, randomUUID());
  const key = await catalogue.keys.create(id);
  const seal = key && { setId: id, dataKey: await catalogue.keys.open(id, key) };
  const store = await catalogue.find(storeId);
  try {
    const { files, watchRoom } = await store.begin(id, { signal });
    const content = await write({ files, compression: 'zstd', pool, seal, room: watchRoom(null) });
    const intact = await files.intact(content.files, signal);
    const wrong = content.files.find(({ path }) => !intact.has(path));
    if (wrong) throw damaged('damage.copy-in-not-what-written', { path: wrong.path, storeFolder: store.place });
    const manifest: Manifest = {
      ...NEW_MANIFEST,
      tool: { name: 'marsad', version: TOOL_VERSION },
      id,
      profileId,
      operator,
      parameters: {},
      startedMs,
      finishedMs: clock.now(),
      mongo: null,
      redis: null,
      ...content,
    };
    await store.finish(manifest, key && seal ? sealedManifestText(manifest, key, seal) : manifestText(manifest));
    return manifest;
  } catch (error) {
    await store.discard(id).catch(() => undefined); // housekeeping removes it once the store answers again
    throw error;
  }
}
