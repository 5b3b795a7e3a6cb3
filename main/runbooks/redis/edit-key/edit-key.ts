// Changes one key: a value, an element or the TTL. It also creates and deletes one. Nothing is written if the value has changed since it
// was shown.

import { formatAddress } from '../../../../shared/address.ts';
import { KEY_TYPES } from '../../../../shared/model/data/key-types.ts';
import { databaseOf } from '../../../../shared/model/profile.ts';
import type { ParameterField } from '../../../../shared/model/run.ts';
import { text } from '../../../../shared/text.ts';
import { redisOf } from '../../../readings/shared-reading.ts';
import { unescapeKeyName, keyName, printableBytes } from '../../../redis/keys/key-name.ts';
import type { RedisBufferReply, RedisCommand } from '../../../redis/redis-access.ts';
import { replyVersionHash, insertKeyArgument, type SendKeyCommand } from '../../../redis/values/versions.ts';
import { defineRunbook, type RunbookContext, type Step } from '../../../runbook/runbook.ts';
import { changedSinceShown, expectedField, unrepeatableAct } from '../../data-edits/parts.ts';
import { choice, field, wordsIn } from '../../parts.ts';
import { databaseField } from '../matching-keys/database.ts';
import { keyOwners } from '../matching-keys/preview.ts';
import { askNode, isElsewhere, nodesOfKey } from '../matching-keys/where-keys-are.ts';
import { compareAndWrite } from './compare-and-write.ts';
import { ACTIONS, APPLIES_TO, COMPRESSIONS, EditParameters, FORMATS, planEdit } from './plan.ts';

/** Commands are without their key, and their words are in base64. */
interface EditData {
  readonly database: number;
  readonly key: string;
  readonly action: (typeof ACTIONS)[number];
  readonly server: string;
  readonly observed: readonly { readonly command: readonly string[]; readonly version: string }[];
  readonly writes: readonly (readonly string[])[];
}

const forActions = (actions: readonly string[]): Pick<ParameterField, 'when'> => ({
  when: { name: 'action', in: actions },
});

export const redisEditKey = defineRunbook({
  id: 'redis.edit-key',
  area: 'redis',
  effect: 'destroy',
  mayOnlyAdd: true,
  database: ({ database }: EditData) => database,
  intends: ({ action }: EditData) => (['remove', 'expire', 'delete'].includes(action) ? ['removes-keys'] : []),
  texts: wordsIn(import.meta.dirname, '../matching-keys', '../../data-edits'),
  fields: [
    { ...field('key', 'text'), required: true },
    choice('action', 'set', ACTIONS, { hasHelp: false }),
    { ...choice('type', 'string', KEY_TYPES, { hasHelp: false }), ...forActions(['create']) },
    { ...field('element', 'text'), ...forActions(APPLIES_TO.element) },
    { ...field('value', 'text'), ...forActions(APPLIES_TO.value) },
    { ...field('ttl', 'text'), ...forActions(APPLIES_TO.ttl) },
    { ...choice('format', 'auto', FORMATS, { hasHelp: false }), rare: true },
    { ...choice('compression', 'auto', COMPRESSIONS, { hasHelp: false }), rare: true },
    expectedField,
    databaseField,
  ],
  parameters: EditParameters,
  // The audit log has the difference. It need not hold the rest of the value.
  about: ({ database }: EditData) => ({ database, value: null }),
  async plan(context, edit) {
    const { action } = edit;
    const database = databaseOf(context.profile, edit.database);
    const key = unescapeKeyName(edit.key);
    const { send, server } = await connectionFor(context, database, key);
    const ask: SendKeyCommand = (command) => send(insertKeyArgument(key, command));
    const type = await ask(['TYPE']);
    const { observed, writes, changes } = await planEdit(ask, String(type), edit);
    return {
      title: text(action === 'create' || action === 'delete' ? `plan.${action}` : 'plan.edit', {
        key: keyName(key).text,
      }),
      changes,
      warnings: [],
      wayBack: text('wayBack'),
      onlyAdds: action === 'add' || action === 'create',
      data: {
        database,
        key: edit.key,
        action,
        server,
        observed: [{ command: ['TYPE'], version: replyVersionHash(type) }, ...observed].map(({ command, version }) => ({
          command: packed(command),
          version,
        })),
        writes: writes.map(packed),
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
      unrepeatableAct({
        id: 'write',
        title: text('act.write'),
        commands: lines.map((command) => ({ where: data.server, command })),
        cancellable: false,
        async act(context) {
          const { send } = await connectionFor(context, data.database, key);
          if ((await send(compareAndWrite(key, observed, writes))) !== 1) throw changedSinceShown();
          return undefined;
        },
      }),
    ];
  },
});

const packed = (command: RedisCommand): readonly string[] =>
  command.map((word) => Buffer.from(word).toString('base64'));
const unpacked = (command: readonly string[]): RedisCommand => command.map((word) => Buffer.from(word, 'base64'));

function commandText(key: Buffer, command: RedisCommand): string {
  return insertKeyArgument(key, command)
    .map((word) => printableBytes(Buffer.from(word), 200))
    .map((word) => (/^[^\s"'\\]+$/.test(word) ? word : `"${word.replaceAll('"', '\\"')}"`))
    .join(' ');
}

/** To the primary that has the key, also while its slot migrates. */
async function connectionFor(
  context: RunbookContext,
  database: number,
  key: Buffer,
): Promise<{ readonly server: string; readonly send: (command: RedisCommand) => Promise<RedisBufferReply> }> {
  const [owner, importing] = nodesOfKey(await keyOwners(context), key);
  const redis = redisOf(context).inDatabase(database);
  return {
    server: formatAddress(owner!),
    async send(command) {
      let [reply] = await askNode(redis, owner!, {})([command]);
      if (importing && reply instanceof Error && isElsewhere(reply, ['ASK']))
        [reply] = await askNode(redis, importing, {})([command]);
      if (reply instanceof Error) throw reply;
      return reply!;
    },
  };
}
