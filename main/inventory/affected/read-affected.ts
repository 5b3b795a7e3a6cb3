// Reads who and what a change affects, with the reader of its database.

import { AppError } from '../../../shared/errors.ts';
import type { ServerContext } from '../../steps/step.ts';
import type { Affected, DataChange } from './affected.ts';

/** It rejects only if it is cancelled: the checks of a plan report servers that do not answer. */
export async function readAffected(context: ServerContext, change: DataChange): Promise<Affected> {
  const { system, effect } = change;
  const nobody = { system, effect, groups: [], streams: [], spoilsTokens: false, unread: [], isPartial: false };
  try {
    const found =
      change.system === 'redis'
        ? await (await import('./keys.ts')).readAffectedKeys(context, change)
        : await (await import('./collections.ts')).readAffectedCollections(context, change);
    return { ...nobody, ...found };
  } catch (error) {
    if (!(error instanceof AppError) || context.signal.aborted) throw error;
    return { ...nobody, isPartial: true, unread: [error.message] };
  }
}
