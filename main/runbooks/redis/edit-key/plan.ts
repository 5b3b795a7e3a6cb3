// Plans one edit of one key: what it compares, what it writes, and the difference to show.

import { z } from 'zod';
import { isSingleValueKeyType, REDIS_JSON_KEY_TYPE, REDIS_KEY_TYPES } from '../../../../shared/model/data/key-types.ts';
import type { PlannedChange } from '../../../../shared/model/run.ts';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { unescapeKeyName } from '../../../servers/redis/keys/key-name.ts';
import {
  decodeValueAsHex,
  decodeRedisValue,
  encodeRedisValue,
  MAX_VALUE_TEXT_LENGTH,
} from '../../../servers/redis/values/formats.ts';
import {
  LENGTH_COMMAND_BY_TYPE,
  readKeyVersion,
  readValueWithVersion,
  checkValueSizeLimit,
  type SendKeyCommand,
} from '../../../servers/redis/values/versions.ts';
import { requireExpectedVersion, plannedValueChange } from '../../data-edits/parts.ts';
import { DurationParameter } from '../../parts.ts';
import { RedisDatabaseParameter } from '../matching-keys/database.ts';
import { changedLines } from './changed-lines.ts';
import {
  planAddKeyElement,
  planRemoveKeyElement,
  planRenameKeyElement,
  planSetKeyValue,
  type KeyEditTarget,
  type RedisValueEdit,
} from './key-edits.ts';
import type en from './en.json';
import { parameter } from '../../../../shared/input/parameter-form.ts';

const text = textsOf<typeof en>();

export const KEY_EDIT_ACTIONS = ['set', 'add', 'rename', 'remove', 'create', 'expire', 'persist', 'delete'] as const;
export const KEY_VALUE_FORMAT_CHOICES = ['auto', 'text', 'json', 'json-verbatim', 'msgpack', 'hex'] as const;
export const VALUE_COMPRESSION_CHOICES = ['auto', 'none', 'gzip', 'zstd'] as const;

export const EditKeyParameters = z.strictObject({
  key: z.string().min(1).max(20_000),
  action: z.enum(KEY_EDIT_ACTIONS).default('set'),
  type: parameter(z.enum(REDIS_KEY_TYPES).default('string'), { when: { name: 'action', in: ['create'] } }),
  element: parameter(z.string().max(20_000).default(''), {
    when: { name: 'action', in: ['set', 'add', 'rename', 'remove', 'create'] },
  }),
  value: parameter(z.string().max(MAX_VALUE_TEXT_LENGTH).optional(), {
    mayBeEmpty: true,
    when: { name: 'action', in: ['set', 'add', 'rename', 'create'] },
  }),
  ttl: parameter(DurationParameter.optional(), { when: { name: 'action', in: ['create', 'expire'] } }),
  format: parameter(z.enum(KEY_VALUE_FORMAT_CHOICES).default('auto'), { rare: true }),
  compression: parameter(z.enum(VALUE_COMPRESSION_CHOICES).default('auto'), { rare: true }),
  expected: parameter(z.string().max(100).optional(), { rare: true }),
  database: RedisDatabaseParameter,
});
type Edit = z.output<typeof EditKeyParameters>;

export interface PlannedKeyEdit extends Pick<RedisValueEdit, 'observed' | 'writes'> {
  readonly changes: readonly PlannedChange[];
}

/** `type`: what TYPE says now. */
export async function planKeyEdit(ask: SendKeyCommand, type: string, edit: Edit): Promise<PlannedKeyEdit> {
  const { action, element, ttl, expected } = edit;
  requireApplicable(edit);
  if (action === 'create' && type !== 'none') throw appError('bad_request', 'redis.key-exists');
  if (action !== 'create' && type === 'none') throw appError('not_found', 'redis.no-such-key', { name: edit.key });
  if (action === 'expire' || action === 'persist') return planExpiry(ask, ttl);
  const target: KeyEditTarget = {
    ask,
    type: action === 'create' ? edit.type : type,
    element,
    requireSeen: ({ version }) => requireExpectedVersion(expected, version),
  };
  if (action === 'delete') return planDeletion(target, edit.key);
  const { observed, writes, before, after } = await editValue(target, edit);
  const expiry = ttl === undefined ? { writes: [], changes: [] } : await planExpiry(ask, ttl);
  const changes = differences(element || edit.key, before, after, edit.format === 'hex' && edit.compression === 'none');
  if (changes.length === 0) throw appError('bad_request', 'data.unchanged');
  return { observed, writes: [...writes, ...expiry.writes], changes: [...changes, ...expiry.changes] };
}

