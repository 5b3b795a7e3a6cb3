// Follows the saved stream to tell in which keys workers held jobs at one moment. Where it cannot count, it takes a job as held.

import type { SampledKeys } from '../../inventory/key-sampler.ts';
import { heldWord } from '../../inventory/names.ts';
import type { ReplicatedCommand } from '../redis/decoder/command-reader.ts';

export class HeldJobs {
  readonly #untilMs: number;
  /** At most so many jobs, by `<database> <key>`. */
  readonly #counts = new Map<string, number>();

  /** Commands from `untilMs` on are left out. */
  constructor(untilMs: number) {
    this.#untilMs = untilMs;
  }

  /** A backup does not tell how many jobs each key has. */
  begin(ofBackup: SampledKeys): void {
    for (const [database, own] of ofBackup)
      for (const { name } of own) if (heldWord(String(name))) this.#counts.set(`${database} ${name}`, Infinity);
  }

  take({ atMs, writes }: Pick<ReplicatedCommand, 'atMs' | 'writes'>): void {
    for (const { database, key, effect, members } of atMs < this.#untilMs ? writes : []) {
      const id = `${database} ${key}`;
      const before = this.#counts.get(id);
      if (effect === 'expiry' || (before === undefined && !heldWord(id))) continue;
      // Redis replicates a removal only if it has removed something.
      const isRemoval = effect === 'remove-members' || effect === 'pop';
      const count = effect === 'delete' ? 0 : (before ?? 0) + (isRemoval ? -1 : Math.max(1, members.length));
      if (count > 0) this.#counts.set(id, count);
      else this.#counts.delete(id);
    }
  }

  get keys(): readonly (readonly [database: number, key: Buffer])[] {
    return [...this.#counts.keys()].map((id) => [parseInt(id, 10), Buffer.from(id.slice(id.indexOf(' ') + 1))]);
  }
}
