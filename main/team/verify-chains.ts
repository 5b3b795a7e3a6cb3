// Reads every file of the history from the stores, and holds each console's chain against its signatures, this machine's copy, and what the
// other consoles have seen of it. It needs no backup key, and changes nothing.

import { AppError } from '../../shared/errors.ts';
import type { ChainFault, ChainVerdict, TeamConsole, TeamVerdict } from '../../shared/model/team.ts';
import { appError } from '../kit/app-error.ts';
import { mapConcurrently } from '../kit/at-once.ts';
import { machineName } from '../kit/platform/process-table.ts';
import type { Batch } from './batch.ts';
import { LONG_PATIENCE_MS, type Exchange } from './exchange.ts';
import { unreadableBatchError, type HistoryStore } from './history-store.ts';
import { followedConsoles } from './shared-logs.ts';

const SILENT_AFTER_MS = 7 * 86_400_000;
const READS_AT_ONCE = 6;

type Link = Pick<Batch, 'hash' | 'previous' | 'writtenMs' | 'place' | 'seen'> & { readonly file: string };

interface FoundChain {
  /** Null where a file holds something else than that batch. */
  readonly links: Map<number, Link | null>;
  readonly faults: ChainFault[];
}

interface Found {
  readonly chains: Map<string, FoundChain>;
  readonly unread: ChainFault[];
}

export async function verifyChains(exchange: Exchange): Promise<TeamVerdict> {
  const verdict = await judge(exchange, await readStores(exchange));
  // A console that packs its files while they are read leaves a gap in that one reading.
  const hasGap = verdict.chains.some(({ faults }) => faults.some(({ kind }) => kind === 'gap'));
  return hasGap ? judge(exchange, await readStores(exchange)) : verdict;
}

async function readStores(exchange: Exchange): Promise<Found> {
  const found: Found = { chains: new Map(), unread: [] };
  for (const store of exchange.stores) {
    const reading = readStore(store, found).catch((error: unknown) => void found.unread.push(unreadFault(error)));
    if (!(await exchange.patiently(store, reading, LONG_PATIENCE_MS)))
      found.unread.push({ kind: 'unread', error: store.failures.get('write')! });
  }
  return found;
}

async function readStore(store: HistoryStore, { chains }: Found): Promise<void> {
  await store.list();
  await mapConcurrently([...store.chains().values()].flat(), store.isRemote ? READS_AT_ONCE : 1, async (file) => {
    if (!chains.has(file.consoleId)) chains.set(file.consoleId, { links: new Map(), faults: [] });
    const [{ links, faults }, path] = [chains.get(file.consoleId)!, store.pathOf(file)];
    const batches = await store.read(file).catch((error: unknown) => void faults.push(unreadFault(error)));
    if (batches === null) return;
    let isNamed = false;
    for (let number = file.first; number <= file.last; number += 1) {
      const [batch, other] = [batches?.[number - file.first], links.get(number)];
      const isGenuine = typeof batch === 'object' && (other?.hash ?? batch.hash) === batch.hash;
      if (isGenuine) {
        const { hash, previous, writtenMs, place, seen } = batch;
        links.set(number, { hash, previous, writtenMs, place, seen, file: path });
        continue;
      }
      links.set(number, other ?? null);
      if (batch === undefined || isNamed) continue;
      const error = unreadableBatchError(batch === 'newer' ? batch : 'damaged', path, number);
      faults.push({ kind: batch === 'newer' ? 'unread' : 'changed', error });
      isNamed = true;
    }
  });
}

function unreadFault(error: unknown): ChainFault {
  if (!(error instanceof AppError)) throw error;
  return { kind: 'unread', error: error.toData() };
}

