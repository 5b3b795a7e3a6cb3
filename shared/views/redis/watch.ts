// What a watch of commands or of a channel costs, and what it has seen.

import type { RedisWatchState, WatchedLine, WatchTotal } from '../../contract/redis/watch.ts';
import { WATCH_LIMITS } from '../../model/data/watch-limits.ts';
import type { Text } from '../../text.ts';
import { viewText, type NamedColumn, type ViewTextKey } from '../view.ts';

export type Watched = 'commands' | 'messages';

export const watchCost = (watched: Watched): Text =>
  viewText(`watch.cost.${watched}`, { readBytes: WATCH_LIMITS.readBytes, bufferBytes: WATCH_LIMITS.bufferBytes });

export function watchSummary(
  watched: Watched,
  { seen, matched, elapsedMs, servers }: RedisWatchState,
): readonly Text[] {
  const buffers = servers.flatMap(({ bufferBytes }) => bufferBytes ?? []);
  const values = {
    seen,
    matched,
    elapsedMs,
    servers: servers.length,
    readBytes: servers.reduce((sum, each) => sum + each.readBytes, 0),
  };
  return [
    viewText(`watch.seen.${watched}`, values),
    ...(matched === seen ? [] : [viewText('watch.matched', values)]),
    viewText('watch.read', values),
    ...(buffers.length > 0 ? [viewText('watch.buffer', { bufferBytes: Math.max(...buffers) })] : []),
  ];
}

/** What makes the figures less than the whole, or a limit weaker than it should be. */
export function watchWarnings({ servers, unread, isOver }: RedisWatchState): readonly Text[] {
  return [
    ...unread.map(({ server, why }) => viewText('watch.unread', { server, why })),
    ...servers.flatMap(({ server, end, endsOnServer, bufferBytes }) => [
      ...(end === null || end === 'time' ? [] : [viewText(`watch.end.${end}`, { server })]),
      ...(endsOnServer ? [] : [viewText('watch.endsHere', { server })]),
      ...(isOver && bufferBytes === null ? [viewText('watch.unlisted', { server })] : []),
    ]),
  ];
}

export function watchTotals(watched: Watched, { applications, families, commands }: RedisWatchState) {
  const table = (title: ViewTextKey, name: ViewTextKey, rows: readonly WatchTotal[]) => {
    const columns: readonly NamedColumn<WatchTotal>[] = [
      { id: 'name', title: name, value: (row) => row.name || viewText('watch.others') },
      { id: 'count', title: 'watch.count', as: 'number' },
      { id: 'share', title: 'watch.share', as: 'percent' },
    ];
    return rows.length === 0 ? [] : [{ title, columns, rows }];
  };
  return [
    ...table('watch.byApplication', 'watch.application', applications),
    ...(watched === 'commands'
      ? table('watch.byFamily', 'watch.family', families)
      : table('watch.byChannel', 'watch.channel', families)),
    ...table('watch.byCommand', 'watch.command', commands),
  ];
}

const TIME: NamedColumn<WatchedLine> = { id: 'atMs', title: 'watch.time', as: 'time' };

export const WATCHED_LINE_COLUMNS: Readonly<Record<Watched, readonly NamedColumn<WatchedLine>[]>> = {
  commands: [
    TIME,
    {
      id: 'server',
      title: 'watch.server',
      value: ({ server, database }) => (database ? `${server}/${database}` : server),
    },
    { id: 'source', title: 'watch.application' },
    { id: 'text', title: 'watch.command' },
  ],
  messages: [
    TIME,
    { id: 'source', title: 'watch.channel' },
    { id: 'bytes', title: 'watch.size', as: 'bytes' },
    { id: 'text', title: 'watch.message' },
  ],
};
