// Changes one key: a value, an element or the TTL. It also creates and deletes one. Nothing is written if the value has changed since it
// was shown.

import { resolveRedisDatabase } from '../../../../shared/model/profile.ts';
import type { InverseRun } from '../../../../shared/model/runs/undo.ts';
import { textsOf } from '../../../../shared/text.ts';
import { unknownIf } from '../../../kit/evidence.ts';
import { isCommandRefused } from '../../../servers/redis/errors.ts';
import { escapeKeyName, unescapeKeyName, keyName } from '../../../servers/redis/keys/key-name.ts';
import { exactKeyPattern } from '../../../servers/redis/keys/key-pattern.ts';
import type { RedisCommand } from '../../../servers/redis/redis-access.ts';
import { KeyDecoder } from '../../../servers/redis/values/key-decoder.ts';
import {
  hasElements,
  readValueWithVersion,
  replyVersionHash,
  insertKeyArgument,
  type SendKeyCommand,
} from '../../../servers/redis/values/versions.ts';
import type { RunbookContext, Step } from '../../engine/runbook.ts';
import { versionConflictError, nonIdempotentStep } from '../../data-edits/parts.ts';
import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { BLOCKING_KEY_BYTES } from '../../runs/undoable.ts';
import { bytesOfName } from '../matching-keys/names.ts';
import { compareAndSetCommand } from './compare-and-write.ts';
import { planInverseEdits, stateOfElement } from './inverses.ts';
import { commandText, connectionFor, keyMeant, sizeOfNamedKey } from './one-key.ts';
import { KEY_EDIT_ACTIONS, EditKeyParameters, planKeyEdit } from './plan.ts';
import { changingKeys, namingApplications } from '../../applications/affected-runbook.ts';
import type en from './en.json';
import type dataEditsEn from '../../data-edits/en.json';

const text = textsOf<typeof en & typeof dataEditsEn>();

/** Commands are without their key, and their words are in base64. */
interface EditData {
  readonly database: number;
  readonly key: string;
  readonly action: (typeof KEY_EDIT_ACTIONS)[number];
  /** True if the action is about one element, and not the whole key. */
  readonly hasElement: boolean;
  readonly server: string;
  readonly observed: readonly { readonly command: readonly string[]; readonly version: string }[];
  readonly writes: readonly (readonly string[])[];
  /** They stand in for the undo log. */
  readonly inverses?: readonly InverseRun[];
}

