// One tick's answers as one reading: rows, figures, summary. Pure apart from the memories it is given (meters, histories).

import { formatAddress } from '../../../shared/address.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { Health } from '../../../shared/model/health.ts';
import {
  isBeingMet,
  serviceOf,
  type FiguresRow,
  type PeerWord,
  type RedisNode,
  type RedisSummary,
} from '../../../shared/model/redis.ts';
import { countSlots } from '../../../shared/slots.ts';
import { byId } from '../../../shared/wire/table.ts';
import { NodeMeter, silentRow } from './node-figures.ts';
import { nodeHealth, summaryHealth } from './node-health.ts';
import type { NodeAnswer } from './node-watch.ts';
import type { ClusterNodeLine } from './parse-cluster-nodes.ts';
import type { RedisEndpoint, RedisReading } from '../redis-access.ts';
import { attachedAs } from './replication-group.ts';
import { lagBehind, NO_LAG_FIGURE, OffsetHistory, type Lag } from './replication-lag.ts';
import type { Wording } from '../../../shared/text.ts';
import { errorPart, errorWording } from '../../kit/app-error.ts';

/** A node of the map with what asking it brought. */
export interface ObservedNode {
  readonly line: ClusterNodeLine;
  /** Where it is reached from here; null when its address is not known. */
  readonly endpoint: RedisEndpoint | null;
  readonly presence: Exclude<RedisNode['presence'], 'gone'>;
  readonly peers: PeerWord | null;
  readonly lastSeenMs: number;
  /** The newest answer, however old. */
  readonly answer: NodeAnswer | null;
  /** Why it cannot be read, or not in full. */
  readonly trouble: AppError | null;
}

export interface Observation {
  readonly mode: RedisSummary['mode'];
  readonly askedNode: string;
  readonly nodes: readonly ObservedNode[];
}

/** What is remembered from tick to tick, by node id. */
export class NodeMemory {
  readonly #meters = new Map<string, NodeMeter>();
  readonly #histories = new Map<string, OffsetHistory>();

