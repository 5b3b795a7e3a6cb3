// A server replicates a command under the name that its `rename-command` gave it, which no other server knows. COMMAND INFO answers such
// a name with the real one. It is asked while the stream is saved, because the servers may be gone when it is replayed.

import { AppError } from '../../../../shared/errors.ts';
import type { RedisAccess } from '../../../redis/redis-access.ts';

const ASK_TIMEOUT_MS = 2000;

export class RenamedCommands {
  readonly #redis: RedisAccess;
  readonly #realNames = new Map<string, string>();

  constructor(redis: RedisAccess) {
    this.#redis = redis;
  }

  /** Those of `names` that are not the real ones, with these. All in upper case. Nodes are asked in turn until one knows. */
  async among(names: readonly string[], nodes: readonly string[]): Promise<Readonly<Record<string, string>>> {
    for (const node of nodes) {
      const unknown = names.filter((name) => !this.#realNames.has(name));
      if (unknown.length === 0) break;
      try {
        const infos = await this.#redis.command(node, ['COMMAND', 'INFO', ...unknown], { timeoutMs: ASK_TIMEOUT_MS });
        for (const [index, info] of (infos as readonly unknown[]).entries())
          if (Array.isArray(info)) this.#realNames.set(unknown[index]!, String(info[0]).toUpperCase());
      } catch (error) {
        if (!(error instanceof AppError)) throw error;
        // The slice must be saved all the same. A replay says which command it does not know.
        if (error.code !== 'denied' && error.code !== 'unsupported') break;
        for (const name of unknown) this.#realNames.set(name, name);
      }
    }
    const pairs = names.map((name) => [name, this.#realNames.get(name) ?? name] as const);
    return Object.fromEntries(pairs.filter(([name, real]) => name !== real));
  }
}
