// `marsad worker`: runs backups near the data for a console that is somewhere else.

import type { Command } from 'commander';
import { appError } from '../kit/app-error.ts';
import { runSession, runWithApp } from '../terminal/session.ts';
import { terminalWords } from '../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function registerWorker(program: Command): void {
  const worker = program
    .command('worker')
    .description(t('help.worker'))
    .action(() =>
      runSession({}, async (session) => {
        if (process.stdin.isTTY) throw appError('bad_request', 'worker.no-console');
        await (await import('./serve-console.ts')).serveConsole(session);
      }),
    );
  worker
    .command('part <ticket>')
    .description(t('help.worker.part'))
    .action((ticket: string) =>
      runWithApp({}, async (session) => (await import('./serve-part.ts')).servePart(session, ticket)),
    );
}
