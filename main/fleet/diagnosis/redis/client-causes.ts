// Causes in what clients do to one Redis server.

import type { CureStep } from '../../../../shared/model/health.ts';
import { LONG_QUEUE, REPEATED_SLOW_MS, type LoggedSlowCommand } from '../../../servers/redis/health/server-view.ts';
import { isFragmented, isLargeBuffer } from '../../../servers/redis/health/info-states.ts';
import { byHand, byRunbook } from '../evidence.ts';
import { infoFigure, infoOfView, loosenStep, onEachNode } from './views.ts';
import { isRecurring } from '../../../servers/connect/traffic/recurrence.ts';

const RECENT_MS = 10_000;
/** Of the recent time. The server has one thread for commands, so every client waits meanwhile. */
const BLOCKED_SHARE = 0.2;
const NEARLY_FULL = 0.8;
/** The slow log has whole seconds. */
const LOG_SLACK_MS = 3000;

const disconnectStep = (node: string, client: string, address: string): CureStep =>
  byRunbook('disconnect', 'redis.disconnect-client', { node, client }, { address });

export const largeClientBuffer = onEachNode('redis.client-buffer', 'attention', (view) => {
  const client = view.largestClient;
  const bytes = Math.max(infoFigure(view, 'mem_clients_normal'), client?.bytes ?? 0);
  // Many clients with ordinary buffers are a matter of connections.
  if (client === undefined || !isLargeBuffer(bytes, infoOfView(view)) || client.bytes * 10 < bytes) return null;
  const values = {
    client: client.address,
    command: client.command.toUpperCase(),
    bytes: client.bytes,
    usedBytes: infoFigure(view, 'used_memory'),
  };
  return { values, cure: [disconnectStep(view.address, client.id, client.address)] };
});

export const leakedConnections = onEachNode('redis.idle-clients', 'attention', (view) => {
  const [idle, limit] = [view.idleClients, infoFigure(view, 'maxclients')];
  if (
    idle === undefined ||
    idle.count * 2 < limit ||
    limit === 0 ||
    infoFigure(view, 'connected_clients') < limit * NEARLY_FULL
  )
    return null;
  return {
    values: { ...idle, limit },
    cure: [loosenStep('raise-clients', [view.address], 'maxclients', limit * 2), byHand('stop-leak', idle.host)],
  };
});

const timeOf = (commands: readonly LoggedSlowCommand[]): number =>
  commands.reduce((sum, { tookMs }) => sum + tookMs, 0);

/** The calls of each command, the costliest command first. */
const byCommand = (calls: readonly LoggedSlowCommand[]): LoggedSlowCommand[][] =>
  [...Map.groupBy(calls, ({ name }) => name).values()].toSorted((a, b) => timeOf(b) - timeOf(a));

function recurringCalls(log: readonly LoggedSlowCommand[]): readonly LoggedSlowCommand[] | undefined {
  const { each, together, within } = REPEATED_SLOW_MS;
  return byCommand(log.filter(({ ageMs, tookMs }) => ageMs < within && tookMs >= each)).find((calls) => {
    const timesMs = [...new Set(calls.map(({ ageMs }) => -ageMs))].toReversed();
    return timeOf(calls) >= together && isRecurring(timesMs, 0, within, LOG_SLACK_MS);
  });
}

export const slowCommands = onEachNode('redis.slow-commands', 'attention', (view) => {
  const recent = view.slowCommands?.filter(({ ageMs }) => ageMs < RECENT_MS) ?? [];
  const [costliest = []] = byCommand(recent);
  const isBlocked = costliest.length > 1 && timeOf(recent) >= RECENT_MS * BLOCKED_SHARE;
  const worst = isBlocked ? costliest : recurringCalls(view.slowCommands ?? []);
  if (worst === undefined) return null;
  const { name: command, client, clientId } = worst[0]!;
  const cure = [
    // A client that is slow only now and then does useful work in between.
    ...(clientId && isBlocked ? [disconnectStep(view.address, clientId, client)] : []),
    byHand('stop-command', client, [], { command }),
  ];
  return { values: { command, client, eachMs: Math.round(timeOf(worst) / worst.length) }, cure };
});

export const fragmentedMemory = onEachNode('redis.fragmented', 'attention', (view) =>
  isFragmented(infoOfView(view)) && view.settings['activedefrag'] === 'no'
    ? {
        values: { bytes: infoFigure(view, 'allocator_frag_bytes') },
      }
    : null,
);

export const growingQueue = onEachNode('redis.growing-queue', 'attention', ({ backlog }) => {
  if (backlog === undefined || backlog.entries < LONG_QUEUE) return null;
  const { kind, database, entries, perSecond } = backlog;
  return { cause: kind, values: { database, entries, perMinute: Math.ceil(perSecond * 60) } };
});

export const runningMonitor = onEachNode('redis.monitor-running', 'attention', ({ senders }) => {
  const client = senders?.find(({ command }) => command === 'MONITOR')?.name;
  return client === undefined ? null : { values: { client } };
});

export const droppedSubscribers = onEachNode('redis.dropped-subscribers', 'attention', (view) =>
  view.droppedSubscriber ? { values: view.droppedSubscriber } : null,
);
