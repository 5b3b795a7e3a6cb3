// What this machine knows of its moves. The record says which side takes the writes, so the write that changes that is the commit of a switch.

import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { AppError, ErrorData } from '../../../shared/errors.ts';
import { parsedOr } from '../../../shared/errors/discard.ts';
import type { MoveProgress } from '../../../shared/model/move.ts';
import { appError } from '../../kit/app-error.ts';
import { ifMissing } from '../../kit/files/missing.ts';
import { readRegularFile } from '../../kit/files/plain-file.ts';
import { fsyncFolder, writeAtomically } from '../../kit/platform/files.ts';
import { mayProcessBeAlive, ProcessIdentity } from '../../kit/process/process-identity.ts';
import { createJsonFileStore } from '../../kit/settings/stored-file.ts';

const Systems = z.array(z.enum(['redis', 'mongo']));

const Side = z.strictObject({
  profileId: z.string(),
  /** The databases on which no fence holds, and those whose log cannot be read. */
  unfenced: Systems,
  unlogged: Systems,
  /** The Redis settings that the move has raised, as each node had them. */
  settings: z.record(z.string(), z.record(z.string(), z.string())),
});

const Claim = z.strictObject({ process: ProcessIdentity, token: z.string() }).nullable();

const MoveRecord = z.strictObject({
  id: z.string().regex(/^[\w.-]+$/),
  startedMs: z.number(),
  systems: Systems,
  totals: z.strictObject({ redis: z.number(), mongo: z.number() }),
  old: Side,
  new: Side,
  active: z.enum(['old', 'new']),
  /** `switching`: the active side may be fenced, before the commit. `opening`: the same, after it. */
  stage: z.enum(['preparing', 'steady', 'switching', 'opening']),
  switches: z.int(),
  /** Counts the times that the fence had a hole. Each calls for a new comparison. */
  doubts: z.int(),
  /** Counts the times that the operator has given up what only the unused side had. */
  resyncs: z.int(),
  /** Tells which run has made the last commit. */
  switchId: z.string(),
  lastSwitch: z.strictObject({ atMs: z.number(), pauseMs: z.number().nullable() }).nullable(),
  /** The first checkpoint of the present direction. It is written with the commit. */
  seed: z.record(z.string(), z.unknown()),
  /** Who works on the move, and which run waits to. */
  holder: Claim,
  waiter: Claim,
});
export type MoveRecord = z.infer<typeof MoveRecord>;

/** It is replaced about once a second. An older one is always safe to go on from. */
export interface MoveCheckpoint {
  /** Of the record. It tells the direction. */
  readonly switches: number;
  readonly atMs: number;
  readonly entries: Readonly<Record<string, unknown>>;
  readonly progress: readonly MoveProgress[];
  readonly error: ErrorData | null;
}

const VERSION = 1;

const StoredCheckpoint = z.looseObject({
  version: z.literal(VERSION),
  switches: z.int(),
  atMs: z.number(),
  entries: z.record(z.string(), z.unknown()),
  progress: z.array(z.custom<MoveProgress>()),
  error: z.custom<ErrorData>().nullable(),
});

/** The tokens of this process's claims. One that could not be taken out of the file must not count for ever. */
export const liveClaims = new Set<string>();

export const isClaimAlive = (claim: MoveRecord['holder']): boolean =>
  claim !== null &&
  (claim.process.pid === process.pid ? liveClaims.has(claim.token) : mayProcessBeAlive(claim.process));

export type MoveFiles = ReturnType<typeof createMoveFiles>;

export const isSideOfMove = (move: MoveRecord, profileId: string): boolean =>
  move.old.profileId === profileId || move.new.profileId === profileId;

export function createMoveFiles(dataFolder: string, report: (trouble: AppError) => void) {
  const folder = join(dataFolder, 'moves');
  const file = createJsonFileStore({
    path: join(folder, 'moves.json'),
    schema: z.strictObject({ version: z.literal(VERSION), moves: z.array(MoveRecord) }),
    initial: { version: VERSION, moves: [] },
    report,
  });
  const checkpointPath = (id: string): string => join(folder, `${id}.checkpoint.json`);
  const list = async (): Promise<readonly MoveRecord[]> => (await file.peek()).moves;

  async function changeAll(change: (moves: MoveRecord[]) => MoveRecord[]): Promise<readonly MoveRecord[]> {
    const { moves } = await file.change((content) => ({ ...content, moves: change(content.moves) }));
    await fsyncFolder(folder);
    return moves;
  }

  function required(moves: readonly MoveRecord[], id: string): MoveRecord {
    const found = moves.find((move) => move.id === id);
    if (found) return found;
    throw appError('conflict', 'move.finished', {}, { retryable: false });
  }

  return {
    list,
    /** The move of which this connection is either side. */
    of: async (profileId: string) => (await list()).find((move) => isSideOfMove(move, profileId)),
    get: async (id: string) => required(await list(), id),

    add: (move: MoveRecord) =>
      changeAll((moves) => {
        const { profileId } =
          [move.old, move.new].find((side) => moves.some((each) => isSideOfMove(each, side.profileId))) ?? {};
        if (profileId) throw appError('conflict', 'move.already-moving', { profileId });
        return [...moves, move];
      }),

    /** The change is on disk when this resolves. */
    change: async (id: string, change: (move: MoveRecord) => Partial<MoveRecord>) =>
      required(
        await changeAll((moves) => moves.map((move) => (move.id === id ? { ...move, ...change(move) } : move))),
        id,
      ),

    async remove(id: string): Promise<void> {
      await changeAll((moves) => moves.filter((move) => move.id !== id));
      await rm(checkpointPath(id), { force: true });
    },

    /** A checkpoint that is damaged, or of the other direction, gives way to the seed. */
    async readCheckpoint({ id, switches, seed }: MoveRecord): Promise<MoveCheckpoint> {
      const bytes = await readRegularFile(checkpointPath(id)).catch(ifMissing(null));
      const saved = bytes && parsedOr(null, () => StoredCheckpoint.safeParse(JSON.parse(bytes.toString())).data);
      return saved?.switches === switches ? saved : { switches, atMs: 0, entries: seed, progress: [], error: null };
    },

    async writeCheckpoint(id: string, checkpoint: MoveCheckpoint): Promise<void> {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeAtomically(checkpointPath(id), JSON.stringify({ version: VERSION, ...checkpoint }), { mode: 0o600 });
    },
  };
}
