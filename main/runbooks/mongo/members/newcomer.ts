// Looks at a server that is to join a set: that it answers, belongs to none yet, and holds nothing. Nobody can sign in there, so some of it
// may stay unknown.

import type { Document } from 'mongodb';
import { AppError } from '../../../../shared/errors.ts';
import { textsOf } from '../../../../shared/text.ts';
import { toMongoError } from '../../../servers/mongo/errors.ts';
import { newServerKey } from '../../../servers/mongo/mongo-access.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import type { Reading } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export interface JoiningMemberInfo {
  /** Null: it is in no set. */
  readonly setName: string | null;
  /** It was started as a member of a set. */
  readonly isMember: boolean;
  readonly wireVersion: number;
  /** Users have these databases. Null: it does not tell a stranger. */
  readonly databases: readonly string[] | null;
}

const ANSWER_MS = 5_000;

export async function inspectJoiningMember(context: RunbookContext, address: string): Promise<JoiningMemberInfo> {
  const ask = async (command: Document): Promise<Document> => {
    try {
      const admin = mongoOf(context).member(newServerKey(address)).db('admin');
      return await admin.command(command, { maxTimeMS: ANSWER_MS });
    } catch (error) {
      throw toMongoError(error, address);
    }
  };
  const hello = await ask({ hello: 1 });
  const listed = await ask({ listDatabases: 1, nameOnly: true }).catch((error: unknown) => {
    if (error instanceof AppError) return null; // asks for a login, or has no primary yet
    throw error;
  });
  const names = ((listed?.['databases'] ?? []) as readonly Document[]).map(({ name }) => String(name));
  return {
    setName: typeof hello['setName'] === 'string' ? hello['setName'] : null,
    isMember: hello['isreplicaset'] === true || hello['setName'] !== undefined,
    wireVersion: Number(hello['maxWireVersion'] ?? 0),
    databases: listed === null ? null : names.filter((name) => !['admin', 'config', 'local'].includes(name)),
  };
}

/** What keeps it from joining, or that nothing does. `wireVersion`: of those that are there. */
export function checkMemberCanJoin(newcomer: JoiningMemberInfo, address: string, wireVersion = 0): Reading {
  const { setName, isMember, databases } = newcomer;
  if (setName !== null) return { ok: false, text: text('newcomer.taken', { node: address, set: setName }) };
  if (!isMember) return { ok: false, text: text('newcomer.alone', { node: address }) };
  if (newcomer.wireVersion < wireVersion) return { ok: false, text: text('newcomer.old', { node: address }) };
  if ((databases ?? []).length > 0)
    return { ok: false, text: text('newcomer.full', { node: address, names: databases!.join(', ') }) };
  return { ok: true, text: text('newcomer.ok', { node: address }) };
}
