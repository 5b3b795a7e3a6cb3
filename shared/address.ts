// How a server is named, everywhere: by its address, where an IPv6 address takes brackets, or nobody could tell where its port begins.

import { normaliseTypedInput } from './input/typed-text.ts';

export interface Address {
  /** Or the path of a Unix socket. */
  readonly host: string;
  readonly port: number;
  /** Of a Redis node. */
  readonly id?: string;
}

/** The id of a Redis node whose address the cluster has lost (port 0). */
export function formatAddress({ host, port, id }: Address): string {
  if (isSocketPath(host)) return host;
  if (port === 0 && id !== undefined) return id;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Of `host:port` or `[ipv6]:port`; a host alone has the default port. */
export function parseAddress(text: string, defaultPort = 0): Address {
  if (isSocketPath(text)) return { host: text, port: 0 };
  const [, host = text, port = defaultPort] = /^(.*):(\d+)$/.exec(text) ?? [];
  return { host: host.replace(/^\[|\]$/g, ''), port: Number(port) };
}

export function isSocketPath(host: string): boolean {
  return host.startsWith('/');
}

/** As `net.connect` and ioredis take it. */
export function socketConnectOptions({ host, port }: Address): { path: string } | { host: string; port: number } {
  return isSocketPath(host) ? { path: host } : { host, port };
}

/** True for addresses of this machine itself. */
export function isLoopback(host: string): boolean {
  if (isSocketPath(host)) return true;
  return host === 'localhost' || /^127\.\d+\.\d+\.\d+$/.test(host) || host === '[::1]' || host === '::1';
}

/** Without what copying adds: direction marks, a prompt, the name of a variable, and quotes. A port gets Latin digits. */
export function cleanPastedAddress(pasted: string): string {
  return pasted
    .replaceAll(/[\u061C\u200B\u200E\u200F\u202A-\u202E\u2066-\u2069\uFEFF]/g, '')
    .trim()
    .replace(/^[$>] +/, '')
    .replace(/^(?:export +)?[A-Za-z][\w.-]* *(?:=|: ) *(?=["']?[\w+-]+:\/\/)/, '')
    .replace(/^(["'`])([^"'`]*)\1[;,]?$/s, '$2')
    .replaceAll(
      /(?<=[:/]|\s(?:-[pn]|--port) )[\u0660-\u0669\u06F0-\u06F9]+(?=$|[\s,/?])(?![^]*@)/g,
      normaliseTypedInput,
    );
}

const FORMS = {
  'mongo-url': /^mongodb(?:\+srv)?:\/\//i,
  'redis-url':
    /^(?:(?:(?:redis|valkey)s?(?:[-+](?:sentinel|socket|unix|cluster|ssl|tls))?|sentinel|tcp|tls):\/\/|unix:[/?])/i,
  'command-line':
    /^(?:\w+=(?:'[^']*'|"[^"]*"|\S*)\s+)*(?:["'][^"']*[/\\]|\S*[/\\])?(?:(?:redis|valkey)-cli|mongo(?:sh|dump|restore|export|import)?)(?:\.exe)?["']?(?:\s|$)/i,
  'option-list': /^[^\s=@?,][^=@?]*,\s*[\w$]+\s*=/,
  servers: /^(?:\/[^/]|(?:[^\s/]*@)?(?:\[[^\]]+\]|[\w.-]+):\d+(?:$|[\s,/?]))/,
} as const;

/** Of what `cleanPastedAddress` returns. Null: it is no address. */
export function detectAddressFormat(address: string): keyof typeof FORMS | null {
  return (Object.keys(FORMS) as (keyof typeof FORMS)[]).find((form) => FORMS[form].test(address)) ?? null;
}

/**
 * The addresses that stand on one line, after `cleanPastedAddress`. The URLs of one Redis and a list of servers are one address each, and
 * a command line has its own URL.
 */
export function splitAddresses(line: string): readonly string[] {
  const first = detectAddressFormat(line);
  if (first === null || first === 'command-line' || first === 'option-list') return [line];
  for (const { 0: gap, index } of line.matchAll(/[\s,;]+/g)) {
    const rest = line.slice(index + gap.length);
    const next = detectAddressFormat(rest);
    const isOther =
      next === 'servers'
        ? first !== 'servers' && gap.trim() === '' && !rest.includes('@')
        : next === 'mongo-url' ||
          (next === 'redis-url' && first !== next) ||
          (next === 'command-line' && /\s/.test(gap));
    if (isOther) return [line.slice(0, index), ...splitAddresses(rest)];
  }
  return [line];
}
