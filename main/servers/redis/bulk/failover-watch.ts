// Tells whether a failover or a restart may have lost confirmed writes.
// After a failover by hand, as by SENTINEL FAILOVER, the old primary takes writes for some seconds more, and then throws them away. Its
// only sign of that is a replica that no longer acknowledges.

import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { SlotOwners } from '../keys/slot-owners.ts';
import { parseInfo } from '../reading/parse-info.ts';
import { WHILE_LATE } from '../reading/read-with-retry.ts';
import type { RedisAccess, RedisReading } from '../redis-access.ts';
import type { NodePipes } from './node-pipes.ts';
import { retry } from '../../../../shared/errors/retry.ts';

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
  /** A failover came while replicas lacked writes that `isKept` had already accepted. */
  mayHaveLostEarlier = false;
  /** The servers as they were last read. */
  reading!: RedisReading;
  readonly #watched: Watched;
  /** The replicas that each primary has had since the watch began. */
  readonly #replicas = new Map<string, Set<string>>();

  /** The primaries whose replicas did not all acknowledge in time. */
  readonly #ahead = new Set<string>();

  /** The replication id of each primary that answered the last reading. A restart or a promotion changes it. */
  #histories: ReadonlyMap<string, string> = new Map();

  /** The last answer of `isKept` was false, so a recent reading may still name the old primary. */
  #hasChanged = false;

  /** `reading` is of the servers before the first write. */
  constructor(watched: Watched, reading: RedisReading) {
    this.#watched = watched;
    this.#note(reading);
  }

  /** Differs after a failover or a restart. Null if a primary does not tell its replication id. */
  get primariesId(): string | null {
    const ids = this.#watched.owners.nodes.map((node) => this.#histories.get(node));
    return ids.every(Boolean) ? ids.join() : null;
  }

  /** True if every replica had all writes at the last `isKept`. */
  get isReplicated(): boolean {
    return this.#ahead.size === 0;
  }

  /** Gives the replicas some time to get what was written. Returns false if a failover or a restart may have lost it. */
  async isKept(pipes: NodePipes): Promise<boolean> {
    const [before, wasCut] = [this.#histories, pipes.hasLostConnection];
    const options = { isExact: true, maxAgeMs: wasCut || this.#hasChanged ? 0 : READING_AGE_MS };
    const { live, named, rivals } = this.#note(await retry(() => this.#watched.redis.read(options), WHILE_LATE));
    // A broken link loses nothing that the same primary has confirmed.
    const isSame = (node: string): boolean =>
      !wasCut || (!!before.get(node) && before.get(node) === this.#histories.get(node));
    if (this.#replicas.size + rivals.length === 0) return [...pipes.nodes].every(isSame);
    const wasAhead = this.#ahead.size > 0;
    const acknowledged = await pipes.waitForReplicas((node) => live.get(node)?.length ?? 0);
    const kept = Array.from(acknowledged ?? [], async ([node, count]) => {
      const isAhead = (): boolean => count < (this.#replicas.get(node)?.size ?? 0);
      const isReplaced =
        (isAhead() && (await this.#hasPromotedReplica(node))) || (await this.#isForkedBy(node, rivals));
      if (isReplaced) await this.#untilReplaced(node);
      if (isAhead()) this.#ahead.add(node);
      else this.#ahead.delete(node);
      return !isReplaced && (named ?? node) === node && isSame(node);
    });
    const isKept =
      acknowledged !== null && (await Promise.all(kept)).every(Boolean) && wasCut === pipes.hasLostConnection;
    this.mayHaveLostEarlier ||= wasAhead && !isKept;
    this.#hasChanged = !isKept;
    return isKept;
  }

  /** `live` has the replicas of each primary now. `named` is the primary that the Sentinels name, and `rivals` are the other primaries that they know. */
  #note(reading: RedisReading) {
    const { summary, nodes } = (this.reading = reading);
    const answering = Object.values(nodes).filter(({ presence }) => presence === 'live');
    const primaries = answering.filter(({ role }) => role === 'primary');
    this.#histories = new Map(primaries.map(({ id, replicationId }) => [id, replicationId]));
    const live = Map.groupBy(
      answering.filter(({ primary }) => primary),
      ({ primary }) => primary!,
    );
    for (const [node, own] of live)
      this.#replicas.set(node, new Set([...(this.#replicas.get(node) ?? []), ...own.map(({ id }) => id)]));
    const named = summary.sentinel && summary.askedNode;
    const rivals = primaries.filter(({ id }) => named && id !== named).map(({ id }) => id);
    return { live, named, rivals };
  }

  async #hasPromotedReplica(node: string): Promise<boolean> {
    const replicas = this.#replicas.get(node)!;
    const asking = Array.from(replicas, async (replica) => {
      const info = await this.#replicationOf(replica);
      // A silent one must not hold up every batch. A later reading adds it again if it is back.
      if (info.size === 0) replicas.delete(replica);
      return info.get('role') === 'master';
    });
    return (await Promise.all(asking)).includes(true);
  }

  /** True if one of them was promoted from this node before the watch began. The old primary of an earlier failover is a rival too. */
  async #isForkedBy(node: string, rivals: readonly string[]): Promise<boolean> {
    if (rivals.length === 0) return false;
    const [own, ...others] = await Promise.all([node, ...rivals].map((each) => this.#replicationOf(each)));
    return own!.size > 0 && others.some((info) => info.get('master_replid2') === own!.get('master_replid'));
  }

  /** Empty if the node does not answer. */
  async #replicationOf(node: string): Promise<ReturnType<typeof parseInfo>> {
    const asking = this.#watched.redis.command(node, ['INFO', 'replication'], { timeoutMs: ASK_TIMEOUT_MS });
    return parseInfo(String(await asking.catch(discardAs('unknown', ''))));
  }

  /** The next try has to read from the new primary, because the old one still shows the writes. */
  async #untilReplaced(node: string): Promise<void> {
    const { owners, clock, signal } = this.#watched;
    this.#replicas.delete(node);
    for (const deadlineMs = clock.now() + TAKE_OVER_MS; owners.nodes.includes(node) && clock.now() < deadlineMs;) {
      await clock.sleep(PAUSE_MS, signal);
      await owners.refresh().catch(discardAs('tried-again')); // the next command says what is wrong
    }
  }
}
