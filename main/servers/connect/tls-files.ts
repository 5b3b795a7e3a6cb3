// Turns the TLS part of a profile into options of Node's TLS. No error shows what is in the PEM files.

import { checkServerIdentity, getCACertificates, setDefaultCACertificates, type PeerCertificate } from 'node:tls';
import { isIP } from 'node:net';
import { isSocketPath } from '../../../shared/address.ts';
import type { TlsSettings } from '../../../shared/model/profile.ts';
import { invalidUserFileError, readUserFileSync } from '../../kit/files/user-file.ts';
import { AppError } from '../../../shared/errors.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import type { Wording } from '../../../shared/text.ts';

/** What both drivers, and Node itself, take. */
export interface TlsMaterial {
  readonly ca?: string | Buffer;
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  readonly servername?: string;
  readonly checkServerIdentity?: typeof checkServerIdentity;
}

export type ReadFile = (path: string) => string | Buffer;

function readPemFile(path: string): string {
  const { value, fault } = readUserFileSync(path, 'pem');
  if (fault) throw invalidUserFileError(path, fault, 'bad_request');
  return value;
}

/** Throws AppError when a file cannot be read. Certificates are always checked; there is no switch to turn that off. */
export function loadTlsOptions(tls: TlsSettings, read: ReadFile = readPemFile): TlsMaterial {
  const load = (path: string, what: Wording): string | Buffer => {
    try {
      return read(path);
    } catch (error) {
      if (error instanceof AppError && error.code !== 'damaged') throw error;
      const code = error instanceof Error && 'code' in error ? String(error.code) : 'unreadable';
      const reason = code === 'damaged' ? errorPart('connect.no-file') : code;
      throw appError('bad_request', 'connect.profile-cannot-read', { what, path, reason });
    }
  };
  if (tls.caFile === undefined) trustSystemAuthorities();
  return {
    ...(tls.caFile === undefined ? {} : { ca: load(tls.caFile, errorPart('thing.authority')) }),
    ...(tls.certFile === undefined ? {} : { cert: load(tls.certFile, errorPart('thing.client-certificate')) }),
    ...(tls.keyFile === undefined ? {} : { key: load(tls.keyFile, errorPart('thing.client-key')) }),
    ...(tls.serverName === undefined ? {} : { servername: tls.serverName }),
  };
}

/** The options for one host: the name to expect and to send (SNI), which an address cannot be. */
export function tlsOptionsFor(host: string, options: TlsMaterial): TlsMaterial {
  if (options.servername !== undefined || isIP(host) !== 0) return options;
  return { ...options, servername: isSocketPath(host) ? 'localhost' : host };
}

/**
 * Lets a node that is announced by its IP address show a certificate for the host name of a seed. Clustered Azure caches certify only that
 * name, and the user has already trusted whoever holds it.
 */
export function acceptingSeedNames(options: TlsMaterial, seedHosts: readonly string[]): TlsMaterial {
  const names = seedHosts.filter((host) => isIP(host) === 0 && !isSocketPath(host));
  if (options.servername !== undefined || names.length === 0) return options;
  const check: typeof checkServerIdentity = (host, certificate) =>
    isIP(host) !== 0 && names.some((name) => checkServerIdentity(name, certificate) === undefined)
      ? undefined
      : checkServerIdentity(host, certificate);
  return { ...options, checkServerIdentity: check };
}

/** Certificates that are renewed by themselves are renewed before this part of their life begins: with a half or a third left. */
const LAST_PART = 1 / 4;
const MINUTE_MS = 60_000;

export interface CertificateValidity {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Null where the other side showed no certificate. */
export function certificateValidityOf({
  valid_from: from,
  valid_to: to,
}: Partial<Pick<PeerCertificate, 'valid_from' | 'valid_to'>>): CertificateValidity | null {
  return from === undefined || to === undefined ? null : { fromMs: Date.parse(from), toMs: Date.parse(to) };
}

/** How long it is still valid, in ms; null while its end is far. Whole minutes and never 0, so that rounding keeps what has expired apart. */
export function certificateRemainingMs(life: CertificateValidity | null, nowMs: number): number | null {
  if (life === null) return null;
  const leftMs = life.toMs - nowMs;
  if (leftMs >= (life.toMs - life.fromMs) * LAST_PART) return null;
  return (leftMs > 0 ? Math.ceil(leftMs / MINUTE_MS) : Math.min(-1, Math.floor(leftMs / MINUTE_MS))) * MINUTE_MS;
}

/** Only a new connection sees a new certificate. While the old one is about to expire, a poll reconnects often enough for a renewal's run to see it. */
export const CERT_RECHECK_INTERVAL_MS = 25_000;

let isDone = false;

/** Call it before a TLS connection that names no authority. Only the first call works: it takes some hundred milliseconds. */
export function trustSystemAuthorities(): void {
  if (isDone) return;
  isDone = true;
  setDefaultCACertificates([...new Set([...getCACertificates('default'), ...getCACertificates('system')])]);
}
