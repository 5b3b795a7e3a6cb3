// Puts the pieces of replication streams in order. They are joined by replication id and offset alone, so two consoles may save the same
// bytes, and a merged slice may stand beside its parts.

import type { RedisSlice, SavedPiece, StreamPosition } from '../model/redis-coverage.ts';

/** One shard's stream without a gap, through its failovers. */
export interface StreamRun {
  /** The replication ids it descends from, each with the last offset that was not rolled back. */
  readonly history: ReadonlyMap<string, number>;
  /** At least one. */
  readonly pieces: readonly SavedPiece[];
  readonly from: number;
  readonly to: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export function runsOf(slices: readonly RedisSlice[]): readonly StreamRun[] {
  const byId = new Map<string, SavedPiece[]>();
  const forks = new Map<string, StreamPosition>();
  for (const { id, pieces } of slices) {
    for (const piece of pieces) {
      if (!byId.has(piece.replicationId)) byId.set(piece.replicationId, []);
      byId.get(piece.replicationId)!.push({ ...piece, sliceId: id });
      if (piece.fork) forks.set(piece.replicationId, piece.fork);
    }
  }
  const parents = new Set([...forks.values()].map(({ replicationId }) => replicationId));
  return [...byId.keys()]
    .filter((id) => !parents.has(id))
    .flatMap((id) => {
      const history = historyOf(id, forks);
      const pieces = [...history].flatMap(([each, last]) => (byId.get(each) ?? []).map((piece) => upTo(piece, last)));
      return joined(pieces, history);
    });
}

export function holdsPosition({ history, from, to }: StreamRun, { replicationId, offset }: StreamPosition): boolean {
  return offset <= (history.get(replicationId) ?? -1) && from <= offset && offset <= to;
}

export function isSameShard(a: StreamRun, b: StreamRun): boolean {
  return [...a.history.keys()].some((id) => b.history.has(id));
}

function historyOf(newest: string, forks: ReadonlyMap<string, StreamPosition>): ReadonlyMap<string, number> {
  const history = new Map([[newest, Infinity]]);
  let last = Infinity;
  for (let fork = forks.get(newest); fork && !history.has(fork.replicationId); fork = forks.get(fork.replicationId))
    history.set(fork.replicationId, (last = Math.min(last, fork.offset)));
  return history;
}

function upTo(piece: SavedPiece, last: number): SavedPiece {
  if (piece.to <= last) return piece;
  const emptyAt = piece.emptyAt !== null && piece.emptyAt <= last ? piece.emptyAt : null;
  return { ...piece, from: Math.min(piece.from, last), to: last, emptyAt, isLast: false };
}

function joined(pieces: SavedPiece[], history: StreamRun['history']): readonly StreamRun[] {
  const runs: { pieces: SavedPiece[]; from: number; to: number; fromMs: number; toMs: number }[] = [];
  for (const piece of pieces.sort((a, b) => a.from - b.from || a.fromMs - b.fromMs || b.toMs - a.toMs || b.to - a.to)) {
    const { from, to, fromMs, toMs } = piece;
    const run = runs.at(-1);
    if (run === undefined || from > run.to) runs.push({ pieces: [piece], from, to, fromMs, toMs });
    else if (to > run.to || toMs > run.toMs || piece.isLast) {
      run.pieces.push(piece);
      run.to = Math.max(run.to, to);
      run.toMs = Math.max(run.toMs, toMs);
    }
  }
  return runs.map((run) => ({ ...run, history }));
}
