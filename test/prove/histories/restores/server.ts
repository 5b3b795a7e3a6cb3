// A connection that sends a command as bytes and returns the reply as bytes (OP_MSG), so that no driver stands between server and oracle.

import { once } from 'node:events';
import { connect } from 'node:net';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import { int32, type Options, ordered, Value, valueOf } from './bson.ts';

const OP_MSG = 2013;
/** Header, flags and the kind of the one section. */
const BODY_AT = 21;

export class ConnectionClosed extends Error {}

export interface Server {
  /** One command at a time. Returns the reply, also when it is a refusal. */
  send(database: string, command: Options | Value, more?: Options): Promise<Value>;
  /** Throws if the server refuses. */
  run(database: string, command: Options): Promise<Value>;
  /** All documents of a command that returns a cursor. */
  list(database: string, command: Options): Promise<Value[]>;
}

export function isAccepted(reply: Value): boolean {
  return reply.get('ok')?.number() === 1 && (!reply.get('writeErrors') || reply.get('n')!.number() > 0);
}

export async function connectTo(port: number, lifetime: Lifetime): Promise<Server> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  lifetime.add(() => void socket.destroy());
  await once(socket, 'connect');
  const chunks = socket[Symbol.asyncIterator]();
  const send: Server['send'] = async (database, command, more = {}) => {
    const { bytes } = ordered(...valueOf(command).fields(), ...Object.entries(more), ['$db', database]);
    socket.write(Buffer.concat([...[BODY_AT + bytes.length, 0, 0, OP_MSG, 0].map(int32), Buffer.alloc(1), bytes]));
    let reply = Buffer.alloc(0);
    while (reply.length < 4 || reply.length < reply.readInt32LE()) {
      const { done, value } = await chunks.next().catch(() => ({ done: true, value: null }));
      if (done) throw new ConnectionClosed(String(valueOf(command)));
      reply = Buffer.concat([reply, value]);
    }
    return new Value(0x03, reply.subarray(BODY_AT));
  };
  const run: Server['run'] = async (database, command) => {
    const reply = await send(database, command);
    if (!isAccepted(reply)) throw new Error(`${database} ${valueOf(command)}: ${reply.get('errmsg')}`);
    return reply;
  };
  const list: Server['list'] = async (database, command) => {
    let cursor = (await run(database, command)).get('cursor')!;
    const documents = cursor.get('firstBatch')!.items();
    const collection = cursor
      .get('ns')!
      .string()
      .slice(database.length + 1);
    while (cursor.get('id')!.number() !== 0) {
      cursor = (await run(database, { getMore: cursor.get('id')!, collection })).get('cursor')!;
      documents.push(...cursor.get('nextBatch')!.items());
    }
    return documents;
  };
  return { send, run, list };
}