async function judge(exchange: Exchange, { chains, unread }: Found): Promise<TeamVerdict> {
  const { copy, profile, clock, operator } = exchange.options;
  const { ownId } = exchange;
  const team = new Map<string, TeamConsole>(
    followedConsoles(copy, profile.id).map(({ id, operator: name, machine, isTrusted }) => [
      id,
      { id, operator: name, machine, isTrusted },
    ]),
  );
  if (ownId !== null) team.set(ownId, { id: ownId, operator: operator(), machine: machineName(), isTrusted: true });
  const nameless = (id: string): void =>
    void team.set(id, team.get(id) ?? { id, operator: '', machine: '', isTrusted: false });
  const faults = [...unread];
  for (const [id, chain] of chains) {
    const newest = newestOf(chain);
    if (team.has(id)) continue;
    if (newest === undefined) faults.push(...chain.faults);
    else if (await exchange.isOurs(newest.place)) nameless(id);
  }
  const seen = new Map<string, number>();
  for (const id of [...team.keys()])
    for (const [other, number] of Object.entries(newestOf(chains.get(id))?.seen ?? {})) {
      seen.set(other, Math.max(number, seen.get(other) ?? 0));
      nameless(other);
    }
  const verdicts = [...team.values()].map((console): ChainVerdict => {
    const chain = chains.get(console.id) ?? { links: new Map(), faults: [] };
    const copied = copy.all<{ number: number; hash: string }>(
      'SELECT number, hash FROM batches WHERE console = ?',
      console.id,
    );
    const lastWrittenMs = newestOf(chain)?.writtenMs ?? 0;
    const isOwn = console.id === ownId;
    const diedInRun = copy.get(
      'SELECT 1 FROM beats JOIN consoles ON id = console WHERE id = ? AND isGone AND beats.number = consoles.number',
      console.id,
    );
    // What a store that fails may hold, or has yet to get, is no gap.
    const mayLack = unread.length > 0 || (isOwn && exchange.view().behind.length > 0);
    const gaps = gapsIn(chain, Math.max(seen.get(console.id) ?? 0, copied.at(-1)?.number ?? 0)).map(
      ([first, last]): ChainFault => ({
        kind: mayLack ? 'unread' : 'gap',
        error: appError(
          'damaged',
          mayLack ? 'team.entries-unread' : first === last ? 'team.entry-missing' : 'team.entries-missing',
          {
            first,
            last,
          },
        ).toData(),
      }),
    );
    return {
      profileId: profile.id,
      console,
      isOwn,
      lastWrittenMs,
      isSilent: !isOwn && (diedInRun !== undefined || clock.now() - lastWrittenMs > SILENT_AFTER_MS),
      faults: [...chain.faults, ...firstRewritten(chain, copied), ...gaps],
    };
  });
  return { chains: verdicts, faults };
}

const numbersOf = ({ links }: FoundChain): number[] => [...links.keys()].sort((a, b) => a - b);

function newestOf(chain: FoundChain | undefined): Link | undefined {
  const number = chain && numbersOf(chain).findLast((each) => chain.links.get(each));
  return chain?.links.get(number ?? 0) ?? undefined;
}

/** Whoever has a console's key can sign other batches in place of its old ones. */
function firstRewritten(chain: FoundChain, copied: readonly { number: number; hash: string }[]): ChainFault[] {
  const before = new Map(copied.map(({ number, hash }) => [number, hash]));
  for (const number of numbersOf(chain)) {
    const [link, previous] = [chain.links.get(number), chain.links.get(number - 1)];
    if (link && ((before.get(number) ?? link.hash) !== link.hash || (previous && previous.hash !== link.previous)))
      return [{ kind: 'changed', error: unreadableBatchError('damaged', link.file, number) }];
  }
  return [];
}

function gapsIn(chain: FoundChain, knownCount: number): (readonly [number, number])[] {
  const numbers = [0, ...numbersOf(chain), knownCount + 1];
  return numbers.flatMap((number, index) => {
    const next = numbers[index + 1] ?? 0;
    return next > number + 1 ? [[number + 1, next - 1] as const] : [];
  });
}
