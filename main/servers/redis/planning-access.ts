// The access of one plan. A plan and its checks ask many small questions, and over a slow link each of them costs a round trip.

import type { RedisAccess, RedisReading } from './redis-access.ts';

/** A plan that takes longer reads the nodes again. */
const SHARED_MS = 1000;

/** `own` is the session or a run. `onNode` is called with each node that the plan asks, and on which a run is likely to act. */
export function planningRedisAccess(
  own: RedisAccess,
  session: RedisAccess,
  onNode: (nodeId: string) => void,
): RedisAccess {
  let shared: { readonly reading: RedisReading; readonly atMs: number } | undefined;
  const noting =
    <Rest extends unknown[], Reply>(send: (nodeId: string, ...rest: Rest) => Reply) =>
    (nodeId: string, ...rest: Rest): Reply => {
      onNode(nodeId);
      return send(nodeId, ...rest);
    };
  return {
    ...own,
    async read(options) {
      if (!options?.mayShare) return own.read(options);
      if (shared && performance.now() - shared.atMs < SHARED_MS) return shared.reading;
      const reading = await own.read(options);
      const isLate = Object.values(reading.nodes).some(({ presence }) => presence === 'late');
      shared = isLate ? undefined : { reading, atMs: performance.now() };
      return reading;
    },
    command: noting(session.command),
    commandBuffer: noting(session.commandBuffer),
    pipeline: noting(session.pipeline),
  };
}
