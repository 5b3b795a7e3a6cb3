// After a failover by hand, as by SENTINEL FAILOVER, the old primary takes writes for some seconds more, and then throws them away. Its
// only sign of that is a replica that no longer acknowledges.

import type { Clock } from '../../../../shared/clock.ts';
import type { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import type { KeyCommandBatcher } from '../../redis/restore/key-batches.ts';

const READING_AGE_MS = 2000;
const ASK_TIMEOUT_MS = 2000;
/** A replica that an operator has detached never takes over. */
const TAKE_OVER_MS = 20_000;
const PAUSE_MS = 200;

interface Watched {
  readonly redis: RedisAccess;
  readonly owners: SlotOwners;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export class FailoverWatch {
  readonly #watched: Watched;
  /** The replicas that each primary has had since the revert began. */
  readonly #replicas = new Map<string, Set<string>>();

  private constructor(watched: Watched) {
    this.#watched = watched;
  }

  static async begin(watched: Watched): Promise<FailoverWatch> {
    const watch = new FailoverWatch(watched);
    await watch.#read();
    return watch;
  }

  /** Gives the replicas some time to get what was written. Returns false if a failover may have lost it. */
  async isKept(batches: KeyCommandBatcher<number>): Promise<boolean> {
    const { live, named } = await this.#read();
    const acknowledged = await batches.waitForReplicas((node) => live.get(node)?.length ?? 0);
    if (acknowledged === null) return false;
    const kept = Array.from(acknowledged, async ([node, count]) => {
      const isReplaced = count < (this.#replicas.get(node)?.size ?? 0) && (await this.#hasPromotedReplica(node));
      if (isReplaced) await this.#untilReplaced(node);
      return !isReplaced && (named ?? node) === node;
    });
    return (await Promise.all(kept)).every(Boolean);
  }

  /** `live` has the replicas of each primary now. `named` is the primary that the Sentinels name. */
  async #read() {
    const { summary, nodes } = await this.#watched.redis.read({ isExact: true, maxAgeMs: READING_AGE_MS });
    const replicas = Object.values(nodes).filter(({ primary, presence }) => primary && presence === 'live');
    const live = Map.groupBy(replicas, ({ primary }) => primary!);
    for (const [node, own] of live)
      this.#replicas.set(node, new Set([...(this.#replicas.get(node) ?? []), ...own.map(({ id }) => id)]));
    return { live, named: summary.sentinel && summary.askedNode };
  }

  async #hasPromotedReplica(node: string): Promise<boolean> {
    const replicas = this.#replicas.get(node)!;
    const asking = Array.from(replicas, async (replica) => {
      const info = await this.#watched.redis
        .command(replica, ['INFO', 'replication'], { timeoutMs: ASK_TIMEOUT_MS })
        .catch(() => null);
      // A silent one must not hold up every batch. A later reading adds it again if it is back.
      if (info === null) replicas.delete(replica);
      return info !== null && parseInfo(String(info)).get('role') === 'master';
    });
    return (await Promise.all(asking)).includes(true);
  }

  /** The next try has to read from the new primary, because the old one still shows the writes. */
  async #untilReplaced(node: string): Promise<void> {
    const { owners, clock, signal } = this.#watched;
    this.#replicas.delete(node);
    for (const deadlineMs = clock.now() + TAKE_OVER_MS; owners.nodes.includes(node) && clock.now() < deadlineMs;) {
      await clock.sleep(PAUSE_MS, signal);
      await owners.refresh().catch(() => undefined); // the next command says what is wrong
    }
  }
}
