// The faults that were made and not undone, each with what takes it back. Its caller lets one call end before the next begins.

import { AppError } from '../../../../shared/errors.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { ActiveFault, LabFaultName, FaultInjectionRequest } from '../../../../shared/model/school/faults.ts';
import { forEachOutage } from '../../../../shared/model/school/outages.ts';
import type { Wording } from '../../../../shared/text.ts';
import { appError, errorWording } from '../../../kit/app-error.ts';
import type { LabPlatform } from '../platform.ts';
import { injectConnectionFlood, injectHotKey, injectSlowQuery } from './bad-clients.ts';
import { FAULT_INJECTION_RULES } from './catalogue.ts';
import { injectBackupCorruption } from './damaged-backup.ts';
import type { InjectedFault, FaultInjector, ServerFaultInjector } from './fault.ts';
import { injectExpiredCertificate, injectExpiredPassword } from './locked-out.ts';
import { injectDroppedIndex } from './lost-index.ts';
import { injectNodeAddressChange } from './new-addresses.ts';
import { injectFullDisk, injectFullMemory, injectMisconfiguration } from './no-writes.ts';
import {
  injectNetworkOutage,
  injectProcessKill,
  injectPacketLoss,
  injectNetworkPartition,
  injectProcessPause,
  injectNetworkLatency,
} from './lost-servers.ts';
import { outageInjector } from './outages/inject.ts';
import { injectStuckSlotMigration } from './stuck-slot.ts';
import { pickFaultTarget } from './targets.ts';

const ON_NOBODY = {
  'lost-index': injectDroppedIndex,
  'damaged-backup': injectBackupCorruption,
  'new-addresses': injectNodeAddressChange,
  ...forEachOutage(outageInjector),
} satisfies Record<string, FaultInjector>;

const ON_A_SERVER: Readonly<Record<Exclude<LabFaultName, keyof typeof ON_NOBODY>, ServerFaultInjector>> = {
  kill: injectProcessKill,
  pause: injectProcessPause,
  partition: injectNetworkPartition,
  'slow-network': injectNetworkLatency,
  'lossy-network': injectPacketLoss,
  'cut-network': injectNetworkOutage,
  'full-memory': injectFullMemory,
  'full-disk': injectFullDisk,
  'wrong-setting': injectMisconfiguration,
  'stuck-slot': injectStuckSlotMigration,
  'hot-key': injectHotKey,
  'slow-query': injectSlowQuery,
  'connection-flood': injectConnectionFlood,
  'expired-password': injectExpiredPassword,
  'expired-certificate': injectExpiredCertificate,
};

const hitsNobody = (fault: LabFaultName): fault is keyof typeof ON_NOBODY => fault in ON_NOBODY;

interface Undoing {
  readonly lifetime: Lifetime;
  readonly parts: (() => Promise<unknown>)[];
}

interface Entry extends Undoing {
  readonly active: ActiveFault;
  readonly made: InjectedFault;
  isHidden: boolean;
}

/** These come first in an undo of all: the others need servers that answer and let the undo in. */
const IN_THE_WAY = ['network', 'outage', 'process', 'access'];

export class ActiveFaultRegistry {
  readonly #platform: LabPlatform;
  readonly #entries = new Map<string, Entry>();
  #wasBroken = false;
  #undoneMs = 0;

  constructor(platform: LabPlatform) {
    this.#platform = platform;
  }

