// Where a member keeps its files, by its own word.

import type { MemberName } from '../../../servers/mongo/member-name.ts';
import { runMemberCommand } from '../../../steps/mongo-command.ts';
import type { RunbookContext } from '../../engine/runbook.ts';

/** What mongod takes when no `dbPath` is set, as in the official image. */
const DEFAULT_FOLDER = '/data/db';

/** Null: it does not tell. */
export async function readMemberDbPath(context: RunbookContext, member: MemberName): Promise<string | null> {
  const options = await runMemberCommand(context, member, { getCmdLineOpts: 1 }, { timeoutMs: 5_000 }).catch(
    () => null,
  );
  if (options === null) return null;
  const folder: unknown = options['parsed']?.['storage']?.['dbPath'];
  return typeof folder === 'string' ? folder : DEFAULT_FOLDER;
}
