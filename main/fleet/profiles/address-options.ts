// The options of a connection address. Client libraries spell them differently (`ssl_ca_certs`, `tlsCAFile`), so names are compared by
// their letters alone. Whatever nobody takes is reported. Errors never quote a value: it may be a password.

import type { AppError } from '../../../shared/errors.ts';
import type { Tls } from '../../../shared/model/profile.ts';
import { appError } from '../../kit/app-error.ts';

const TLS_SWITCHES = ['tls', 'ssl', 'useTls', 'useSsl', 'enableTls', 'enableSsl', 'startTls', 'secure'];
const ON = /^(|true|1|yes|on|required?|prefer(red)?)$/i;
const OFF = /^(false|0|no|off|disabled?)$/i;
/** Any other option that only makes sense with TLS. */
const ABOUT_TLS = /tls|ssl|cert|verifypeer|skipverify|rejectunauthorized/;

interface Option {
  readonly name: string;
  readonly value: string;
}

export class AddressOptions {
  #left: readonly Option[];

  /** `query`: without its question mark. Older drivers separate options with a semicolon. */
  constructor(query: string) {
    const pairs = new URLSearchParams(query.replaceAll(/;(?=\w+=)/g, '&'));
    this.#left = [...pairs].map(([name, value]) => ({ name, value }));
    // The rest of a password with an unescaped question mark.
    if (this.#left.some(({ name }) => name.includes('@'))) throw notUnderstood();
  }

  /** The names of the options that were not taken, as they were typed. */
  get unused(): readonly string[] {
    return [...new Set(this.#left.map(({ name }) => name))];
  }

  /** Takes every value of an option, under any of its names. `isUsed`: other values stay unused. */
  takeAll(names: readonly string[], isUsed: (value: string) => boolean = () => true): readonly string[] {
    const wanted = new Set(names.map(lettersOf));
    const taken = this.#left.filter(({ name, value }) => wanted.has(lettersOf(name)) && isUsed(value));
    this.#left = this.#left.filter((option) => !taken.includes(option));
    return taken.map(({ value }) => value);
  }

  /** `elsewhere`: what another part of the address says. Throws `bad_request` if the values contradict each other. */
  take(names: readonly [string, ...string[]], elsewhere = ''): string | undefined {
    const values = new Set([elsewhere, ...this.takeAll(names)].filter((value) => value !== ''));
    if (values.size > 1) throw appError('bad_request', 'fleet.address-contradicts', { option: names[0] });
    return [...values][0];
  }

  /**
   * The TLS settings, or undefined for clear text. If one part of the address asks for TLS and another declines it, TLS wins. An option
   * about TLS, such as a CA file, asks for it unless TLS is switched off by name.
   */
  takeTls(scheme: 'tls' | 'tls-by-default' | 'plain'): Tls | undefined {
    const isAsked = this.takeAll(TLS_SWITCHES, (value) => ON.test(value)).length > 0 || scheme === 'tls';
    const isDeclined = !isAsked && this.takeAll(TLS_SWITCHES, (value) => OFF.test(value)).length > 0;
    if (this.takeAll(TLS_SWITCHES, (value) => !OFF.test(value)).length > 0)
      throw appError('bad_request', 'fleet.address-tls-unclear');
    if (isDeclined) return undefined;
    const both = this.take(['tlsCertificateKeyFile', 'sslPEMKeyFile']);
    const settings = Object.entries({
      caFile: this.take(['tlsCAFile', 'sslCAFile', 'sslCA', 'ssl_ca_certs', 'cacert', 'caFile']),
      certFile: this.take(['ssl_certfile', 'tlsCertFile', 'sslCert', 'cert'], both),
      keyFile: this.take(['ssl_keyfile', 'tlsKeyFile', 'sslKey'], both),
      serverName: this.take(['sni', 'servername', 'tlsServerName', 'sslHost']),
    }).filter(([, value]) => value !== undefined);
    const isImplied = settings.length > 0 || this.#left.some(impliesTls);
    return isAsked || isImplied || scheme === 'tls-by-default' ? Object.fromEntries(settings) : undefined;
  }
}

/** Predis writes `scheme=tls`, and MongoDB's X.509 login needs TLS. */
function impliesTls({ name, value }: Option): boolean {
  return (
    ABOUT_TLS.test(lettersOf(name)) || /^(scheme=(tls|rediss)|authMechanism=MONGODB-X509)$/i.test(`${name}=${value}`)
  );
}

function lettersOf(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z]/g, '');
}

export function notUnderstood(): AppError {
  return appError('bad_request', 'fleet.address-cannot-understood');
}
