// What the runbooks that change one key share: finding the key, and sending commands to its primary.

import { formatAddress } from '../../../../shared/address.ts';
import { isServerFailure, unknownIf } from '../../../kit/evidence.ts';
import { keyName, unescapeKeyName } from '../../../servers/redis/keys/key-name.ts';
import type { RedisBufferReply, RedisCommand } from '../../../servers/redis/redis-access.ts';
import { formatRedisCommandLine } from '../../../servers/redis/typed/typed-command.ts';
import { insertKeyArgument } from '../../../servers/redis/values/versions.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import type { RunbookContext, StepContext } from '../../engine/runbook.ts';
import { existingName, type NameSpelling } from '../matching-keys/names.ts';
import { keyOwningPrimaries } from '../matching-keys/preview.ts';
import {
  createKeyCommandSender,
  isRetryableClusterError,
  nodesOfKey,
  type KeyCommandSender,
} from '../matching-keys/where-keys-are.ts';
import { KeyReader } from '../../../servers/redis/bulk/key-reader.ts';
import { sendSavingKeys, type KeyChange } from '../../../servers/redis/bulk/saved-keys.ts';

export const commandText = (key: Buffer, command: RedisCommand): string =>
  formatRedisCommandLine(insertKeyArgument(key, command), 200);

/** To the primary that has the key, also while its slot migrates. */
export async function connectionFor(context: RunbookContext, database: number, key: Buffer) {
  const [owner, importing] = nodesOfKey(await keyOwningPrimaries(context), key);
  const redis = redisOf(context).inDatabase(database);
  async function onHolder(sendTo: (ask: KeyCommandSender) => ReturnType<KeyCommandSender>): Promise<RedisBufferReply> {
    let [reply] = await sendTo(createKeyCommandSender(redis, owner!, {}));
    if (importing && reply instanceof Error && isRetryableClusterError(reply, ['ASK']))
      [reply] = await sendTo(createKeyCommandSender(redis, importing, {}));
    if (reply instanceof Error) throw reply;
    return reply!;
  }
  return {
    server: formatAddress(owner!),
    send: (command: RedisCommand) => onHolder((ask) => ask([command])),
    /** Saves the key in the undo log first. */
    change: (step: StepContext, command: RedisCommand, actsAs?: RedisCommand) =>
      onHolder((ask) => sendChange(step, database, ask, { command, actsAs, keys: [key] })),
  };
}

/** Returns the one reply, or the error in its place. */
export async function sendChange(
  context: StepContext,
  database: number,
  ask: KeyCommandSender,
  change: KeyChange,
): ReturnType<KeyCommandSender> {
  const { undo, clock, signal } = context;
  if (undo === null || change.keys.length === 0) return ask([change.command]);
  await using reader = await KeyReader.open(redisOf(context), signal);
  return await sendSavingKeys({ save: undo.saveKeys, reader, database, clock, ask }, [change]);
}

/** What `RunbookUndo.largestKey` answers for a run that names its keys. A size that the server does not tell counts as 0. */
export async function largestOfKeys(send: (command: RedisCommand) => Promise<unknown>, keys: readonly Buffer[]) {
  const asking = keys.map((key) => send(['MEMORY', 'USAGE', key]).catch(unknownIf(isServerFailure)));
  const sizes = (await Promise.all(asking)).map(Number);
  const bytes = Math.max(...sizes);
  return { key: keyName(keys[sizes.indexOf(bytes)]!).text, bytes };
}

export async function sizeOfNamedKey(context: RunbookContext, named: { database: number; key: string }) {
  const key = unescapeKeyName(named.key);
  return largestOfKeys((await connectionFor(context, named.database, key)).send, [key]);
}

export function keyMeant(
  context: RunbookContext,
  database: number,
  typed: string,
  spelling: NameSpelling,
): Promise<Buffer> {
  return existingName(typed, spelling, async (key) => {
    const { send } = await connectionFor(context, database, key);
    return String(await send(['TYPE', key])) !== 'none';
  });
}
