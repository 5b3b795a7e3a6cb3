// Well-known libraries. This table adds to the general evidence, and no other code names a library.

import { exactKeyPattern } from '../servers/redis/keys/key-pattern.ts';

interface RedisQueueLibrary {
  readonly name: string;
  /** A key that only this library writes, and that exists while the queue is empty too. */
  readonly sign: RegExp;
  readonly type: string;
  /** The patterns of all keys of that queue. */
  members(found: RegExpExecArray): readonly string[];
  /** What its workers call their connections. */
  workerName?(found: RegExpExecArray): string;
  /** Decodes the name of one of its connections. Any other name comes back as it is. */
  readableName?(name: string): string;
}

const exactly = (name = ''): string => exactKeyPattern(Buffer.from(name));

function fromBase64(encoded: string): string {
  const text = Buffer.from(encoded, 'base64').toString();
  return Buffer.from(text).toString('base64') === encoded && !/\p{C}/u.test(text) ? text : encoded;
}

export const REDIS_QUEUE_LIBRARIES: readonly RedisQueueLibrary[] = [
  {
    name: 'BullMQ',
    sign: /^(\{?bull[^:]*):([^:]+):(?:meta|\d+)$/,
    type: 'hash',
    members: ([, prefix, queue]) => [`${exactly(`${prefix}:${queue}:`)}*`],
    workerName: ([, prefix, queue = '']) => `${prefix}:${queue}`,
    readableName: (name) => name.replace(/(?<=^\{?bull[^:]*:)[^:]+/, fromBase64),
  },
  {
    name: 'Celery',
    sign: /^(.*)_kombu\.binding\.(.+)$/,
    type: 'set',
    members: ([, prefix, queue]) =>
      ['_kombu.binding*', exactly(queue), `${exactly(queue)}\\x06\\x16*`, 'unacked', 'unacked_*', 'celery-task*'].map(
        (pattern) => (prefix ? exactly(prefix) : '') + pattern,
      ),
  },
  {
    name: 'Sidekiq',
    sign: /^(?:queues|processes)$/,
    type: 'set',
    members: () => ['queue:*', 'queues', 'schedule', 'retry', 'dead', 'processes', 'stat:*'],
  },
];

export function readableClientName(name: string): string {
  return REDIS_QUEUE_LIBRARIES.reduce((each, library) => library.readableName?.(each) ?? each, name);
}

/** By the fields that all their jobs have. */
export const MONGO_QUEUE_LIBRARIES: readonly { readonly name: string; readonly fields: readonly string[] }[] = [
  { name: 'Agenda', fields: ['nextRunAt', 'lastModifiedBy'] },
];

/** As connect-mongo stores a session. */
export const MONGO_SESSION_FIELDS: readonly string[] = ['session', 'expires'];

/** By a name that each writes into its sessions, in whatever format it stores them. */
export const SESSION_LIBRARIES: readonly { readonly name: string; readonly sign: RegExp }[] = [
  { name: 'express-session', sign: /originalMaxAge/ },
  { name: 'Django', sign: /_auth_user_id/ },
  { name: 'Rails', sign: /warden\.user\./ },
  { name: 'Laravel', sign: /login_web_/ },
  { name: 'Spring Session', sign: /sessionAttr:|maxInactiveInterval/ },
];
