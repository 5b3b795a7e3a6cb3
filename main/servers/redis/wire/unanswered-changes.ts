// A change that got no reply may still be on its way. Before a run sends that node anything else, the node closes the connection that
// carries it. From then on the change has either happened or never will, so what the run reads is final.

import type { RedisBufferReply, RedisCommand, RedisRunOptions } from '../redis-access.ts';
import { parseNamedClients } from './lease-connection.ts';
import type { WriteGuard } from './node-connection.ts';

type Send = (commands: readonly RedisCommand[]) => Promise<readonly (RedisBufferReply | Error)[]>;

export class UnansweredRedisChanges {
  /** Client ids, by the run's connection name and the node. */
  readonly #clients = new Map<string, readonly string[]>();

  guardOf(run: RedisRunOptions, nodeId: string): WriteGuard {
    if (run.connectionName === null) return run;
    const key = keyOf(run, nodeId);
    return { ...run, onUnanswered: (id) => void this.#clients.set(key, [...(this.#clients.get(key) ?? []), id]) };
  }

  has(run: RedisRunOptions, nodeId: string): boolean {
    return this.#clients.has(keyOf(run, nodeId));
  }

  /** Throws while the node is out of reach. If it refuses CLIENT KILL, only the reset of the socket protects the run. */
  async fence(run: RedisRunOptions, nodeId: string, send: Send): Promise<void> {
    const key = keyOf(run, nodeId);
    const ids = this.#clients.get(key) ?? [];
    const [list] = await send([['CLIENT', 'LIST']]);
    // A node that has restarted gives the same ids to other clients.
    const open = parseNamedClients(String(list)).filter(
      ({ id, name }) => name === run.connectionName && ids.includes(id),
    );
    if (open.length > 0) {
      await send(open.map(({ id }) => ['CLIENT', 'KILL', 'ID', id]));
      run.onOwnKill?.();
    }
    if (this.#clients.get(key) === ids) this.#clients.delete(key);
  }
}

const keyOf = ({ connectionName }: RedisRunOptions, nodeId: string): string => `${connectionName} ${nodeId}`;
