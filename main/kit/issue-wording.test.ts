import { test } from 'node:test';
import assert from 'node:assert/strict';
import { z } from 'zod';
import { schemaIssueWording } from './issue-wording.ts';

function wordingOf(schema: z.ZodType, value: unknown) {
  return schemaIssueWording(schema.safeParse(value, { reportInput: true }).error!.issues[0]!);
}

test('what a schema says is said in Arabic, too; words of our own are keys', () => {
  for (const [schema, value] of [
    [z.enum(['fast', 'safe']), 'slow'],
    [z.coerce.number(), 'many'],
    [z.string().min(1), ''],
  ] as const)
    assert.match(wordingOf(schema, value).ar, /[\u0621-\u064A]{3}/);
  const named = z.string().min(1, 'schema.name');
  assert.deepEqual(wordingOf(named, ''), { en: 'give it a name', ar: 'اكتب اسمًا' });
});
