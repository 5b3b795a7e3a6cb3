// Schema design: whether the data have a shape that lasts.

import { advise } from '../../../../../shared/advice/advice.ts';
import type { Document } from 'mongodb';
import type { ScorecardVerdict } from '../../../../../shared/model/readiness/scorecard.ts';
import { wordingsOf } from '../../../../../shared/text.ts';
import { MONGO_INSPECT_READ_OPTIONS } from '../../../../features/ask-members.ts';
import {
  DAY_MS,
  pointEarned,
  pointMissing,
  pointNotApplicable,
  pointUnknown,
  type ScorecardContext,
  type ScorecardPoint,
} from '../point.ts';
import {
  queryEachCollection,
  largestCollections,
  libraryCollections,
  type MeasuredCollection,
} from '../reads/collections.ts';
import { keySample } from '../reads/keys.ts';
import {
  hasEnoughHistory,
  lastSuccessfulRunMs,
  readLastWeekSeries,
  readRunsOfRunbooks,
  historyTooShortVerdict,
  type MonitoredSeries,
} from '../reads/past.ts';
import { adminCommand, queryMembersForScorecard, highestBy, combineServerVerdicts, sum } from '../reads/servers.ts';
import ar from './schema.ar.json' with { type: 'json' };
import en from './schema.en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

/** A smaller collection is mostly a list of settings, or a leftover. */
const MIN_DOCUMENTS = 1000;

const validators: ScorecardPoint = {
  id: 'schema.validators',
  worth: 3,
  title: w('validators'),
  risk: w('validators.risk'),
  effort: 'day',
  remedy: { place: '#/mongo?tab=data', says: w('validators.do') },
  freshMs: DAY_MS,
  needs: 'mongo',
  async read(context) {
    const { measured, limits, gaps, gapsAmong } = await context.once(largestCollections);
    const all = measured.filter(({ documents }) => documents >= MIN_DOCUMENTS);
    const owned = await libraryCollections(
      context,
      all.some((each) => guardOf(each) !== 'refuses') ? all.map(({ namespace }) => namespace) : [],
    );
    const large = all.filter(({ namespace }) => !owned.has(namespace));
    if (large.length === 0 && all.length > 0)
      return combineServerVerdicts([pointNotApplicable(w('validators.owned'))], gaps);
    if (large.length === 0)
      return combineServerVerdicts(
        gaps.length > 0 ? gaps : [pointUnknown(w('validators.small', { least: MIN_DOCUMENTS }))],
      );
    const open = large.filter((each) => guardOf(each) !== 'refuses');
    if (open.length === 0)
      return combineServerVerdicts(
        [pointEarned(w('validators.all', { large: large.length, least: MIN_DOCUMENTS }), ...limits)],
        gaps,
        gapsAmong(({ documents }) => documents >= MIN_DOCUMENTS),
      );
    const lines = open.map((each) =>
      w(guardOf(each) === 'none' ? 'validators.none' : 'validators.idle', {
        namespace: each.namespace,
        documents: each.documents,
      }),
    );
    // All validators can warn during the same day, so one that has to wait holds up no other.
    const verdict = pointMissing(...lines, w('validators.stages'));
    const remedies: Pick<ScorecardVerdict, 'remedy'>[] = [];
    for (const each of open.slice(0, MAX_OPENED)) {
      const found = await validatorRemedy(context, each);
      if (found.remedy && 'runbookId' in found.remedy) return { ...verdict, ...found };
      remedies.push(found);
    }
    return { ...verdict, ...remedies[0] };
  },
};

/** The log entry "Document would fail validation". */
const WOULD_FAIL = '"id":20294,';

const memberLogs = (context: ScorecardContext) =>
  queryMembersForScorecard(context, (client) => adminCommand(client, { getLog: 'global' }));

/** A rule that is drawn from a sample may not fit what the application writes next. So it only warns at first, for at least a day. */
async function validatorRemedy(
  context: ScorecardContext,
  first: MeasuredCollection,
): Promise<Pick<ScorecardVerdict, 'remedy'>> {
  const { namespace, options } = first;
  if (guardOf(first) === 'none') {
    const [validator] = (await queryEachCollection(context, [first], suggestedValidator)).found;
    return validator ? { remedy: advise('validator.try', { namespace, validator }) } : {};
  }
  if (options['validationLevel'] === 'off') return { remedy: advise('validator.try', { namespace }) };
  const [runs, logs] = await Promise.all([
    readRunsOfRunbooks(context, 'mongo.set-validator'),
    context.once(memberLogs),
  ]);
  const hasWarned = logs.answered.some(({ answer }) =>
    (answer['log'] as readonly string[]).some(
      (line) => line.includes(WOULD_FAIL) && line.includes(JSON.stringify(namespace)),
    ),
  );
  const isTried = logs.gaps.length === 0 && context.nowMs - lastSuccessfulRunMs(runs, namespace) >= DAY_MS;
  if (isTried && !hasWarned) return { remedy: advise('validator.enforce', { namespace }) };
  return { remedy: { place: '#/mongo?tab=data', says: w(hasWarned ? 'validators.warned' : 'validators.wait') } };
}

