// What each Sentinel has written down of a primary, whatever its name, and how to write it down again.

import { formatAddress, parseAddress } from '../../../../shared/address.ts';
import { SENTINEL_OPTIONS } from '../../../../shared/sentinel.ts';
import { appError } from '../../../kit/app-error.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { unjoinedNodeId, type RedisCommand, type RedisSocketOptions } from '../../../servers/redis/redis-access.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type { ServerName } from '../nodes/meeting.ts';
import { isRedisError } from '../../../servers/redis/errors.ts';

export interface SentinelMonitorState {
  /** `host:port`, as the Sentinel calls it. */
  readonly address: string;
  readonly quorum: number;
  /** `down-after-milliseconds` and the like. */
  readonly options: Readonly<Record<string, string>>;
  /** It knows so many other Sentinels. */
  readonly peers: number;
  readonly isHeard: boolean;
}

/** Null: it watches no primary of that name. */
export async function readSentinelMonitorState(
  context: RunbookContext,
  { id }: ServerName,
  master: string,
): Promise<SentinelMonitorState | null> {
  try {
    const reply = await redisOf(context).command(id, ['SENTINEL', 'MASTER', master]);
    const words = Array.isArray(reply) ? reply.map(String) : [];
    const valueOf = (field: string): string => words[words.indexOf(field) + 1] ?? '';
    const options = Object.values(SENTINEL_OPTIONS).filter((option) => option !== 'quorum');
    return {
      address: formatAddress({ host: valueOf('ip'), port: Number(valueOf('port')) }),
      quorum: Number(valueOf('quorum')),
      options: Object.fromEntries(options.map((option) => [option, valueOf(option)])),
      peers: Number(valueOf('num-other-sentinels')),
      isHeard: valueOf('flags') === 'master',
    };
  } catch (error) {
    if (isRedisError(error, 'no-primary')) return null;
    throw error;
  }
}

export interface SentinelMonitorConfig extends Pick<SentinelMonitorState, 'address' | 'quorum'> {
  readonly master: string;
  readonly options: Readonly<Record<string, string>>;
}

/** A Sentinel writes them into its configuration as they are, and does not start again with what it cannot read there. */
export const canSentinelKeep = (credential: string): boolean => !/[\s"']/.test(credential);

/** Throws where a Sentinel could not keep the connection's login. */
export function loginForSentinels(
  context: RunbookContext,
  address: string,
): Pick<RedisSocketOptions, 'username' | 'password'> {
  if (context.profile.redis?.signIn !== undefined) throw appError('unsupported', 'sign-in.not-for-sentinels');
  const { username, password } = redisOf(context).socketOptions(unjoinedNodeId(address));
  if (!canSentinelKeep(`${username ?? ''}${password ?? ''}`))
    throw appError('bad_request', 'redis.password-no-sentinel-keeps');
  return { username, password };
}

/** With the sign-in of the connection: without it a Sentinel takes a server that asks for a password for down. */
export async function sendSentinelMonitor(
  context: RunbookContext,
  sentinel: ServerName,
  wanted: SentinelMonitorConfig,
): Promise<void> {
  const { master, address, quorum, options } = wanted;
  const redis = redisOf(context);
  const { host, port } = parseAddress(address);
  const { username, password } = loginForSentinels(context, address);
  const set = (option: string, value: string): RedisCommand => ['SENTINEL', 'SET', master, option, value];
  const commands: RedisCommand[] = [
    ['SENTINEL', 'MONITOR', master, host, String(port), String(quorum)],
    ...(username === null ? [] : [set('auth-user', username)]),
    ...(password === null ? [] : [set('auth-pass', password)]),
    ...Object.entries(options).map(([option, value]) => set(option, value)),
  ];
  for (const reply of await redis.pipeline(sentinel.id, commands)) if (reply instanceof Error) throw reply;
}

export async function sendSentinelRemove(context: RunbookContext, sentinel: ServerName, master: string): Promise<void> {
  await redisOf(context).command(sentinel.id, ['SENTINEL', 'REMOVE', master]);
}
