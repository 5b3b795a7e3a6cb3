// What several points ask of every server, once a look. A server that does not answer may be the one that has the fault: it makes a point
// not known, and is named.

import type { Document, MongoClient } from 'mongodb';
import { formatAddress } from '../../../../shared/address.ts';
import type { UnreadNode } from '../../../../shared/contract/redis-insight.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import type { MongoMember } from '../../../../shared/model/mongo.ts';
import type { Verdict } from '../../../../shared/model/ready/scorecard.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { wordingsOf } from '../../../../shared/text.ts';
import { errorAdvice } from '../../../kit/app-error.ts';
import { numberOf, sectionOf } from '../../../mongo/reading/set-status.ts';
import { numberOf as figureIn, parseInfo, type Info } from '../../../redis/reading/parse-info.ts';
import { withMongoErrors } from '../../../runbooks/mongo/primary.ts';
import { LOOK } from '../../ask-members.ts';
import { askEachNode } from '../../redis-insight/each-node.ts';
import { askEach } from '../../server-lists.ts';
import { allOf, unknown, type PointContext } from '../point.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

export interface Told<Server, Answer> {
  readonly answered: readonly { readonly of: Server; readonly server: string; readonly answer: Answer }[];
  /** One for each server that did not tell. */
  readonly gaps: readonly Verdict[];
}

export function gapsOf(unread: readonly UnreadNode[]): readonly Verdict[] {
  return unread.map(({ server, error }) => unknown(w('unread', { server, why: errorAdvice(error) })));
}

/** The verdict of all servers: one is enough to lose the point, and it takes all to earn it. */
export function ofAll(verdicts: readonly Verdict[], ...gaps: readonly (readonly Verdict[])[]): Verdict {
  const all = [...verdicts, ...gaps.flat()];
  return all.length === 0 ? unknown(w('nobody')) : allOf(all);
}

export const adminCommand = (client: MongoClient, command: Document): Promise<Document> =>
  client.db('admin').command(command, LOOK);

/** Asks the members that hold data. One that is down is not waited for. */
export async function askMembers<Answer>(
  { session, fleet, signal }: PointContext,
  ask: (client: MongoClient) => Promise<Answer>,
): Promise<Told<MongoMember, Answer>> {
  const { mongo } = session;
  if (mongo === null) return { answered: [], gaps: [] };
  const members = presentIn(fleet.mongoMembers).filter(({ arbiter }) => !arbiter);
  const { down = [], up = [] } = Object.groupBy(members, ({ presence }) => (presence === 'down' ? 'down' : 'up'));
  const askOne = (member: MongoMember) => withMongoErrors(formatAddress(member), () => ask(mongo.member(member.key)));
  const { answered, unread } = await askEach(up, askOne, { signal });
  return { answered, gaps: [...gapsOf(unread), ...down.map(silent)] };
}

const silent = (server: MongoMember): Verdict => unknown(w('silent', { server: formatAddress(server) }));

export const memberStatuses = (context: PointContext): Promise<Told<MongoMember, Document>> =>
  askMembers(context, (client) => adminCommand(client, { serverStatus: 1, opLatencies: { histograms: true } }));

export async function nodeInfos({ session, signal }: PointContext): Promise<Told<RedisNode, Info>> {
  if (session.redis === null) return { answered: [], gaps: [] };
  const { answered, unread } = await askEachNode(session, [['INFO', 'all']], signal);
  return {
    answered: answered.map(({ node, server, replies }) => ({
      of: node,
      server,
      answer: parseInfo(String(replies[0])),
    })),
    gaps: gapsOf(unread),
  };
}

/** What applications asked, by the servers' own counters. */
export interface Traffic {
  readonly operations: number;
  /** The server that started last has counted for so long. */
  readonly spanMs: number;
}

export const upMsOf = (status: Document): number => numberOf(status['uptimeMillis']) ?? 0;

/** Marsad measures collections by aggregations, so those are left out. */
const QUERIES = ['find', 'insert', 'update', 'delete', 'findAndModify'];

export function mongoTraffic({ answered }: Told<MongoMember, Document>): Traffic {
  const counts = answered.flatMap(({ answer }) => {
    const commands = sectionOf(sectionOf(answer, 'metrics'), 'commands');
    return QUERIES.map((name) => numberOf(sectionOf(commands, name)['total']) ?? 0);
  });
  return { operations: sum(counts), spanMs: Math.min(...answered.map(({ answer }) => upMsOf(answer))) };
}

/** What consoles, Sentinels and replicas send while no application is there, and what Marsad sends to scan, move and restore keys. */
const WATCHING =
  /^cmdstat_(acl|asking|auth|client|cluster|command|config|dbsize|dump|exists|hello|info|latency|memory|migrate|object|pexpire|pexpireat|pexpiretime|ping|psync|pttl|publish|readonly|replconf|restore|role|scan|select|slowlog|subscribe|time|type|unlink)\b/;

/** `commands`: matches the names of lines such as `cmdstat_get`. */
function callsIn(info: Info, commands: (name: string) => boolean): number {
  const lines = [...info].filter(([name]) => name.startsWith('cmdstat_') && commands(name));
  return sum(lines.map(([, figures]) => Number(/^calls=(\d+)/.exec(figures)?.[1] ?? 0)));
}

export function redisTraffic({ answered }: Told<RedisNode, Info>): Traffic {
  return {
    operations: sum(answered.map(({ answer }) => callsIn(answer, (name) => !WATCHING.test(name)))),
    spanMs: Math.min(...answered.map(({ answer }) => (figureIn(answer, 'uptime_in_seconds') ?? 0) * 1000)),
  };
}

const LEAST_OPERATIONS = 1000;

/** Servers that nobody uses are never slow. Empty where there was enough to judge by, or where nobody answered. */
export function tooQuiet({ operations, spanMs }: Traffic): readonly Verdict[] {
  const needed = Math.max(LEAST_OPERATIONS, Math.round(spanMs / 1000));
  if (!Number.isFinite(spanMs) || operations >= needed) return [];
  return [unknown(w('quiet', { operations, spanMs, least: LEAST_OPERATIONS }))];
}

export function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0);
}

export function highestBy<Row>(rows: readonly Row[], figure: (row: Row) => number): Row | undefined {
  return rows.toSorted((a, b) => figure(b) - figure(a))[0];
}
