// Readings of the backup sets of a profile. Only complete sets count, and of them only those that lack nothing.

import { hasCompleteMongoData, type BackupSet } from '../../../shared/model/backup.ts';
import type { RunbookContext } from '../engine/runbook.ts';
import {
  labelledDetailLine,
  readingWords,
  type ReadingDetailLine,
  type ReadingDefinition,
  type ReadingValue,
} from './reading.ts';
import { readNewestBackups, type NewestBackups } from '../../backup/status.ts';

const NAMES = { mongo: 'MongoDB', redis: 'Redis' } as const;

/** `why` says which database has no such set. */
type Newest = NewestBackups & { readonly why?: ReadingDetailLine };

async function newestOfEach(
  context: RunbookContext,
  counts: (set: BackupSet) => boolean,
  none: 'noBackup' | 'noVerified',
): Promise<Newest> {
  const { lacking, ...newest } = await readNewestBackups(context, counts);
  if (lacking === undefined) return newest;
  return {
    ...newest,
    why: lacking === 'all' ? readingWords(none) : labelledDetailLine(NAMES[lacking], readingWords(none)),
  };
}

/** A missing backup is older than every limit. As an unknown age it would skip a step that takes a backup when the newest is too old. */
function ageOf({ clock }: RunbookContext, { sets, why }: Newest): ReadingValue {
  if (why) return { value: Number.MAX_SAFE_INTEGER, why };
  const oldestMs = Math.min(...sets.map(({ finishedMs }) => finishedMs));
  return { value: Math.max(0, clock.now() - oldestMs), lines: sets.map(({ id }) => id) };
}

export const backupReadings: readonly ReadingDefinition[] = [
  {
    name: 'backup.last.age',
    as: 'ms',
    of: 'none',
    read: async (context) => ageOf(context, await newestOfEach(context, hasCompleteMongoData, 'noBackup')),
  },
  {
    name: 'backup.last.verified-age',
    as: 'ms',
    of: 'none',
    read: async (context) =>
      ageOf(context, await newestOfEach(context, ({ verified }) => verified?.ok === true, 'noVerified')),
  },
  {
    name: 'backup.last.state',
    as: 'text',
    of: 'none',
    read: async (context) => {
      const { sets, why, isRedisLeftOut } = await newestOfEach(context, hasCompleteMongoData, 'noBackup');
      if (why) return { value: 'none' };
      const lines = sets.map(({ id }) => id);
      if (sets.some(({ verified }) => verified?.ok === false)) return { value: 'damaged', lines };
      if (isRedisLeftOut) return { value: 'none', lines: [labelledDetailLine(NAMES.redis, readingWords('noBackup'))] };
      return { value: sets.some(({ verified }) => verified === null) ? 'unverified' : 'verified', lines };
    },
  },
  {
    name: 'backup.unfinished',
    as: 'number',
    of: 'none',
    read: async (context) => {
      const stores = Object.values((await context.backups.read()).stores);
      const folders = stores.flatMap((store) => store.unfinished.map(({ name }) => name));
      return { value: folders.length, lines: folders.slice(0, 20) };
    },
  },
];
