// The driver's own connection, with a guard where commands go to the socket: pools, cursors, sessions and monitors all send
// through `command` (or `exhaustCommand`), so nobody gets around it. The driver calls the option that takes another class
// internal. This is the one place that reaches for it, it fails where the option is gone, and tests hold it in place.

import { setTimeout as delay } from 'node:timers/promises';
import type { Document, MongoClient, MongoClientOptions } from 'mongodb';
import { AppError } from '../../../shared/errors.ts';
import { commandNotSentError } from '../../connect/server-error.ts';
import { mongoCommandName, isReadOnlyCommand } from '../guard.ts';
import { appError } from '../../kit/app-error.ts';
import { MongoBulkConnection, type MongoDriverNamespace } from './bulk-connection.ts';
import { countMarsadOperation } from './own-operations.ts';
import { withRotatingCredentials } from './renewed-login.ts';
import type { GuardedMongoClientOptions } from './client-settings.ts';
import { TimeLimitedClient } from './time-limit.ts';

/** Given the database the command is for. Throws an AppError where it may not be sent. */
type Permit = (database: string) => void;

/** Without `wtimeout`, MongoDB waits for ever for a write concern that cannot be met. */
const WRITE_CONCERN_WAIT_MS = 30_000;
/**
 * MongoDB stores text that is not UTF-8, and cuts text in the middle of a character when it shortens it. Neither may fail a whole reply. What
 * has to stay exact is read as raw BSON.
 */
const ANY_TEXT = { enableUtf8Validation: false } as const;

/**
 * A client that asks `permit` in the moment a command that changes a server is about to be sent; where that throws, nothing
 * is sent and its error comes back.
 */
export function createGuardedMongoClient(
  uri: string,
  { renewed, ...options }: GuardedMongoClientOptions,
  permit: Permit,
): MongoClient {
  const guarded = guardedType(permit);
  const connectionType = renewed ? withRotatingCredentials(guarded, renewed) : guarded;
  const client = new TimeLimitedClient(uri, { ...options, ...ANY_TEXT, connectionType } as MongoClientOptions);
  const taken = (client.options as { readonly connectionType?: unknown }).connectionType;
  if (taken !== connectionType) throw appError('internal', 'mongo.mongodb-driver-does-not-take');
  // The driver keeps what a failed first connection left, closed for ever. Without it the next command connects anew.
  client.on('topologyClosed', () => {
    (client as { topology?: unknown }).topology = undefined;
  });
  return client;
}

function guardedType(permit: Permit): typeof MongoBulkConnection {
  return class GuardedConnection extends MongoBulkConnection {
    override async command(namespace: MongoDriverNamespace, command: Document, ...rest: unknown[]): Promise<Document> {
      const [options, responseType] = rest as [object | undefined, unknown];
      requirePermit(namespace, command, permit);
      countMarsadOperation(this.hello, command);
      const reply = await super.command(namespace, withEnd(command), { ...options, ...ANY_TEXT }, responseType);
      return responseType ? withAnyText(reply) : reply;
    }

    override exhaustCommand(namespace: MongoDriverNamespace, command: Document, ...rest: unknown[]): void {
      requirePermit(namespace, command, permit);
      super.exhaustCommand(namespace, command, ...rest);
    }
  };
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

function requirePermit({ db }: MongoDriverNamespace, command: Document, permit: Permit): void {
  if (isReadOnlyCommand(command)) return;
  try {
    permit(db);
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
  closed.catch(() => undefined); // after the race nobody listens
  await Promise.race([closed, delay(GOODBYE_MS, undefined, { ref: false })]);
}
