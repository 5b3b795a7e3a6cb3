// Filters and counts what a watch sees, in bounded memory. A line leaves here only shortened and without its passwords.

import { exists as isKnownCommand, getKeyIndexes } from '@ioredis/commands';
import type { RedisWatchState, WatchedLine, WatchTotal } from '../../../shared/contract/redis/watch.ts';
import {
  HIDDEN_PASSWORD,
  hideAddressPasswords,
  hidePasswordFields,
  isPasswordField,
} from '../../../shared/input/passwords.ts';
import { applicationLabel } from '../../../shared/model/apps/inventory.ts';
import { joinApplications } from '../../inventory/applications.ts';
import { redisConnectionOf } from '../../inventory/redis-clients.ts';
import { keyFamilyPattern } from '../../servers/redis/keys/key-family.ts';
import { printableBytes } from '../../servers/redis/keys/key-name.ts';
import { compileKeyPattern } from '../../servers/redis/keys/key-pattern.ts';
import type { ChannelMessage, MonitoredCommand } from '../../servers/redis/redis-access.ts';
import { isSecretSetting } from '../../servers/redis/typed/reply-text.ts';
import { parseClientList, type ListedClient } from '../../servers/redis/traffic/client-list.ts';

const MAX_NAMES = 5_000;
const MAX_CLIENTS = 100_000;
const SHOWN_TOTALS = 20;
const SHOWN_ARGUMENTS = 20;
const ARGUMENT_BYTES = 200;
const MESSAGE_BYTES = 1000;

interface Client {
  /** Its host, until the server has told its name. */
  label: string;
  role: 'application' | 'other' | 'unknown';
  seen: number;
  matched: number;
  commands?: Map<string, number>;
}

/** A line is written out only if it is still among the latest when somebody looks. */
interface Kept extends Pick<WatchedLine, 'id' | 'atMs' | 'server' | 'database' | 'bytes'> {
  readonly source: Pick<Client, 'label' | 'role'>;
  readonly write: () => string;
  text?: string;
}

export class WatchTally {
  /** By server and address. */
  readonly #clients = new Map<string, Client>();
  readonly #unnamedOn = new Set<string>();
  readonly #families = new Map<string, number>();
  readonly #messages: Client = { label: '', role: 'application', seen: 0, matched: 0 };
  readonly #words: readonly { readonly text: string; readonly matches: (name: Buffer) => boolean }[];
  readonly #maxLines: number;
  #kept: Kept[] = [];
  #lastId = 0;

  constructor({ filter, lines }: { readonly filter: string; readonly lines: number }) {
    this.#maxLines = lines;
    this.#words = filter
      .split(/\s+/)
      .filter(Boolean)
      .map((word) => ({
        text: word.toLowerCase(),
        matches: compileKeyPattern(/[*?[]/.test(word) ? word : `*${word}*`),
      }));
  }

  hasUnnamedClients(server: string): boolean {
    return this.#unnamedOn.has(server);
  }

  nameClients(server: string, clients: readonly ListedClient[]): void {
    this.#unnamedOn.delete(server);
    for (const client of clients) this.#name(server, client);
  }

  #name(server: string, listed: ListedClient): void {
    const connection = redisConnectionOf(listed, server);
    const client = this.#clientAt(server, connection.address);
    client.label = applicationLabel(joinApplications('redis', [connection])[0]!);
    client.role = connection.role === 'application' ? 'application' : 'other';
  }

