// Readings of how the servers are laid out and set: who is part of it, who holds what, a setting, an index.

import { formatAddress } from '../../../shared/address.ts';
import type { MongoMember } from '../../../shared/model/mongo.ts';
import { isDataBearingPrimary, type RedisNode } from '../../../shared/model/redis.ts';
import { countSlots, SLOT_COUNT } from '../../../shared/slots.ts';
import { appError } from '../../kit/app-error.ts';
import { toMemberName } from '../../servers/mongo/member-name.ts';
import type { RunbookContext } from '../engine/runbook.ts';
import { clusterReading } from './cluster-reading.ts';
import { runMemberCommand } from '../../steps/mongo-command.ts';
import { requireMongoPrimary } from '../../steps/mongo-operations.ts';
import {
  truncateDetailLines,
  lineCountReading,
  readingWords,
  type ReadingDefinition,
  type ReadingValue,
} from './reading.ts';
import { namedOrAllNodes } from './redis.ts';
import { mongoReading, redisOf } from '../../steps/shared-reading.ts';

const TIMEOUT_MS = 5000;
/** A reading stands in journals and reports. */
const SECRET_SETTING = /pass|auth|secret|key-file/i;

function redisCount(name: string, counts: (node: RedisNode, all: readonly RedisNode[]) => boolean): ReadingDefinition {
  return {
    name,
    as: 'number',
    of: 'none',
    async read(context) {
      const all = namedOrAllNodes(await clusterReading(context), null).filter(
        ({ flags }) => !flags.includes('handshake'),
      );
      return lineCountReading(all.filter((node) => counts(node, all)).map(formatAddress));
    },
  };
}

function mongoCount(name: string, counts: (member: MongoMember) => boolean): ReadingDefinition {
  return {
    name,
    as: 'number',
    of: 'none',
    async read(context) {
      const members = Object.values((await mongoReading(context)).members);
      return lineCountReading(members.filter(counts).map((member) => toMemberName(member).label));
    },
  };
}

/** One value where all nodes that answer agree, else `mixed`. */
async function setting(context: RunbookContext, name: string | null): Promise<ReadingValue> {
  if (name === null || !/^[a-z][\w.-]*$/i.test(name) || SECRET_SETTING.test(name))
    throw appError('bad_request', 'readings.no-such-setting', { name: name ?? '' });
  const nodes = namedOrAllNodes(await clusterReading(context), null).filter(({ presence }) => presence === 'live');
  const options = { timeoutMs: TIMEOUT_MS, signal: context.signal };
  const replies = await Promise.all(
    nodes.map(({ id }) => redisOf(context).command(id, ['CONFIG', 'GET', name], options)),
  );
  const values = replies.map((reply) => (Array.isArray(reply) && reply.length === 2 ? String(reply[1]) : null));
  if (values.length === 0 || values.includes(null)) return { value: null, why: readingWords('notTold') };
  if (new Set(values).size === 1) return { value: values[0]! };
  return {
    value: 'mixed',
    lines: truncateDetailLines(nodes.map((node, index) => `${formatAddress(node)}  ${values[index]}`)),
  };
}

/** `of`: `shop.orders customerId,createdAt`. An index of all documents counts when it begins with these fields, whatever it is called. */
async function index(context: RunbookContext, of: string | null): Promise<ReadingValue> {
  const [, database, collection, fields] = /^([^.\s]+)\.(\S+) (\S+)$/.exec(of ?? '') ?? [];
  if (database === undefined || fields === undefined)
    throw appError('bad_request', 'readings.no-such-index', { of: of ?? '' });
  const options = { database, signal: context.signal, timeoutMs: TIMEOUT_MS };
  const command = { listIndexes: collection, includeBuildUUIDs: true };
  const listed = await runMemberCommand(context, await requireMongoPrimary(context), command, options);
  type Spec = { readonly key: object; readonly hidden?: boolean; readonly partialFilterExpression?: object };
  const states = (listed['cursor'].firstBatch as readonly (Spec | { readonly spec: Spec })[]).flatMap((entry) => {
    const { key, hidden, partialFilterExpression } = 'spec' in entry ? entry.spec : entry;
    if (partialFilterExpression || !`${Object.keys(key).join(',')},`.startsWith(`${fields},`)) return [];
    return ['spec' in entry ? 'building' : hidden ? 'hidden' : 'ready'];
  });
  return { value: ['ready', 'building', 'hidden'].find((state) => states.includes(state)) ?? 'none' };
}

export const topologyReadings: readonly ReadingDefinition[] = [
  redisCount('redis.nodes', () => true),
  redisCount('redis.primaries', isDataBearingPrimary),
  redisCount(
    'redis.primaries.alone',
    (node, all) =>
      isDataBearingPrimary(node) &&
      !all.some(
        ({ primary, presence, replicationLink }) =>
          primary === node.id && presence === 'live' && replicationLink === 'up',
      ),
  ),
  {
    name: 'redis.slots.share',
    as: 'percent',
    of: 'needed',
    read: async (context, of) => ({
      value: countSlots(namedOrAllNodes(await clusterReading(context), of)[0]!.ranges) / SLOT_COUNT,
    }),
  },
  {
    name: 'redis.slots.open',
    as: 'number',
    of: 'none',
    read: async (context) => {
      const slots = namedOrAllNodes(await clusterReading(context), null).flatMap(({ open }) =>
        open.map(({ slot }) => String(slot)),
      );
      return lineCountReading([...new Set(slots)]);
    },
  },
  { name: 'redis.config', as: 'text', of: 'needed', read: setting },
  mongoCount('mongo.members', () => true),
  mongoCount('mongo.secondaries', ({ presence, state }) => presence === 'live' && state === 'SECONDARY'),
  mongoCount('mongo.arbiters', ({ arbiter }) => arbiter),
  { name: 'mongo.index', as: 'text', of: 'needed', read: index },
];
