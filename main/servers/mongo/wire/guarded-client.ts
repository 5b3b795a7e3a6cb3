// The driver's own connection, with a guard where commands go to the socket: pools, cursors, sessions and monitors all send
// through `command` (or `exhaustCommand`), so nobody gets around it. The driver calls the option that takes another class
// internal. This is the one place that reaches for it, it fails where the option is gone, and tests hold it in place.

import { setTimeout as delay } from 'node:timers/promises';
import { MongoServerError, type Document, type MongoClient, type MongoClientOptions } from 'mongodb';
import { AppError } from '../../../../shared/errors.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { commandNotSentError } from '../../connect/server-error.ts';
import { resetOnClose } from '../../../kit/platform/reset-socket.ts';
import { mongoCommandName, isReadOnlyCommand } from '../guard.ts';
import { appError } from '../../../kit/app-error.ts';
import { MongoBulkConnection, type MongoDriverNamespace } from './bulk-connection.ts';
import { countMarsadOperation, noteOwnRead } from './own-operations.ts';
import { withRotatingCredentials } from './renewed-login.ts';
import type { GuardedMongoClientOptions } from './client-settings.ts';
import { TimeLimitedClient } from './time-limit.ts';
import type { UnansweredMongoChanges } from './unanswered-changes.ts';
import { SYSTEM_DATABASES } from '../mongo-access.ts';

/** Given the database the command is for. Throws an AppError where it may not be sent. */
type Permit = (database: string) => void;

/** Without `wtimeout`, MongoDB waits for ever for a write concern that cannot be met. */
const WRITE_CONCERN_WAIT_MS = 30_000;
/**
 * MongoDB stores text that is not UTF-8, and cuts text in the middle of a character when it shortens it. Neither may fail a whole reply. What
 * has to stay exact is read as raw BSON.
 */
const ANY_TEXT = { enableUtf8Validation: false } as const;
const INTERRUPTED = 11_601;
const MAX_ATTEMPTS = 5;
/** These do not wait for an unanswered change: they open and monitor a connection, or end work. */
const NEVER_WAITS = /^(?:hello|is[mM]aster|sasl\w+|authenticate|logout|kill\w+|currentOp)$/;

/**
 * A client that asks `permit` in the moment a command that changes a server is about to be sent; where that throws, nothing
 * is sent and its error comes back.
 */
export function createGuardedMongoClient(
  uri: string,
  { renewed, ...options }: GuardedMongoClientOptions,
  permit: Permit,
  unanswered?: UnansweredMongoChanges,
  passesWriteBlock?: () => boolean,
): MongoClient {
  // A user passes setUserWriteBlockMode by a privilege. Without a login only this field does, which a server with logins refuses.
  const bypass = (): Document | null =>
    passesWriteBlock?.() && !client.options.credentials ? { mayBypassWriteBlocking: true } : null;
  const guarded = guardedType(permit, bypass, unanswered);
  const connectionType = renewed ? withRotatingCredentials(guarded, renewed) : guarded;
  const client: MongoClient = new TimeLimitedClient(uri, {
    ...options,
    ...ANY_TEXT,
    connectionType,
  } as MongoClientOptions);
  const taken = (client.options as { readonly connectionType?: unknown }).connectionType;
  if (taken !== connectionType) throw appError('internal', 'mongo.mongodb-driver-does-not-take');
  // The driver keeps what a failed first connection left, closed for ever. Without it the next command connects anew.
  client.on('topologyClosed', () => {
    (client as { topology?: unknown }).topology = undefined;
  });
  return client;
}

export function hasFoundPrimary(client: MongoClient): boolean {
  const { topology } = client as { readonly topology?: { readonly description: { readonly type: string } } };
  return topology?.description.type === 'ReplicaSetWithPrimary';
}

