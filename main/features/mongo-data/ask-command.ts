// `marsad mongo-command`: commands that only read, as they are typed in mongosh.

import type { Command } from 'commander';
import type { MongoCommandPage } from '../../../shared/contract/mongo/data.ts';
import type { RpcRequestOf } from '../../../shared/contract/index.ts';
import { hideMongoPasswords } from '../../../shared/input/passwords.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { readScriptArgument, sendScript, type ScriptReply } from '../command-script.ts';
import type { AppSession } from '../../terminal/session.ts';
import { parseIntegerOption } from '../../terminal/parameters.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const PAGE_SIZE = 20;
const MAX_LIMIT = 100_000;
/** A reply is held until it is printed. `marsad documents --out` writes any amount. */
const MAX_CHARACTERS = { usual: 1_000_000, withLimit: 30_000_000 };

interface AskOptions extends ViewCommandOptions {
  readonly database?: string;
  readonly member?: string;
  readonly limit?: string;
}

/** Reads a cursor until it has given `limit` documents, or as much text as may be held. */
async function ask(
  { app, signal }: AppSession,
  asked: RpcRequestOf<'mongo.ask'>,
  wanted: number | undefined,
): Promise<MongoCommandPage> {
  const [limit, most] = wanted === undefined ? [PAGE_SIZE, MAX_CHARACTERS.usual] : [wanted, MAX_CHARACTERS.withLimit];
  const { cursorId, page: first } = await app.call(
    'mongo.ask',
    { ...asked, pageSize: Math.min(limit, 1000) },
    { signal },
  );
  let all = first;
  try {
    while (all.hasMore && (all.documents ?? 0) < limit && (all.documents === null || all.text.length < most)) {
      const page = await app.call('mongo.askMore', { cursorId }, { signal });
      const documents = page.documents === null ? all.documents : (all.documents ?? 0) + page.documents;
      all = { ...page, documents, text: `${all.text}\n${page.text}`, tookMs: all.tookMs + page.tookMs };
    }
    return all;
  } finally {
    await app.call('mongo.askClose', { cursorId });
  }
}

export function registerMongoCommand(program: Command): void {
  const reply = {
    server: '',
    database: '',
    tookMs: '',
    text: t('json.reply'),
    documents: t('json.replyDocuments'),
    hasMore: '',
  };
  addView<ScriptReply<MongoCommandPage>, AskOptions>(program, {
    name: 'mongo-command <command>',
    description: t('help.ask'),
    help: t('help.ask.more'),
    servers: ['mongo'],
    json: { ...reply, replies: [reply] },
    async read(session, { database: chosen = '', member = '', ...options }, [argument = '']) {
      const limit =
        options.limit === undefined ? undefined : parseIntegerOption('--limit', options.limit, [1, MAX_LIMIT]);
      const { app, signal, printer } = session;
      const typed = await readScriptArgument(argument, signal);
      const profileId = (await connectProfile(session)).profile.id;
      const { statements, database: first } = await app.call('mongo.statements', { command: typed, database: chosen });
      let database = first;
      const send = async (command: string): Promise<MongoCommandPage> => {
        const page = await ask(session, { profileId, database, member, command }, limit);
        database = page.selected;
        const isUse = page.server === '';
        if (!printer.isJson && !(isUse && statements.length > 1))
          printer.note(t(isUse ? 'ask.use' : 'ask.answered', { server: page.server, database: page.database }));
        if (page.hasMore) printer.note(t('ask.more', { documents: page.documents ?? 0 }));
        // Among other statements, a `use` has no reply.
        return isUse && statements.length > 1 ? { ...page, text: '' } : page;
      };
      const all = await sendScript(session, statements, send, hideMongoPasswords);
      const counts = all.replies.flatMap(({ documents }) => documents ?? []);
      const documents = counts.length === 0 ? null : counts.reduce((sum, count) => sum + count);
      return { ...all, documents, hasMore: all.replies.some(({ hasMore }) => hasMore) };
    },
    lines: () => [], // `sendScript` has printed them
  })
    .option('--database <name>', t('help.ask.database'))
    .option('--member <host:port>', t('help.ask.member'))
    .option('--limit <n>', t('help.ask.limit'));
}
