// What can keep a member from its work, how it shows, and the command that lifts it.

import type { Document } from 'mongodb';
import { parseReplicaSetConfig, parseUserWriteBlock } from '../../../servers/mongo/reading/set-status.ts';

export type AskMember = (command: Document) => Promise<Document>;

/** The next command that lifts the block. Null: there is none, or no longer. */
type NextCommand = (
  ask: AskMember,
  target: string,
) => Promise<{ readonly command: Document; readonly database?: string; readonly undo?: Document } | null>;

async function operations(ask: AskMember, $match: Document): Promise<readonly Document[]> {
  return (
    await ask({
      aggregate: 1,
      pipeline: [{ $currentOp: { allUsers: true, idleConnections: true } }, { $match }],
      cursor: {},
    })
  )['cursor'].firstBatch;
}

const membersOf = async (ask: AskMember): Promise<readonly Document[]> =>
  (await ask({ replSetGetStatus: 1 }))['members'];

export const MEMBER_BLOCKS = {
  'fsync-lock': async (ask) =>
    (await ask({ currentOp: 1, $ownOps: true, opid: -1 }))['fsyncLock'] ? { command: { fsyncUnlock: 1 } } : null,
  'write-block': async (ask) =>
    parseUserWriteBlock(await ask({ serverStatus: 1 })) && { command: { setUserWriteBlockMode: 1, global: false } },
  async 'write-concern'(ask) {
    const before: Document = (await ask({ serverStatus: 1 }))['defaultRWConcern']?.defaultWriteConcern ?? { w: 1 };
    if (before['w'] === 'majority') return null;
    const setTo = (defaultWriteConcern: Document): Document => ({
      setDefaultRWConcern: 1,
      defaultWriteConcern,
      writeConcern: { w: 1 },
    });
    // The command replaces the whole default, so wtimeout and j have to be repeated.
    return { command: setTo({ ...before, w: 'majority' }), undo: setTo(before) };
  },
  maintenance: async (ask) =>
    (await membersOf(ask)).some(({ self, maintenanceMode }) => self && maintenanceMode > 0)
      ? { command: { replSetMaintenance: false } }
      : null,
  // No command tells whether a member is frozen.
  freeze: async (ask) => ((await ask({ hello: 1 }))['primary'] ? null : { command: { replSetFreeze: 0 } }),
  async 'index-build'(ask, namespace) {
    const [, database = '', collection] = /^([^.]*)\.(.*)$/.exec(namespace) ?? [];
    const [build] = await operations(ask, { desc: { $regex: '^IndexBuildsCoordinator' }, ns: namespace });
    if (build === undefined) return null;
    const indexNames = (build['command'].indexes as Document[]).map(({ name }) => String(name));
    const up = (await membersOf(ask)).filter(({ stateStr }) => stateStr === 'PRIMARY' || stateStr === 'SECONDARY');
    const commitQuorum = parseReplicaSetConfig(await ask({ replSetGetConfig: 1 })).members.filter(
      ({ memberId, votes, delaySeconds }) => votes > 0 && delaySeconds === 0 && up.some(({ _id }) => _id === memberId),
    ).length;
    return {
      database,
      command: { setIndexCommitQuorum: collection, indexNames, commitQuorum, writeConcern: { w: 1 } },
    };
  },
  async transaction(ask, session) {
    const open = (await operations(ask, { type: 'idleSession' })).find(({ lsid }) => String(lsid?.id) === session);
    return open
      ? { command: { killAllSessionsByPattern: [{ lsid: { id: open['lsid'].id, uid: open['lsid'].uid } }] } }
      : null;
  },
} as const satisfies Readonly<Record<string, NextCommand>>;

export type MemberBlock = keyof typeof MEMBER_BLOCKS;

/** The server counts how often these were set, and each needs a command of its own. */
export const COUNTED_BLOCKS: readonly MemberBlock[] = ['fsync-lock', 'maintenance'];

export const nextUnblockCommand = (block: MemberBlock, ask: AskMember, target: string): ReturnType<NextCommand> =>
  MEMBER_BLOCKS[block](ask, target);
