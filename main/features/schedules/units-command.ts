// `marsad schedule units`: standard output is the files and nothing else, so that `crontab -` can take it. What to type goes beside it.

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { appError } from '../../kit/app-error.ts';
import type { AppSession, CommonCliOptions } from '../../terminal/session.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export interface SchedulerFilesOptions extends CommonCliOptions {
  readonly systemd?: boolean;
  readonly cron?: boolean;
  readonly folder?: string;
}

export async function printSchedulerFiles({ app, printer }: AppSession, options: SchedulerFilesOptions): Promise<void> {
  const { systemd, cron, folder } = options;
  if (systemd && cron) throw appError('bad_request', 'schedules.name-one-kind-units');
  const units = await app.call('schedules.units', { kind: systemd ? 'systemd' : cron ? 'cron' : null });
  if (units.install.length === 0) {
    printer.result(units, () => []);
    printer.note(t('noUnits'));
    return;
  }
  if (folder !== undefined) {
    await mkdir(folder, { recursive: true });
    for (const { name, content } of units.files) await writeFile(join(folder, name), content);
    printer.result(units, () => units.files.map(({ name }) => join(folder, name)));
  } else {
    const heading = (name: string): string[] => (units.files.length > 1 ? [`# ---- ${name}`] : []);
    printer.result(units, () =>
      units.files.flatMap(({ name, content }) => [...heading(name), ...content.trimEnd().split('\n')]),
    );
  }
  printer.note(t('toInstall'));
  for (const line of units.install) if (folder === undefined || !line.includes(' --folder ')) printer.note(`  ${line}`); // that one was just done
}
