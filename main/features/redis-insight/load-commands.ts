// `marsad slowlog`, `clients` and `commands` show what keeps all nodes busy; `marsad redis-command` sends reading commands.

import type { Command } from 'commander';
import {
  CLIENT_COLUMNS,
  COMMAND_STATS_COLUMNS,
  SLOWLOG_COLUMNS,
  ERROR_AND_LATENCY_COLUMNS,
  latencyMonitorOffNotes,
} from '../../../shared/views/redis/load.ts';
import { parseDatabaseOption, databaseOption, type DatabaseOption } from '../../terminal/redis/database-option.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { rankedListJsonShape, formatRankedList, fetchRankedList } from '../server-lists.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import { selectedRedisDatabase, splitRedisScript } from '../../../shared/model/data/redis-script.ts';
import { appError } from '../../kit/app-error.ts';
import { readScriptArgument, sendScript, type ScriptReply } from '../command-script.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import type { RedisCommandReply } from '../../../shared/contract/redis/insight.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

/** Commands may be long, so their column comes last. */
const COMMAND_LAST = SLOWLOG_COLUMNS.toSorted((a, b) => Number(a.id === 'command') - Number(b.id === 'command'));

export function registerSlowLog(program: Command): void {
  addView(program, {
    name: 'slowlog',
    description: t('help.slowlog'),
    servers: ['redis'],
    json: {
      ...rankedListJsonShape(),
      rows: [jsonOutputFields('server', 'atMs', 'tookMs', 'command', 'client', 'clientName')],
    },
    read: (session) => fetchRankedList(session, 'redis.slowLog'),
    lines: (list, draw) =>
      formatRankedList(list, { title: 'load.slowLog', columns: COMMAND_LAST, none: 'load.noSlow' }, draw),
  });
}

export function registerClients(program: Command): void {
  addView(program, {
    name: 'clients',
    description: t('help.clients'),
    servers: ['redis'],
    json: {
      ...rankedListJsonShape(),
      rows: [
        {
          id: t('json.client'),
          ...jsonOutputFields('nodeId', 'server', 'address', 'name', 'user'),
          kind: 'client, subscriber, replica, primary, monitor, marsad',
          ...jsonOutputFields('command', 'ageMs', 'idleMs', 'bytes', 'waitingBytes', 'isBlocked'),
        },
      ],
    },
    read: (session) => fetchRankedList(session, 'redis.clients'),
    lines: (list, draw) => formatRankedList(list, { title: 'load.clients', columns: CLIENT_COLUMNS }, draw),
  });
}

export function registerCommands(program: Command): void {
  addView(program, {
    name: 'commandstats',
    alias: 'commands',
    description: t('help.commands'),
    servers: ['redis'],
    json: {
      ...rankedListJsonShape(),
      rows: [
        {
          ...jsonOutputFields('command', 'calls', 'totalMs', 'meanMs', 'p99Ms'),
          sender: 'applications, both, tools',
          share: t('json.timeShare'),
          ...jsonOutputFields('failed', 'rejected'),
        },
      ],
      troubles: [
        { kind: 'error, latency', ...jsonOutputFields('name', 'server', 'nodes', 'count', 'worstMs', 'lastMs') },
      ],
      unwatched: t('json.unwatched'),
    },
    read: (session) => fetchRankedList(session, 'redis.commands'),
    lines: (list, draw) => [
      ...formatRankedList(list, { title: 'load.commands', columns: COMMAND_STATS_COLUMNS }, draw),
      ...(list.troubles === null
        ? [draw.say('load.troublesUnread')]
        : draw.section('load.troubles', draw.table(ERROR_AND_LATENCY_COLUMNS, list.troubles))),
      ...latencyMonitorOffNotes(list).map(draw.say),
    ],
  });
}

// `marsad redis-command`: reading commands to Redis, without another login.

interface AskOptions extends ViewCommandOptions, DatabaseOption {
  readonly node?: string;
}

export function registerAsk(program: Command): void {
  const reply = { server: '', database: '', tookMs: '', text: t('json.reply'), isCut: '' };
  addView<ScriptReply<RedisCommandReply>, AskOptions>(program, {
    name: 'redis-command <command>',
    alias: 'ask',
    description: t('help.ask'),
    help: t('help.ask.more'),
    servers: ['redis'],
    json: { ...reply, replies: [reply] },
    async read(session, { node = '', ...options }, [argument = '']) {
      let database = parseDatabaseOption(options);
      const { app, signal } = session;
      const typed = await readScriptArgument(argument, signal);
      const { profile } = await connectProfile(session);
      const { resolveRedisDatabase } = await import('../../../shared/model/profile.ts');
      const commands = splitRedisScript(typed, resolveRedisDatabase(profile, database));
      if (commands.length === 0) throw appError('bad_request', 'redis.no-command');
      if (selectedRedisDatabase(commands.at(-1)!) !== null) session.printer.note(t('ask.select'));
      const send = async (command: string): Promise<RedisCommandReply> => {
        const answer = await app.call('redis.ask', { profileId: profile.id, node, database, command }, { signal });
        database = selectedRedisDatabase(command) ?? database;
        return answer;
      };
      // A later word may be a password.
      const all = await sendScript(session, commands, send, (command) =>
        command.split(/\s+/, /^\W?auth/i.test(command) ? 1 : 2).join(' '),
      );
      return { ...all, isCut: all.replies.some(({ isCut }) => isCut) };
    },
    lines: () => [], // `sendScript` has printed them
  })
    .option('--node <host:port>', t('help.ask.node'))
    .addOption(databaseOption());
}
