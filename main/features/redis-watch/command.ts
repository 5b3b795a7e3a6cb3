// `marsad redis-monitor` and `redis-subscribe`. They print when the watch is over: a pipe that nobody reads would stop this process, and
// the server would keep what it cannot send.

import type { Command } from 'commander';
import type { RpcRequestOf } from '../../../shared/contract/index.ts';
import type { RedisWatchState } from '../../../shared/contract/redis/watch.ts';
import { WATCH_LIMITS } from '../../../shared/model/data/watch-limits.ts';
import {
  WATCHED_LINE_COLUMNS,
  watchCost,
  watchSummary,
  watchTotals,
  watchWarnings,
  type Watched,
} from '../../../shared/views/redis/watch.ts';
import { appError } from '../../kit/app-error.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { createTerminalRenderer } from '../../terminal/draw.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { parseIntegerOption } from '../../terminal/parameters.ts';
import type { AppSession } from '../../terminal/session.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface WatchOptions extends ViewCommandOptions {
  readonly seconds?: string;
  readonly filter?: string;
  readonly lines?: string;
  readonly pattern?: true;
  readonly shard?: true;
}

export function registerMonitor(program: Command): void {
  addWatch(program, 'commands', 'redis-monitor');
}

export function registerSubscribe(program: Command): void {
  addWatch(program, 'messages', 'redis-subscribe <channel>')
    .option('--pattern', t('help.pattern'))
    .option('--shard', t('help.shard'));
}

function addWatch(program: Command, watched: Watched, name: string): Command {
  const totals = [jsonOutputFields('name', 'count', 'share')] as const;
  const maxSeconds = WATCH_LIMITS.seconds[watched === 'commands' ? 'commands' : 'channel'];
  return addView<RedisWatchState, WatchOptions>(program, {
    name,
    description: t(`help.${watched}`),
    help: t('help.more'),
    servers: ['redis'],
    json: {
      ...jsonOutputFields('elapsedMs', 'seen', 'matched'),
      lines: [jsonOutputFields('atMs', 'server', 'source', 'text', 'database', 'bytes')],
      applications: totals,
      families: totals,
      commands: totals,
      servers: [
        {
          ...jsonOutputFields('server', 'readBytes', 'bufferBytes', 'endsOnServer'),
          end: 'time, full, behind, closed',
        },
      ],
      unread: [{ server: '', error: '' }],
    },
    async read(session, { filter = '', pattern, shard, ...options }, [channel = '']) {
      if (pattern && shard) throw appError('bad_request', 'data.not-together', { one: '--pattern', other: '--shard' });
      const seconds = parseIntegerOption('--seconds', options.seconds ?? '10', [1, maxSeconds]);
      const lines = parseIntegerOption('--lines', options.lines ?? (watched === 'commands' ? '20' : '1000'), [
        0,
        WATCH_LIMITS.lines,
      ]);
      const of =
        watched === 'commands' ? watched : shard ? 'shard' : pattern || channel.includes('*') ? 'pattern' : 'channel';
      const { profile } = await connectProfile(session);
      const draw = createTerminalRenderer(spokenLanguage());
      session.printer.note(draw.say(watchCost(watched)));
      return untilOver(session, { profileId: profile.id, of, channel, filter, seconds, lines }, (state) =>
        session.printer.preview(() => [
          ...watchSummary(watched, state).map(draw.say),
          ...draw.table(WATCHED_LINE_COLUMNS[watched], state.lines.slice(-15)),
        ]),
      );
    },
    lines: (state, draw) => [
      ...draw.section(`watch.latest.${watched}`, draw.table(WATCHED_LINE_COLUMNS[watched], state.lines)),
      ...watchTotals(watched, state).flatMap(({ title, columns, rows }) =>
        draw.section(title, draw.table(columns, rows)),
      ),
      watchSummary(watched, state).map(draw.say).join(' '),
      ...watchWarnings(state).map(draw.say),
    ],
    exitCode: ({ unread, servers }) =>
      unread.length > 0 || servers.some(({ end }) => end === 'closed') ? EXIT.incomplete : EXIT.done,
  })
    .option('--seconds <n>', t('help.seconds', { maxSeconds }))
    .option('--filter <words>', t(`help.filter.${watched}`))
    .option('--lines <n>', t(`help.lines.${watched}`));
}

/** Ctrl-C ends it early, with what was seen so far. */
async function untilOver(
  { app, signal }: AppSession,
  input: RpcRequestOf<'redis.watch'>,
  onState: (state: RedisWatchState) => void,
): Promise<RedisWatchState> {
  signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<RedisWatchState>();
  let last: RedisWatchState | undefined;
  signal.addEventListener('abort', () => (last ? resolve(last) : reject(signal.reason)), { once: true });
  const stop = app.watch('redis.watch', input, {
    onState: (state) => ((last = state).isOver ? resolve(state) : onState(state)),
    onEnd: (error) => reject(error ?? appError('cancelled', 'terminal.cancelled')),
  });
  return promise.finally(stop);
}
