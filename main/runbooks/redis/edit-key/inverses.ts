// Takes back an edit of a few elements of a large key by the opposite edits. The undo log saves whole keys, and their DUMP blocks Redis.

import { isUtf8 } from 'node:buffer';
import type { InverseRun } from '../../../../shared/model/runs/undo.ts';
import { escapeKeyName } from '../../../servers/redis/keys/key-name.ts';
import type { RedisCommand } from '../../../servers/redis/redis-access.ts';
import { parseScore } from '../../../servers/redis/values/exact-number.ts';
import { readFieldTtls } from '../../../servers/redis/values/field-expiry.ts';
import { readValueWithVersion, type SendKeyCommand } from '../../../servers/redis/values/versions.ts';
import { hashOfState } from '../../runs/undoable.ts';
import { EditKeyParameters } from './plan.ts';

/** The undo plans each of them as an edit of its own. */
const MAX_ELEMENTS = 20;
const REMOVING = ['HDEL', 'SREM', 'ZREM'];

interface EditedKey {
  readonly ask: SendKeyCommand;
  readonly database: number;
  readonly key: Buffer;
  readonly type: string;
}

/** Null unless opposite edits can bring back all that the writes replace. */
export async function planInverseEdits(
  edited: EditedKey,
  writes: readonly RedisCommand[],
): Promise<readonly InverseRun[] | null> {
  if (writes.length > MAX_ELEMENTS) return null;
  const inverses = await Promise.all(writes.map((write) => inverseOf(edited, write)));
  return inverses.every((each) => each !== null) ? inverses : null;
}

async function inverseOf({ ask, database, key, type }: EditedKey, write: RedisCommand): Promise<InverseRun | null> {
  const element = elementWritten(write);
  if (element === null) return null;
  const { name, after } = element;
  const { bytes: before } = await readValueWithVersion(ask, type, name);
  if (after === null && type === 'hash') {
    const ttls = await readFieldTtls(ask, [name]);
    if (ttls !== 'unsupported' && ttls[0] !== null) return null;
  }
  const parameters = {
    key: escapeKeyName(key),
    database: String(database),
    names: 'escaped',
    action: before === null ? 'remove' : after === null ? 'add' : 'set',
    ...(!(type === 'set' && after === null) && { element: escapeKeyName(name) }),
    ...(before && { ...exactValue(before), compression: 'none' }),
  };
  if (!EditKeyParameters.safeParse(parameters).success) return null;
  return { runbookId: 'redis.edit-key', parameters, state: hashOfState(await stateOfElement(ask, type, after)) };
}

function elementWritten([command, ...words]: RedisCommand): { name: Buffer; after: Buffer | null } | null {
  const [first, second] = words.map((word) => Buffer.from(word)) as [Buffer, Buffer];
  if (command === 'HSET' || command === 'LSET') return { name: first, after: second };
  if (command === 'ZADD') return { name: second, after: first };
  if (command === 'SADD') return { name: first, after: first };
  return REMOVING.includes(String(command)) ? { name: first, after: null } : null;
}

const exactValue = (bytes: Buffer): { value: string; format: string } =>
  isUtf8(bytes) ? { value: bytes.toString(), format: 'text' } : { value: bytes.toString('hex'), format: 'hex' };

export async function stateOfElement(ask: SendKeyCommand, type: string, value: Buffer | null): Promise<unknown> {
  // Redis spells a score in its own way.
  if (type === 'zset') return value && String(parseScore(value));
  // In a list of another length, the index may mean another element.
  return [value?.toString('base64') ?? null, type === 'list' ? await ask(['LLEN']) : null];
}
