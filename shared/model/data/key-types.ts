// The types of Redis keys that can be browsed and edited, as TYPE names them.

export const JSON_TYPE = 'ReJSON-RL';
export const KEY_TYPES = ['string', 'hash', 'list', 'set', 'zset', 'stream', 'array', JSON_TYPE] as const;

/** A larger value is neither decoded nor edited. */
export const MAX_VALUE_BYTES = 512 * 1024;

export const typeLabel = (type: string): string => (type === JSON_TYPE ? 'JSON' : type);

/** True if the key is one value, and not a collection of elements. */
export const isSingleValue = (type: string): boolean => type === 'string' || type === JSON_TYPE;