export const KEY_EDIT_ACTIONS_BY_FIELD = {
  element: ['set', 'add', 'rename', 'remove', 'create'],
  value: ['set', 'add', 'rename', 'create'],
  ttl: ['create', 'expire'],
  expected: ['set', 'rename', 'remove', 'delete'],
} as const;

/** `action=delete element=name` must not delete the whole key. */
function requireApplicable(edit: Edit): void {
  for (const [name, actions] of Object.entries<readonly string[]>(KEY_EDIT_ACTIONS_BY_FIELD))
    if (edit[name as keyof typeof KEY_EDIT_ACTIONS_BY_FIELD] && !actions.includes(edit.action))
      throw appError('bad_request', 'data.not-together', { one: name, other: `action=${edit.action}` });
  const valueActions: readonly string[] = KEY_EDIT_ACTIONS_BY_FIELD.value;
  if (valueActions.includes(edit.action) && edit.value === undefined)
    throw appError('bad_request', 'redis.needs-value', {}, { details: { field: 'value' } });
  if (edit.action === 'expire' && edit.ttl === undefined)
    throw appError(
      'bad_request',
      'runbook.needs-value',
      { id: 'redis.edit-key', name: 'ttl' },
      { details: { field: 'ttl' } },
    );
}

function editValue(target: KeyEditTarget, { action, value = '', format, compression }: Edit): Promise<RedisValueEdit> {
  /** A new value is stored like the one that it replaces, which is what the application expects. */
  const encode = (before: Buffer): Buffer => {
    const stored = decodeRedisValue(before);
    const usual = target.type === REDIS_JSON_KEY_TYPE ? 'json' : stored.format;
    const bytes = encodeRedisValue(
      value,
      format === 'auto' ? usual : format,
      compression === 'auto' ? stored.compression : compression,
    );
    checkValueSizeLimit(bytes.length);
    return bytes;
  };
  if (action === 'set') return planSetKeyValue(target, encode);
  if (action === 'rename') return planRenameKeyElement(target, unescapeKeyName(value));
  return action === 'remove' ? planRemoveKeyElement(target) : planAddKeyElement(target, encode(Buffer.alloc(0)));
}

function differences(
  where: string,
  before: Buffer | null,
  after: Buffer | null,
  isHex: boolean,
): readonly PlannedChange[] {
  const [old, fresh] = [before, after].map(
    (bytes) => bytes && (isHex ? decodeValueAsHex(bytes) : decodeRedisValue(bytes)),
  );
  if (!old || !fresh) return [plannedValueChange(where, old?.text, fresh?.text)];
  return [
    ...changedLines(old.text, fresh.text).map((each) =>
      plannedValueChange(each.line === null ? where : `${where} #${each.line}`, each.before, each.after),
    ),
    ...(['format', 'compression'] as const).flatMap((name) =>
      old[name] === fresh[name] ? [] : plannedValueChange(name, old[name], fresh[name]),
    ),
  ];
}

async function planExpiry(ask: SendKeyCommand, ttlMs: number | undefined): Promise<PlannedKeyEdit> {
  const leftMs = Number(await ask(['PTTL']));
  if (leftMs < 0 && ttlMs === undefined) throw appError('bad_request', 'data.unchanged');
  const change = {
    where: 'TTL',
    now: text(leftMs < 0 ? 'ttl.none' : 'ttl.some'),
    after: ttlMs === undefined ? text('ttl.none') : text('ttl.in', { ttlMs }),
    ...(leftMs >= 0 && { seen: text('ttl.in', { ttlMs: leftMs }) }),
  };
  return {
    observed: [],
    writes: [ttlMs === undefined ? ['PERSIST'] : ['PEXPIRE', String(Math.round(ttlMs))]],
    changes: [change],
  };
}

async function planDeletion(target: KeyEditTarget, key: string): Promise<PlannedKeyEdit> {
  const { ask, type } = target;
  const observed = await readKeyVersion(ask, type);
  target.requireSeen(observed);
  const isShown = isSingleValueKeyType(type) && String(observed.command[0]).endsWith('GET');
  const bytes = isShown ? (await readValueWithVersion(ask, type, Buffer.alloc(0))).bytes : null;
  const length = LENGTH_COMMAND_BY_TYPE[type];
  const summary = length === undefined ? type : `${type}, ${length} ${String(await ask([length]))}`;
  return {
    observed: [observed],
    writes: [['UNLINK']],
    changes: [plannedValueChange(key, bytes ? decodeRedisValue(bytes).text : summary, undefined)],
  };
}
