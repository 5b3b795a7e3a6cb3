// What one member still needs, and the lines of mongod.conf for it. A member that requires a login is never told to take strangers again.

import type { Entrance } from './doors.ts';

/** `both`: it takes connections with TLS and without. */
export type Encryption = 'none' | 'both' | 'only' | 'unknown';

export interface Wish {
  readonly step: 'prepare' | 'enforce';
  readonly tls: boolean;
  readonly listensAtOwn: boolean;
}

export interface Found extends Entrance {
  readonly host: string;
  readonly encryption: Encryption;
}

/** What shall be different after its restart. */
export interface Change {
  readonly step: Wish['step'];
  readonly login: boolean;
  readonly tls: boolean;
  /** The member's own address, where it shall listen at no other; null: as before. */
  readonly listen: string | null;
}

const LOCAL = /^(?:localhost|127\.0\.0\.1|::1|\/.*)$/;

export const listensAtOwn = (addresses: readonly string[], host: string): boolean =>
  addresses.every((address) => address === host || LOCAL.test(address));

/** One for each member, in their order. Null: that one is as wished. */
export function changesFor(members: readonly Found[], wish: Wish): readonly (Change | null)[] {
  const isPreparing = wish.step === 'prepare';
  // A member that does not answer is taken to be like the others.
  const isClosed = members.some(({ door }) => door === 'closed') && members.every(({ door }) => !isForAll(door));
  const haveTls = members.some(({ encryption }) => encryption === 'only');
  return members.map(({ door, encryption, addresses, host }) => {
    const login = door === 'unknown' ? !isClosed : isPreparing ? door === 'open' : isForAll(door);
    // With allowTLS it would call the others without TLS, and those that require TLS would refuse it.
    const lacksTls = isPreparing ? !haveTls && ['none', 'unknown'].includes(encryption) : encryption !== 'only';
    const tls = wish.tls && lacksTls;
    const listensElsewhere = wish.listensAtOwn && (addresses === null || !listensAtOwn(addresses, host));
    if (!login && !tls && !listensElsewhere) return null;
    return { step: wish.step, login, tls, listen: wish.listensAtOwn ? host : null };
  });
}

const isForAll = (door: Found['door']): boolean => door === 'open' || door === 'both';

/** Of mongod.conf, in the words of its file. */
export function linesFor({ step, login, tls, listen }: Change): string {
  const isPreparing = step === 'prepare';
  const security = ['security:', '  keyFile: /etc/mongodb.key', ...(isPreparing ? ['  transitionToAuth: true'] : [])];
  const files = [
    '    certificateKeyFile: /etc/mongodb.pem',
    '    CAFile: /etc/mongodb-ca.pem',
    '    allowConnectionsWithoutCertificates: true', // clients prove who they are by their password
  ];
  return [
    ...(login ? security : []),
    ...(listen === null && !tls ? [] : ['net:']),
    ...(listen === null ? [] : [`  bindIp: ${LOCAL.test(listen) ? listen : `localhost,${listen}`}`]),
    ...(tls ? ['  tls:', `    mode: ${isPreparing ? 'allowTLS' : 'requireTLS'}`] : []),
    // Where only the mode changes, the member keeps its own files, and its own rule for the certificates of clients.
    ...(tls && (isPreparing || login) ? files : []),
  ]
    .map((line) => `    ${line}`)
    .join('\n');
}
