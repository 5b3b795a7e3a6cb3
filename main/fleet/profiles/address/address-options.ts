// The options of a connection address. Client libraries spell them differently (`ssl_ca_certs`, `tlsCAFile`), so names are compared by
// their letters alone. Whatever nobody takes or refuses is reported. Errors never quote a value: it may be a password.

import { isIPv6 } from 'node:net';
import { isSocketPath } from '../../../../shared/address.ts';
import type { AppError } from '../../../../shared/errors.ts';
import { SeedAddress, type TlsSettings } from '../../../../shared/model/profile.ts';
import { appError } from '../../../kit/app-error.ts';

const TLS_SWITCHES = ['tls', 'ssl', 'useTls', 'useSsl', 'enableTls', 'enableSsl', 'secure'];
const ON = /^(|true|1|yes|on|required?|prefer(red)?)$/i;
const OFF = /^(false|0|no|off|disabled?)$/i;
/** Any other option that only makes sense with TLS. */
const ABOUT_TLS = /tls|ssl|cert|verifypeer|skipverify|rejectunauthorized/;

export interface ConnectionStringOption {
  readonly name: string;
  readonly value: string;
  /** Where it was typed under another name, such as the flag `-n` for `db`. */
  readonly typed?: string;
}

/** Why an option cannot be followed. Each has its advice in shared/errors. */
type Unsupported = 'login' | 'proxy' | 'balancer' | 'prefix' | 'servers' | 'tls' | 'key';

export class ConnectionStringOptions {
  #left: readonly ConnectionStringOption[];

  /** `query`: without its question mark. Older drivers separate options with a semicolon. */
  constructor(query: string, more: readonly ConnectionStringOption[] = []) {
    const pairs = new URLSearchParams(query.replaceAll(/;(?=\w+=)/g, '&'));
    this.#left = [...[...pairs].map(([name, value]) => ({ name, value })), ...more];
    // The rest of a password with an unescaped question mark.
    if (this.#left.some(({ name }) => name.includes('@'))) throw invalidAddressError();
  }

  /** The names of the options that were not taken, as they were typed. */
  get unused(): readonly string[] {
    return [...new Set(this.#left.map(({ name, typed = name }) => typed))];
  }

  has(names: readonly string[]): boolean {
    return this.#named(names).length > 0;
  }

  /** Throws `bad_request` if one of these options has a value that `matters`. */
  refuse(why: Unsupported, names: readonly string[], matters = (value: string) => value !== ''): void {
    const found = this.#named(names).find(({ value }) => matters(value));
    if (found !== undefined) throw unsupportedUrlOptionError(why, found.typed ?? found.name);
  }

  #named(names: readonly string[]): readonly ConnectionStringOption[] {
    const wanted = new Set(names.map(lettersOf));
    return this.#left.filter(({ name }) => wanted.has(lettersOf(name)));
  }

  /** Takes every value of an option, under any of its names. `isUsed`: other values stay unused. */
  takeAll(names: readonly string[], isUsed: (value: string) => boolean = () => true): readonly string[] {
    const taken = this.#named(names).filter(({ value }) => isUsed(value));
    this.#left = this.#left.filter((option) => !taken.includes(option));
    return taken.map(({ value }) => value);
  }

  /** `elsewhere`: what other parts of the address say. Throws `bad_request` if the values contradict each other. */
  take(names: readonly [string, ...string[]], ...elsewhere: readonly (string | undefined)[]): string | undefined {
    const values = new Set([...elsewhere, ...this.takeAll(names)].filter(Boolean));
    if (values.size > 1) throw conflictingUrlOptionError(names[0]);
    return [...values][0];
  }

  /**
   * The TLS settings, or undefined for clear text. If one part of the address asks for TLS and another declines it, TLS wins. An option
   * about TLS, such as a CA file, asks for it unless TLS is switched off by name.
   */
  takeTls(scheme: 'tls' | 'tls-by-default' | 'plain'): TlsSettings | undefined {
    const isAsked = this.takeAll(TLS_SWITCHES, isTruthyOptionValue).length > 0 || scheme === 'tls';
    const isDeclined = !isAsked && this.takeAll(TLS_SWITCHES, (value) => OFF.test(value)).length > 0;
    if (this.takeAll(TLS_SWITCHES, (value) => !OFF.test(value)).length > 0)
      throw appError('bad_request', 'fleet.address-tls-unclear');
    if (isDeclined) return undefined;
    this.refuse('key', ['tlsCertificateKeyFilePassword', 'sslPEMKeyPassword', 'ssl_password', 'passphrase']);
    const both = this.take(['tlsCertificateKeyFile', 'sslPEMKeyFile']);
    const settings = Object.entries({
      caFile: this.take(['tlsCAFile', 'sslCAFile', 'sslCA', 'ssl_ca_certs', 'cacert', 'caFile', 'tls_ca_cert_file']),
      certFile: this.take(['ssl_certfile', 'tlsCertFile', 'sslCert', 'cert', 'certFile'], both),
      keyFile: this.take(['ssl_keyfile', 'tlsKeyFile', 'sslKey', 'keyFile'], both),
      serverName: this.take(['sni', 'servername', 'tlsServerName', 'sslHost']),
    }).filter(([, value]) => value !== undefined);
    const isImplied = settings.length > 0 || this.#left.some(impliesTls);
    return isAsked || isImplied || scheme === 'tls-by-default' ? Object.fromEntries(settings) : undefined;
  }
}

/** Predis writes `scheme=tls`, and MongoDB's X.509 login needs TLS. */
function impliesTls({ name, value }: ConnectionStringOption): boolean {
  // Templates carry these with their default, also for servers without TLS.
  if (/insecure|allowinvalid|skipverify|starttls|revocation/.test(lettersOf(name)) && OFF.test(value)) return false;
  return (
    ABOUT_TLS.test(lettersOf(name)) || /^(scheme=(tls|rediss)|authMechanism=MONGODB-X509)$/i.test(`${name}=${value}`)
  );
}

function lettersOf(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z]/g, '');
}

