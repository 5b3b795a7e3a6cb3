// Sets the profiler of a member's databases, and reads it back.

import type { PlannedCommand } from '../../../../shared/model/run.ts';
import type { MemberName } from '../../../servers/mongo/member-name.ts';
import { runMemberCommand } from '../../../steps/mongo-command.ts';
import { profilerStates, type ProfilerState } from '../../../steps/mongo-operations.ts';
import type { RunbookContext } from '../../engine/runbook.ts';

export function profilerCommand({ label }: MemberName, { database, level, slowMs }: ProfilerState): PlannedCommand {
  const settings = `${level}, { slowms: ${slowMs} }`;
  return { where: label, command: `db.getSiblingDB(${JSON.stringify(database)}).setProfilingLevel(${settings})` };
}

export async function setProfilerStates(
  context: RunbookContext,
  member: MemberName,
  states: readonly ProfilerState[],
): Promise<void> {
  for (const { database, level, slowMs } of states)
    await runMemberCommand(context, member, { profile: level, slowms: slowMs }, { database, timeoutMs: 10_000 });
}

/** The databases whose profiler is not as `wanted` says. */
export async function databasesSetOtherwise(
  context: RunbookContext,
  member: MemberName,
  wanted: readonly ProfilerState[],
): Promise<readonly string[]> {
  const differs = ({ database, level, slowMs }: ProfilerState): boolean =>
    wanted.some((each) => each.database === database && (each.level !== level || each.slowMs !== slowMs));
  return (await profilerStates(context, member)).filter(differs).map(({ database }) => database);
}