function guardOf({ options }: MeasuredCollection): 'none' | 'idle' | 'refuses' {
  if (Object.keys((options['validator'] ?? {}) as Document).length === 0) return 'none';
  return options['validationLevel'] === 'off' || options['validationAction'] === 'warn' ? 'idle' : 'refuses';
}

const SAMPLED_AT_EACH_END = 100;
const MAX_FIELDS = 20;
/** Drivers choose among these by the value, so a rule must take all of them. */
const NUMBERS = new Set(['int', 'long', 'double', 'decimal']);

/** Asks for the fields that all of the oldest and the newest documents have, with one type. No value leaves the server. */
async function suggestedValidator({ collection }: MeasuredCollection): Promise<string | null> {
  const named = { input: { $objectToArray: '$$ROOT' }, in: ['$$this.k', { $type: '$$this.v' }] };
  const readEnd = (_id: 1 | -1) => {
    const stages = [
      { $sort: { _id } },
      { $limit: SAMPLED_AT_EACH_END },
      { $project: { _id: 0, fields: { $slice: [{ $map: named }, 100] } } },
    ];
    return collection
      .aggregate<{ fields: [name: string, type: string][] }>(stages, MONGO_INSPECT_READ_OPTIONS)
      .toArray();
  };
  const rows = [...(await readEnd(1)), ...(await readEnd(-1))];
  const typed = rows.flatMap(({ fields }) =>
    fields.map(([name, type]) => ({ name, type: NUMBERS.has(type) ? 'number' : type })),
  );
  const common = [...Map.groupBy(typed, ({ name }) => name)]
    .filter(([name, all]) => /^[A-Za-z]\w*$/.test(name) && all.length === rows.length)
    .filter(([, all]) => all.every(({ type }) => type === all[0]!.type && type !== 'null'))
    .slice(0, MAX_FIELDS);
  if (common.length === 0) return null;
  const properties = Object.fromEntries(common.map(([name, all]) => [name, { bsonType: all[0]!.type }]));
  return JSON.stringify({ $jsonSchema: { required: Object.keys(properties), properties } });
}

/** A quarter of the 16 MB at which MongoDB refuses a document. */
const LARGE_DOCUMENT_BYTES = 4_000_000;
/** So many collections are opened, and of each no more than about so much is read. */
const MAX_OPENED = 20;
const MAX_READ_BYTES = 32_000_000;
const MAX_READ = 20_000;
const MAX_SAMPLED = 500;

const documentSize: ScorecardPoint = {
  id: 'schema.document-size',
  worth: 3,
  title: w('document-size'),
  risk: w('document-size.risk'),
  effort: 'week',
  remedy: { place: '#/mongo?tab=data', says: w('document-size.do') },
  freshMs: DAY_MS,
  needs: 'mongo',
  async read(context) {
    const { measured, limits, gaps } = await context.once(largestCollections);
    const opened = measured.filter(({ documents }) => documents > 0).slice(0, MAX_OPENED);
    const asked = await queryEachCollection(context, opened, largestDocument);
    const large = asked.found
      .filter(({ bytes }) => bytes >= LARGE_DOCUMENT_BYTES)
      .toSorted((a, b) => b.bytes - a.bytes);
    if (large[0] !== undefined) {
      const place = `#/mongo?${new URLSearchParams({ tab: 'data', collection: large[0].namespace })}`;
      const lines = large.map(({ namespace, bytes }) => w('document-size.large', { namespace, bytes }));
      return { ...pointMissing(...lines), remedy: { place, says: w('document-size.do') } };
    }
    const largest = highestBy(asked.found, ({ bytes }) => bytes);
    if (largest === undefined)
      return combineServerVerdicts(
        gaps.length + asked.gaps.length > 0 ? [] : [pointUnknown(w('document-size.none'))],
        gaps,
        asked.gaps,
      );
    const extent = {
      seen: sum(asked.found.map(({ seen }) => seen)),
      all: sum(measured.map(({ documents }) => documents)),
      opened: opened.length,
    };
    return combineServerVerdicts(
      [pointEarned(w('document-size.largest', largest), w('document-size.seen', extent), ...limits)],
      gaps,
      asked.gaps,
    );
  },
};

async function largestDocument({ namespace, collection, documents, dataBytes }: MeasuredCollection) {
  const isSmall = dataBytes <= MAX_READ_BYTES && documents <= MAX_READ;
  const affordable = Math.ceil(Math.min(MAX_SAMPLED, (MAX_READ_BYTES * documents) / dataBytes));
  // For a sample of 5 % or more, or of a hundred documents or fewer, the server would read and sort all of them.
  const size = Math.min(affordable, Math.floor(documents / 25));
  const part = isSmall ? { $limit: MAX_READ } : documents > 100 ? { $sample: { size } } : { $limit: affordable };
  const group = { $group: { _id: null, bytes: { $max: { $bsonSize: '$$ROOT' } }, seen: { $sum: 1 } } };
  const [found] = await collection
    .aggregate<{ bytes: number; seen: number }>([part, group], MONGO_INSPECT_READ_OPTIONS)
    .toArray();
  return { namespace, bytes: found?.bytes ?? 0, seen: found?.seen ?? 0 };
}

