// Applies the traffic rules to the polls of all nodes. It asks the servers nothing.

import { formatAddress } from '../../../../shared/address.ts';
import type { TrafficReport } from '../../../../shared/model/health.ts';
import { isDataBearingPrimary, type RedisNode } from '../../../../shared/model/redis.ts';
import { DATA_CHANGE_MARKERS, type DataTally } from '../../connect/traffic/data-tally.ts';
import { StallWatch } from '../../connect/traffic/stall-watch.ts';
import {
  hintsOf,
  joinTrafficReports,
  TrafficWatch,
  type Hint,
  type SettledCounterStore,
} from '../../connect/traffic/traffic-watch.ts';
import type { NodePollResult } from '../reading/node-watch.ts';
import { numericInfoField, totalKeyspaceCounts, type RedisInfo } from '../reading/parse-info.ts';
import { DroppedSubscriberCounter, subscriberLimit } from './dropped-subscribers.ts';
import { countersIn, flushesIn, subscriptionsIn } from './traffic-counters.ts';
import { hotShard, NODE_RULES } from './traffic-symptoms.ts';
import { callsIn } from './command-stats.ts';

/** From here on the nodes take turns, because parsing the statistics of every command would delay each poll. */
const MANY_NODES = 200;
const NODES_PER_TURN = 40;

type AnswerOf = (
  id: string,
) => Pick<NodePollResult, 'info' | 'atMs' | 'tookMs' | 'isExported' | 'service'> | null | undefined;

export class RedisTraffic {
  /** By the id of the node. */
  readonly #nodes = new Map<
    string,
    {
      readonly server: string;
      readonly counters: TrafficWatch;
      readonly stalls: StallWatch;
      readonly drops: DroppedSubscriberCounter;
    }
  >();
  readonly #shards = new TrafficWatch({ symptoms: [hotShard] });
  #turn = 0;
  readonly #settled: SettledCounterStore | undefined;

  constructor(settled?: SettledCounterStore) {
    this.#settled = settled;
  }

  /** `connectingMs`: how long this process was idle while it waited for the first reading. */
  read(nodes: readonly RedisNode[], answerOf: AnswerOf, connectingMs = 0): TrafficReport {
    const answering = nodes.filter(({ presence }) => presence === 'live' || presence === 'late');
    const turns = nodes.length < MANY_NODES ? 1 : Math.ceil(nodes.length / NODES_PER_TURN);
    this.#turn = (this.#turn + 1) % turns;
    if (this.#nodes.size > nodes.length)
      for (const id of this.#nodes.keys()) if (nodes.every((node) => node.id !== id)) this.#nodes.delete(id);
    const polls = answering
      .filter((_, place) => place % turns === this.#turn)
      .flatMap((node) => {
        const [answer, server] = [answerOf(node.id), formatAddress(node)];
        if (!answer || answer.isExported) return [];
        if (this.#nodes.get(node.id)?.server !== server)
          this.#nodes.set(node.id, {
            server,
            counters: new TrafficWatch(NODE_RULES, this.#settled),
            stalls: new StallWatch('redis.stalls', connectingMs),
            drops: new DroppedSubscriberCounter(),
          });
        const { info, atMs, tookMs } = answer;
        const [life, serverMs] = [`${info.get('run_id')} ${node.role}`, Number(info.get('server_time_usec')) / 1000];
        const source = turns === 1 && node.primary ? answerOf(node.primary)?.info : undefined;
        const context = { source, idleTimeoutSeconds: answer.service?.idleTimeoutSeconds };
        return { node, info, server, atMs, tookMs, serverMs, life, counters: () => countersIn(info, context) };
      });
    for (const poll of polls) {
      const { counters, drops } = this.#nodes.get(poll.node.id)!;
      const limit = subscriberLimit(answerOf(poll.node.id)?.service?.outputLimits);
      counters.take({ ...poll, counters: () => drops.take(poll.counters(), poll.atMs, limit) });
    }
    const { symptoms = [], ...rest } = joinTrafficReports(
      answering.flatMap(({ id }) => this.#nodes.get(id)?.counters.report ?? []),
    );
    // A message also reaches the subscribers of the other nodes.
    const mayBeHeard = (): boolean =>
      polls.length < nodes.length || polls.some(({ info }) => subscriptionsIn(info) > 0);
    const ofNodes = { symptoms: symptoms.filter(({ kind }) => kind !== 'redis.no-subscribers' || !mayBeHeard()) };
    if (turns > 1) return { ...joinTrafficReports([ofNodes]), isSampled: true };
    const owners = polls.filter(({ node }) => node.ranges.length > 0 && node.presence === 'live');
    const ofShards = owners.slice(0, 1).map((first) =>
      this.#shards.take({
        ...first,
        life: owners
          .map(({ life }) => life)
          .toSorted()
          .join(),
        counters: () => new Map(owners.map(({ server, counters }) => [server, counters().get('calls') ?? 0])),
      }),
    );
    const stalls = polls.map((poll) => this.#nodes.get(poll.node.id)!.stalls.take(poll.server, poll));
    return joinTrafficReports([{ ...rest, ...ofNodes }, ...stalls, ...ofShards]);
  }

  areRefusalsSettled(nodes: readonly RedisNode[]): boolean {
    return nodes.every(({ id }) => this.#nodes.get(id)?.counters.areRefusalsSettled);
  }

  hints(nodes: readonly RedisNode[]): readonly Hint[] {
    if (nodes.length >= MANY_NODES) return [];
    return nodes.flatMap(({ id, presence }) =>
      hintsOf(id, 'state', (presence !== 'down' && this.#nodes.get(id)?.counters.suspicions) || {}),
    );
  }

  suspectsBacklog(address: string): boolean {
    return [...this.#nodes.values()].some(
      ({ server, counters }) => server === address && counters.suspicions['backlog'],
    );
  }
}

/** Empty unless every primary has answered with all its data. */
export function redisTallies(nodes: readonly RedisNode[], answerOf: AnswerOf): readonly DataTally[] {
  if (nodes.length >= MANY_NODES) return [];
  const tallies = nodes.filter(isDataBearingPrimary).map((node) => {
    const info = node.presence === 'live' && node.loadingMs === null && answerOf(node.id)?.info;
    return info ? tallyOf(formatAddress(node), info) : null;
  });
  return tallies.every((tally) => tally !== null) ? tallies : [];
}

function tallyOf(server: string, info: RedisInfo): DataTally | null {
  const { keys } = totalKeyspaceCounts(info);
  if (keys === null) return null;
  const figure = (field: string): number => numericInfoField(info, field) ?? 0;
  const stream = {
    id: info.get('master_replid') ?? server,
    offset: figure('master_repl_offset'),
    changes: figure('rdb_changes_since_last_save'),
    previousId: info.get('master_replid2'),
    previousOffset: figure('second_repl_offset') - 1,
  };
  const expired = figure('expired_keys') + figure('evicted_keys');
  const runMarkers = callsIn(info, DATA_CHANGE_MARKERS.redis[0].toLowerCase());
  return { server, life: info.get('run_id') ?? '', wipes: flushesIn(info), expired, keys, runMarkers, stream };
}
