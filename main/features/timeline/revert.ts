// The parts of a revert that show values: its preview, and the conflicts that a run has saved.

import { parseRunbookParameters } from '../../runbook/planning.ts';
import type { PreviewProgressCallback } from './preview.ts';
import { DATABASE_KINDS } from '../../../shared/backups/marks.ts';
import type { RevertPreview, RevertRow } from '../../../shared/model/revert.ts';
import type { BackupCatalogue } from '../../backup/catalogue.ts';
import { findUndoLog, type UndoLogName } from '../../backup/revert/undo-log.ts';
import { appError } from '../../kit/app-error.ts';
import type { RunbookContext } from '../../runbook/runbook.ts';
import { previewRevert } from '../../runbooks/backup/revert/open-mistake.ts';
import type { RevertRequest } from '../../runbooks/backup/revert/parameters.ts';
import { databasesToRevert } from '../../runbooks/backup/revert/selections.ts';

export async function previewOfRevert(
  context: RunbookContext,
  parameters: Readonly<Record<string, string>>,
  report: PreviewProgressCallback,
): Promise<readonly RevertPreview[]> {
  const asked = parseRunbookParameters(context.runbook('backup.revert'), parameters) as RevertRequest;
  const previews: RevertPreview[] = [];
  for (const database of await databasesToRevert(context, asked)) {
    report('replaying');
    previews.push(
      await previewRevert(context, { asked, database, onWaiting: () => report('waiting') }, (share) =>
        report('comparing', share),
      ),
    );
  }
  return previews;
}

export async function readRevertConflicts(
  backups: BackupCatalogue,
  { profileId, runId, page }: Omit<UndoLogName, 'database'> & { readonly page: number },
): Promise<readonly RevertRow[]> {
  const logs = (
    await Promise.all(DATABASE_KINDS.map((database) => findUndoLog(backups, { profileId, runId, database })))
  ).filter((log) => log !== null);
  if (logs.length === 0) throw appError('not_found', 'revert.no-such-run', { run: runId });
  return (await Promise.all(logs.map((log) => log.conflicts(page)))).flatMap((rows) => rows ?? []);
}
