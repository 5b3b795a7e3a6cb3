// `marsad import-diagnostics <folder>`: the `diagnostic.data` of a MongoDB member becomes part of the history.

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { findProfile } from '../../terminal/choose-profile.ts';
import { formatCliDateTime } from '../../terminal/figures.ts';
import { addCommonCliOptions, runWithApp, type CommonCliOptions } from '../../terminal/session.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface ImportOptions extends CommonCliOptions {
  readonly member?: string;
}

export function registerImport(program: Command): void {
  addCommonCliOptions(program.command('import-diagnostics'))
    .argument('<folder>', t('help.folder'))
    .description(t('help'))
    .option('--member <address>', t('help.member'))
    .addHelpText('after', `\n${t('help.more')}\n\nJSON (--json): member, readings, fromMs, toMs`)
    .action((folder: string, options: ImportOptions) =>
      runWithApp(options, async (session) => {
        const { profile } = await findProfile(session);
        const { importDiagnostics } = await import('./import-diagnostics.ts');
        const done = await importDiagnostics({
          folder: resolve(folder),
          dataFolder: session.host.paths.data,
          profileId: profile.id,
          member: options.member,
          signal: session.signal,
        });
        const { member, readings, fromMs, toMs } = done;
        const about = { member, readings, from: formatCliDateTime(fromMs), to: formatCliDateTime(toMs) };
        session.printer.result(done, () => [t('done', about), t('look')]);
      }),
    );
}
