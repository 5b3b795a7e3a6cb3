// Reads whatever people are given to reach a server as the parts of a profile: a URL, a StackExchange.Redis string, a command line, `host:port`
// or the path of a socket. Each part is used, refused by name, or listed as unused. An address holds a password, so no error quotes a value.

import { resolveSrv, resolveTxt } from 'node:dns/promises';
import { detectAddressFormat, cleanPastedAddress, parseAddress, splitAddresses } from '../../../../shared/address.ts';
import type { ParsedConnectionUri } from '../../../../shared/contract/fleet.ts';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { appError } from '../../../kit/app-error.ts';
import { invalidAddressError, toSeedAddress, type ConnectionStringOption } from './address-options.ts';
import { parseClientCommandLine } from './command-lines.ts';
import { parseMongoUrl, type DnsResolver } from './mongo-url.ts';
import { parseRedisUrl } from './redis-url.ts';
import { detectServerKind } from './server-kind.ts';

/** Throws `bad_request` where it is no address, `unreachable` where a `+srv` name cannot be resolved. */
export async function parseConnectionString(
  typed: string,
  names: DnsResolver = { resolveSrv, resolveTxt },
): Promise<ParsedConnectionUri> {
  const address = cleanPastedAddress(typed);
  if (splitAddresses(address).length > 1) throw appError('bad_request', 'fleet.several-addresses');
  switch (detectAddressFormat(address)) {
    case 'mongo-url':
      return parseMongoUrl(address, [], names);
    case 'redis-url':
      return readRedisUrls(address);
    case 'option-list':
      return readOptionList(address);
    case 'command-line': {
      const { kind, url, options, unused } = parseClientCommandLine(address);
      const read = kind === 'mongo' ? await parseMongoUrl(url, options, names) : parseRedisUrl(url, options);
      return { ...read, unused: [...new Set([...read.unused, ...unused])] };
    }
    case 'servers':
      return readServers(address, names);
    case null:
      throw appError('bad_request', 'fleet.no-address-redis-or-mongodb');
  }
}

/** Celery and cluster clients list a whole URL for each server. */
function readRedisUrls(address: string): ParsedConnectionUri {
  const urls = address.split(/[\s,;]+(?=[a-z+-]+:\/\/)/i);
  // Celery's options stand behind the last URL and hold for all.
  const [query = ''] = /\?.*/s.exec(urls.at(-1)!) ?? [];
  const [first, ...others] = urls.map((url) => parseRedisUrl(url.includes('?') ? url : url + query, []));
  const withoutSeeds = (read: ParsedConnectionUri) => ({ ...read, redis: { ...read.redis, seeds: [] } });
  if (others.some((other) => !isJsonEqual(withoutSeeds(other), withoutSeeds(first!))))
    throw appError('bad_request', 'fleet.address-urls-differ');
  const seeds = new Set([first!, ...others].flatMap(({ redis }) => redis!.seeds));
  return { ...first!, redis: { ...first!.redis, seeds: [...seeds] } };
}

/** Azure's caches speak TLS on these ports, and StackExchange.Redis turns it on there by itself. */
const AZURE_TLS = /\.redis(enterprise)?\.(cache\.)?(windows|azure)\.net:(6380|10000)$/i;

/** `host:6380,password=…,ssl=True`, as StackExchange.Redis reads it and Azure shows it. Nothing in it is percent-encoded. */
function readOptionList(address: string): ParsedConnectionUri {
  const parts = address.split(',').map((part) => part.trim());
  const firstOption = parts.findIndex((part) => part.includes('='));
  const options = parts.slice(firstOption).flatMap((part): ConnectionStringOption[] => {
    if (part === '') return [];
    const [, name, value = ''] = /^([\w$]+)\s*=\s*(.*)$/s.exec(part) ?? [];
    // It may be the rest of a password that has a comma.
    if (name === undefined) throw invalidAddressError();
    return [{ name, value }];
  });
  const valueOf = (wanted: string) => options.find(({ name }) => name.toLowerCase() === wanted)?.value;
  const isSentinel = Boolean(valueOf('servicename'));
  const port = isSentinel ? 26_379 : /^true$/i.test(valueOf('ssl') ?? '') ? 6380 : 6379;
  const seeds = parts.slice(0, firstOption).map((host) => toSeedAddress(host.replace(/^!/, ''), port));
  // Without a login of their own, the Sentinels get that of the servers.
  const inherited = ['user', 'password'].flatMap((name) => {
    const value = isSentinel && valueOf(`sentinel${name}`) === undefined && valueOf(name);
    return value ? [{ name: `sentinel${name}`, value }] : [];
  });
  const isTls = valueOf('ssl') === undefined && seeds.some((seed) => AZURE_TLS.test(seed));
  const servers = seeds.map((value) => ({ name: 'addr', value }));
  return parseRedisUrl(`redis${isTls ? 's' : ''}${isSentinel ? '-sentinel' : ''}://`, [
    ...servers,
    ...options,
    ...inherited,
  ]);
}

/** A URL without its scheme, or the path of a socket. */
async function readServers(address: string, names: DnsResolver): Promise<ParsedConnectionUri> {
  const [, path = '', query = ''] = /^(\/[^?]*)(.*)$/s.exec(address) ?? [];
  const rest = path === '' ? address.replaceAll(/(?<=:\d+)[\s,]+/g, ',') : encodeURIComponent(path) + query;
  const first = path || /^(?:.*@)?([^,/?]*)/s.exec(rest)![1]!;
  const server = toSeedAddress(first, 0);
  const kind = await detectServerKind(parseAddress(server));
  if (kind === null) throw appError('bad_request', 'fleet.address-kind-unknown', { server });
  if (kind === 'mongo') return parseMongoUrl(`mongodb://${rest}`, [], names);
  return parseRedisUrl(`redis${AZURE_TLS.test(server) ? 's' : ''}://${rest}`, []);
}
