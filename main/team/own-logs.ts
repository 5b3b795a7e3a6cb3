// Finds the lines of this machine's journals and audit log that are in no batch yet. The files are the only record, so what a killed process
// did not send, the next one does. Nothing of another connection is taken.

import { closeSync, readdirSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { discard, parsedOr } from '../../shared/errors/discard.ts';
import { openRegularFileSync } from '../kit/files/plain-file.ts';
import type { LogPiece } from './batch.ts';
import type { LocalCopy } from './local-copy.ts';
import { readSharedLogs } from './shared-logs.ts';
import { WITHHELD, type FileLogKind } from './team-history.ts';

export interface OwnLog {
  readonly kind: FileLogKind;
  readonly name: string;
  readonly path: string;
  readonly sizeBytes: number;
  /** Nothing of it has been sent. */
  readonly isNew: boolean;
}

interface Sent {
  readonly bytes: number;
  readonly lines: number;
  readonly isOurs: number;
  readonly hasHashes: number;
}

const FOLDERS = { run: 'runs', incident: 'incidents' } as const;
const PIECE_BYTES = 1024 * 1024;
const NEWLINE = 0x0a;
const AUDIT_CHAIN = /^\{"number":1,"prevHash":"([0-9a-f]{64})/;

/** The journal of a run that sets ACL users holds the SHA-256 of their passwords. As in backups, they go only into an encrypted store. */
const SETS_ACL_USERS = /redis\.acl-user|SETUSER/i;
const PASSWORD_HASH = /(?<!"(?:hash|prevHash|planHash|chain)":")[0-9a-f]{64}/g;

/** The logs that have changed since they were sent. `runIds`: the only journals of runs to look at, because there may be thousands. */
export function findGrownLogs(
  copy: LocalCopy,
  { dataFolder, profileId }: { readonly dataFolder: string; readonly profileId: string },
  runIds: Iterable<string> | undefined,
): OwnLog[] {
  const journals = (kind: keyof typeof FOLDERS, names: Iterable<string> = namesIn(join(dataFolder, FOLDERS[kind]))) =>
    [...names].map((name) => ({ kind, name, path: join(dataFolder, FOLDERS[kind], name, 'journal.jsonl') }));
  const auditPath = join(dataFolder, 'audit', 'audit.jsonl');
  const chain = AUDIT_CHAIN.exec(readAt(auditPath, 0, 100).toString())?.[1];
  const audit = chain === undefined ? [] : [{ kind: 'audit' as const, name: chain, path: auditPath }];
  return [...audit, ...journals('incident'), ...journals('run', runIds)].flatMap((log) => {
    const sizeBytes = orElse(0, () => statSync(log.path, { throwIfNoEntry: false })?.size ?? 0);
    const sent = sentOf(copy, profileId, log);
    return sizeBytes === 0 || sizeBytes === sent?.bytes ? [] : { ...log, sizeBytes, isNew: sent === undefined };
  });
}

/** Takes the next lines of a log, and notes them as sent: call it inside the transaction that makes their batch. Null at its end. */
export function takePiece(copy: LocalCopy, profileId: string, log: OwnLog, isEncrypted: boolean): LogPiece | null {
  const { kind, name, path } = log;
  const known = sentOf(copy, profileId, log);
  // A file that was put back from a copy no longer has a line's end where the last piece ended.
  const sent = known && readAt(path, known.bytes - 1, 1)[0] === NEWLINE ? known : undefined;
  const { bytes = 0, lines: start = 0 } = sent ?? {};
  const whole = readWholeLines(path, bytes, log.sizeBytes);
  if (whole.length === 0) return null;
  const all = whole.toString().slice(0, -1).split('\n');
  const isOurs = sent?.isOurs ?? Number(kind === 'audit' || connectionOf(copy, log, all[0]!) === profileId);
  const hasHashes = Number(sent?.hasHashes === 1 || (kind === 'run' && all.some((line) => SETS_ACL_USERS.test(line))));
  const row = [profileId, kind, name, bytes + whole.length, start + all.length, isOurs, hasHashes];
  copy.run('INSERT OR REPLACE INTO sent VALUES (?, ?, ?, ?, ?, ?, ?)', ...row);
  const lines = all
    .filter((line) => isOurs && (kind !== 'audit' || isSharedEntry(line, profileId, isEncrypted)))
    .map((line) => (hasHashes && !isEncrypted ? line.replace(PASSWORD_HASH, WITHHELD) : line));
  return { kind, name, start, lines };
}

function sentOf(copy: LocalCopy, profileId: string, { kind, name }: Pick<OwnLog, 'kind' | 'name'>): Sent | undefined {
  return copy.get('SELECT * FROM sent WHERE profile = ? AND kind = ? AND name = ?', profileId, kind, name);
}

type Fields = { readonly target?: string; readonly profileId?: string; readonly plan?: Fields } | null;
const fieldsOf = (line: string): Fields => parsedOr(null, () => JSON.parse(line) as Fields);

/** Releases up to 0.4.0 logged the hashes of passwords. Such an entry is left out, because any change would break its own hash. */
const isSharedEntry = (line: string, profileId: string, isEncrypted: boolean): boolean =>
  fieldsOf(line)?.target === profileId && (isEncrypted || !SETS_ACL_USERS.test(line) || line.search(PASSWORD_HASH) < 0);

/** The journal of a run or an incident that began elsewhere does not name its connection. */
function connectionOf(copy: LocalCopy, { kind, name }: OwnLog, firstLine: string): string | undefined {
  const first = fieldsOf(firstLine);
  return first?.plan?.profileId ?? first?.profileId ?? readSharedLogs(copy, kind, name)[0]?.profileId;
}

function readWholeLines(path: string, from: number, sizeBytes: number): Buffer {
  for (let length = Math.min(PIECE_BYTES, sizeBytes - from); ; length *= 2) {
    const bytes = readAt(path, from, Math.max(0, length));
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    if (end > 0 || from + length >= sizeBytes) return bytes.subarray(0, end);
  }
}

function readAt(path: string, position: number, length: number): Buffer {
  return orElse(Buffer.alloc(0), () => {
    const [file, buffer] = [openRegularFileSync(path), Buffer.allocUnsafe(length)];
    try {
      return buffer.subarray(0, readSync(file, buffer, 0, length, position));
    } finally {
      closeSync(file);
    }
  });
}

const namesIn = (folder: string): readonly string[] => orElse([], () => readdirSync(folder));

/** One file that cannot be read, such as the journal of `sudo marsad`, must not hold up the others. */
function orElse<Value>(instead: Value, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    discard('tried-again', error);
    return instead;
  }
}
