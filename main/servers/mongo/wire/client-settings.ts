// How the driver is set up for one profile: pools that grow on demand, short timeouts, signed in, TLS always checked.

import type { MongoClientOptions } from 'mongodb';
import { isSocketPath } from '../../../../shared/address.ts';
import type { MongoTarget } from '../../../../shared/model/profile.ts';
import type { AwsKeys } from '../../connect/sign-in/aws.ts';
import type { CredentialsProvider } from '../../connect/sign-in/credentials.ts';
import type { ProxyAddress } from './local-proxy.ts';
import {
  certificateValidityOf,
  loadTlsOptions,
  type CertificateValidity,
  type ReadFile,
} from '../../connect/tls-files.ts';
import { checkServerIdentity as checkName } from 'node:tls';
import { MAX_CONNECTIONS } from './distance.ts';

export interface GuardedMongoClientOptions extends MongoClientOptions {
  /** Takes the place of `auth`, which is then a placeholder. */
  readonly renewed?: CredentialsProvider | undefined;
}

/** What the connection's way of authenticating needs. */
export interface MongoAuthSecrets {
  readonly password?: string | undefined;
  readonly credentials?: CredentialsProvider;
  readonly awsKeys?: CredentialsProvider<AwsKeys>;
}

export interface MongoClientSettings {
  /** Follows the primary of the set. */
  readonly follower: MongoClientOptions;
  /** Talks to one member, whatever its state. (The driver does not sign in to an arbiter, which has no users.) */
  readonly direct: MongoClientOptions;
  /** The same without signing in: for a server that is in no set yet. */
  readonly unsigned: MongoClientOptions;
}

/** The driver shows a certificate only to whoever checks its name. */
export function withCertificateListener(
  options: MongoClientOptions,
  onShown: (life: CertificateValidity | null) => void,
): MongoClientOptions {
  if (options.tls !== true) return options;
  const checkServerIdentity: typeof checkName = (name, certificate) => {
    onShown(certificateValidityOf(certificate));
    return checkName(name, certificate);
  };
  return { ...options, checkServerIdentity };
}

export function mongoClientSettings(
  target: MongoTarget,
  parts: MongoAuthSecrets,
  readFile?: ReadFile,
  minTimeoutMs = 0,
): MongoClientSettings {
  const timeoutMs = Math.max(5000, minTimeoutMs);
  const common: MongoClientOptions = {
    appName: 'marsad',
    serverSelectionTimeoutMS: timeoutMs,
    connectTimeoutMS: timeoutMs,
    minPoolSize: 0,
    maxPoolSize: MAX_CONNECTIONS,
    maxConnecting: MAX_CONNECTIONS / 4,
    // `MongoBulkConnection` decides which messages are compressed.
    compressors: ['zstd'],
    maxIdleTimeMS: 60_000,
    retryWrites: target.retryWrites ?? true,
    ...(target.tls === undefined ? {} : { tls: true, ...loadTlsOptions(target.tls, readFile) }),
  };
  const login = loginOptions(target, parts);
  const direct: MongoClientOptions = {
    ...common,
    directConnection: true,
    // Polled, not streamed: one connection less on every member.
    serverMonitoringMode: 'poll',
  };
  return {
    follower: {
      ...common,
      ...login,
      ...(target.replicaSet === undefined ? {} : { replicaSet: target.replicaSet }),
    },
    direct: { ...direct, ...login },
    unsigned: direct,
  };
}

function loginOptions(
  target: MongoTarget,
  { password = '', credentials, awsKeys }: MongoAuthSecrets,
): GuardedMongoClientOptions {
  const { signIn, username, authSource = 'admin' } = target;
  if (credentials) return { auth: { username: 'renewed', password: 'renewed' }, authSource, renewed: credentials };
  if (awsKeys)
    return {
      authMechanism: 'MONGODB-AWS',
      authSource: '$external',
      authMechanismProperties: { AWS_CREDENTIAL_PROVIDER: awsKeys.current },
    };
  // Without a user name, the server takes the certificate's subject.
  if (signIn?.method === 'certificate')
    return { authMechanism: 'MONGODB-X509', authSource: '$external', ...(username && { auth: { username } }) };
  return username === undefined ? {} : { auth: { username, password }, authSource };
}

/** The same by way of a proxy, which knows where each name leads. */
export function withProxySettings(
  { follower, direct, unsigned }: MongoClientSettings,
  place: ProxyAddress,
): MongoClientSettings {
  const way: MongoClientOptions = {
    proxyHost: place.host,
    proxyPort: place.port,
    proxyUsername: place.username,
    proxyPassword: place.password,
  };
  return { follower: { ...follower, ...way }, direct: { ...direct, ...way }, unsigned: { ...unsigned, ...way } };
}

/** A URI without credentials: those travel as options, so that no text ever holds them. */
export function mongoUriForHosts(hosts: readonly string[]): string {
  return `mongodb://${hosts.map((host) => (isSocketPath(host) ? socketName(host) : host)).join(',')}/`;
}

/** The driver takes only sockets that end in `.sock`, and none through a proxy. So it gets a name that the local proxy knows. */
const socketName = (path: string): string => `${Buffer.from(path).toString('hex')}.socket.invalid`;

/** The path behind such a name; any other name as it is. */
export function decodeUnixSocketHost(host: string): string {
  const [, hex] = /^([\da-f]+)\.socket\.invalid$/.exec(host) ?? [];
  return hex === undefined ? host : Buffer.from(hex, 'hex').toString();
}
