// A change that got no reply may still be on its way, or still be running. MongoDB cannot close another connection, but it lists them. So
// before a run sends that member anything else, it waits until the connection that carries the change has ended there.

import { setTimeout as delay } from 'node:timers/promises';
import { MongoServerError, type Document } from 'mongodb';

/**
 * A member lists a connection for minutes if the reset was lost with the link. That reset has discarded the change, so the wait is only
 * for a copy that a proxy or a jump host holds.
 */
const SETTLE_MS = 20_000;
const POLL_MS = 100;

interface Change {
  readonly processId: string;
  readonly connectionId: number;
  untilMs?: number;
}

/** `hello`: the member's reply to the handshake of a connection. */
export class UnansweredMongoChanges {
  readonly #changes = new Set<Change>();

  add(hello: Document | null): void {
    if (hello?.['topologyVersion'] && hello['connectionId'] !== undefined)
      this.#changes.add({ processId: processOf(hello), connectionId: Number(hello['connectionId']) });
  }

  get isEmpty(): boolean {
    return this.#changes.size === 0;
  }

  /** `send` runs a command in `admin` on that member. Throws while the member is out of reach. */
  async settle(hello: Document | null, send: (command: Document) => Promise<Document>): Promise<void> {
    const changes = [...this.#changes].filter(({ processId }) => processId === processOf(hello));
    if (changes.length === 0) return;
    const connectionId = { $in: changes.map((change) => change.connectionId) };
    const pipeline = [{ $currentOp: { idleConnections: true } }, { $match: { connectionId } }, { $project: { op: 1 } }];
    try {
      while ((await send({ aggregate: 1, pipeline, cursor: {} }))['cursor'].firstBatch.length > 0) {
        const nowMs = performance.now();
        if (nowMs > Math.max(...changes.map((change) => (change.untilMs ??= nowMs + SETTLE_MS)))) break;
        await delay(POLL_MS);
      }
    } catch (error) {
      // Where a service withholds $currentOp, only the reset of the socket protects the run.
      if (!(error instanceof MongoServerError)) throw error;
    }
    for (const change of changes) this.#changes.delete(change);
  }
}

const processOf = (hello: Document | null): string => String(hello?.['topologyVersion']?.processId);
