// One value of a key, whole and decoded.

import type { StoredValue } from '../../../../shared/contract/redis/browse.ts';
import { isSingleValue } from '../../../../shared/model/data/key-types.ts';
import { appError } from '../../../kit/app-error.ts';
import { bytesOfName } from '../../../redis/keys/key-name.ts';
import { asHex, decodeValue } from '../../../redis/values/formats.ts';
import { observeValue, withKey, type AskKey } from '../../../redis/values/versions.ts';
import { readFromKeyOwner, type KeyBrowserContext } from './key-nodes.ts';

/** Null: there is no such key or element. */
export function readStoredValue(
  keyspace: KeyBrowserContext,
  key: Buffer,
  { element, hex }: { readonly element: string; readonly hex: boolean },
): Promise<StoredValue | null> {
  return readFromKeyOwner(keyspace, key, async (ask) => {
    const askKey: AskKey = async (command) => (await ask([withKey(key, command)]))[0]!;
    const type = String(await askKey(['TYPE']));
    if (type === 'none' || (isSingleValue(type) && element !== '')) return null;
    if (!isSingleValue(type) && element === '') throw appError('bad_request', 'redis.needs-element', { type });
    const { bytes, version } = await observeValue(askKey, type, bytesOfName(element));
    if (bytes === null) return null;
    const value = hex ? asHex(bytes) : decodeValue(bytes);
    return { ...value, isEditable: value.isEditable && type !== 'stream', version };
  });
}
