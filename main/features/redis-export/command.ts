// `marsad export-keys`: keys with their types, values and expiry, as a file of any size.

import { Option, type Command } from 'commander';
import type { KeyExportSummary } from '../../../shared/contract/redis/export.ts';
import { REDIS_KEY_TYPES } from '../../../shared/model/data/key-types.ts';
import { readExportChunks } from '../../../shared/views/mongo/export.ts';
import { appError } from '../../kit/app-error.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { databaseOption, parseDatabaseOption, type DatabaseOption } from '../../terminal/redis/database-option.ts';
import { streamToFile, streamToStdout, withCsvBom } from '../../terminal/export/stream-out.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface ExportOptions extends ViewCommandOptions, DatabaseOption {
  readonly out?: string;
  readonly csv?: true;
  readonly type?: string;
}

export function registerExportKeys(program: Command): void {
  addView<KeyExportSummary & { readonly file: string | null }, ExportOptions>(program, {
    name: 'export-keys [pattern]',
    description: t('help.export'),
    help: t('help.export.more'),
    servers: ['redis'],
    json: jsonOutputFields('file', 'keys', 'omitted', 'omittedExample'),
    async read(session, { out, csv, type, ...options }, [pattern = '*']) {
      const { app, printer, signal } = session;
      if (options.json && out === undefined) throw appError('bad_request', 'key-file.json-needs-out');
      const format = csv || /\.csv$/i.test(out ?? '') ? 'csv' : 'jsonl';
      const wanted = parseDatabaseOption(options);
      const { profile } = await connectProfile(session);
      const database = wanted ?? profile.redis?.database ?? 0;
      const id = await app.call('redis.export', { profileId: profile.id, database, pattern, type, format }, { signal });
      let summary: KeyExportSummary = { keys: 0, omitted: 0, omittedExample: '' };
      const chunks = readExportChunks(
        { next: () => app.call('redis.exportNext', id, { signal }), close: () => app.call('redis.exportClose', id) },
        (now) => {
          summary = now;
          if (out !== undefined) printer.progress(t('exporting', { ...now }));
        },
      );
      const file = out === undefined ? null : await streamToFile(out, format === 'csv' ? withCsvBom(chunks) : chunks);
      // In JSON such an escape is the same character.
      if (file === null && (await streamToStdout(chunks, signal)).hasEscapes && format === 'csv')
        printer.note(t('escaped'));
      if (summary.omitted > 0) printer.note(t('omitted', { ...summary }));
      return { file, ...summary };
    },
    lines: ({ file, keys }) => (file === null ? '' : [t('exported', { keys, file: escapeForTerminal(file) })]),
    exitCode: ({ omitted }) => (omitted > 0 ? EXIT.incomplete : EXIT.done),
  })
    .option('--out <file>', t('help.out'))
    .option('--csv', t('help.csv'))
    .addOption(new Option('--type <type>', t('help.type')).choices(REDIS_KEY_TYPES))
    .addOption(databaseOption());
}
