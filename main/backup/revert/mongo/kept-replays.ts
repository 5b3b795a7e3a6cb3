// Keeps what a preview has replayed for its run, which then needs no temporary server. A result is found by the hash of the documents and
// updates that gave it, so it cannot be stale. It stays in memory only.

import { createHash } from 'node:crypto';

const MOST_BYTES = 16 * 1024 * 1024;
const KEPT_MS = 5 * 60_000;

const kept = new Map<string, Buffer>();
let keptBytes = 0;

export const hasKeptReplays = (): boolean => kept.size > 0;

/** `inputs` are BSON documents. `replay` returns one document, or none if the server refuses. */
export async function replayOnce(
  inputs: readonly Buffer[],
  keepsResult: boolean | undefined,
  replay: () => Promise<readonly Buffer[]>,
): Promise<readonly Buffer[]> {
  if (!keepsResult && kept.size === 0) return replay();
  const key = inputs.reduce((hash, input) => hash.update(input), createHash('sha256')).digest('hex');
  const [result] = kept.has(key) ? [kept.get(key)] : await replay();
  if (!keepsResult) forget(key);
  else if (result && !kept.has(key) && keptBytes + result.length <= MOST_BYTES) {
    kept.set(key, result);
    keptBytes += result.length;
    setTimeout(forget, KEPT_MS, key).unref();
  }
  return result ? [result] : [];
}

function forget(key: string): void {
  keptBytes -= kept.get(key)?.length ?? 0;
  kept.delete(key);
}
