// Finds an erroneous write operation that is still running, and would overwrite a revert or restore.

import { AppError } from '../../shared/errors.ts';
import type { RunningWrite } from '../../shared/model/timeline.ts';
import { matchesWildcard } from '../../shared/name-patterns.ts';
import type { Text } from '../../shared/text.ts';
import { inViewWords, viewWording } from '../../shared/timeline/ledger-view.ts';
import { viewText } from '../../shared/views/view.ts';
import { runbookCommand } from '../../shared/writers/marsad-command.ts';
import type { ServerContext } from './step.ts';
import { requireMongoPrimary, runningOperations } from './mongo-operations.ts';

/** Normal application writes finish sooner than this. */
const LEAST_RUNNING_MS = 2000;

/** The longest first. Null if the primary does not tell, for example without the `inprog` privilege. */
export async function runningWrites(
  context: ServerContext,
  patterns: readonly string[],
  primaryMaxAgeMs = 0,
): Promise<readonly RunningWrite[] | null> {
  if (patterns.length === 0) return [];
  try {
    const primary = await requireMongoPrimary(context, primaryMaxAgeMs);
    const all = await runningOperations(context, LEAST_RUNNING_MS, primary);
    return all.filter((each) => ['insert', 'update', 'remove'].includes(each.kind) && writesTo(each, patterns));
  } catch (error) {
    if (error instanceof AppError) return null;
    throw error;
  }
}

export const writesTo = ({ namespace }: RunningWrite, patterns: readonly string[]): boolean =>
  patterns.some((pattern) => matchesWildcard(pattern, namespace));

export function runningWriteText({ opid, kind, namespace, client, runningMs }: RunningWrite, profileId: string): Text {
  const running = viewWording(viewText('timeline.running', { kind, namespace, client, runningMs }));
  const command = runbookCommand('run', 'mongo.kill-operation', { opid }, profileId);
  return inViewWords(viewText('timeline.running.end', { running, command }));
}