export function invalidAddressError(): AppError {
  return appError('bad_request', 'fleet.address-cannot-understood');
}

export function conflictingUrlOptionError(option: string): AppError {
  return appError('bad_request', 'fleet.address-contradicts', { option });
}

export function unsupportedUrlOptionError(why: Unsupported, option: string): AppError {
  return appError('bad_request', 'fleet.address-unsupported', { option }, { advice: `fleet.address-${why}.hint` });
}

export const isTruthyOptionValue = (value: string): boolean => ON.test(value);

export const PASSWORD_PLACEHOLDER = '<password>';

/** Null where there is none, or only what a console shows in its place: `<db_password>`, `****`, `…`. */
export function passwordUnlessPlaceholder(typed = ''): string | null {
  return /^(|<[\w -]*(password|key)[\w -]*>|\*{3,}|…|\.{3})$/i.test(typed) ? null : typed;
}

/** The parsers quote what they do not like, which may be the password. */
export function withRedactedParseError<T>(parse: () => T): T {
  try {
    return parse();
  } catch {
    throw invalidAddressError();
  }
}

export function decodeAddressPart(text: string): string {
  return withRedactedParseError(() => decodeURIComponent(text));
}

/** `host:port`, or the path of a socket. */
export function toSeedAddress(typed: string, usualPort: number): string {
  const host = isIPv6(typed) ? `[${typed}]` : typed;
  const seed = !isSocketPath(host) && /^(\[[^\]]*\]|[^:]*)$/.test(host) ? `${host}:${usualPort}` : host;
  const port = isSocketPath(seed) ? 1 : Number(seed.split(':').at(-1));
  if (!SeedAddress.safeParse(seed).success || port < 1 || port > 65_535) throw invalidAddressError();
  return seed;
}
