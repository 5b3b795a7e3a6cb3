// Answers the calls and the stream about runbook files. The audit log shows who saved or removed one, because such a file is what will be
// run.

import { runbookFilesContract } from '../../../shared/contract/runs/runbook-files.ts';
import { createUserRunbookFiles } from '../../runbooks/files/file-library.ts';
import { runAudited } from '../../kit/audit/audited.ts';
import type { Handlers } from '../../kit/handlers.ts';
import type { Services } from '../feature.ts';

export type RunbooksServices = Services<'clock' | 'operator' | 'audit' | 'loadRunbookFiles'>;

export async function runbookFilesHandlers({
  loadRunbookFiles,
  clock,
  audit,
  operator,
}: RunbooksServices): Promise<Handlers<typeof runbookFilesContract>> {
  const runbookFiles = await loadRunbookFiles();
  const ownFiles = createUserRunbookFiles(runbookFiles, () => clock.now());
  const change = <Result>(action: string, subject: string, work: () => Promise<Result>): Promise<Result> =>
    runAudited({ audit, operator }, { action, profileId: '', subject }, work);
  return {
    'runbookFiles.watch': () => ({ live: runbookFiles.own }),
    'runbookFiles.read': async ({ id }) => ownFiles.read(id),
    'runbookFiles.check': async (asked) => runbookFiles.check(asked),
    'runbookFiles.save': ({ fileName, source, replaces }) =>
      change('runbookFile.save', fileName, () => ownFiles.save(fileName, source, replaces)),
    'runbookFiles.remove': ({ fileName, hash }) =>
      change('runbookFile.remove', fileName, async () => ({ trashed: await ownFiles.remove(fileName, hash) })),
    'runbookFiles.restore': ({ trashed }) => change('runbookFile.restore', trashed, () => ownFiles.restore(trashed)),
  };
}
