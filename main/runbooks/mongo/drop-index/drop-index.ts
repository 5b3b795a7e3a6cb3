// Takes an index out of use, and only then away. A hidden index is kept up to date, so whoever misses it has it back in a moment; a dropped
// one has to be built again.

import { z } from 'zod';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { parseLiveIndex, type LiveIndex } from '../../../servers/mongo/queries/live-index.ts';
import { withExplicitCollation, defaultCollationIn } from '../../../servers/mongo/queries/same-index.ts';
import { formatMongosh } from '../../../servers/mongo/values/print.ts';
import type { RunbookContext, Step } from '../../engine/runbook.ts';
import { runbookOffer, planFigure, check, generalWarning } from '../../../steps/make-steps.ts';
import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import {
  dropIndexes,
  listIndexes,
  formatMongoshCommand,
  runMongoCommand,
  deserialiseIndexSpec,
  serialiseIndexSpec,
  type Namespace,
} from '../indexes.ts';
import { majorityWriteCheck } from '../../../steps/mongo-primary.ts';
import { parseNamespace, requireCollection } from '../reindex/plan.ts';
import type { IndexSpec } from '../reindex/shield.ts';
import { indexHiddenSinceMs, slowCollectionScansSince } from './watched.ts';
import { mongoNowMs } from '../../../steps/mongo-command.ts';
import type en from './en.json';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import { touchesCollection } from '../../data-edits/documents.ts';
import { indexDefinition, inverseOfDrop } from '../create-index/inverses.ts';

const text = textsOf<typeof en>();

const ACTIONS = ['hide', 'drop', 'show'] as const;

interface DropData extends Namespace {
  readonly action: (typeof ACTIONS)[number];
  readonly name: string;
  /** Builds it again, if need be. */
  readonly spec: string;
  readonly acceptVisible: boolean;
}

export const mongoDropIndexRunbook = defineRunbook({
  id: 'mongo.drop-index',
  touches: (data: DropData) => touchesCollection(data.action === 'drop' ? 'dropIndex' : 'collMod')(data),
  undo: {
    inverses(data: DropData) {
      if (data.action === 'drop') return [inverseOfDrop(data)];
      const [namespace, action] = [`${data.database}.${data.collection}`, data.action === 'hide' ? 'show' : 'hide'];
      return [{ runbookId: 'mongo.drop-index', parameters: { namespace, index: data.name, action } }];
    },
  },
  stateOf: (context, { namespace, index }) => indexDefinition(context, namespace!, index!),
  area: 'mongo',
  effect: 'write',
  needs: { mongoCommands: ['dropIndexes'] },
  intends: () => ['changes-collections'],
  texts: wordsIn(import.meta.dirname, '../../../steps'),
  parameters: z.strictObject({
    namespace: parameter(z.string().regex(/^[^.\s$]+\.[^\s$]+$/, 'schema.collection'), {
      kind: 'mongo-collection',
    }),
    index: z.string().min(1).max(1_000),
    action: z.enum(ACTIONS).default('hide'),
    acceptVisible: parameter(z.enum(['true', 'false']).default('false'), {
      when: { name: 'action', in: ['drop'] },
      rare: true,
    }),
  }),
  async plan(context, { namespace: typed, index: name, action, acceptVisible }) {
    const namespace = parseNamespace(typed);
    await requireCollection(context, namespace);
    const { ready } = await listIndexes(context, namespace);
    const spec = ready.get(name);
    if (spec === undefined || name === '_id_')
      throw appError('not_found', 'mongo.no-index-drop', { wanted: name, names: [...ready.keys()].join(', ') });
    const index = parseLiveIndex(spec);
    if (action !== 'drop' && index.isHidden === (action === 'hide'))
      throw appError(
        'conflict',
        `mongo.index-is-${index.isHidden ? 'hidden' : 'shown'}`,
        { name },
        { retryable: false },
      );
    const sizes = await mongoOf(context).readCollections([typed]).catch(discardAs('unknown', null));
    const sizeBytes = sizes?.[typed]?.indexes.find((each) => each.name === name)?.sizeBytes || null;
    return {
      title: text(`plan.title.${action}`, { name, namespace: typed }),
      outcome: { figures: planFigure(text('figure.size'), sizeBytes, 'bytes') },
      changes: [
        {
          where: `${typed} ${name}`,
          now: text(index.isHidden ? 'is.hidden' : 'is.used'),
          after: text(`after.${action}`),
          ...(action === 'drop' && index.isHidden && { seen: await slower(context, namespace, name) }),
        },
      ],
      warnings: [
        ...(action === 'show' ? [] : [generalWarning(text('warning.hint'))]),
        ...(action !== 'show' && index.isUnique ? [text(`warning.unique.${action}`)] : []),
        ...(action !== 'show' && index.ttlSeconds !== null ? [text(`warning.ttl.${action}`)] : []),
      ],
      wayBack:
        action === 'drop'
          ? text('wayBack.drop', { command: buildAgain(namespace, spec, [...ready.values()].map(parseLiveIndex)) })
          : text(`wayBack.${action}`),
      data: {
        ...namespace,
        action,
        name,
        spec: serialiseIndexSpec(spec),
        acceptVisible: acceptVisible === 'true',
      } satisfies DropData,
    };
  },
  steps: (data: DropData): readonly Step[] => [
    majorityWriteCheck(),
    ...(data.action === 'drop' ? [check<RunbookContext>('hidden', (context) => wasWatched(context, data))] : []),
    {
      kind: 'act',
      id: data.action,
      title: text(`act.${data.action}`, { name: data.name }),
      commands: [{ where: `${data.database}.${data.collection}`, command: formatMongosh(commandOf(data)) }],
      cancellable: false,
      observe: async (context) => ((await isDone(context, data)) ? 'done' : 'not-done'),
      async act(context) {
        if (data.action === 'drop') await dropIndexes(context, data, [data.name]);
        else await runMongoCommand(context, data, commandOf(data));
        return undefined;
      },
    },
    {
      kind: 'verify',
      id: 'is-so',
      title: text(`verify.${data.action}`),
      timeoutMs: 30_000,
      pollMs: 250,
      async read(context) {
        const ok = await isDone(context, data);
        return { ok, text: text(ok ? 'isSo.yes' : 'isSo.no') };
      },
    },
  ],
  conclude: concludeWith('indexes', {
    more: (
      _data,
      {
        plan: {
          parameters: { namespace = '', index = '', action = 'hide' },
        },
      },
    ) => ({
      next:
        action === 'hide'
          ? ['drop', 'show'].map((then) => runbookOffer(then, 'mongo.drop-index', { namespace, index, action: then }))
          : [],
    }),
  }),
});

