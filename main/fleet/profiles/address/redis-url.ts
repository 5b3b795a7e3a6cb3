// The URLs of Redis. No specification covers them, so this takes the forms of ioredis, node-redis, redis-py, Celery, Lettuce, Jedis, go-redis,
// Predis and Symfony.

import { isSocketPath } from '../../../../shared/address.ts';
import type { ParsedConnectionUri } from '../../../../shared/contract/fleet.ts';
import { RedisDatabase, SentinelTarget } from '../../../../shared/model/profile.ts';
import { appError } from '../../../kit/app-error.ts';
import {
  ConnectionStringOptions,
  conflictingUrlOptionError,
  decodeAddressPart,
  isTruthyOptionValue,
  invalidAddressError,
  passwordUnlessPlaceholder,
  toSeedAddress,
  type ConnectionStringOption,
} from './address-options.ts';

/** Not parsed as a URL, which cannot have several hosts. */
const PARTS = /^([a-z+-]+):(?:\/\/([^/?#]*))?([^?#]*)\??([^#]*)#?(.*)$/is;
const MASTER = ['sentinelMasterId', 'master_name', 'service_name', 'sentinel_master', 'redis_sentinel'] as const;

/** `more`: options that stood beside the URL. */
export function parseRedisUrl(address: string, more: readonly ConnectionStringOption[]): ParsedConnectionUri {
  const [, scheme = '', authority = '', path = '', query = '', fragment = ''] = PARTS.exec(address) ?? [];
  const at = authority.lastIndexOf('@');
  const login = authority.slice(0, Math.max(0, at));
  const hosts = authority.slice(at + 1);
  const isSocket = /unix|socket/i.test(scheme) || (hosts === '' && path.endsWith('.sock'));
  // The rest of a password with an unescaped slash or hash sign.
  if (`${isSocket && hosts === '' ? '' : path}${fragment}`.includes('@')) throw invalidAddressError();
  const options = new ConnectionStringOptions(query, more);
  refuseUnsupported(options);

  const hasSentinelScheme = /sentinel/i.test(scheme);
  // Lettuce can give each Sentinel a password of its own.
  if (hasSentinelScheme && /@.*,/s.test(login)) throw conflictingUrlOptionError('sentinelPassword');
  const isSentinel = hasSentinelScheme || options.has(MASTER);
  const segments = isSocket ? [] : path.split('/').filter((segment) => segment !== '');
  const named = isSentinel && !/^\d*$/.test(segments[0] ?? '') ? decodeAddressPart(segments.shift()!) : '';
  const [user = '', ...secret] = login.split(':').map(decodeAddressPart);
  // redis-cli takes a login without a colon for the password, and other clients for the user. This one is hardly a user.
  if (secret.length === 0 && /[^\p{L}\d_.@-]|.{40}/u.test(user)) throw appError('bad_request', 'fleet.address-login');
  const inUrl = { username: user, password: secret.join(':') };
  // go-redis, which names the primary in a plain URL, means the Sentinels by the login in front of the host.
  const isSentinelLogin = !hasSentinelScheme && options.has(['master_name']);
  const [ofServers, ofSentinels] = isSentinelLogin ? [NO_LOGIN, inUrl] : [inUrl, NO_LOGIN];
  const { sentinel, sentinelPassword } = isSentinel
    ? takeSentinel(options, [named, decodeAddressPart(fragment)], ofSentinels)
    : {};

  const seeds = isSocket
    ? [socketIn(hosts, options.take(['path'], decodeAddressPart(path)))]
    : takeSeeds(options, hosts, isSentinel ? 26_379 : 6379);
  const database = databaseIn(
    options.take(['db', 'database', 'defaultDatabase', 'dbindex', 'virtual_host'], segments.shift()),
  );
  const username = options.take(['username', 'user'], ofServers.username);
  const typedPassword = options.take(['password', 'pass', 'auth'], ofServers.password);
  const password = passwordUnlessPlaceholder(typedPassword);
  const asksPassword = password === null && typedPassword !== undefined && username === undefined;
  const hasBareLogin =
    secret.length === 0 && !['', 'default'].includes(ofServers.username) && typedPassword === undefined;
  const tls = options.takeTls(/^(rediss|valkeys)|ssl|tls/i.test(scheme) ? 'tls' : 'plain');
  return {
    redis: {
      seeds,
      ...(sentinel && { sentinel }),
      ...(username && { username }),
      ...(asksPassword && { asksPassword }),
      ...(database !== undefined && { database }),
      ...(tls && { tls }),
    },
    password,
    ...(hasBareLogin && { hasBareLogin }),
    ...(sentinelPassword && { sentinelPassword }),
    unused: [...(segments.length > 0 ? ['/…'] : []), ...options.unused, ...(fragment && !isSentinel ? ['#…'] : [])],
  };
}

const NO_LOGIN = { username: '', password: '' };

/** Without one of these, the connection would reach another server or other keys, or log in as somebody else. */
function refuseUnsupported(options: ConnectionStringOptions): void {
  options.refuse('prefix', ['keyPrefix', 'prefix', 'namespace', 'global_keyprefix']);
  options.refuse('proxy', ['tunnel', 'proxy'], (value) => !/^none$/i.test(value));
  options.refuse('login', ['credential_provider', 'credentialsProvider']);
  options.refuse('servers', ['sentinels', 'natMap', 'rootNodes']);
  options.refuse('tls', ['startTls'], isTruthyOptionValue);
}

function takeSeeds(options: ConnectionStringOptions, inUrl: string, usualPort: number): string[] {
  const socket = options.take(['path', 'socket', 'unix_socket_path']);
  if (socket !== undefined) return [socketIn(inUrl, socket)];
  const port = options.take(['port']);
  if (port !== undefined && !/^\d+$/.test(port)) throw invalidAddressError();
  const host = options.take(['host', 'hostname'], inUrl);
  const first = (host?.split(',') ?? []).map((each) =>
    toSeedAddress(decodeAddressPart(each), Number(port ?? usualPort)),
  );
  if (port !== undefined && first.some((seed) => !seed.endsWith(`:${Number(port)}`)))
    throw conflictingUrlOptionError('port');
  const seeds = [...first, ...options.takeAll(['addr']).map((each) => toSeedAddress(each, usualPort))];
  if (seeds.length === 0) throw invalidAddressError();
  return seeds;
}

function socketIn(host: string, path = ''): string {
  if (host !== '' && host !== 'localhost') throw conflictingUrlOptionError('host');
  if (!isSocketPath(path)) throw invalidAddressError();
  return toSeedAddress(path, 0);
}

/** Lettuce, Spring and others give the primary's name as an option, as the fragment or as the first part of the path. */
function takeSentinel(options: ConnectionStringOptions, inUrl: readonly string[], login: typeof NO_LOGIN) {
  const master = options.take(MASTER, ...inUrl) ?? '';
  if (!SentinelTarget.shape.master.safeParse(master).success)
    throw appError('bad_request', 'fleet.sentinel-address-unnamed');
  const username = options.take(['sentinelUsername', 'sentinelUser'], login.username);
  const typedPassword = options.take(['sentinelPassword'], login.password);
  const sentinelPassword = passwordUnlessPlaceholder(typedPassword);
  const asksPassword = sentinelPassword === null && typedPassword !== undefined && username === undefined;
  const sentinel: SentinelTarget = { master, ...(username && { username }), ...(asksPassword && { asksPassword }) };
  return { sentinel, sentinelPassword };
}

/** `/0` names a database like any other. An address without one is for all databases. */
function databaseIn(typed: string | undefined): number | undefined {
  if (typed === undefined) return undefined;
  if (/^\d+$/.test(typed) && RedisDatabase.safeParse(Number(typed)).success) return Number(typed);
  throw appError('bad_request', 'fleet.address-database');
}
