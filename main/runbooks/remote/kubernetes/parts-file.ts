// Reads `parts.json` in the settings folder, which the Helm chart writes. Without it a backup is copied by the process that runs it.

import { join } from 'node:path';
import type { BackupPartRunner } from '../../../backup/context.ts';
import { parseCheckedJson } from '../../../kit/files/checked-json.ts';
import { unwrapParsedFile } from '../../../kit/files/user-file.ts';
import { readTextIfExists } from '../setup.ts';
import { BackupPartJobSettings } from './job-settings.ts';

export async function openPartRunner(settingsFolder: string): Promise<BackupPartRunner | null> {
  const path = join(settingsFolder, 'parts.json');
  const text = await readTextIfExists(path);
  if (text === null) return null;
  const settings = unwrapParsedFile(parseCheckedJson(text, BackupPartJobSettings), path);
  const { runJob } = await import('./indexed-jobs.ts');
  return { count: settings.count, run: (work, signal) => runJob(settings, work, signal) };
}
