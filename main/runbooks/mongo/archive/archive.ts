// Moves old documents into an archive, or deletes them, by a rule: documents with these values whose date is so long ago. Run the other way
// round, it brings them back.

import type { Document } from 'mongodb';
import { z } from 'zod';
import { someOf, text, type Text } from '../../../../shared/text.ts';
import { shellText } from '../../../backup/mongo/bson/document-text.ts';
import { appError } from '../../../kit/app-error.ts';
import { defineRunbook, type Reading, type RunbookContext, type Step } from '../../../runbook/runbook.ts';
import { check, choice, field, wordsIn, Duration } from '../../parts.ts';
import { listIndexes, type Namespace, inTime, collectionOf, LOOK } from '../indexes.ts';
import { majorityCheck } from '../primary.ts';
import { parseNamespace, requireCollection } from '../reindex/plan.ts';
import { typedDocument } from '../typed-document.ts';
import { moveDocuments } from './move-documents.ts';

const ACTIONS = ['archive', 'delete'] as const;
const NAMESPACE = /^[^.\s$]+\.[^\s$]+$/;

const Parameters = z.strictObject({
  namespace: z.string().regex(NAMESPACE, 'write database.collection'),
  what: z.enum(ACTIONS).default('archive'),
  only: z.string().max(10_000).default(''),
  date: z.string().max(200).default(''),
  olderThan: Duration.optional(),
  into: z
    .string()
    .regex(/^$|^[^.\s$]+\.[^\s$]+$/, 'write database.collection')
    .default(''),
});

interface ArchiveData {
  readonly from: Namespace;
  readonly into: Namespace | null;
  /** What the user typed. */
  readonly only: string;
  /** The field with the date, and how long ago that has to be. */
  readonly date: string | null;
  readonly olderThanMs: number;
}

const DONE = 'moved';
const BEFORE = 'before';

export const mongoArchive = defineRunbook({
  id: 'mongo.archive',
  area: 'mongo',
  effect: 'destroy',
  texts: wordsIn(import.meta.dirname, '..'),
  fields: [
    { ...field('namespace', 'mongo-collection', false), required: true },
    choice('what', 'archive', ACTIONS, { hasHelp: false }),
    field('only', 'text'),
    field('date', 'text'),
    field('olderThan', 'text'),
    { ...field('into', 'text'), when: { name: 'what', in: ['archive'] } },
  ],
  parameters: Parameters,
  about: ({ from, into }: ArchiveData) => ({
    from: `${from.database}.${from.collection}`,
    ...(into && { into: `${into.database}.${into.collection}` }),
  }),
  async plan(context, { namespace, what, only, date, olderThan, into: typed }) {
    const from = parseNamespace(namespace);
    await requireCollection(context, from);
    const filter = typedDocument(only, 'only');
    const isDated = date.trim() !== '';
    if (!isDated && Object.keys(filter).length === 0)
      throw appError('bad_request', 'mongo.no-rule', {}, { details: { field: 'only' } });
    if (isDated !== (olderThan !== undefined))
      throw appError('bad_request', 'mongo.half-a-rule', {}, { details: { field: isDated ? 'olderThan' : 'date' } });
    const into = what === 'delete' ? null : parseNamespace(typed === '' ? `${namespace}_archive` : typed);
    const intoName = into === null ? '' : `${into.database}.${into.collection}`;
    if (intoName === namespace) throw appError('bad_request', 'mongo.same-place', {}, { details: { field: 'into' } });
    const data: ArchiveData = { from, into, only, date: isDated ? date.trim() : null, olderThanMs: olderThan ?? 0 };
    const rule = ruleText(data);
    return {
      title: text(`plan.title.${what}`, { namespace, into: intoName }),
      changes: [
        {
          where: namespace,
          now: rule,
          after: text(`after.${what}`, { into: intoName }),
          seen: await seen(context, data),
        },
      ],
      warnings: [text('warning.references'), text('warning.disk')],
      wayBack: into === null ? text('wayBack.delete') : text('wayBack.archive', { into: intoName, namespace }),
      data,
    };
  },
  steps: (data: ArchiveData): readonly Step[] => [
    majorityCheck(),
    check('dates', (context) => areDates(context, data)),
    ...(data.into === null ? [] : [check('expiry', (context) => keepsAll(context, data.into!))]),
    {
      kind: 'act',
      id: 'move',
      title: text(data.into === null ? 'act.delete' : 'act.archive'),
      commands: [{ where: 'primary', command: commandText(data) }],
      cancellable: true,
      observe: async (context) => (context.recorded(DONE) === undefined ? 'not-done' : 'done'),
      async act(context) {
        const beforeMs = Number(context.recorded(BEFORE) ?? context.clock.now() - data.olderThanMs);
        await context.record(BEFORE, beforeMs);
        const filter = filterOf(data, beforeMs);
        const total = (await countOf(context, data.from, filter)) ?? 0;
        const moved = await moveDocuments(context, { from: data.from, into: data.into, filter, total });
        const { removed, changed, refused, taken } = moved;
        if (refused > 0) await context.missing('refused', text('missing.refused', { count: refused }));
        if (taken.length > 0)
          await context.missing(
            'taken',
            text('missing.taken', { count: taken.length, ids: someOf(taken.map(shellText)) }),
          );
        await context.record(DONE, { removed, changed, refused, taken: taken.length });
        return text('act.done', { count: removed, changed });
      },
    },
  ],
});