  meter(id: string): NodeMeter {
    return getOrCreate(this.#meters, id, () => new NodeMeter());
  }

  history(id: string): OffsetHistory {
    return getOrCreate(this.#histories, id, () => new OffsetHistory());
  }

  take(id: string, { info, atMs }: NodeAnswer): void {
    this.meter(id).take(info, atMs);
  }

  /** Forgets nodes that are not among `ids`. */
  keepOnly(ids: Pick<ReadonlySet<string>, 'has'>): void {
    for (const memory of [this.#meters, this.#histories]) {
      for (const id of memory.keys()) if (!ids.has(id)) memory.delete(id);
    }
  }
}

export function composeReading(
  { mode, askedNode, nodes }: Observation,
  memory: NodeMemory,
): Omit<RedisReading, 'views'> {
  notePrimaries(nodes, memory);
  const observed = new Map<string, ObservedNode>();
  for (const node of nodes) observed.set(node.line.id, node);
  const rows: RedisNode[] = [];
  const figures: Record<string, FiguresRow> = {};
  for (const node of nodes) {
    const lag = lagOf(node, observed, memory);
    rows.push(rowOf(node, lag));
    figures[node.line.id] =
      node.presence === 'live' && node.answer !== null
        ? memory.meter(node.line.id).row(node.answer.info, node.answer.atMs, {
            lagBytes: lag.lagBytes,
            lagMs: lag.lagMs,
            leastLagMs: lag.leastLagMs,
            certificateMs: node.answer.certificateMs,
            answerMs: node.answer.word.hasInfo ? node.answer.tookMs : null, // a refusal is fast, and says nothing
            ...(node.trouble !== null && { errorShare: null }), // the server refuses Marsad, and counts that as well
          })
        : silentRow(lag);
  }
  const silent = nodes.filter(({ presence }) => presence !== 'live');
  const lastKeys = silent.flatMap(({ line: { id } }) => {
    const { keys } = memory.meter(id);
    return keys === null ? [] : [[id, keys] as const];
  });
  return {
    lastKeys: Object.fromEntries(lastKeys),
    summary: summaryOf(mode, askedNode, nodes, rows),
    nodes: byId(rows),
    figures,
  };
}

function notePrimaries(nodes: readonly ObservedNode[], memory: NodeMemory): void {
  for (const { line, presence, answer } of nodes) {
    if (presence !== 'live' || answer === null) continue;
    const { primaryOffset, replicationId } = answer.word;
    if (primaryOffset !== null) memory.history(line.id).add(replicationId, answer.atMs, primaryOffset);
  }
}

/** Whose stream a replica has. That of a replica it follows is its primary's own. */
function sourceOf(line: ClusterNodeLine, observed: ReadonlyMap<string, ObservedNode>): ObservedNode | undefined {
  const source = line.primary === null ? undefined : observed.get(line.primary);
  const above = source?.line.role === 'replica' ? observed.get(source.line.primary ?? '') : undefined;
  return above?.line.role === 'primary' ? above : source;
}

/**
 * No figure where there can be none: for a primary, a node that is down, and a replica whose link or whose primary is down
 * (the row says which). A replica that answers tells its own offset, which is exact; one that is late has the offset it last
 * acknowledged, as its primary tells it in the same reply as its own.
 */
function lagOf(node: ObservedNode, observed: ReadonlyMap<string, ObservedNode>, memory: NodeMemory): Lag {
  const { line, presence, answer } = node;
  const primary = sourceOf(line, observed);
  if (line.role !== 'replica' || presence === 'down') return NO_LAG_FIGURE;
  if (primary?.presence !== 'live' || primary.answer === null) return NO_LAG_FIGURE;
  const history = memory.history(primary.line.id);
  if (presence === 'live') {
    const { word, atMs, isExported } = answer!;
    if (!word.isLinkUp || word.replicationId !== history.streamId) return NO_LAG_FIGURE;
    const offset = word.replicaOffset;
    // An exporter asks the two servers at different times, and would seem to find a lag.
    if (!isExported) return offset === null ? NO_LAG_FIGURE : lagBehind(history, offset, atMs);
  }
  const attached = attachedAs(line, primary.answer.info);
  return attached === undefined ? NO_LAG_FIGURE : lagBehind(history, attached.offset, primary.answer.atMs);
}

function rowOf(node: ObservedNode, lag: Lag): RedisNode {
  const { line, endpoint, presence, peers, lastSeenMs, answer } = node;
  const word = answer?.word;
  const row = {
    host: endpoint?.host ?? line.host,
    port: endpoint?.port ?? line.port,
    id: line.id,
    role: line.role,
    linkState: line.linkState,
    flags: line.flags,
    ranges: line.ranges,
    open: line.open,
    presence,
    trouble: troubleOf(node),
    loadingMs: presence === 'live' ? (word?.loadingMs ?? null) : null,
    replicationLink: line.role === 'replica' ? (word?.replicationLink ?? null) : null,
    peers,
    troubleCode: node.trouble?.code ?? null,
    primary: line.primary,
    configEpoch: line.configEpoch,
    health: 'unknown' as Health,
    lastSeenMs,
    version: word?.version ?? '',
    replicationId: word?.replicationId ?? '',
    maxMemoryPolicy: word?.maxMemoryPolicy ?? '',
  };
  row.health = nodeHealth(row, lag.lagMs ?? lag.leastLagMs);
  const isElsewhere = line.host !== '' && line.host !== row.host;
  return isElsewhere ? Object.assign(row, { announcedHost: line.host }) : row;
}

function summaryOf(
  mode: RedisSummary['mode'],
  askedNode: string,
  nodes: readonly ObservedNode[],
  rows: readonly RedisNode[],
): RedisSummary {
  const asked = nodes.find((node) => node.line.id === askedNode);
  const answers = nodes
    .filter(({ presence, answer }) => presence === 'live' && answer !== null)
    .map(({ answer }) => answer!);
  const epochs = answers.map(({ word }) => word.knowledge?.epoch).filter((epoch) => epoch !== undefined);
  const currentEpoch = asked?.answer?.word.knowledge?.epoch ?? Math.max(0, ...epochs);
  const agreeing = mode === 'standalone' ? 1 : epochs.filter((epoch) => epoch === currentEpoch).length;
  const owners = rows.filter(({ role, ranges }) => role === 'primary' && ranges.length > 0);
  const slotsOf = (some: readonly RedisNode[]): number => some.reduce((sum, { ranges }) => sum + countSlots(ranges), 0);
  const served = owners.filter((owner) => serviceOf(owner) === 'served');
  const facts = {
    mode,
    state: mode === 'standalone' ? standaloneState(rows) : stateOf(answers.map(({ word }) => word.clusterState)),
    disagreeing: mode === 'standalone' ? 0 : epochs.length - agreeing,
    slotsAssigned: slotsOf(owners),
  };
  const exported = answers.filter(({ isExported }) => isExported).map(({ atMs }) => atMs);
  return {
    ...facts,
    ...(exported.length > 0 && { exported: { nodes: exported.length, sinceMs: Math.min(...exported) } }),
    health: summaryHealth(facts, rows),
    currentEpoch,
    agreeing,
    known: nodes.filter(({ line }) => !isBeingMet(line)).length,
    slotsCovered: slotsOf(served),
    voters: owners.length,
    votersUp: owners.filter((owner) => serviceOf(owner) === 'served' || owner.presence === 'live').length,
    version: asked?.answer?.word.version ?? '',
    askedNode,
  };
}

/** As most nodes say it that tell it: one that was cut off, or has just started, speaks for itself alone. */
function stateOf(words: readonly (string | null)[]): RedisSummary['state'] {
  const told = words.filter((word) => word !== null);
  if (told.length === 0) return 'unknown';
  return told.filter((word) => word === 'fail').length * 2 >= told.length ? 'fail' : 'ok';
}

/** Outside a cluster it serves as long as one primary does. */
function standaloneState(rows: readonly RedisNode[]): RedisSummary['state'] {
  const services = rows.filter(({ role }) => role === 'primary').map(serviceOf);
  if (services.includes('served')) return 'ok';
  return services.includes('unserved') ? 'fail' : 'unknown';
}

/** What a screen says of a node that cannot be read. */
function troubleOf({ line, endpoint, trouble }: ObservedNode): Wording | null {
  if (endpoint === null) return errorPart('redis.no-address');
  if (trouble !== null) return errorWording(trouble);
  return line.flags.includes('fail') ? errorPart('redis.marked-failed', { server: formatAddress(endpoint) }) : null;
}

function getOrCreate<T>(map: Map<string, T>, id: string, create: () => T): T {
  const existing = map.get(id);
  if (existing !== undefined) return existing;
  const created = create();
  map.set(id, created);
  return created;
}
