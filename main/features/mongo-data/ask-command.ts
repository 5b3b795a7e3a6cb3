// `marsad mongo-command`: one command that only reads, as it is typed in mongosh.

import type { Command } from 'commander';
import type { MongoCommandPage } from '../../../shared/contract/mongo/data.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { parseIntegerOption } from '../../terminal/parameters.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const PAGE_SIZE = 20;
const MAX_LIMIT = 100_000;

interface AskOptions extends ViewCommandOptions {
  readonly database?: string;
  readonly member?: string;
  readonly limit?: string;
}

export function registerMongoCommand(program: Command): void {
  addView<MongoCommandPage, AskOptions>(program, {
    name: 'mongo-command <command>',
    description: t('help.ask'),
    help: t('help.ask.more'),
    servers: ['mongo'],
    json: {
      server: '',
      database: '',
      tookMs: '',
      text: t('json.reply'),
      documents: t('json.replyDocuments'),
      hasMore: '',
    },
    async read(session, { database = '', member = '', ...options }, [command = '']) {
      const limit =
        options.limit === undefined ? PAGE_SIZE : parseIntegerOption('--limit', options.limit, [1, MAX_LIMIT]);
      const { app, signal, printer } = session;
      const { profile } = await connectProfile(session);
      const asked = { profileId: profile.id, database, member, command, pageSize: Math.min(limit, 1000) };
      const { cursorId, page: first } = await app.call('mongo.ask', asked, { signal });
      let all = first;
      try {
        while (all.hasMore && (all.documents ?? 0) < limit) {
          const page = await app.call('mongo.askMore', { cursorId }, { signal });
          const documents = page.documents === null ? all.documents : (all.documents ?? 0) + page.documents;
          all = { ...page, documents, text: `${all.text}\n${page.text}`, tookMs: all.tookMs + page.tookMs };
        }
      } finally {
        await app.call('mongo.askClose', { cursorId });
      }
      if (!printer.isJson)
        printer.note(t(all.server === '' ? 'ask.use' : 'ask.answered', { server: all.server, database: all.database }));
      if (all.hasMore) printer.note(t('ask.more', { documents: all.documents ?? 0 }));
      return all;
    },
    lines: ({ text }) => (text === '' ? [] : text.split('\n')),
  })
    .option('--database <name>', t('help.ask.database'))
    .option('--member <host:port>', t('help.ask.member'))
    .option('--limit <n>', t('help.ask.limit'));
}
