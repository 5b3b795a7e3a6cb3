// What people were told of and is not over, in alert-episodes.json: a console that starts again, or another one that goes on watching, tells it
// neither twice nor without its end.

import { join } from 'node:path';
import { z } from 'zod';
import type { Problem } from '../../../shared/model/health.ts';
import type { SettingsStoreOptions } from '../../settings/settings-store.ts';
import { createJsonFileStore } from '../../settings/stored-file.ts';
import type { AlertEpisode } from './episode.ts';

export interface AlertEpisodeStore {
  /** Null: nothing is open on that connection. */
  of(profileId: string): Promise<AlertEpisode | null>;
  /** Null: it is over, and everybody was told. */
  keep(profileId: string, episode: AlertEpisode | null, nowMs: number): Promise<void>;
}

/** An episode is forgotten after this time when nobody watches its connection any more. */
const FORGOTTEN_MS = 90 * 86_400_000;

const Words = z.looseObject({ key: z.string() });
const ToldProblem = z.looseObject({
  id: z.string(),
  area: z.string(),
  health: z.string(),
  title: Words,
  cause: Words,
  sinceMs: z.number(),
}) as unknown as z.ZodType<Problem>;
const Kept: z.ZodType<AlertEpisode> = z.object({
  id: z.string(),
  sinceMs: z.number(),
  cause: ToldProblem,
  level: z.enum(['page', 'notify']),
  toldMs: z.number(),
  askedMs: z.number().nullable(),
  answeredBy: z.string().nullable(),
  told: z.array(
    z.object({ problem: ToldProblem, atMs: z.number(), named: z.boolean(), goneMs: z.number().nullable() }),
  ),
});
const EpisodesFile = z.object({ version: z.literal(1), episodes: z.record(z.string(), Kept) });
type EpisodesFile = z.infer<typeof EpisodesFile>;

export function createAlertEpisodeStore({ folder, lifetime, report }: SettingsStoreOptions): AlertEpisodeStore {
  const file = createJsonFileStore<EpisodesFile>({
    path: join(folder, 'alert-episodes.json'),
    schema: EpisodesFile,
    initial: { version: 1, episodes: {} },
    report,
  });
  lifetime.add(file.idle);
  return {
    of: async (profileId) => (await file.read()).episodes[profileId] ?? null,
    async keep(profileId, episode, nowMs) {
      await file.change(({ episodes }) => {
        const others = Object.entries(episodes).filter(
          ([id, { toldMs }]) => id !== profileId && nowMs - toldMs < FORGOTTEN_MS,
        );
        return { version: 1, episodes: Object.fromEntries([...others, ...(episode ? [[profileId, episode]] : [])]) };
      });
    },
  };
}
