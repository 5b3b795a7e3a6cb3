// What one member still needs, and the lines of mongod.conf for it. A member that requires a login is never told to take strangers again.

import type { MemberAuthAndBindIps } from './doors.ts';

/** `both`: it takes connections with TLS and without. */
export type MemberTlsMode = 'none' | 'both' | 'only' | 'unknown';

export interface EnableAuthRequest {
  readonly step: 'prepare' | 'enforce';
  readonly tls: boolean;
  readonly listensAtOwn: boolean;
}

export interface MemberSecurityState extends MemberAuthAndBindIps {
  readonly host: string;
  readonly encryption: MemberTlsMode;
}

/** What shall be different after its restart. */
export interface MemberSecurityChange {
  readonly step: EnableAuthRequest['step'];
  readonly login: boolean;
  /** Its new mode; null: as before. */
  readonly tls: 'allowTLS' | 'preferTLS' | 'requireTLS' | null;
  /** The member's own address, where it shall listen at no other; null: as before. */
  readonly listen: string | null;
  /** These options of its start command would override the new lines. */
  readonly overriding?: readonly string[];
  readonly hasNoFile?: true;
}

const LOCAL = /^(?:localhost|127\.0\.0\.1|::1|\/.*)$/;

export const bindsOnlyOwnAddress = (addresses: readonly string[], host: string): boolean =>
  addresses.every((address) => address === host || LOCAL.test(address));

/** setParameter can raise tlsMode on a running member, which then returns to the mode that it is started with. */
export function requiresTlsOnlyUntilRestart({
  encryption,
  started,
}: {
  readonly encryption: MemberTlsMode;
  readonly started: MemberSecurityState['started'];
}): boolean {
  const { tls, ssl } = started?.parsed['net'] ?? {};
  return encryption === 'only' && started !== undefined && !/^require/.test(tls?.mode ?? ssl?.mode ?? '');
}

/** One for each member, in their order. Null: that one is as wished. */
export function planMemberSecurityChanges(
  members: readonly MemberSecurityState[],
  wish: EnableAuthRequest,
): readonly (MemberSecurityChange | null)[] {
  const isPreparing = wish.step === 'prepare';
  // A member that does not answer is taken to be like the others.
  const isClosed = members.some(({ door }) => door === 'closed') && members.every(({ door }) => !isForAll(door));
  const haveTls = members.some(({ encryption }) => encryption === 'only');
  // With allowTLS a member would call the others without TLS, and those that require TLS would refuse it.
  const firstMode = haveTls ? 'preferTLS' : 'allowTLS';
  return members.map(({ door, encryption, addresses, host, started }) => {
    const login = door === 'unknown' ? !isClosed : isPreparing ? door === 'open' : isForAll(door);
    const lacksTls = isPreparing
      ? encryption === 'none' || (encryption === 'unknown' && !haveTls)
      : encryption !== 'only' || requiresTlsOnlyUntilRestart({ encryption, started });
    const tls = wish.tls && lacksTls ? (isPreparing ? firstMode : 'requireTLS') : null;
    const listensElsewhere = wish.listensAtOwn && (addresses === null || !bindsOnlyOwnAddress(addresses, host));
    if (!login && tls === null && !listensElsewhere) return null;
    const overriding =
      started?.flagsAmong([
        ...(login ? (isPreparing ? ['noauth'] : ['transitionToAuth']) : []),
        ...(tls === null ? [] : ['tlsMode', 'sslMode']),
        ...(wish.listensAtOwn ? ['bind_ip', 'bind_ip_all'] : []),
      ]) ?? [];
    return {
      step: wish.step,
      login,
      tls,
      listen: wish.listensAtOwn ? host : null,
      ...(overriding.length > 0 && { overriding }),
      ...(started?.file === null && { hasNoFile: true as const }),
    };
  });
}

/** The name by which it shall listen, where its machine may take that name for another address than the others do. */
export const bindHostnameToVerify = ({ listen }: MemberSecurityChange): string | null =>
  listen === null || LOCAL.test(listen) ? null : listen;

const isForAll = (door: MemberSecurityState['door']): boolean => door === 'open' || door === 'both';

/**
 * Of mongod.conf, in the words of its file. Only the first run names files: in the second a member has its key, its certificates and its rule for
 * those of clients, and they may be its own.
 */
export function mongodSecurityConfigLines({ step, login, tls, listen }: MemberSecurityChange): string {
  const isPreparing = step === 'prepare';
  const security = ['security:', '  keyFile: /etc/mongodb.key', '  transitionToAuth: true'];
  const files = [
    '    certificateKeyFile: /etc/mongodb.pem',
    '    CAFile: /etc/mongodb-ca.pem',
    '    allowConnectionsWithoutCertificates: true', // clients prove who they are by their password
  ];
  return [
    ...(login && isPreparing ? security : []),
    ...(listen === null && tls === null ? [] : ['net:']),
    ...(listen === null ? [] : [`  bindIp: ${LOCAL.test(listen) ? listen : `localhost,${listen}`}`]),
    ...(tls === null ? [] : ['  tls:', `    mode: ${tls}`, ...(isPreparing ? files : [])]),
  ]
    .map((line) => `    ${line}`)
    .join('\n');
}
