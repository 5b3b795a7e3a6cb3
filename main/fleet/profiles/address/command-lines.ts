// Translates a command line of redis-cli, valkey-cli, mongosh or MongoDB's tools into a URL and options. Nothing of it is run or expanded.

import { detectAddressFormat } from '../../../../shared/address.ts';
import {
  conflictingUrlOptionError,
  PASSWORD_PLACEHOLDER,
  invalidAddressError,
  unsupportedUrlOptionError,
  type ConnectionStringOption,
} from './address-options.ts';

interface CommandLine {
  readonly kind: 'redis' | 'mongo';
  readonly url: string;
  readonly options: readonly ConnectionStringOption[];
  /** `…` stands for words that are no flags: they may be anything, so they are not repeated. */
  readonly unused: readonly string[];
}

/** Flags that have another name as an option of a URL. */
const OPTION_NAMES: Readonly<Record<CommandLine['kind'], Readonly<Record<string, string>>>> = {
  redis: { h: 'host', p: 'port', s: 'path', a: 'password', n: 'db', u: 'uri', key: 'tlsKeyFile', askpass: 'password' },
  mongo: {
    h: 'host',
    u: 'username',
    p: 'password',
    d: 'db',
    authenticationDatabase: 'authSource',
    authenticationMechanism: 'authMechanism',
  },
};

/** Flags that take no value. Any other takes the next word, unless that is a flag or a URL. */
const SWITCH =
  /^(?:askpass|tls|ssl|insecure|(?:tls|ssl)AllowInvalid\w+|tlsUseSystemCA|quiet|verbose|shell|norc|nodb|apiStrict|apiDeprecationErrors|retryWrites|json|gzip|oplog|drop)$/;

export function parseClientCommandLine(line: string): CommandLine {
  const words = splitShellWords(line);
  const start = words.findIndex((word) => !/^\w+=/.test(word));
  const kind = /mongo[^/\\]*$/i.test(words[start]!) ? 'mongo' : 'redis';
  const options = words.slice(0, start).map((word): ConnectionStringOption => {
    const [, name = '', value = ''] = /^(\w+)=(.*)$/s.exec(word)!;
    return { name: /^(REDIS|VALKEY)CLI_AUTH$/.test(name) ? 'password' : name, value, typed: name };
  });
  const others: string[] = [];
  for (let at = start + 1; at < words.length; at += 1) {
    const word = withPlainDashes(words[at]!);
    // MongoDB's programs also take `-uname`.
    const [, typed, joined] = /^(--[\w-]+)(?:=(.*))?$/s.exec(word) ?? /^(-\w)=?(.+)?$/s.exec(word) ?? [];
    if (typed === undefined) {
      others.push(word);
      continue;
    }
    const flag = typed.replace(/^--?/, '');
    const name = Object.hasOwn(OPTION_NAMES[kind], flag) ? OPTION_NAMES[kind][flag]! : flag;
    const value = joined ?? (takesValue(kind, flag, words[at + 1]) ? words[(at += 1)]! : '');
    options.push({ name, value: /^pass(word)?$/.test(name) && isStandIn(value) ? PASSWORD_PLACEHOLDER : value, typed });
  }
  return kind === 'mongo' ? mongoLine(options, others) : redisLine(options, others);
}

/** Word processors and mail programs turn `-n` into `–n`, and `--tls` into `—tls`. */
function withPlainDashes(word: string): string {
  return word.replace(
    /^-?[\u2010-\u2015\u2212]+-?(\w[\w-]*)/,
    (_all, flag: string) => (flag.length === 1 ? '-' : '--') + flag,
  );
}

function takesValue(kind: CommandLine['kind'], flag: string, next: string | undefined): boolean {
  if (next === undefined || SWITCH.test(flag)) return false;
  // A password of redis-cli may look like anything.
  if (flag === 'uri' || (kind === 'redis' && /^(a|pass|u)$/.test(flag))) return true;
  return !withPlainDashes(next).startsWith('-') && !/^[\w+]+:\/\//.test(next);
}

/** The program would ask for it, or the shell would fill it in. */
const isStandIn = (password: string): boolean => /^(|\$[A-Z_][A-Z\d_]*|\$\{\w+\}|\$\(.*\))$/s.test(password);