  /** Oldest first. Also those that are hidden, or repaired by now. */
  all(): readonly ActiveFault[] {
    return [...this.#entries.values()].map(({ active }) => active);
  }

  shown(): readonly ActiveFault[] {
    return [...this.#entries.values()]
      .filter(({ isHidden, made }) => !isHidden && made.isOver?.() !== true)
      .map(({ active }) => active);
  }

  /** When the last fault ended. One may end without an undo, such as a crash by a start, which only a look can tell. */
  undoneMs(): number {
    const isBroken = [...this.#entries.values()].some(({ made }) => made.isOver?.() !== true);
    if (this.#wasBroken && !isBroken) this.#undoneMs = Date.now();
    this.#wasBroken = isBroken;
    return this.#undoneMs;
  }

  reveal(): void {
    for (const entry of this.#entries.values()) entry.isHidden = false;
  }

  async make(order: FaultInjectionRequest): Promise<ActiveFault> {
    const { fault, hidden = false } = order;
    const platform = this.#platform;
    const { server, make } = await this.#aim(order);
    const id = server === null ? fault : `${fault}:${server}`;
    // Else the second one would take the broken state for the sound one.
    if (this.#entries.has(id)) await this.undo(id);
    const undoing: Undoing = { lifetime: platform.lifetime.child(id), parts: [] };
    try {
      const made = await make({ platform, lifetime: undoing.lifetime, onUndo: (part) => undoing.parts.push(part) });
      const active = { id, fault, server, sinceMs: Date.now(), words: made.words };
      this.#entries.set(id, { ...undoing, active, made, isHidden: hidden });
      return active;
    } catch (cause) {
      await takeBack(undoing).catch(platform.report);
      throw cause instanceof AppError ? cause : failure('faults.not-made', id, cause);
    }
  }

  /** One whose undo fails stays, and can be undone again. */
  async undo(id: string): Promise<void> {
    const entry = this.#entries.get(id);
    if (!entry) throw appError('not_found', 'faults.no-such', { id });
    await takeBack(entry).catch((cause: unknown) => {
      throw failure('faults.not-undone', id, cause);
    });
    this.#entries.delete(id);
    this.#wasBroken = true; // an undo may restart servers, also that of a fault which was over
  }

  /** Ends the clients of every fault and the partitions of outages, and leaves the servers as they are. */
  async stopCulprits(): Promise<void> {
    for (const { lifetime } of this.#entries.values()) await lifetime.dispose();
  }

  /** Nodes that have moved stay where they are: that cure is the trainee's. */
  async repairNetwork(): Promise<void> {
    for (const [id, { active, lifetime }] of this.#entries) {
      const { group } = FAULT_INJECTION_RULES[active.fault];
      if (group === 'network' && active.server !== null) await this.undo(id);
      else if (group === 'outage') await lifetime.dispose();
    }
  }

  /** Tries every one, and then throws the first failure. */
  async undoAll(): Promise<number> {
    const rank = ({ fault }: ActiveFault): number =>
      IN_THE_WAY.toReversed().indexOf(FAULT_INJECTION_RULES[fault].group);
    const faults = this.all()
      .toReversed()
      .toSorted((a, b) => rank(b) - rank(a));
    const failures: unknown[] = [];
    for (const { id } of faults) await this.undo(id).catch((error: unknown) => failures.push(error));
    if (failures.length > 0) throw failures[0];
    return faults.length;
  }

  async #aim(order: FaultInjectionRequest): Promise<{ readonly server: string | null; readonly make: FaultInjector }> {
    const { fault, on } = order;
    const { shapes } = FAULT_INJECTION_RULES[fault];
    const shape = this.#platform.shape.name;
    if (!shapes.includes(shape)) {
      throw appError('blocked', 'faults.other-shape', { name: fault, shape, shapes: shapes.join(', ') });
    }
    if (hitsNobody(fault)) {
      // The primary is where an index is dropped anyway.
      if (on !== undefined && !(fault === 'lost-index' && on === 'mongo-primary')) {
        throw appError('bad_request', 'faults.takes-no-server', { fault });
      }
      return { server: null, make: ON_NOBODY[fault] };
    }
    const server = await pickFaultTarget(this.#platform, order);
    return { server: server.name, make: (context) => ON_A_SERVER[fault](context, server) };
  }
}

async function takeBack({ lifetime, parts }: Undoing): Promise<void> {
  await lifetime.dispose();
  while (parts.length > 0) {
    await parts.at(-1)!();
    parts.pop();
  }
}

function failure(key: 'faults.not-made' | 'faults.not-undone', id: string, cause: unknown): AppError {
  return appError('blocked', key, { id, reason: thrownErrorWording(cause) }, { cause });
}

export function thrownErrorWording(error: unknown): Wording {
  return errorWording(error instanceof Error ? error : { message: String(error) });
}
