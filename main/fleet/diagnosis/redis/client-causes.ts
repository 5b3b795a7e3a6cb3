// Causes in what clients do to one Redis server.

import type { CureStep } from '../../../../shared/model/health.ts';
import type { LoggedSlowCommand } from '../../../servers/redis/health/server-view.ts';
import { isFragmented, isLargeBuffer } from '../../../servers/redis/health/hints.ts';
import { byHand, byRunbook } from '../evidence.ts';
import { infoFigure, infoOfView, loosenStep, onEachNode } from './views.ts';

const RECENT_MS = 10_000;
/** Of the recent time. The server has one thread for commands, so every client waits meanwhile. */
const BLOCKED_SHARE = 0.2;
const NEARLY_FULL = 0.8;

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

export const slowCommands = onEachNode('redis.slow-commands', 'attention', (view) => {
  const recent = view.slowCommands?.filter(({ ageMs }) => ageMs < RECENT_MS) ?? [];
  const timeOf = (commands: readonly LoggedSlowCommand[]): number =>
    commands.reduce((sum, { tookMs }) => sum + tookMs, 0);
  const [worst = []] = [...Map.groupBy(recent, ({ name }) => name).values()].toSorted((a, b) => timeOf(b) - timeOf(a));
  if (worst.length < 2 || timeOf(recent) < RECENT_MS * BLOCKED_SHARE) return null;
  const { name: command, client, clientId } = worst[0]!;
  const cure = [
    ...(clientId ? [disconnectStep(view.address, clientId, client)] : []),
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
