// A connection address (`mongodb://`, `mongodb+srv://`, `redis://`, `rediss://`, `redis-sentinel://`) as the parts of a profile. What the console does
// not use is named, never swallowed. An address holds a password: neither it nor a part of it gets into an error.

import { resolveSrv, resolveTxt } from 'node:dns/promises';
import { ConnectionString } from 'mongodb-connection-string-url';
import type { ReadAddress } from '../../../shared/contract/fleet.ts';
import { HostPort, RedisDatabase, SentinelTarget } from '../../../shared/model/profile.ts';
import { appError } from '../../kit/app-error.ts';
import { AddressOptions, notUnderstood } from './address-options.ts';

export interface Names {
  resolveSrv(name: string): Promise<readonly { readonly name: string; readonly port: number }[]>;
  resolveTxt(name: string): Promise<readonly (readonly string[])[]>;
}

const MONGO = /^mongodb(\+srv)?:\/\//i;
/** Not parsed as a URL, which cannot have several hosts. */
const REDIS = /^(?:redis|valkey)(s?)([-+]sentinel)?:\/\/([^/?#]*)([^?#]*)\??([^#]*)#?(.*)$/is;

/** Throws `bad_request` where it is no address, `unreachable` where a `+srv` name cannot be resolved. */
export async function readAddress(typed: string, names: Names = { resolveSrv, resolveTxt }): Promise<ReadAddress> {
  const address = typed.trim();
  if (MONGO.test(address)) return readMongoAddress(address, names);
  if (REDIS.test(address)) return readRedisAddress(address);
  throw appError('bad_request', 'fleet.no-address-redis-or-mongodb');
}

async function readMongoAddress(address: string, names: Names): Promise<ReadAddress> {
  const url = parsed(() => new ConnectionString(address));
  const options = new AddressOptions(url.search.slice(1));
  const found = url.isSRV ? await lookUp(url.hosts[0]!, names) : { seeds: url.hosts, options: new URLSearchParams() };
  const tls = options.takeTls(url.isSRV ? 'tls-by-default' : 'plain');
  const username = decoded(url.username) || undefined;
  const database = decoded(url.pathname.replace(/^\//, ''));
  const authSource = username && (options.take(['authSource']) ?? found.options.get('authSource') ?? database);
  const replicaSet = options.take(['replicaSet']) ?? found.options.get('replicaSet');
  options.takeAll(['authMechanism'], (mechanism) => /^(DEFAULT|SCRAM-SHA-(1|256))$/i.test(mechanism));
  return {
    mongo: {
      seeds: found.seeds.map((host) => withPort(host, 27_017)),
      ...(replicaSet && { replicaSet }),
      ...(username && { username }),
      ...(authSource && { authSource }),
      ...(tls && { tls }),
    },
    password: decoded(url.password) || null,
    unused: [
      ...(database !== '' && authSource !== database ? ['/…'] : []),
      ...options.unused,
      ...(url.hash === '' ? [] : ['#…']),
    ],
  };
}

/** As drivers do: hosts of the SRV record, which have to lie in the domain that was asked; options of the TXT record. */
async function lookUp(host: string, names: Names): Promise<{ seeds: string[]; options: URLSearchParams }> {
  const [records, texts] = await Promise.all([
    names.resolveSrv(`_mongodb._tcp.${host}`).catch(() => []),
    names.resolveTxt(host).catch(() => []),
  ]);
  const domain = `.${host
    .split('.')
    .slice(host.split('.').length > 2 ? 1 : 0)
    .join('.')}`.toLowerCase();
  const own = records.filter(({ name }) => `.${name.toLowerCase().replace(/\.$/, '')}`.endsWith(domain));
  if (own.length === 0) throw appError('unreachable', 'fleet.no-servers-listed-dns', { host });
  return {
    seeds: own.map(({ name, port }) => `${name.replace(/\.$/, '')}:${port}`),
    options: new URLSearchParams(texts[0]?.join('') ?? ''),
  };
}

function readRedisAddress(address: string): ReadAddress {
  const [, secure, sentinels, authority = '', path = '', query = '', fragment = ''] = REDIS.exec(address)!;
  const at = authority.lastIndexOf('@');
  const [user = '', ...secret] = authority.slice(0, Math.max(0, at)).split(':');
  // The rest of a password with an unescaped slash or hash sign.
  if (`${path}${fragment}`.includes('@')) throw notUnderstood();
  const options = new AddressOptions(query);
  const segments = path.split('/').filter((segment) => segment !== '');
  const named = sentinels && !/^\d*$/.test(segments[0] ?? '') ? decoded(segments.shift()!) : '';
  const { sentinel, sentinelPassword } = sentinels ? takeSentinel(options, named, fragment) : {};
  const hosts = [...authority.slice(at + 1).split(','), ...options.takeAll(['addr'])];
  const database = databaseIn(options.take(['db', 'database'], segments.shift()));
  const username = options.take(['username', 'user'], decoded(user));
  const password = options.take(['password', 'pass', 'auth'], decoded(secret.join(':'))) ?? null;
  const tls = options.takeTls(secure ? 'tls' : 'plain');
  return {
    redis: {
      seeds: hosts.map((host) => withPort(host, sentinels ? 26_379 : 6379)),
      ...(sentinel && { sentinel }),
      ...(username && { username }),
      ...(database !== 0 && { database }),
      ...(tls && { tls }),
    },
    password,
    ...(sentinelPassword && { sentinelPassword }),
    unused: [...(segments.length > 0 ? ['/…'] : []), ...options.unused, ...(fragment && !sentinels ? ['#…'] : [])],
  };
}

/** Lettuce, Spring and others give the primary's name as an option, as the fragment or as the first part of the path. */
function takeSentinel(options: AddressOptions, inPath: string, fragment: string) {
  if (inPath && fragment && inPath !== fragment)
    throw appError('bad_request', 'fleet.address-contradicts', { option: 'sentinelMasterId' });
  const master = options.take(['sentinelMasterId', 'master_name', 'service_name'], inPath || fragment) ?? '';
  if (!SentinelTarget.shape.master.safeParse(master).success)
    throw appError('bad_request', 'fleet.sentinel-address-unnamed');
  const username = options.take(['sentinelUsername']);
  const sentinel: SentinelTarget = { master, ...(username && { username }) };
  return { sentinel, sentinelPassword: options.take(['sentinelPassword']) };
}

function databaseIn(typed = '0'): number {
  if (/^\d+$/.test(typed) && RedisDatabase.safeParse(Number(typed)).success) return Number(typed);
  throw appError('bad_request', 'fleet.address-database');
}

/** The parsers quote what they do not like, which may be the password. */
function parsed<T>(parse: () => T): T {
  try {
    return parse();
  } catch {
    throw notUnderstood();
  }
}

function decoded(text: string): string {
  return parsed(() => decodeURIComponent(text));
}

function withPort(host: string, port: number): string {
  const place = /(^\[[^\]]*\]|^[^:]*)$/.test(host) ? `${host}:${port}` : host;
  if (!HostPort.safeParse(place).success || Number(place.split(':').at(-1)) > 65_535) throw notUnderstood();
  return place;
}
