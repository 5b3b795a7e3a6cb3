// Builds one index on all members together. What would make the build fail at its end, or delete documents at its beginning, is looked for
// before.

import type { Document } from 'mongodb';
import { z } from 'zod';
import { text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { keyText, liveIndex, redundantTo } from '../../../mongo/queries/live-index.ts';
import { differencesOf, differsInExpiry, isSameKey } from '../../../mongo/queries/same-index.ts';
import { defineRunbook, type Reading, type RunbookContext, type Step } from '../../../runbook/runbook.ts';
import { check, Duration, field, wordsIn } from '../../parts.ts';
import {
  buildUnlessCancelled,
  dropIndexes,
  isOutsideSet,
  listIndexes,
  specFromText,
  specText,
  lookAtPresent,
  collectionOf,
} from '../indexes.ts';
import { majorityCheck } from '../primary.ts';
import { builds, members } from '../reindex/checks.ts';
import { typedDocument } from '../typed-document.ts';
import { parseNamespace, requireCollection } from '../reindex/plan.ts';
import type { IndexSpec } from '../reindex/shield.ts';
import { LEAVE_OUT_MS } from '../watch-build.ts';
import { fewExpired, otherExpiry, planOtherExpiry, type Expiring } from './expiry.ts';
import { shellText } from '../../../backup/mongo/bson/document-text.ts';

const Parameters = z.strictObject({
  namespace: z.string().regex(/^[^.\s$]+\.[^\s$]+$/, 'write database.collection'),
  keys: z.string().min(1).max(2_000),
  unique: z.enum(['true', 'false']).default('false'),
  expireAfterSeconds: z.coerce.number().int().min(0).max(2_147_483_647).optional(),
  sparse: z.enum(['true', 'false']).default('false'),
  only: z.string().max(10_000).default(''),
  collation: z.string().max(1_000).default(''),
  acceptDeletes: z.enum(['true', 'false']).default('false'),
  acceptUnseen: z.enum(['true', 'false']).default('false'),
  leaveOutAfter: Duration.default(LEAVE_OUT_MS),
});

interface CreateData extends Expiring {
  /** A server outside a replica set: it waits for nobody. */
  readonly isAlone?: true;
  /** These two are absent in runs of older versions. */
  readonly acceptUnseen?: boolean;
  readonly leaveOutMs?: number;
}

export const mongoCreateIndex = defineRunbook({
  id: 'mongo.create-index',
  area: 'mongo',
  effect: 'write',
  intends: () => ['changes-collections'],
  texts: wordsIn(import.meta.dirname, '..', '../reindex'),
  fields: [
    { ...field('namespace', 'mongo-collection', false), required: true },
    { ...field('keys', 'text'), required: true },
    field('unique', 'boolean'),
    field('expireAfterSeconds', 'number'),
    { ...field('only', 'text'), rare: true },
    { ...field('sparse', 'boolean'), rare: true },
    { ...field('collation', 'text'), rare: true },
    { ...field('acceptDeletes', 'boolean'), rare: true },
    { ...field('acceptUnseen', 'boolean'), rare: true },
    { ...field('leaveOutAfter', 'text'), rare: true },
  ],
  parameters: Parameters,
  async plan(context, parameters) {
    const namespace = parseNamespace(parameters.namespace);
    await requireCollection(context, namespace);
    const spec = specOf(parameters);
    const { ready } = await listIndexes(context, namespace);
    const there = [...ready.values()].map(liveIndex);
    const wanted = liveIndex(spec);
    const acceptDeletes = parameters.acceptDeletes === 'true';
    const timed = there.find(({ definition }) => differsInExpiry(spec, definition, usualIn(ready)));
    if (timed !== undefined) return planOtherExpiry(namespace, timed, { spec, acceptDeletes });
    const same = there.find(({ name, definition }) => name === spec.name || isSameKey(spec, definition));
    if (same !== undefined) throw appError('conflict', 'mongo.index-there', { name: same.name }, { retryable: false });
    const isAlone = await isOutsideSet(context, namespace);
    const better = redundantTo(wanted, there);
    const replaced = there.filter((index) => redundantTo(index, [wanted]) !== null).map(({ name }) => name);
    return {
      title: text('plan.title', { keys: keyText(wanted.key), namespace: parameters.namespace }),
      changes: [
        { where: parameters.namespace, now: text('now.none'), after: text('after.built', { name: spec.name }) },
      ],
      warnings: [
        ...(better === null ? [] : [text('warning.redundant', { name: better.name })]),
        ...(replaced.length === 0 ? [] : [text('warning.replaces', { names: replaced.join(', ') })]),
        ...(wanted.ttlSeconds === null ? [] : [text('warning.ttl', { ttlMs: wanted.ttlSeconds * 1000 })]),
        ...(isAlone ? [] : [text('warning.leaveOut', { leaveOutMs: parameters.leaveOutAfter })]),
      ],
      wayBack: text('wayBack', { name: spec.name }),
      data: {
        ...namespace,
        spec: specText(spec),
        acceptDeletes,
        acceptUnseen: parameters.acceptUnseen === 'true',
        leaveOutMs: parameters.leaveOutAfter,
        ...(isAlone && { isAlone }),
      } satisfies CreateData,
    };
  },
  steps: (data: CreateData): readonly Step[] => {
    const spec = specFromText(data.spec);
    const isThere = async (context: RunbookContext): Promise<boolean> => {
      const { ready } = await listIndexes(context, data);
      const live = ready.get(spec.name);
      return live !== undefined && isSameKey(spec, live) && differencesOf(spec, live, usualIn(ready)).length === 0;
    };
    const expired = check('expired', (context) => fewExpired(context, data));
    const isBuilt: Step = {
      kind: 'verify',
      id: 'there',
      title: text('verify.there'),
      timeoutMs: 30_000,
      pollMs: 250,
      async read(context) {
        const ok = await isThere(context);
        return { ok, text: text(ok ? 'there.ok' : 'there.not') };
      },
    };
    if (data.isThere) return [majorityCheck(), expired, otherExpiry(data, isThere), isBuilt];
    return [
      majorityCheck(),
      ...(data.isAlone ? [] : [check('members', members)]),
      check('builds', (context) => builds(context, data)),
      ...(spec['unique'] === true ? [check('duplicates', (context) => noDuplicates(context, data))] : []),
      ...(spec['expireAfterSeconds'] === undefined ? [] : [expired]),
      {
        kind: 'act',
        id: 'build',
        title: text('act.build', { name: spec.name }),
        commands: [
          {
            where: `${data.database}.${data.collection}`,
            command: `db.getSiblingDB(${JSON.stringify(data.database)}).runCommand(${shellText({
              createIndexes: data.collection,
              indexes: [spec],
              ...(!data.isAlone && { commitQuorum: 'votingMembers' }),
            })})`,
          },
        ],
        cancellable: true,
        cleanUpTitle: text('cleanUp', { name: spec.name }),
        observe: async (context) => ((await isThere(context)) ? 'done' : 'not-done'),
        async act(context) {
          await buildUnlessCancelled(context, data, [spec], data.leaveOutMs);
          await context.record('built', true);
          return undefined;
        },
        async cleanUp(context) {
          if (context.recorded('built') === true) return;
          const isOther = (await listIndexes(context, data)).ready.has(spec.name) && !(await isThere(context));
          if (!isOther) await dropIndexes(context, data, [spec.name]); // the build was refused for the sake of the other one
        },
      },
      isBuilt,
    ];
  },
});

type Typed = Pick<
  z.output<typeof Parameters>,
  'keys' | 'unique' | 'sparse' | 'expireAfterSeconds' | 'only' | 'collation'
>;

/** Throws `bad_request` for keys that are no index. */
export function specOf({ keys, unique, sparse, expireAfterSeconds, only, collation }: Typed): IndexSpec {
  const key = typedDocument(keys, 'keys');
  const entries = Object.entries(key);
  const isKind = (kind: unknown): boolean => kind === 1 || kind === -1 || typeof kind === 'string';
  // JavaScript puts names of digits first, whatever order they were written in.
  if (entries.length === 0 || entries.some(([name, kind]) => !isKind(kind) || /^\d+$/.test(name)))
    throw appError('bad_request', 'mongo.no-index-keys', { keys }, { details: { field: 'keys' } });
  if (expireAfterSeconds !== undefined && entries.length > 1)
    throw appError('bad_request', 'mongo.ttl-one-field', {}, { details: { field: 'expireAfterSeconds' } });
  return {
    v: 2,
    key,
    name: entries.map(([name, kind]) => `${name}_${String(kind)}`).join('_'),
    ...(unique === 'true' && { unique: true }),
    ...(sparse === 'true' && { sparse: true }),
    ...(expireAfterSeconds !== undefined && { expireAfterSeconds }),
    ...(only.trim() !== '' && { partialFilterExpression: typedDocument(only, 'only') }),
    ...(collation.trim() !== '' && { collation: typedDocument(collation, 'collation') }),
  };
}

/** The collation that an index has when it names none. */
const usualIn = (ready: ReadonlyMap<string, Document>): Document | undefined =>
  ready.get('_id_')?.['collation'] as Document | undefined;

/** A build that fails does so at its very end. Where nobody could look, that needs consent. */
async function noDuplicates(context: RunbookContext, data: CreateData): Promise<Reading> {
  const { key, partialFilterExpression: only = {}, sparse, collation } = specFromText(data.spec);
  const fields = Object.keys(key);
  const values = Object.fromEntries(fields.map((name, index) => [`k${index}`, entryOf(`$${name}`)]));
  const pipeline = [
    { $match: only as Document },
    ...(sparse === true ? [{ $match: { $or: fields.map((name) => ({ [name]: { $exists: true } })) } }] : []),
    { $project: { _id: 0, ...values } },
    ...Object.keys(values).map((name) => ({ $unwind: { path: `$${name}`, preserveNullAndEmptyArrays: true } })),
    { $group: { _id: Object.fromEntries(Object.keys(values).map((name) => [name, `$${name}`])), count: { $sum: 1 } } },
    { $match: { count: { $gt: 1 } } },
    { $limit: 1 },
  ];
  const found = await lookAtPresent(context, data, (options) =>
    collectionOf(context, data)
      .aggregate(pipeline, { allowDiskUse: true, ...options, ...(collation && { collation }) })
      .toArray(),
  );
  const { acceptUnseen: ok = false } = data;
  if (found === null) return { ok, text: text(ok ? 'duplicates.unknown.accepted' : 'duplicates.unknown') };
  if (found.length === 0) return { ok: true, text: text('duplicates.none') };
  // Two fields of one list were paired in every way; the index pairs them as they stand.
  const isSure = new Set(fields.map((name) => name.split('.')[0])).size === fields.length;
  if (isSure) return { ok: false, text: text('duplicates.some') };
  return { ok, text: text(ok ? 'duplicates.unsure.accepted' : 'duplicates.unsure') };
}

/** As the index has it: a missing field like null, and each value of a list once. An empty list is a value of its own. */
const entryOf = (value: string): Document => ({
  $cond: [
    { $isArray: [value] },
    { $cond: [{ $eq: [value, []] }, [[]], { $setUnion: [value, []] }] },
    { $ifNull: [value, null] },
  ],
});