/** A young collection doubles within days, and harms nobody. */
const MIN_GROWING_BYTES = 10_000_000;
const DOUBLES_MS = 90 * DAY_MS;
/** A monthly archive may be some days late. */
const ARCHIVED_MS = 35 * DAY_MS;

const growth: ScorecardPoint = {
  id: 'schema.growth',
  worth: 2,
  title: w('growth'),
  risk: w('growth.risk'),
  effort: 'hour',
  remedy: { place: '#/mongo?tab=data', says: w('growth.do') },
  freshMs: DAY_MS,
  needs: 'mongo',
  async read(context) {
    const { measured, limits, gaps, gapsAmong } = await context.once(largestCollections);
    if (measured.length === 0) return combineServerVerdicts(gaps);
    const [lines, archives] = await Promise.all([
      readLastWeekSeries(context, 'data.bytes'),
      readRunsOfRunbooks(context, 'mongo.archive'),
    ]);
    const longest = highestBy([...lines.values()], ({ watchedMs }) => watchedMs);
    if (!hasEnoughHistory(longest)) return historyTooShortVerdict('MongoDB', longest);
    const unbounded = measured
      .filter(({ dataBytes }) => dataBytes >= MIN_GROWING_BYTES)
      .filter(
        ({ options, indexes }) =>
          options['capped'] !== true &&
          options['expireAfterSeconds'] === undefined &&
          indexes.every(({ ttlSeconds }) => ttlSeconds === null),
      )
      .filter(({ namespace }) => context.nowMs - lastSuccessfulRunMs(archives, namespace) > ARCHIVED_MS);
    // An archive would take waiting jobs, or a part of each file.
    const owned = await libraryCollections(
      context,
      unbounded.map(({ namespace }) => namespace),
    );
    const faults = unbounded.flatMap(
      (each) => growthOf(each, lines.get(each.namespace), owned.has(each.namespace)) ?? [],
    );
    return combineServerVerdicts(
      [...faults, pointEarned(w('growth.none', { watchedMs: longest.watchedMs, least: MIN_GROWING_BYTES }), ...limits)],
      gaps,
      gapsAmong(({ dataBytes }) => dataBytes >= MIN_GROWING_BYTES),
    );
  },
};

/** Null: it grows slowly, or not at all. */
function growthOf(
  { namespace, dataBytes }: MeasuredCollection,
  line: MonitoredSeries | undefined,
  isOwned: boolean,
): ScorecardVerdict | null {
  if (!hasEnoughHistory(line)) return historyTooShortVerdict(namespace, line);
  const [first, last] = [line.samples[0]!, line.samples.at(-1)!];
  const [grown, spanMs] = [last.value - first.value, last.atMs - first.atMs];
  const doublesMs = (dataBytes * spanMs) / grown;
  if (grown <= 0 || doublesMs > DOUBLES_MS) return null;
  return {
    ...pointMissing(w('growth.fast', { namespace, dataBytes, grown, spanMs, doublesMs })),
    ...(!isOwned && { remedy: advise('mongo.archive', { namespace }) }),
  };
}

/** Some keys of tools and trials are on every server. */
const MAX_NAMELESS = 0.05;

const keyNames: ScorecardPoint = {
  id: 'schema.key-names',
  worth: 2,
  title: w('key-names'),
  risk: w('key-names.risk'),
  effort: 'day',
  remedy: { place: '#/redis?tab=keys', says: w('key-names.do') },
  freshMs: DAY_MS,
  needs: 'redis',
  async read(context) {
    const { report, extent, keyGaps } = await context.once(keySample);
    const { families, moreFamilies, seen } = report;
    if (seen === 0) return combineServerVerdicts(keyGaps);
    // The id stands where the name should: `1047`, or a bare hash.
    const nameless = families.filter(({ pattern }) => !/\p{L}/u.test(pattern));
    const share = sum(nameless.map((family) => family.seen)) / seen;
    if (share > MAX_NAMELESS) return pointMissing(w('key-names.nameless', { share }), extent);
    const unlisted = 1 - sum(families.map((family) => family.seen)) / seen;
    // Names that have nothing in common are each a family of their own.
    if (unlisted > 0.5)
      return pointMissing(w('key-names.scattered', { share: unlisted, families: moreFamilies }), extent);
    return combineServerVerdicts(
      [pointEarned(w('key-names.named', { share: 1 - share, families: families.length + moreFamilies }), extent)],
      keyGaps,
    );
  },
};

export const schemaScorecardPoints: readonly ScorecardPoint[] = [validators, documentSize, growth, keyNames];
