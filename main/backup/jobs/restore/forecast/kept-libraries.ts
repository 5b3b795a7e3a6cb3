// Names the function libraries that a restore will not replace.

import { AppError } from '../../../../../shared/errors.ts';
import { someOf, textsOf, type Text } from '../../../../../shared/text.ts';
import { primariesOf } from '../../../../servers/redis/reading/read-with-retry.ts';
import type { JobContext } from '../../../context.ts';
import { definitionBytes } from '../../../redis/definitions/definition.ts';
import { listLibraries } from '../../../redis/definitions/libraries.ts';
import { readFunctionLibraries } from '../../../redis/restore/functions.ts';
import type { RestorePlanData } from '../../../restore/plan/choice.ts';
import type { RestoreWords } from '../../word-keys.ts';

const text = textsOf<RestoreWords>();

const NAMES_SHOWN = 20;

export async function keptLibraryWarnings(context: JobContext, data: RestorePlanData): Promise<readonly Text[]> {
  if (data.redis?.functions !== 'missing') return [];
  const names = await keptLibraries(context, data).catch((error: unknown) => {
    if (context.signal.aborted || !(error instanceof AppError)) throw error;
    return []; // the checks and the run say why the server or the backup cannot be read
  });
  const key = data.redis.time ? 'warning.time.functionsKept' : 'warning.functionsKept';
  return names.length === 0 ? [] : [text(key, { names: someOf([...new Set(names)].sort(), NAMES_SHOWN) })];
}

/** For a point in time it returns all of the server's, because only the replay shows their code at that time. */
async function keptLibraries({ redis, backups, signal }: JobContext, data: RestorePlanData): Promise<string[]> {
  const lists = await Promise.all((await primariesOf(redis!)).map(({ id }) => listLibraries(redis!, id)));
  // The run says so if it may not list them, and loads none then.
  const live = lists
    .flatMap((list) => (list.state === 'read' ? list.value : []))
    .map(({ words }) => ({ name: words[0]!, code: definitionBytes(words[1]!).toString() }));
  if (live.length === 0 || data.redis!.time) return live.map(({ name }) => name);
  const set = await backups.open(data.set, { storeId: data.fetchFrom, signal });
  return (await readFunctionLibraries(set, set.manifest.redis!))
    .filter((saved) => live.some(({ name, code }) => name === saved.name && code !== saved.code))
    .map(({ name }) => name);
}
