// Who becomes what in a new cluster: which servers are primaries, of which slots, and who keeps whose copy. Pure.

import { parseAddress } from '../../../../shared/address.ts';
import { SLOT_COUNT, type SlotRange } from '../../../../shared/slots.ts';

export interface ClusterNodeAssignment {
  /** `host:port` */
  readonly server: string;
  /** Of a primary; null for a replica. */
  readonly slots: SlotRange | null;
  /** The address of the primary a replica follows. */
  readonly follows: string | null;
}

/** Fewer cannot outvote a failed one. */
export const MIN_CLUSTER_PRIMARIES = 3;

/** `replicas`: of each primary. Servers that are left over become further replicas of the first ones. */
export function planClusterLayout(servers: readonly string[], replicas: number): readonly ClusterNodeAssignment[] {
  const mixed = hostByHost(servers);
  const primaries = mixed.slice(0, Math.floor(servers.length / (replicas + 1)));
  const others = mixed.slice(primaries.length);
  const inTurn = others.map((_, index) => primaries[index % primaries.length]!);
  const followed = apart(others, inTurn);
  // Replicas stand in the order of their primaries. A rehearsal gives its servers in this order, all on one host, and gets the same cluster.
  const followers = Map.groupBy(others, (_, index) => followed[index]!);
  return [
    ...primaries.map((server, index) => ({ server, slots: sliceOf(index, primaries.length), follows: null })),
    ...inTurn.map((follows) => ({ server: followers.get(follows)!.shift()!, slots: null, follows })),
  ];
}

const hostOf = (server: string): string => parseAddress(server).host;

/** The first of every host, then the second of every host, and so on: so primaries spread over hosts. */
function hostByHost(servers: readonly string[]): readonly string[] {
  const hosts = [...Map.groupBy(servers, hostOf).values()];
  const most = Math.max(0, ...hosts.map((own) => own.length));
  return Array.from({ length: most }, (_, turn) => hosts.flatMap((own) => own[turn] ?? [])).flat();
}

function sliceOf(index: number, count: number): SlotRange {
  const from = Math.round((index * SLOT_COUNT) / count);
  return { from, to: Math.round(((index + 1) * SLOT_COUNT) / count) - 1 };
}

/**
 * Swaps replicas until no swap brings more copies apart. If any arrangement keeps every replica off its primary's host, this finds one:
 * while a replica is beside its primary, some pair elsewhere has nothing to do with that host, and swapping the two helps.
 */
function apart(replicas: readonly string[], primaries: readonly string[]): readonly string[] {
  const follows = [...primaries];
  const hosts = replicas.map(hostOf);
  const hostOfPrimary = new Map(primaries.map((primary) => [primary, hostOf(primary)]));
  /** A host that keeps a copy twice is bad; one that keeps it beside its primary is worse. */
  const trouble = (index: number): number => {
    const isBeside = hostOfPrimary.get(follows[index]!) === hosts[index];
    const twins = follows.filter((primary, at) => primary === follows[index] && hosts[at] === hosts[index]).length - 1;
    return (isBeside ? replicas.length : 0) + twins;
  };
  const swap = (a: number, b: number): void => {
    [follows[a], follows[b]] = [follows[b]!, follows[a]!];
  };
  for (let isBetter = new Set(hosts).size > 1; isBetter;) {
    isBetter = false;
    for (const [a] of replicas.entries()) {
      for (let b = 0; b < replicas.length && trouble(a) > 0; b += 1) {
        const before = trouble(a) + trouble(b);
        swap(a, b);
        if (trouble(a) + trouble(b) < before) isBetter = true;
        else swap(a, b);
      }
    }
  }
  return follows;
}
