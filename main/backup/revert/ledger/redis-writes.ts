// The commands of Redis' replication stream as the ledger counts them, and as the rules of a revert recognise them again.

import { crc32 } from 'node:zlib';
import type { WriteKind, WriteShape } from '../../../../shared/model/revert.ts';
import { keyFamilyPattern } from '../../../servers/redis/keys/key-family.ts';
import type { ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import type { LoggedWrite } from './tally.ts';

const MOST_FIELDS = 8;
const VALUE_AT: Readonly<Record<string, number>> = { SET: 2, MSET: 2, SETEX: 3, PSETEX: 3, HSET: 3, HMSET: 3 };

export function commandWriteKind({ kind, name }: ReplicatedCommand): WriteKind {
  if (kind === 'flush' || kind === 'swap') return 'drop';
  return name === 'DEL' || name === 'UNLINK' ? 'delete' : 'update';
}

/** It has no numbered database, because the stream does not tell it to a reader that begins in the middle. A flush has one shape for all its keys. */
export function shapeOfCommand(command: ReplicatedCommand, ofKey?: KeyWrite): WriteShape {
  const write = command.kind === 'flush' ? undefined : ofKey;
  const { name, transaction, mayBeExpiry, writes } = command;
  const container = write ? keyFamilyPattern(write.key) : '*';
  // The hashes of a family are objects with the same fields. A single hash is a table, whose fields are data.
  const members = write && name.startsWith('H') && container.includes('*') ? write.members.slice(0, MOST_FIELDS) : [];
  const alone = mayBeExpiry ? 'expiry' : writes.length === 1 ? 'single' : 'command';
  return {
    container,
    kind: commandWriteKind(command),
    operation: name,
    fields: [...new Set(members.map(keyFamilyPattern))].sort(),
    origin: transaction === null || write === undefined ? alone : 'transaction',
  };
}

/** Since 7.0, the keys that one command finds expired are deleted in a transaction. */
export const mayHoldExpiries = ({ kind, origin }: WriteShape): boolean =>
  kind === 'delete' && (origin === 'expiry' || origin === 'transaction');

export function loggedCommand(command: ReplicatedCommand, write: KeyWrite | undefined, isAsked: boolean): LoggedWrite {
  const { atMs, shard, transaction, offset, writes, name } = command;
  const set = write?.words[VALUE_AT[name] ?? -1];
  return {
    shape: shapeOfCommand(command, write),
    isAsked,
    atMs,
    unit: transaction === null && writes.length < 2 ? null : `${shard} ${transaction ?? offset}`,
    session: write || name === 'FLUSHDB' ? String((write ?? command).database) : null,
    subject: () => write?.key ?? Buffer.alloc(0),
    members: write?.members,
    ttlMs: write && ttlSetBy(command, write),
    value: set && transaction === null ? crc32(set) : undefined,
  };
}

/** Redis 7 replicates the four commands as PEXPIREAT. */
function ttlSetBy({ name, atMs }: ReplicatedCommand, { words }: KeyWrite): number | undefined {
  const [command, isInMs, isAbsolute] = /^(P?)EXPIRE(AT)?$/.exec(name) ?? [];
  if (command === undefined) return undefined;
  return Math.max(0, Number(String(words[2])) * (isInMs ? 1 : 1000) - (isAbsolute ? atMs : 0));
}