function guardedType(
  permit: Permit,
  bypass: () => Document | null,
  unanswered?: UnansweredMongoChanges,
): typeof MongoBulkConnection {
  /** DocumentDB has no retryable writes. It refuses the first before it runs it, and from then on writes go without their number. */
  let lacksRetryableWrites = false;
  return class GuardedConnection extends MongoBulkConnection {
    #isChanging = false;

    constructor(...parameters: unknown[]) {
      super(...parameters);
      resetOnClose(this.socket, () => this.#isChanging);
      this.on('close', () => this.#isChanging && unanswered?.add(this.hello));
    }

    override async command(namespace: MongoDriverNamespace, command: Document, ...rest: unknown[]): Promise<Document> {
      const [options, responseType] = rest as [{ readonly willRetryWrite?: boolean } | undefined, unknown];
      // The driver sends this with `w: 0`, which the server refuses: the sessions stay open, and it counts an error.
      if ('endSessions' in command) {
        countMarsadOperation(this.hello, command);
        return super.command(
          namespace,
          { endSessions: command['endSessions'] },
          { ...options, moreToCome: true },
          responseType,
        );
      }
      if (unanswered?.isEmpty === false && dependsOnChanges(command))
        await unanswered.settle(this.hello, (look) => super.command({ db: 'admin' }, look));
      for (let attempt = 1; ; attempt += 1) {
        this.#isChanging = requirePermit(namespace, command, permit);
        countMarsadOperation(this.hello, command);
        const onAnswer = noteOwnRead(this.hello, namespace.db, command);
        const isRetryableWrite = options?.willRetryWrite === true && !lacksRetryableWrites;
        try {
          const how = { ...options, ...ANY_TEXT, willRetryWrite: isRetryableWrite };
          const more = this.#isChanging && bypass();
          const reply = await super.command(
            namespace,
            withEnd(more ? { ...command, ...more } : command),
            how,
            responseType,
          );
          this.#isChanging = false;
          return responseType ? withAnyText(reply) : reply;
        } catch (error) {
          if (error instanceof MongoServerError) this.#isChanging = false;
          if (isRetryableWrite && isRetryableWriteRefused(error)) lacksRetryableWrites = true;
          else if (attempt >= MAX_ATTEMPTS || !mayRepeat(error, namespace, command)) throw error;
        } finally {
          onAnswer();
        }
      }
    }

    override exhaustCommand(namespace: MongoDriverNamespace, command: Document, ...rest: unknown[]): void {
      requirePermit(namespace, command, permit);
      super.exhaustCommand(namespace, command, ...rest);
    }
  };
}

function dependsOnChanges(command: Document): boolean {
  return !NEVER_WAITS.test(mongoCommandName(command)) && command['pipeline']?.[0]?.$currentOp === undefined;
}

/** DocumentDB's manual shows code 9 for the field `txnNumber`, and its users report 301. */
function isRetryableWriteRefused(error: unknown): boolean {
  return (
    error instanceof MongoServerError &&
    (error.code === 301 || (error.code === 9 && error.message.includes("'txnNumber'")))
  );
}

/**
 * True if somebody killed a read of the server's state or catalogue, as `killAllSessions` does in passing. A query of a user's collection may
 * have been killed on purpose, so its caller decides.
 */
function mayRepeat(error: unknown, { db }: MongoDriverNamespace, command: Document): boolean {
  if (!(error instanceof MongoServerError) || error.code !== INTERRUPTED || !isReadOnlyCommand(command)) return false;
  const name = mongoCommandName(command);
  return name !== 'getMore' && (SYSTEM_DATABASES.has(db) || /^list|Stats$/.test(name));
}

/** `Db.command` does not inherit the options of its client. */
function withAnyText(response: Document): Document {
  const toObject = response['toObject'] as (options: object) => Document;
  response['toObject'] = (options?: object) => toObject.call(response, { ...options, ...ANY_TEXT });
  return response;
}

/** A write that waits for other members comes back with an error if they do not acknowledge it. */
function withEnd(command: Document): Document {
  const concern = command['writeConcern'] as Document | undefined;
  if ([undefined, 0, 1].includes(concern?.['w']) || concern?.['wtimeout'] !== undefined) return command;
  return { ...command, writeConcern: { ...concern, wtimeout: WRITE_CONCERN_WAIT_MS } };
}

/** False if the command only reads, and needs none. */
function requirePermit({ db }: MongoDriverNamespace, command: Document, permit: Permit): boolean {
  if (isReadOnlyCommand(command)) return false;
  try {
    permit(db);
    return true;
  } catch (error) {
    throw error instanceof AppError ? commandNotSentError(mongoCommandName(command), error) : error;
  }
}

const GOODBYE_MS = 500;

/**
 * Resolves when the client is closed, or soon. The driver says goodbye to each server and waits for the answer, many seconds where one is
 * paused or cut off; nobody who quits waits for that: the connections go with the process.
 */
export async function closeMongoClient(client: MongoClient): Promise<void> {
  const closed = client.close();
  closed.catch(discardAs('clean-up')); // after the race nobody listens
  await Promise.race([closed, delay(GOODBYE_MS, undefined, { ref: false })]);
}
