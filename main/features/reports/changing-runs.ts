// The changes, restores and reverts of a period. They come from the audit logs of all consoles, which are complete also where nobody watched the servers.

import type { AuditEntry, AuditPage } from '../../../shared/model/audit.ts';
import { findRunbook } from '../../../shared/runbook-id.ts';
import type { Services } from '../feature.ts';
import type { ReportedRun } from './gather.ts';

const ENDINGS: ReadonlySet<string> = new Set(['run.end', 'run.stop', 'run.interrupted']);

/** The runs that began in the period, each with its last result. A runbook that is no longer installed may have changed something. */
export async function readChangingRuns(
  { audit, library, team }: Services<'audit' | 'library' | 'team'>,
  profileId: string,
  fromMs: number,
  toMs: number,
): Promise<readonly ReportedRun[]> {
  const entries: AuditEntry[] = [];
  for (let cursor: AuditPage['cursor'] = null; ;) {
    const page: AuditPage = await audit.search({ profileId, action: 'run.', fromMs }, { limit: 500, cursor, team });
    entries.push(...page.entries);
    if (page.cursor === null) break;
    cursor = page.cursor;
  }
  const starts = entries.filter(({ action, at }) => action === 'run.start' && Date.parse(at) < toMs);
  const endings = Map.groupBy(
    entries.filter(({ action }) => ENDINGS.has(action)),
    ({ runId }) => runId,
  );
  const runbooks = starts.length === 0 ? [] : library.infos();
  return starts
    .map((entry) => ({
      entry,
      result: (endings.get(entry.runId)?.[0] ?? entry).result,
      runbook: findRunbook(runbooks, entry.subject),
    }))
    .filter(({ runbook }) => runbook?.effect !== 'read')
    .reverse();
}
