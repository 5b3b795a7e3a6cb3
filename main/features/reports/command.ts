// `marsad report`: how the servers did in a week, a month or any other time, on paper.

import { extname } from 'node:path';
import { type Command } from 'commander';
import { appError } from '../../kit/app-error.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { writeExportedDocument } from '../../terminal/printer.ts';
import { addCommonCliOptions, runWithApp, type CommonCliOptions } from '../../terminal/session.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { parseDurationOption } from '../../terminal/figures.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { catchUpWithTeam } from '../../terminal/team.ts';

const t = terminalWords(en, ar);

interface ReportOptions extends CommonCliOptions {
  readonly last: string;
  readonly output?: string;
}

export function registerReport(program: Command): void {
  addCommonCliOptions(program.command('report'))
    .description(t('help'))
    .option('--last <time>', t('help.last'), '7d')
    .option('--output <file>', t('help.output'))
    .addHelpText('after', `\nJSON (--json): ${t('json.output')}`)
    .action((options: ReportOptions) =>
      runWithApp(options, async (session) => {
        const { last, output } = options;
        const { profile } = await connectProfile(session);
        await catchUpWithTeam(session);
        const toMs = Date.now();
        const ending = output === undefined ? '.md' : extname(output);
        if (!['.md', '.pdf'].includes(ending))
          throw appError('bad_request', 'reports.format', { output: output ?? '' });
        const format = ending === '.pdf' ? 'pdf' : 'markdown';
        const span = { profileId: profile.id, fromMs: toMs - parseDurationOption(last), toMs };
        const document = await session.app.call('reports.make', { ...span, format, language: spokenLanguage() });
        if (output === undefined)
          return session.printer.result({ markdown: document.content }, () => document.content.split('\n'));
        const file = await writeExportedDocument(output, document);
        session.printer.result({ file }, () => [t('written', { file })]);
      }),
    );
}