  #clientAt(server: string, address: string): Client {
    const isKnown = this.#clients.size < MAX_CLIENTS || this.#clients.has(`${server} ${address}`);
    const id = isKnown ? `${server} ${address}` : '';
    let client = this.#clients.get(id);
    if (client === undefined)
      this.#clients.set(
        id,
        (client = { label: isKnown ? address.replace(/:\d+$/, '') : '', role: 'unknown', seen: 0, matched: 0 }),
      );
    return client;
  }

  addCommand(server: string, command: MonitoredCommand): void {
    const { client: address, name, args, database } = command;
    // A connection of one request is gone before the next CLIENT LIST.
    const naming =
      name === 'client' || name === 'hello' ? args.findIndex((each) => /^setname$/i.test(String(each))) : -1;
    if (naming >= 0)
      this.#name(server, parseClientList(`id= addr=${address} name=${String(args[naming + 1] ?? '')}`)[0]!);
    const client = this.#clientAt(server, address);
    if (client.role === 'other') return;
    if (client.role === 'unknown') this.#unnamedOn.add(server);
    client.seen += 1;
    const keys = keysOf(command);
    const label = client.label.toLowerCase();
    if (!this.#words.every(({ text, matches }) => text === name || label.includes(text) || keys.some(matches))) return;
    client.matched += 1;
    count((client.commands ??= new Map()), name.toUpperCase());
    for (const family of new Set(keys.map(keyFamilyPattern))) count(this.#families, family);
    this.#keep({ server, source: client, database, bytes: null, write: () => commandText(command, keys) });
  }

  addMessage(server: string, { channel, start, bytes }: ChannelMessage): void {
    this.#messages.seen += 1;
    if (!this.#words.every(({ matches }) => matches(channel) || matches(start))) return;
    this.#messages.matched += 1;
    count(this.#families, keyFamilyPattern(channel));
    const source = { label: printableBytes(channel, ARGUMENT_BYTES), role: 'application' } as const;
    this.#keep({ server, source, database: null, bytes, write: () => valueText(start, MESSAGE_BYTES) });
  }

  #keep(line: Omit<Kept, 'id' | 'atMs'>): void {
    if (this.#kept.push({ ...line, id: (this.#lastId += 1), atMs: Date.now() }) > 2 * this.#maxLines)
      this.#kept = this.#kept.slice(this.#kept.length - this.#maxLines);
  }

  read(): Pick<RedisWatchState, 'seen' | 'matched' | 'lines' | 'applications' | 'families' | 'commands' | 'senders'> {
    const [commands, senders] = [new Map<string, number>(), new Map<string, Map<string, number>>()];
    const applications = new Map<string, number>();
    let { seen, matched } = this.#messages;
    for (const client of this.#clients.values()) {
      if (client.role === 'other') continue;
      seen += client.seen;
      matched += client.matched;
      if (client.matched > 0) count(applications, client.label, client.matched);
      for (const [name, calls] of client.commands ?? []) {
        if (!senders.has(client.label)) senders.set(client.label, new Map());
        for (const counts of [commands, senders.get(client.label)!]) count(counts, name, calls);
      }
    }
    const kept = this.#kept.filter(({ source }) => source.role !== 'other');
    const lines = kept.slice(Math.max(0, kept.length - this.#maxLines)).map((line): WatchedLine => {
      const { id, atMs, server, source, database, bytes } = line;
      return { id, atMs, server, source: source.label, database, bytes, text: (line.text ??= line.write()) };
    });
    const totals = (counts: ReadonlyMap<string, number>) => largestOf(counts, matched);
    return {
      seen,
      matched,
      lines,
      applications: totals(applications),
      families: totals(this.#families),
      commands: totals(commands),
      senders: totals(applications).flatMap(({ name: application, count: all }) =>
        (application === '' ? [{ name: '', count: all, share: all / matched }] : totals(senders.get(application)!)).map(
          (each) => ({ ...each, application }),
        ),
      ),
    };
  }
}

function count(counts: Map<string, number>, wanted: string, more = 1): void {
  const name = counts.size < MAX_NAMES || counts.has(wanted) ? wanted : '';
  counts.set(name, (counts.get(name) ?? 0) + more);
}

function largestOf(counts: ReadonlyMap<string, number>, matched: number): readonly WatchTotal[] {
  const named = [...counts]
    .filter(([name]) => name !== '')
    .sort(([a, one], [b, other]) => other - one || (a < b ? -1 : 1));
  const others = named.splice(SHOWN_TOTALS).reduce((sum, [, each]) => sum + each, counts.get('') ?? 0);
  if (others > 0) named.push(['', others]);
  return named.map(([name, total]) => ({ name, count: total, share: Math.min(1, total / Math.max(1, matched)) }));
}

/** The commands of modules, such as JSON.GET, have their key first. */
function keysOf({ name, args }: MonitoredCommand): readonly Buffer[] {
  if (!isKnownCommand(name)) return name.includes('.') ? args.slice(0, 1) : [];
  return getKeyIndexes(name, args as Buffer[]).flatMap((index) => args[index] ?? []);
}

const isSecretName = (name: string): boolean =>
  isPasswordField(name) || isSecretSetting(name) || /api.?key|^auth2$/i.test(name);

function valueText(value: Buffer, maxBytes: number): string {
  const hidden = hideAddressPasswords(hidePasswordFields(value.toString('latin1'), isSecretName));
  return printableBytes(Buffer.from(hidden, 'latin1'), maxBytes);
}

/** Hides all that a command of authentication carries, the values of a key that is named like a secret, and the value of such a field. */
function commandText({ name, args }: MonitoredCommand, keys: readonly Buffer[]): string {
  const words = args.slice(0, SHOWN_ARGUMENTS).map((each) => each.toString('latin1', 0, ARGUMENT_BYTES));
  const login = /^(?:hello|migrate)$/.test(name)
    ? words.findIndex((word) => /^auth2?$/i.test(word)) + 1 || Infinity
    : Infinity;
  const isOfSecret =
    name === 'auth' ||
    keys.some((key) =>
      String(key)
        .split(/[:/{}]/)
        .some(isSecretName),
    );
  const hiddenFrom = isOfSecret ? 0 : /^(?:acl|sentinel)$/.test(name) ? 1 : login;
  const shown = words.map((_, index) => {
    const isKey = keys.includes(args[index]!);
    if (!isKey && (index >= hiddenFrom || isSecretName(words[index - 1] ?? ''))) return HIDDEN_PASSWORD;
    const text = valueText(args[index]!, ARGUMENT_BYTES);
    return text === '' || text.includes(' ') ? `"${text}"` : text;
  });
  return [name.toUpperCase(), ...shown, ...(args.length > words.length ? ['…'] : [])].join(' ');
}
