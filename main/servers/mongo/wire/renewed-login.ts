// Lets the driver's pooled connections follow credentials that change. The driver takes one login for the life of a client, so each connection
// gets the current one in its handshake, and changes its user before a command where that has become another.
//
// The driver's version is pinned, and `sign-in.full.test.ts` holds what this file relies on.

import { MongoServerError, type Document } from 'mongodb';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { CredentialsProvider, IssuedLogin } from '../../connect/sign-in/credentials.ts';
import type { MongoBulkConnection, MongoDriverNamespace } from './bulk-connection.ts';
import { isAuthRequiredError } from '../errors.ts';
import { isTransientMongoError } from '../transient-errors.ts';

interface DriverCredentials {
  readonly source: string;
  readonly mechanism: string;
  resolveAuthMechanism(hello: Document | null): DriverCredentials;
}

interface AuthContext {
  /** Absent on the connections of monitors. */
  credentials?: DriverCredentials;
  readonly options: {
    readonly authProviders: {
      getOrCreateProvider(mechanism: string, properties: object): { auth(context: AuthContext): Promise<void> };
    };
  };
}

interface Session {
  inTransaction(): boolean;
}

const AUTHENTICATES = /^(saslStart|saslContinue|logout)$/;
const CONTINUES_CURSOR = /^(getMore|killCursors)$/;

export function withRotatingCredentials(
  Base: typeof MongoBulkConnection,
  credentials: CredentialsProvider,
): typeof MongoBulkConnection {
  /** MongoDB lets only the user who began a cursor or a transaction go on with it. */
  const sessionLogins = new WeakMap<Session, IssuedLogin>();

  async function loginFor(name: string, session: Session | undefined): Promise<IssuedLogin> {
    const goesOn = CONTINUES_CURSOR.test(name) || session?.inTransaction() === true;
    const login = (goesOn && session && sessionLogins.get(session)) || (await credentials.current());
    if (session) sessionLogins.set(session, login);
    return login;
  }

  return class RenewedConnection extends Base {
    declare readonly authContext?: AuthContext;
    #login: IssuedLogin | undefined;

    override async command(namespace: MongoDriverNamespace, command: Document, ...rest: unknown[]): Promise<Document> {
      const context = this.authContext;
      if (context?.credentials === undefined || this.hello?.['arbiterOnly'])
        return super.command(namespace, command, ...rest);
      const [name = ''] = Object.keys(command);
      if (!this.hello) {
        const { source } = this.#use(context, await credentials.current());
        // The driver has prepared both fields for the placeholder that it was given.
        const { speculativeAuthenticate: _prepared, ...hello } = command;
        return super.command(
          namespace,
          { ...hello, saslSupportedMechs: `${source}.${this.#login?.username}` },
          ...rest,
        );
      }
      if (!AUTHENTICATES.test(name)) {
        const [options] = rest as [{ readonly session?: Session } | undefined];
        await this.#become(namespace, context, await loginFor(name, options?.session));
      }
      try {
        return await super.command(namespace, command, ...rest);
      } catch (error) {
        const isRejected = AUTHENTICATES.test(name)
          ? error instanceof MongoServerError && !isTransientMongoError(error)
          : isAuthRequiredError(error);
        if (this.#login !== undefined && isRejected) {
          credentials.rejected(this.#login);
          this.#login = undefined;
        }
        throw error;
      }
    }

    #use(context: AuthContext, login: IssuedLogin): DriverCredentials {
      const before = context.credentials!;
      const Made = before.constructor as new (parts: object) => DriverCredentials;
      this.#login = login;
      context.credentials = new Made({ ...before, username: login.username ?? '', password: login.password });
      return context.credentials;
    }

    async #become(namespace: MongoDriverNamespace, context: AuthContext, login: IssuedLogin): Promise<void> {
      // A connection stays authenticated when only the password of its user changes.
      if (this.#login?.username === login.username) return void (this.#login = login);
      try {
        const next = this.#use(context, login);
        const Place = namespace.constructor as new (db: string, collection: string) => MongoDriverNamespace;
        // It fails where the old user has been dropped, which has logged the connection out already.
        await super.command(new Place(next.source, '$cmd'), { logout: 1 }).catch(discardAs('clean-up'));
        const { mechanism } = next.resolveAuthMechanism(this.hello);
        await context.options.authProviders.getOrCreateProvider(mechanism, {}).auth(context);
      } catch (error) {
        this.#login = undefined;
        throw error;
      }
    }
  };
}
