// Asks a server whether it offers a command at all. Managed services list some commands that they then refuse, and some refuse COMMAND itself.
// So the list is believed only of a server that withholds nothing else, and any other server gets a call that cannot succeed.

import { discardAs } from '../../../shared/errors/discard.ts';
import { isRedisError } from './errors.ts';

/**
 * The commands that a job may depend on, and the arguments with which each is tried. None can change a server, because an argument is missing
 * or invalid. Redis counts the arguments before it checks privileges, so the answer does not depend on the user.
 */
const PROBES = {
  'ACL SETUSER': [],
  BGSAVE: ['invalid'],
  'CLIENT ID': [],
  'CLIENT LIST': [],
  'CLIENT KILL': [],
  'CLIENT SETNAME': [],
  'CLUSTER FAILOVER': ['invalid'],
  'CLUSTER FORGET': [],
  'CLUSTER MEET': [],
  'CLUSTER REPLICATE': [],
  'CLUSTER SETSLOT': [],
  CONFIG: ['SET'],
  DUMP: [],
  EVAL: [],
  EXISTS: [],
  'MEMORY USAGE': [],
  PEXPIRETIME: [],
  PSYNC: [],
  READONLY: ['invalid'],
  REPLCONF: ['invalid'],
  RESTORE: [],
} as const satisfies Readonly<Record<string, readonly string[]>>;
export type WithholdableRedisCommand = keyof typeof PROBES;

/** A proxy closes the connection at a missing argument, so these probes tell nothing there. It passes only commands on keys. */
export function isWithheldByProxy(command: WithholdableRedisCommand): boolean {
  return !['EVAL', 'EXISTS', 'RESTORE'].includes(command);
}

type Call = readonly string[];

/** Every managed service withholds one of these, and both only read. */
const USUALLY_WITHHELD: readonly Call[] = [['CONFIG', 'GET', 'databases'], ['ROLE']];

interface Socket {
  /** Resolves with the reply, also if that is an error. */
  call(command: Call): Promise<unknown>;
  /** Undefined if COMMAND INFO does not list the command. */
  infoOf(name: string): Promise<{ readonly subcommands: ReadonlyMap<string, unknown> } | undefined>;
}

/** Each question is sent once. A server that is busy or wants a password has not answered it, and is asked again. */
export function createWithheldCheck({ call, infoOf }: Socket): (command: WithholdableRedisCommand) => Promise<boolean> {
  const answers = new Map<string, Promise<boolean>>();

  function isRefused(command: Call): Promise<boolean> {
    const key = command.join(' ');
    if (answers.has(key)) return answers.get(key)!;
    const answer = call(command).then((reply) => {
      if (isRedisError(reply, 'BUSY', 'LOADING', 'NOAUTH')) answers.delete(key);
      return isRedisError(reply, 'withheld');
    });
    answers.set(key, answer);
    answer.catch(discardAs('reported', () => answers.delete(key))); // its callers get the error
    return answer;
  }

  return async (command) => {
    const [name = '', subcommand] = command.toLowerCase().split(' ');
    const info = await infoOf(name);
    const isListed = info !== undefined && (!subcommand || !info.subcommands.size || info.subcommands.has(subcommand));
    if (isListed && !(await Promise.all(USUALLY_WITHHELD.map(isRefused))).includes(true)) return false;
    return isRefused([...command.split(' '), ...PROBES[command]]);
  };
}