function filterOf({ only, date }: ArchiveData, beforeMs: number): Document {
  const filter = typedDocument(only, 'only');
  return date === null ? filter : { $and: [filter, { [date]: { $lt: new Date(beforeMs) } }] };
}

function ruleText({ only, date, olderThanMs }: ArchiveData): Text {
  const key = date === null ? 'rule.only' : only.trim() === '' ? 'rule.date' : 'rule.both';
  return text(key, { only: only.trim(), date: date ?? '', olderThanMs });
}

async function seen(context: RunbookContext, data: ArchiveData): Promise<Text> {
  const filter = filterOf(data, context.clock.now() - data.olderThanMs);
  const count = await countOf(context, data.from, filter);
  const samples = count === 0 ? '' : await samplesOf(context, data.from, filter);
  const known = count === null ? 'unknown' : 'count';
  return text(samples === '' ? `seen.${known}` : `seen.${known}.samples`, { count: count ?? 0, samples });
}

const SAMPLES = 5;
const SAMPLE_LENGTH = 200;

/** What the rule finds, so that nobody deletes what he did not mean. Empty: finding them takes too long. */
async function samplesOf(context: RunbookContext, from: Namespace, filter: Document): Promise<string> {
  const found = await inTime(from, () => collectionOf(context, from).find(filter, LOOK).limit(SAMPLES).toArray());
  const written = (found ?? []).map(shellText);
  return written.map((each) => (each.length > SAMPLE_LENGTH ? `${each.slice(0, SAMPLE_LENGTH)}…` : each)).join(' · ');
}

/** Null: it would take too long. */
function countOf(context: RunbookContext, from: Namespace, filter: Document): Promise<number | null> {
  return inTime(from, () => collectionOf(context, from).countDocuments(filter, LOOK));
}

/** A text that looks like a date is older than nothing: the rule would find no document, and nobody would notice. */
async function areDates(context: RunbookContext, { from, date }: ArchiveData): Promise<Reading> {
  if (date === null) return { ok: true, text: text('dates.none') };
  const isThere = (filter: Document) =>
    inTime(from, async () => (await collectionOf(context, from).findOne(filter, LOOK)) !== null);
  const isDated = await isThere({ [date]: { $type: 'date' } });
  if (isDated === null) return { ok: true, text: text('dates.unknown', { date }) };
  const ok = isDated || (await isThere({})) === false;
  return { ok, text: text(ok ? 'dates.ok' : 'dates.not', { date }) };
}

/** An index that lets documents expire would delete old ones within a minute of their arrival, and they are nowhere else. */
async function keepsAll(context: RunbookContext, into: Namespace): Promise<Reading> {
  const ready = await listIndexes(context, into).then(
    (indexes) => [...indexes.ready.values()],
    (error: unknown) => {
      if ((error as { readonly code?: unknown }).code === 'not_found') return []; // it is made by the first document
      throw error;
    },
  );
  const expiring = ready.find((index) => index['expireAfterSeconds'] !== undefined);
  if (expiring === undefined) return { ok: true, text: text('expiry.none') };
  const name = String(expiring['name']);
  return { ok: false, text: text('expiry.there', { name, into: `${into.database}.${into.collection}` }) };
}

function commandText({ from, into, only, date, olderThanMs }: ArchiveData): string {
  const conditions = [
    only.trim(),
    ...(date === null ? [] : [`${date}: { $lt: new Date(Date.now() - ${olderThanMs}) }`]),
  ];
  const rule = `{ ${conditions.filter(Boolean).join(', ')} }`;
  return into === null
    ? `db.${from.collection}.deleteMany(${rule})  // in batches, each document only if it is unchanged`
    : `db.${from.collection}.find(${rule}) → ${into.database}.${into.collection}, compared, then deleted if unchanged`;
}