function commandOf({ action, collection, name }: DropData) {
  if (action === 'drop') return { dropIndexes: collection, index: name };
  return { collMod: collection, index: { name, hidden: action === 'hide' } };
}

function buildAgain(namespace: Namespace, { hidden: _hidden, ...spec }: IndexSpec, all: readonly LiveIndex[]): string {
  const index = defaultCollationIn(all) === undefined ? spec : withExplicitCollation(spec);
  return formatMongoshCommand(namespace, { createIndexes: namespace.collection, indexes: [index] });
}

async function isDone(context: RunbookContext, data: DropData): Promise<boolean> {
  const spec = (await listIndexes(context, data)).ready.get(data.name);
  if (data.action === 'drop') return spec === undefined;
  return spec !== undefined && parseLiveIndex(spec).isHidden === (data.action === 'hide');
}

/** Whoever needs it shows up while it is hidden, if somebody looks for a day. */
const WATCHED_MS = 86_400_000;

async function wasWatched(context: RunbookContext, { name, spec, acceptVisible, ...namespace }: DropData) {
  const now = (await listIndexes(context, namespace)).ready.get(name) ?? deserialiseIndexSpec(spec);
  if (!parseLiveIndex(now).isHidden)
    return { ok: acceptVisible, text: text(acceptVisible ? 'hidden.accepted' : 'hidden.not') };
  const sinceMs = await indexHiddenSinceMs(context, namespace, name);
  const hiddenMs = sinceMs === null ? null : Math.max(0, (await mongoNowMs(context)) - sinceMs);
  if (hiddenMs !== null && hiddenMs >= WATCHED_MS) return { ok: true, text: text('hidden.is', { hiddenMs }) };
  const key = hiddenMs === null ? 'hidden.unknown' : 'hidden.short';
  return { ok: acceptVisible, text: text(acceptVisible ? `${key}.accepted` : key, { hiddenMs: hiddenMs ?? 0 }) };
}

async function slower(context: RunbookContext, namespace: Namespace, name: string): Promise<Text> {
  const sinceMs = await indexHiddenSinceMs(context, namespace, name);
  if (sinceMs === null) return text('slower.unknown');
  const { count, slowestMs, unread } = await slowCollectionScansSince(context, namespace, sinceMs);
  if (count > 0) return text('slower.some', { count, slowestMs });
  return unread ? text('slower.unread', { reason: unread }) : text('slower.none');
}
