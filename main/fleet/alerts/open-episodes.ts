// Keeps the open alerts in alert-episodes.json, so that a console that restarts or takes over sends none twice, and misses no end.

import { join } from 'node:path';
import { z } from 'zod';
import type { Problem } from '../../../shared/model/health.ts';
import type { SettingsStoreOptions } from '../../kit/settings/settings-store.ts';
import { createJsonFileStore } from '../../kit/settings/stored-file.ts';
import { splitByCause, type AlertEpisode } from './episode.ts';

export interface AlertEpisodeStore {
  of(profileId: string): Promise<readonly AlertEpisode[]>;
  keep(profileId: string, episodes: readonly AlertEpisode[], nowMs: number): Promise<void>;
}

/** An episode is forgotten after this time when nobody watches its connection any more. */
const FORGOTTEN_MS = 90 * 86_400_000;

const Words = z.looseObject({ key: z.string(), values: z.record(z.string(), z.unknown()).optional() });
const StoredProblem = z
  .looseObject({
    id: z.string(),
    area: z.string(),
    health: z.string(),
    title: Words,
    cause: Words,
    sinceMs: z.number(),
  })
  .transform((stored) => ({ ...identityOf(stored), ...stored })) as unknown as z.ZodType<Problem>;
const Kept = z.object({
  id: z.string(),
  sinceMs: z.number(),
  cause: StoredProblem,
  level: z.enum(['page', 'notify']),
  toldMs: z.number(),
  askedMs: z.number().nullable(),
  answeredBy: z.string().nullable(),
  isEscalated: z.boolean().default(false),
  told: z.array(
    z.object({ problem: StoredProblem, atMs: z.number(), named: z.boolean(), goneMs: z.number().nullable() }),
  ),
});
/** Earlier releases know one episode for each connection. They read the first, and pass over `others`. */
const EpisodesFile = z.object({
  version: z.literal(1),
  episodes: z.record(z.string(), Kept.extend({ others: z.array(Kept).optional() })),
});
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
    async of(profileId) {
      const stored = (await file.read()).episodes[profileId];
      if (stored === undefined) return [];
      const { others, ...first } = stored;
      return others ? [first, ...others] : splitByCause({ ...first, isEscalated: first.askedMs === null });
    },
    async keep(profileId, [first, ...rest], nowMs) {
      const episode = first && { ...first, others: rest };
      await file.change(({ episodes }) => {
        const others = Object.entries(episodes).filter(
          ([id, { toldMs }]) => id !== profileId && nowMs - toldMs < FORGOTTEN_MS,
        );
        return { version: 1, episodes: Object.fromEntries([...others, ...(episode ? [[profileId, episode]] : [])]) };
      });
    },
  };
}

/** Earlier releases stored a problem with only its id and its sentences. */
function identityOf({ id, title }: { readonly id: string; readonly title: z.infer<typeof Words> }): object {
  const [kind, ...parts] = id.split('/');
  const facts = kind === 'redis.refuses-clients' ? { code: parts.pop() } : {};
  return { kind, facts, subject: { id: parts.join('/') || undefined, server: title.values?.['server'] } };
}
