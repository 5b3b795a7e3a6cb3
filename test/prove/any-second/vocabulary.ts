// Draws write commands from the server's own COMMAND table, with arguments from the grammar that COMMAND DOCS gives for each. A write
// command that a new version adds is therefore drawn without anybody listing it. Needs Redis 7.

import type { Redis } from 'ioredis';
import { oneOf } from '../proof.ts';

type Word = string | Buffer;
type Fields = ReadonlyMap<string, unknown>;

/** They reach beyond the keys, or would leave little to compare. */
const NOT_DRAWN = /^(migrate|flushall|flushdb|sflush|swapdb|function\|.*|restore-asking|pfdebug|trimslots)$/;
const STRINGS = ['a', 'b', 'c', '1', '2'];
/** By the name of the argument, where any string or small number would seldom be accepted. */
const VALUES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^num/, ['1']],
  [/^(timeout|milliseconds-block)$/, ['0.001']],
  [/^seconds$/, ['86400']],
  [/^(milliseconds|ttl)$/, ['86400000']],
  [/^(id|last-id|threshold)$/i, ['1', '2', '0', '>']],
  [/^(min|max)$/, ['-', '+', '1', '2']],
  [/^encoding$/, ['u8']],
  // Redis 8.8 answers twice to a digest of another length.
  [/digest/, ['0123456789abcdef']],
  [/^(group|consumer)$/, ['a']],
];

function fieldsOf(pairs: unknown): Fields {
  const all = pairs as readonly unknown[];
  return new Map(all.flatMap((name, index) => (index % 2 === 0 ? [[String(name), all[index + 1]] as const] : [])));
}

export interface Vocabulary {
  readonly names: readonly string[];
  /** Sends one, and resolves with whether the server accepted it. */
  send(name: string): Promise<boolean>;
}

/** `ttlMs`: what the fields of hashes get as their time, if it is not a day. */
export async function vocabularyOf(client: Redis, random: () => number, ttlMs?: () => number): Promise<Vocabulary> {
  const listed = (await client.call('COMMAND', 'LIST', 'FILTERBY', 'ACLCAT', 'write')) as string[];
  const names = listed.filter((name) => !NOT_DRAWN.test(name)).sort();
  const docs = fieldsOf(await client.call('COMMAND', 'DOCS', ...names));
  await client.set('payload', 'restored');
  const payload = await client.dumpBuffer('payload');

  function wordsOf(argument: Fields, group: string): readonly Word[] {
    const [type, name, token] = [
      argument.get('type'),
      String(argument.get('name')),
      argument.get('token') as string | undefined,
    ];
    const isOptional = (argument.get('flags') as string[] | undefined)?.includes('optional');
    if (token === 'BLOCK' || (isOptional && random() < 0.75)) return [];
    const inner = ((argument.get('arguments') ?? []) as unknown[]).map(fieldsOf);
    const own = (): readonly Word[] => {
      if (type === 'pure-token') return [];
      if (type === 'block') return inner.flatMap((each) => wordsOf(each, group));
      if (type === 'oneof') return wordsOf(oneOf(random, inner), group);
      // Generic commands work on the keys of every type.
      if (type === 'key')
        return [
          `${group === 'generic' ? oneOf(random, ['string', 'list', 'set']) : group}:${oneOf(random, STRINGS.slice(0, 3))}`,
        ];
      if (name === 'serialized-value') return [payload];
      const ms = group === 'hash' && ttlMs ? ttlMs() : 86_400_000;
      const unit = name.endsWith('milliseconds') ? 1 : 1000;
      if (type === 'unix-time') return [String(Math.ceil((Date.now() + ms) / unit))];
      if (group === 'hash' && name.endsWith('seconds')) return [String(Math.ceil(ms / unit))];
      const known = VALUES.find(([form]) => form.test(name))?.[1];
      return [oneOf(random, known ?? (type === 'integer' || type === 'double' ? ['0', '1', '2'] : STRINGS))];
    };
    return [...(token ? [token] : []), ...own()];
  }

  return {
    names,
    async send(name) {
      const doc = fieldsOf(docs.get(name) ?? []);
      const words = ((doc.get('arguments') ?? []) as unknown[]).flatMap((each) =>
        wordsOf(fieldsOf(each), String(doc.get('group'))),
      );
      const [command, ...subcommand] = name.split('|');
      return client.call(command!, ...subcommand, ...words).then(
        () => true,
        () => false,
      );
    },
  };
}
