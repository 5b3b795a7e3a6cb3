// `marsad documents --csv`, `--jsonl` and `--out`: the result as a file of any size.

import { extname } from 'node:path';
import type { RpcRequestOf } from '../../../shared/contract/index.ts';
import type { ExportFormat, ExportSummary } from '../../../shared/contract/mongo/data.ts';
import { readExportChunks, exportWarnings, importTypesOf } from '../../../shared/views/mongo/export.ts';
import { FILL_IN, runbookCommand } from '../../../shared/writers/marsad-command.ts';
import { appError } from '../../kit/app-error.ts';
import { createTerminalRenderer } from '../../terminal/draw.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import type { AppSession } from '../../terminal/session.ts';
import { streamToFile, streamToStdout, withCsvBom } from '../../terminal/export/stream-out.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export interface DocumentExportOptions {
  readonly csv?: true;
  readonly jsonl?: true;
  readonly out?: string;
}

/** Without a flag, the ending of the file says it. */
export function chooseExportFormat({ csv, jsonl, out = '' }: DocumentExportOptions): ExportFormat {
  const ending = extname(out).toLowerCase();
  if (csv || (!jsonl && ending === '.csv')) return 'csv';
  if (jsonl || ['.jsonl', '.ndjson', '.json'].includes(ending)) return 'jsonl';
  throw appError('bad_request', 'mongo.export-format');
}

export async function writeDocumentExport(
  { app, printer, signal }: AppSession,
  query: RpcRequestOf<'mongo.export'>,
  out: string | undefined,
): Promise<void> {
  const id = await app.call('mongo.export', query, { signal });
  let summary: ExportSummary = {
    documents: 0,
    inexactDocuments: 0,
    inexactColumns: [],
    omittedFields: [],
    hasMore: false,
  };
  const chunks = readExportChunks(
    { next: () => app.call('mongo.exportNext', id, { signal }), close: () => app.call('mongo.exportClose', id) },
    (now) => {
      summary = now;
      if (out !== undefined) printer.progress(t('exporting', { documents: now.documents }));
    },
  );
  if (out === undefined) {
    const { isComplete, hasEscapes } = await streamToStdout(chunks, signal);
    if (!isComplete) return;
    // In JSON such an escape is the same character.
    if (hasEscapes && query.format === 'csv') printer.note(t('escaped'));
  } else {
    const file = await streamToFile(out, query.format === 'csv' ? withCsvBom(chunks) : chunks);
    printer.result({ file, ...summary }, () => [
      t('exported', { documents: summary.documents, file: escapeForTerminal(file) }),
    ]);
  }
  for (const warning of exportWarnings(summary)) printer.note(createTerminalRenderer(spokenLanguage()).say(warning));
  const types = importTypesOf(summary);
  if (types !== '') {
    const command = runbookCommand('run', 'mongo.import', { namespace: FILL_IN, file: out ?? FILL_IN, types });
    printer.note(t('importWith', { command }));
  }
  if (summary.hasMore) printer.note(t('hasMore'));
}