/** Removes the option from the list. */
function pull(options: ConnectionStringOption[], wanted: string): string | undefined {
  const found = options.filter(({ name }) => name === wanted);
  if (new Set(found.map(({ value }) => value)).size > 1) throw conflictingUrlOptionError(found[0]!.typed ?? wanted);
  for (const option of found) options.splice(options.indexOf(option), 1);
  if (found[0]?.value === '') throw invalidAddressError();
  return found[0]?.value;
}

function redisLine(options: ConnectionStringOption[], others: readonly string[]): CommandLine {
  // The cluster manager takes its servers as words of its own.
  if (options.some(({ name }) => name === 'cluster')) throw unsupportedUrlOptionError('servers', '--cluster');
  if (others.some((word) => detectAddressFormat(word) === 'redis-url'))
    throw unsupportedUrlOptionError('servers', '…://');
  if (options.some(({ name, value }) => /^(host|port|path|db|user)$/.test(name) && value === ''))
    throw invalidAddressError();
  const uri = pull(options, 'uri');
  if (uri !== undefined && detectAddressFormat(uri) !== 'redis-url') throw invalidAddressError();
  const hasServer = options.some(({ name }) => name === 'host' || name === 'path');
  // For redis-cli, a login without a colon is the password.
  const url = uri?.replace(/(?<=:\/\/)(?=[^:/@]+@)/, ':') ?? (hasServer ? 'redis://' : 'redis://127.0.0.1');
  return { kind: 'redis', url, options, unused: others.length > 0 ? ['…'] : [] };
}

function mongoLine(options: ConnectionStringOption[], others: string[]): CommandLine {
  const given = pull(options, 'uri') ?? (/\.(mongodb|js)$/.test(others[0] ?? '') ? undefined : others.shift()) ?? '';
  const [hosts, port, db] = ['host', 'port', 'db'].map((name) => pull(options, name));
  const unused = others.length > 0 ? ['…'] : [];
  const isUrl = detectAddressFormat(given) === 'mongo-url';
  if (isUrl && (hosts ?? port) !== undefined)
    throw conflictingUrlOptionError(hosts === undefined ? '--port' : '--host');
  if (isUrl) return { kind: 'mongo', url: given, options, unused: [...(db === undefined ? [] : ['--db']), ...unused] };
  // As mongosh reads its first word: `shop`, `db-1.example`, `db-1:27017` or `db-1/shop`.
  const [, inWord, database = db ?? ''] = /^(?:([^/]*[.:][^/]*|[^/]+(?=\/))\/?)?(.+)?$/s.exec(given) ?? [];
  if (inWord !== undefined && hosts !== undefined) throw conflictingUrlOptionError('--host');
  // `--host rs0/db-1,db-2` names the replica set.
  const [, replicaSet, list = '127.0.0.1'] = /^(?:([^/]+)\/)?(.+)?$/s.exec(hosts ?? inWord ?? '') ?? [];
  const seeds = list.split(',').map((host) => {
    if (host.startsWith('/')) return encodeURIComponent(host);
    const own = /:(\d+)$/.exec(host)?.[1];
    if (own !== undefined && port !== undefined && own !== port) throw conflictingUrlOptionError('--port');
    return own === undefined && port !== undefined ? `${host}:${port}` : host;
  });
  if (replicaSet !== undefined) options.push({ name: 'replicaSet', value: replicaSet });
  return { kind: 'mongo', url: `mongodb://${seeds.join(',')}/${encodeURIComponent(database)}`, options, unused };
}

/** As a POSIX shell splits it, except that a backslash before a letter stays: Windows has those in paths. */
export function splitShellWords(line: string): string[] {
  const joined = line.replaceAll(/\s[\\^`]\r?\n/g, ' ');
  const WORD = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+/gs;
  // What is left is a quote that was never closed.
  if (joined.replaceAll(WORD, '').trim() !== '') throw invalidAddressError();
  return (joined.match(WORD) ?? []).map((word) =>
    word.replaceAll(
      /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(\W)/gs,
      (_all, single?: string, double?: string, escaped?: string) =>
        single ?? double?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped!,
    ),
  );
}
