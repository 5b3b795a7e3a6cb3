// What the readers of both systems share: what is asked for, and a list of what the servers would not tell.

import { AppError } from '../../shared/errors.ts';
import type { DataDeclaration, Inventory, InventoryGap, UsageWatch } from '../../shared/model/apps/inventory.ts';
import type { UnreadServer } from '../../shared/errors/evidence.ts';
import type { SampledKey } from './key-groups.ts';
import type { SampledKeys } from './key-sampler.ts';

export interface InventoryRequest {
  /** `applications` reads only who is connected and what they hold. `data` adds the groups, and `usage` watches who uses them. */
  readonly depth: 'applications' | 'data' | 'usage';
  readonly declarations: readonly DataDeclaration[];
  readonly watchMs: number;
  readonly watch: UsageWatch | null;
  /** Adds the uses that the slow logs, the profiler and `watch` have recorded. They may be over, so no plan asks for them. */
  readonly withRecords?: boolean | undefined;
  readonly signal: AbortSignal;
  /** Clients that have been idle for longer are not watched. */
  readonly pollMs?: number | undefined;
  /** Keys that are judged together with the live ones, such as those of a backup. */
  readonly otherKeys?: SampledKeys | undefined;
  /** The keys that a plan changes. They are sampled apart from the rest of their family, so that a few among many are not passed over. */
  readonly isChosen?: ((key: Buffer, database: number) => boolean) | undefined;
  /** For a quick answer about one key. Only these are asked for their type and expiry, and only a few of each family. */
  readonly isRelated?: ((key: Buffer) => boolean) | undefined;
  /** Of MongoDB's collections, only these are read. */
  readonly isWanted?: ((namespace: string) => boolean) | undefined;
  /** Gets all keys by which a Redis database was judged. */
  readonly onKeys?: ((database: number, keys: readonly SampledKey[]) => void) | undefined;
}

export type SystemInventory = Omit<Inventory, 'atMs'>;

export class Gaps {
  readonly #gaps = new Map<string, InventoryGap>();
  readonly #unread = new Map<string, UnreadServer>();
  readonly #system: InventoryGap['system'];
  readonly #isRefusal: (error: unknown) => boolean;

  constructor(system: InventoryGap['system'], isRefusal: (error: unknown) => boolean) {
    this.#system = system;
    this.#isRefusal = isRefusal;
  }

  /** Null if the server refuses the command, which is then named. Other errors pass. */
  async unlessRefused<Reply>(
    command: string,
    part: InventoryGap['part'],
    asking: Promise<Reply>,
  ): Promise<Reply | null> {
    try {
      return await asking;
    } catch (error) {
      if (!this.#isRefusal(error) && !(error instanceof AppError && error.code === 'denied')) throw error;
      this.#gaps.set(command, { system: this.#system, command, part });
      return null;
    }
  }

  /** Returns the answers, and names the servers that gave none. */
  answersOf<Answer>(asked: {
    readonly answered: readonly { readonly answer: Answer }[];
    readonly unread: readonly UnreadServer[];
  }): readonly Answer[] {
    for (const failure of asked.unread) this.#unread.set(failure.server, failure);
    return asked.answered.map(({ answer }) => answer);
  }

  get found(): Pick<Inventory, 'gaps' | 'unread'> {
    return { gaps: [...this.#gaps.values()], unread: [...this.#unread.values()] };
  }
}
