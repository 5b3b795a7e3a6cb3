// What the followed servers say of the commands in their streams. They are asked while the stream is saved, because they may be gone when
// it is replayed. A server replicates a command under the name that its `rename-command` gave it, and COMMAND INFO tells the real one.

import { AppError } from '../../../../shared/errors.ts';
import { parseCommandInfo } from '../../../servers/redis/guard.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { commandKind, isReplayableCommand } from '../../../servers/redis/replication/commands.ts';

const ASK_TIMEOUT_MS = 2000;

/** All names are in upper case. */
export class ServerCommands {
  readonly #redis: RedisAccess;
  /** Null: the user may not ask. */
  readonly #known = new Map<string, { readonly name: string; readonly flags: ReadonlySet<string> } | null>();

  constructor(redis: RedisAccess) {
    this.#redis = redis;
  }

  /** Asks the nodes in turn until one knows. */
  async lookUp(names: readonly string[], nodes: readonly string[]): Promise<void> {
    let answers = 0;
    for (const node of nodes) {
      const unknown = names.filter((name) => !this.#known.has(name));
      if (unknown.length === 0) break;
      try {
        const infos = await this.#redis.commandBuffer(node, ['COMMAND', 'INFO', ...unknown], {
          timeoutMs: ASK_TIMEOUT_MS,
        });
        for (const [index, info] of (Array.isArray(infos) ? infos : []).entries())
          if (Array.isArray(info))
            this.#known.set(unknown[index]!, {
              name: String(info[0]).toUpperCase(),
              flags: parseCommandInfo(info)!.flags,
            });
        if (Array.isArray(infos)) answers += 1;
      } catch (error) {
        if (!(error instanceof AppError)) throw error;
        // The slice must be saved all the same. A replay says which command it does not know.
        if (error.code !== 'denied' && error.code !== 'unsupported') break;
        for (const name of unknown) this.#known.set(name, null);
      }
    }
    // An internal command of a module, which every node hides. The server that replays hides it too.
    if (answers > 0 && answers === nodes.length)
      for (const name of names) if (!this.#known.has(name)) this.#known.set(name, { name, flags: new Set() });
  }

  /** Returns the real names of those that were renamed. */
  renamedAmong(names: readonly string[]): Readonly<Record<string, string>> {
    const pairs = names.map((name) => [name, this.#known.get(name)?.name ?? name] as const);
    return Object.fromEntries(pairs.filter(([name, real]) => name !== real));
  }

  /** A replay leaves messages out, and a slot migration is recorded by itself. */
  stopsReplay(streamName: string): boolean {
    const known = this.#known.get(streamName);
    const kind = commandKind(known?.name ?? streamName);
    return kind === 'script' || (kind === 'unknown' && !!known && !isReplayableCommand(known.name, known.flags));
  }
}
