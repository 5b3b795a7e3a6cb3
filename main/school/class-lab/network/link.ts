// One connection through the relay. Bytes keep their order and are never lost: like TCP, it only makes them late.

import { connect, type Socket } from 'node:net';
import type { NetworkCondition } from './impairment.ts';

/** TCP sends a lost packet again after this time at the earliest, and doubles it with every further loss. */
const RESEND_MS = 200;
const MAX_RESENDS = 5;
/** As a window of TCP: beyond it the sender has to wait. */
const MAX_HELD_BYTES = 1024 * 1024;

type Portion = Buffer | 'end' | 'close';

export class RelayedTcpConnection {
  readonly near: Socket;
  readonly #port: number;
  readonly #flows: Flow[];
  #far: Socket | undefined;
  #condition: NetworkCondition = { isBlocked: true, delayMs: 0, lossShare: 0 };

  /** Nothing passes before the first `suffer`. `onEnd`: both sides are closed. */
  constructor(near: Socket, port: number, onEnd: () => void) {
    this.near = near;
    this.#port = port;
    this.#flows = [new Flow(near, () => this.#condition)];
    // Who gives up before he got through has sent nothing: on a real network the server would never have heard of him.
    near.on('end', () => this.#far ?? near.destroy());
    near.on('close', () => (this.#far && !this.#far.closed ? this.#far.once('close', onEnd) : onEnd()));
  }

  suffer(condition: NetworkCondition): void {
    this.#condition = condition;
    if (!this.#far && !condition.isBlocked && !this.near.destroyed) {
      this.#far = connect({ host: '127.0.0.1', port: this.#port, allowHalfOpen: true, noDelay: true });
      this.#flows.push(new Flow(this.#far, () => this.#condition));
      this.#flows[0]!.leadTo(this.#far);
      this.#flows[1]!.leadTo(this.near);
    }
    for (const flow of this.#flows) flow.flush();
  }
}

/** One direction. */
class Flow {
  readonly #from: Socket;
  readonly #condition: () => NetworkCondition;
  readonly #held: { readonly portion: Portion; readonly dueMs: number }[] = [];
  #heldBytes = 0;
  #to: Socket | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(from: Socket, condition: () => NetworkCondition) {
    this.#from = from;
    this.#condition = condition;
    from.on('data', (portion: Buffer) => this.#take(portion));
    from.on('end', () => this.#take('end'));
    from.on('close', () => this.#take('close'));
    from.on('error', () => from.destroy());
  }

  leadTo(to: Socket): void {
    this.#to = to;
    to.on('drain', () => this.flush());
  }

  flush(): void {
    clearTimeout(this.#timer);
    const to = this.#to;
    const { isBlocked, delayMs, lossShare } = this.#condition();
    for (let next = this.#held[0]; next && to && !isBlocked; next = this.#held[0]) {
      const waitMs = delayMs === 0 && lossShare === 0 ? 0 : next.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.flush(), waitMs);
        break;
      }
      const { portion } = this.#held.shift()!;
      if (portion === 'end') to.end();
      else if (portion === 'close') to.destroySoon();
      else {
        this.#heldBytes -= portion.length;
        if (to.writable) to.write(portion);
      }
    }
    if (this.#heldBytes > MAX_HELD_BYTES || to?.writableNeedDrain) this.#from.pause();
    else this.#from.resume();
  }

  #take(portion: Portion): void {
    const { delayMs, lossShare } = this.#condition();
    let dueMs = performance.now() + delayMs;
    for (let resends = 0; resends < MAX_RESENDS && Math.random() < lossShare; resends += 1)
      dueMs += RESEND_MS * 2 ** resends;
    this.#held.push({ portion, dueMs });
    if (typeof portion !== 'string') this.#heldBytes += portion.length;
    this.flush();
  }
}