const runbook = defineRunbook({
  id: 'redis.edit-key',
  area: 'redis',
  effect: 'destroy',
  needs: {
    redisCommands: ['EVAL'],
    redisPermissions: ['EVAL'],
    ofPlan: ({ writes }: EditData) => ({ redisPermissions: writes.map((command) => String(unpacked(command)[0])) }),
  },
  mayOnlyAdd: true,
  undo: {
    saves: ({ inverses }: EditData) => inverses === undefined && 'redis',
    inverses: ({ inverses = [] }: EditData) => inverses,
    largestKey: sizeOfNamedKey,
  },
  async stateOf(context, { key = '', database, element, value = '', format }) {
    const { ask } = await senderFor(context, Number(database), unescapeKeyName(key));
    const type = String(await ask(['TYPE']));
    const name =
      element === undefined ? Buffer.from(value, format === 'hex' ? 'hex' : 'utf8') : unescapeKeyName(element);
    return hasElements(type) ? stateOfElement(ask, type, (await readValueWithVersion(ask, type, name)).bytes) : type;
  },
  touches: ({ database }: EditData) => ({ database }),
  intends: ({ action }: EditData) => (['remove', 'expire', 'delete'].includes(action) ? ['removes-keys'] : []),
  texts: wordsIn(import.meta.dirname, '../matching-keys', '../../data-edits'),
  parameters: EditKeyParameters,
  // The audit log has the difference. It need not hold the rest of the value.
  about: ({ database }: EditData) => ({ database, value: null, rows: null }),
  async plan(context, edit) {
    const { action } = edit;
    const database = resolveRedisDatabase(context.profile, edit.database);
    const key =
      action === 'create' ? bytesOfName(edit.key, edit.names) : await keyMeant(context, database, edit.key, edit.names);
    const { ask, server } = await senderFor(context, database, key);
    const [type, bytes] = await Promise.all([ask(['TYPE']), sizeOf(ask)]);
    const decoder = new KeyDecoder((await context.readValueFormats?.()) ?? [], key);
    const { observed, writes, changes } = await planKeyEdit(ask, { key, type: String(type) }, edit, decoder);
    const isLarge = bytes > BLOCKING_KEY_BYTES;
    const inverses = isLarge && (await planInverseEdits({ ask, database, key, type: String(type) }, writes));
    return {
      title: text(action === 'create' || action === 'delete' ? `plan.${action}` : 'plan.edit', {
        key: keyName(key).text,
      }),
      // An equal value was refused, and the rows may not show the bytes that differ.
      outcome: { changesNothing: false },
      changes,
      warnings: [],
      wayBack: null,
      onlyAdds: action === 'add' || action === 'create',
      data: {
        database,
        key: escapeKeyName(key),
        action,
        hasElement: edit.element !== '',
        server,
        observed: [{ command: ['TYPE'], version: replyVersionHash(type) }, ...observed].map(({ command, version }) => ({
          command: packed(command),
          version,
        })),
        writes: writes.map(packed),
        ...(inverses && { inverses }),
      } satisfies EditData,
    };
  },
  steps(data: EditData): readonly Step[] {
    const key = unescapeKeyName(data.key);
    const observed = data.observed.map(({ command, version }) => ({ command: unpacked(command), version }));
    const writes = data.writes.map(unpacked);
    const lines = [
      ...observed.map(({ command, version }) => `${commandText(key, command)}  # sha1 ${version}`),
      ...writes.map((command) => commandText(key, command)),
    ];
    return [
      nonIdempotentStep({
        id: 'write',
        title: text('act.write'),
        commands: lines.map((command) => ({ where: data.server, command })),
        cancellable: false,
        async act(context) {
          const { change } = await connectionFor(context, data.database, key);
          const saving = data.inverses ? { ...context, undo: null } : context;
          const actsAs = writes.length === 1 ? insertKeyArgument(key, writes[0]!) : undefined;
          if ((await change(saving, compareAndSetCommand(key, observed, writes), actsAs)) !== 1)
            throw versionConflictError();
          return undefined;
        },
      }),
    ];
  },
  conclude: concludeWith('keys'),
});

export const redisEditKeyRunbook = namingApplications(
  runbook,
  changingKeys('write', ({ database, key, action, hasElement }: EditData) => {
    if (action === 'add' || action === 'create' || action === 'persist') return null;
    const keys = { database, patterns: [exactKeyPattern(unescapeKeyName(key))] };
    return action === 'delete' || (action === 'expire' && !hasElement) ? keys : { ...keys, effect: 'edits' };
  }),
);

async function senderFor(
  context: RunbookContext,
  database: number,
  key: Buffer,
): Promise<{ readonly ask: SendKeyCommand; readonly server: string }> {
  const { send, server } = await connectionFor(context, database, key);
  return { ask: (command) => send(insertKeyArgument(key, command)), server };
}

/** It is 0 if the server does not tell. */
const sizeOf = async (ask: SendKeyCommand): Promise<number> =>
  Number(await ask(['MEMORY', 'USAGE']).catch(unknownIf(isCommandRefused)));

const packed = (command: RedisCommand): readonly string[] =>
  command.map((word) => Buffer.from(word).toString('base64'));
const unpacked = (command: readonly string[]): RedisCommand => command.map((word) => Buffer.from(word, 'base64'));
