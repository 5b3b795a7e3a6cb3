// The TLS settings of a connection as the form holds them, and back.

import type { TlsSettings } from '../../../../shared/model/profile.ts';

export interface TlsDraft {
  readonly isOn: boolean;
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly serverName: string;
}

export function tlsToDraft(tls: TlsSettings | undefined): TlsDraft {
  return {
    isOn: tls !== undefined,
    caFile: tls?.caFile ?? '',
    certFile: tls?.certFile ?? '',
    keyFile: tls?.keyFile ?? '',
    serverName: tls?.serverName ?? '',
  };
}

export function parseTlsDraft({ isOn, caFile, certFile, keyFile, serverName }: TlsDraft): { tls?: TlsSettings } {
  if (!isOn) return {};
  return {
    tls: {
      ...propertyUnlessBlank('caFile', caFile),
      ...propertyUnlessBlank('certFile', certFile),
      ...propertyUnlessBlank('keyFile', keyFile),
      ...propertyUnlessBlank('serverName', serverName),
    },
  };
}

export function propertyUnlessBlank<Name extends string>(name: Name, value: string): { [K in Name]?: string } {
  return (value.trim() === '' ? {} : { [name]: value.trim() }) as { [K in Name]?: string };
}
