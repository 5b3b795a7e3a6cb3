// The TLS settings of a connection as the form holds them, and back.

import type { Tls } from '../../../../shared/model/profile.ts';

export interface TlsDraft {
  readonly isOn: boolean;
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly serverName: string;
}

export function tlsDraft(tls: Tls | undefined): TlsDraft {
  return {
    isOn: tls !== undefined,
    caFile: tls?.caFile ?? '',
    certFile: tls?.certFile ?? '',
    keyFile: tls?.keyFile ?? '',
    serverName: tls?.serverName ?? '',
  };
}

export function tlsOf({ isOn, caFile, certFile, keyFile, serverName }: TlsDraft): { tls?: Tls } {
  if (!isOn) return {};
  return {
    tls: {
      ...optional('caFile', caFile),
      ...optional('certFile', certFile),
      ...optional('keyFile', keyFile),
      ...optional('serverName', serverName),
    },
  };
}

export function optional<Name extends string>(name: Name, value: string): { [K in Name]?: string } {
  return (value.trim() === '' ? {} : { [name]: value.trim() }) as { [K in Name]?: string };
}
