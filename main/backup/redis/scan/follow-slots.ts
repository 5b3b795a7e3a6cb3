// Copies slots by the names of their keys, from whichever node has each key now. SCAN cannot do that: a key that migrates may leave one
// node before its cursor comes, and reach the other behind it.

import type { Clock } from '../../../../shared/clock.ts';
import type { AppError } from '../../../../shared/errors.ts';
import { hasSlot, type SlotRange } from '../../../../shared/slots.ts';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { limits } from '../../../../shared/limits.ts';
import { appError } from '../../../kit/app-error.ts';
import { PackedKeyNames } from '../../../servers/redis/keys/key-names.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { WHILE_LATE } from '../../../servers/redis/reading/read-with-retry.ts';
import type { KeyCopier } from './key-copier.ts';
import { retry } from '../../../../shared/errors/retry.ts';

/** By the nodes' own word. A slot has two owners, or none, for the moment in which it is handed over. */
type HoldersOf = (slot: number) => { readonly owners: readonly string[]; readonly importers: readonly string[] };

export interface CopyKeysBySlotOptions {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** `isAsking`: for the keys of a slot that the node is importing. */
  copierOf(nodeId: string, isAsking: boolean): KeyCopier;
}

const SLOTS_AT_ONCE = 512;
/** A server lists a slot in one reply, and serves nobody else meanwhile. */
const MAX_SLOT_KEYS = 500_000;
const PATIENCE_MS = 60_000;
const RETRY_MS = 50;

export const slotsMovedError = (): AppError => appError('conflict', 'backup.slots-moved-between-shards-while');

export const expandSlotRanges = (ranges: readonly SlotRange[]): number[] =>
  ranges.flatMap(({ from, to }) => Array.from({ length: to - from + 1 }, (_, index) => from + index));

export async function readSlotHolders(redis: RedisAccess): Promise<HoldersOf> {
  const primaries = Object.values((await retry(() => redis.read(), WHILE_LATE)).nodes).filter(
    ({ role }) => role === 'primary',
  );
  const lines = await Promise.all(
    // A primary that does not answer moves no slots. What the others know of it holds.
    primaries.map(
      async (node) =>
        (node.presence === 'live' && (await redis.viewOf(node.id)).find(({ isMyself }) => isMyself)) || node,
    ),
  );
  const open = lines.flatMap(({ id, open: slots }) =>
    slots.map(({ slot, kind, peer }) => ({ slot, to: kind === 'importing' ? id : peer })),
  );
  const moving = Map.groupBy(open, ({ slot }) => slot);
  return (slot) => ({
    owners: lines.filter(({ ranges }) => hasSlot(ranges, slot)).map(({ id }) => id),
    importers: [...new Set(moving.get(slot)?.map(({ to }) => to))],
  });
}

export async function copyKeysBySlot(
  ranges: readonly SlotRange[],
  database: number,
  options: CopyKeysBySlotOptions,
): Promise<void> {
  const { redis, clock, signal } = options;
  const unlisted = new Set(expandSlotRanges(ranges));
  /** The names that are listed and not copied yet, each with its slot. */
  let uncopied = new Map<Buffer, number>();
  const copierOf: CopyKeysBySlotOptions['copierOf'] = (nodeId, isAsking) => {
    const copier = options.copierOf(nodeId, isAsking);
    copier.reader.select(database);
    return copier;
  };
  for (let untilMs = clock.now() + PATIENCE_MS; unlisted.size + uncopied.size > 0;) {
    const leftBefore = [unlisted.size, uncopied.size];
    let holdersOf = await readSlotHolders(redis);
    if (uncopied.size === 0) {
      const before = holdersOf;
      const listed = await listKeys([...unlisted].slice(0, SLOTS_AT_ONCE), before, copierOf);
      holdersOf = await readSlotHolders(redis);
      for (const [slot, names] of listed) {
        if (!isJsonEqual(before(slot), holdersOf(slot))) continue;
        unlisted.delete(slot);
        for (const name of names) uncopied.set(Buffer.from(name, 'latin1'), slot);
      }
    }
    uncopied = await copyKeys(uncopied, database, holdersOf, copierOf);
    if (!isJsonEqual(leftBefore, [unlisted.size, uncopied.size])) untilMs = clock.now() + PATIENCE_MS;
    else if (clock.now() > untilMs) throw slotsMovedError();
    else await clock.sleep(RETRY_MS, signal);
  }
}

/** Of as many of the slots as fit in memory. Keys go from the owner to the importer, so asked in this order one of the two has each. */
async function listKeys(
  slots: readonly number[],
  holdersOf: HoldersOf,
  copierOf: CopyKeysBySlotOptions['copierOf'],
): Promise<ReadonlyMap<number, ReadonlySet<string>>> {
  async function* ask(some: readonly number[], command: string, ...more: string[]) {
    for (const role of ['owners', 'importers'] as const) {
      const asked = some.flatMap((slot) => holdersOf(slot)[role].map((node) => ({ node, slot })));
      for (const [node, own] of Map.groupBy(asked, (each) => each.node)) {
        const { reader } = copierOf(node, false);
        const replies = await reader.send(own.map(({ slot }) => ['CLUSTER', command, String(slot), ...more]));
        yield* own.map(({ slot }, index) => [slot, reader.accepted(replies[index])] as const);
      }
    }
  }
  const counts = new Map(slots.filter((slot) => holdersOf(slot).owners.length === 1).map((slot) => [slot, 0]));
  for await (const [slot, count] of ask([...counts.keys()], 'COUNTKEYSINSLOT'))
    counts.set(slot, counts.get(slot)! + Number(count));
  const listed = new Map<number, Set<string>>();
  let total = 0;
  for (const [slot, count] of counts) {
    if (count >= MAX_SLOT_KEYS) throw slotsMovedError();
    if (total < limits.movedSlotKeyNames) listed.set(slot, new Set());
    total += count;
  }
  for await (const [slot, names] of ask([...listed.keys()], 'GETKEYSINSLOT', String(MAX_SLOT_KEYS))) {
    if (!(names instanceof PackedKeyNames) || names.length >= MAX_SLOT_KEYS) throw slotsMovedError();
    for (let index = 0; index < names.length; index += 1) listed.get(slot)!.add(names.at(index).toString('latin1'));
  }
  return listed;
}

/** Returns those that have moved on again. */
async function copyKeys(
  keys: ReadonlyMap<Buffer, number>,
  database: number,
  holdersOf: HoldersOf,
  copierOf: CopyKeysBySlotOptions['copierOf'],
): Promise<Map<Buffer, number>> {
  const holders = new Map([...new Set(keys.values())].map((slot) => [slot, holdersOf(slot)]));
  const left = new Map<Buffer, number>();
  let wanted = [...keys.keys()];
  for (const role of ['owners', 'importers'] as const) {
    const byNode = Map.groupBy(wanted, (key) => holders.get(keys.get(key)!)![role][0]);
    wanted = [];
    for (const [node, own] of byNode) {
      const redirected =
        node === undefined
          ? own.map((key) => [key, 'MOVED'] as const)
          : await copierOf(node, role === 'importers').copy(database, own);
      for (const [key, word] of redirected)
        if (word === 'ASK' && role === 'owners') wanted.push(key);
        else left.set(key, keys.get(key)!);
    }
  }
  return left;
}
