// Nodes sign in at each other to copy. Only whether a server has a password is looked at, never which.

import { AppError } from '../../../../shared/errors.ts';
import { someOf, textsOf } from '../../../../shared/text.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import type { Reading } from '../../../steps/step.ts';
import type { RunbookContext, StepContext } from '../../engine/runbook.ts';
import type { ServerName } from './meeting.ts';
import { Lifetime } from '../../../../shared/lifetime.ts';
import { readOnlySessionError } from '../../../servers/connect/server-error.ts';
import type en from './en.json';
import { unprovenCheck } from '../../../steps/make-steps.ts';

const text = textsOf<typeof en>();

/** `servers`: all that may follow one another. Where one asks for a password, each must have one to give (`masterauth`). */
export async function checkReplicationAuth(context: RunbookContext, servers: readonly ServerName[]): Promise<Reading> {
  try {
    return await readPasswords(context, servers);
  } catch (error) {
    // A user who may not read settings may add nodes all the same: the link of the replica tells later.
    if (!(error instanceof AppError) || !['denied', 'unsupported'].includes(error.code)) throw error;
    return unprovenCheck(text('password.unread'));
  }
}

async function readPasswords(context: RunbookContext, servers: readonly ServerName[]): Promise<Reading> {
  const has = async (id: string, setting: string): Promise<boolean> => {
    const reply = await redisOf(context).command(id, ['CONFIG', 'GET', setting]);
    return Array.isArray(reply) && Boolean(reply[1]);
  };
  const each = await Promise.all(
    servers.map(async ({ id, label }) => ({
      label,
      asks: await has(id, 'requirepass'),
      gives: await has(id, 'masterauth'),
    })),
  );
  const without = each.filter(({ gives }) => !gives).map(({ label }) => label);
  if (!each.some(({ asks, gives }) => asks || gives)) return { ok: true, text: text('password.unneeded') };
  if (without.length === 0) return { ok: true, text: text('password.ok') };
  return { ok: false, text: text('password.missing', { nodes: someOf(without) }) };
}

/** Signs in on new connections: open ones say nothing about the next. Rejects with what the first node says that lets nobody in. */
export async function testFreshNodeLogins(context: StepContext, nodeIds: readonly string[]): Promise<void> {
  const lifetime = new Lifetime('sign in again');
  const redis = redisOf(context).forRun({
    lifetime,
    connectionName: null,
    permit: () => {
      throw readOnlySessionError();
    },
    confirm: async () => undefined,
  });
  try {
    await Promise.all(nodeIds.map((id) => redis.command(id, ['PING'])));
  } finally {
    await lifetime.dispose();
  }
}
