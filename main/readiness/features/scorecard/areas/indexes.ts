// Indexes: whether MongoDB has those it needs, and none that only cost.

import { advise } from '../../../../../shared/advice/advice.ts';
import type { IndexList, IndexRow, SlowQuery } from '../../../../../shared/contract/mongo/insight.ts';
import type { ScorecardRemedy, ScorecardVerdict } from '../../../../../shared/model/readiness/scorecard.ts';
import { wordingsOf } from '../../../../../shared/text.ts';
import { indexAdvice, indexRemoval, suggestedIndexAdvice } from '../../../../../shared/advice/indexes.ts';
import { UNUSED_INDEX_WINDOW_MS } from '../../../../servers/mongo/queries/live-index.ts';
import { MONGO_INSPECT_READ_OPTIONS } from '../../../../features/ask-members.ts';
import { detectStoppedTtlMonitor } from '../../../../features/mongo-insight/expiry.ts';
import { readIndexes } from '../../../../features/mongo-insight/indexes.ts';
import {
  DAY_MS,
  pointEarned,
  HOUR_MS,
  pointMissing,
  pointNotApplicable,
  pointUnknown,
  type ScorecardPoint,
  type ScorecardContext,
} from '../point.ts';
import {
  queryEachCollection,
  largestCollections,
  libraryCollections,
  type MeasuredCollection,
} from '../reads/collections.ts';
import { lastSuccessfulRunMs, readRunsOfRunbooks, WEEK_MS } from '../reads/past.ts';
import {
  unreadServerVerdicts,
  highestBy,
  logTooShortVerdicts,
  memberStatuses,
  mongoTraffic,
  combineServerVerdicts,
  lowTrafficVerdicts,
} from '../reads/servers.ts';
import ar from './indexes.ar.json' with { type: 'json' };
import en from './indexes.en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

const COMMON = { freshMs: DAY_MS, needs: 'mongo' } as const;

interface Indexes {
  readonly list: IndexList;
  readonly gaps: readonly ScorecardVerdict[];
  /** Where a collection that was not looked at may have an index. */
  readonly leftOut: readonly ScorecardVerdict[];
}

async function allIndexes(context: ScorecardContext): Promise<Indexes> {
  const { session, nowMs, signal, once } = context;
  const { measured, gapsAmong, gaps } = await once(largestCollections);
  const list = await readIndexes(session, nowMs, signal, (among) => libraryCollections(context, among), {
    only: measured.map(({ namespace }) => namespace),
  });
  const refused = list.refused.map((namespace) => pointUnknown(w('refused', { namespace })));
  // A member that is down has the same indexes as the others. Only its counters are missed.
  const silent = list.unread.length === list.nodes ? unreadServerVerdicts(list.unread) : [];
  const leftOut = gapsAmong(({ indexes }) => indexes.length > 1);
  return { list, gaps: [...gaps, ...refused, ...silent], leftOut };
}

const about = ({ namespace, name, keys, because, sizeBytes }: IndexRow) => ({
  namespace,
  name,
  keys,
  because: because ?? '',
  bytes: sizeBytes ?? 0,
});

const INDEXES_TAB: ScorecardRemedy = { place: '#/mongo?tab=indexes', says: w('review') };

const WATCH_HIDDEN: ScorecardRemedy = { place: '#/mongo?tab=queries', says: w('watch-hidden') };

const declared: ScorecardPoint = {
  ...COMMON,
  id: 'indexes.declared',
  worth: 2,
  title: w('declared'),
  risk: w('declared.risk'),
  effort: 'hour',
  remedy: { place: '#/mongo?tab=indexes', says: w('declared.do') },
  async read(context) {
    if ((context.profile.mongo?.indexes ?? '').trim() === '') return pointMissing(w('declared.none'));
    const { list, gaps } = await context.once(allIndexes);
    if (list.declaredFault !== null) return pointMissing(w('declared.fault', { fault: list.declaredFault }));
    const wanted = list.rows.filter(({ kinds }) => kinds.includes('declared'));
    if (wanted.length === 0) return gaps.length > 0 ? combineServerVerdicts(gaps) : pointMissing(w('declared.none'));
    const faults = wanted.flatMap((row): ScorecardVerdict[] => {
      if (row.finding !== 'missing' && row.finding !== 'differs') return [];
      return [
        {
          ...pointMissing(w(`declared.${row.finding}`, about(row))),
          remedy: indexAdvice(row, context.nowMs) ?? INDEXES_TAB,
        },
      ];
    });
    return combineServerVerdicts([...faults, pointEarned(w('declared.all', { wanted: wanted.length }))], gaps);
  },
};

/** Once or twice is somebody who looks something up. */
const FEWEST_SCANS = 3;
/** A small collection is read quickly: what made that query slow was something else. */
const MIN_EXAMINED = 1000;
/** A server that only writes down slower queries hides too much. */
const HIGHEST_SLOW_MS = 1000;

const noScans: ScorecardPoint = {
  ...COMMON,
  id: 'indexes.no-scans',
  worth: 3,
  title: w('no-scans'),
  risk: w('no-scans.risk'),
  effort: 'hour',
  remedy: { place: '#/mongo?tab=queries', says: w('no-scans.do') },
  async read(context) {
    const { call, once, profileId, nowMs } = context;
    const [slow, statuses] = await Promise.all([call('mongo.slowQueries', { profileId }), once(memberStatuses)]);
    const scans = slow.rows.filter(({ plans, lastMs }) => plans.includes('COLLSCAN') && nowMs - lastMs < WEEK_MS);
    const faults = [
      ...scans
        .filter(
          ({ count, examined, indexNow }) =>
            count >= FEWEST_SCANS && (examined ?? Infinity) >= MIN_EXAMINED && indexNow === null,
        )
        .map(scanning),
      ...(await recordedScans(context, new Set(scans.map(({ namespace }) => namespace)))),
    ];
    if (faults.length > 0) return combineServerVerdicts(faults);
    const { slowMs, sinceMs } = slow;
    if (slowMs !== null && slowMs > HIGHEST_SLOW_MS) {
      const remedy = advise('mongo.slow-log');
      return { ...pointUnknown(w('no-scans.blind', { slowMs })), remedy };
    }
    const traffic = mongoTraffic(statuses);
    const spanMs = Math.min(WEEK_MS, traffic.spanMs, sinceMs === null ? Infinity : Math.max(0, nowMs - sinceMs));
    const gaps = slow.unread.length > 0 ? unreadServerVerdicts(slow.unread) : statuses.gaps;
    const unread = slowMs === null && gaps.length === 0 ? [pointUnknown(w('no-scans.threshold'))] : [];
    return combineServerVerdicts(
      [pointEarned(w('no-scans.none', { spanMs }))],
      gaps,
      lowTrafficVerdicts(traffic),
      logTooShortVerdicts(spanMs, traffic),
      unread,
    );
  },
};

function scanning({ namespace, shape, count, meanMs, index }: SlowQuery): ScorecardVerdict {
  const verdict = pointMissing(w('no-scans.found', { namespace, shape, times: count, meanMs }));
  return index === null
    ? verdict
    : {
        ...verdict,
        remedy: suggestedIndexAdvice(namespace, index),
      };
}

/** The log of a busy member turns over within minutes. `inLog`: of these collections it still tells, and tells more. */
async function recordedScans(
  context: ScorecardContext,
  inLog: ReadonlySet<string>,
): Promise<readonly ScorecardVerdict[]> {
  const { call, profileId, nowMs } = context;
  const [{ events }, builds] = await Promise.all([
    call('recorder.events', { profileId, fromMs: nowMs - WEEK_MS, toMs: nowMs, search: 'COLLSCAN' }),
    readRunsOfRunbooks(context, 'mongo.create-index', 'mongo.roll-index'),
  ]);
  const scans = events.flatMap(({ atMs, facts = {} }) => {
    const { namespace = '', examined, sender } = facts;
    const counts = Number(examined) >= MIN_EXAMINED && sender !== 'marsad';
    return counts && !inLog.has(namespace) && atMs > lastSuccessfulRunMs(builds, namespace)
      ? [{ namespace, atMs }]
      : [];
  });
  return [...Map.groupBy(scans, ({ namespace }) => namespace)]
    .filter(([, same]) => same.length >= FEWEST_SCANS)
    .map(([namespace, same]) => ({
      ...pointMissing(w('no-scans.earlier', { namespace, times: same.length, atMs: same[0]!.atMs })),
      remedy: { place: '#/recorder', says: w('no-scans.do') },
    }));
}

/** It refuses no duplicate, deletes nothing, and nobody has declared it. */
const onlyFinds = ({ name, kinds }: IndexRow): boolean =>
  name !== '_id_' && !kinds.some((kind) => kind === 'unique' || kind === 'ttl' || kind === 'declared');

const noDuplicates: ScorecardPoint = {
  ...COMMON,
  id: 'indexes.no-duplicates',
  worth: 2,
  title: w('no-duplicates'),
  risk: w('no-duplicates.risk'),
  effort: 'day',
  remedy: INDEXES_TAB,
  async read(context) {
    const { list, gaps, leftOut } = await context.once(allIndexes);
    const faults = list.rows.flatMap((row): ScorecardVerdict[] => {
      const key =
        row.finding === 'redundant' ? 'redundant' : onlyFinds(row) && row.kinds.includes('hidden') ? 'hidden' : null;
      return key === null
        ? []
        : [
            {
              ...pointMissing(w(`no-duplicates.${key}`, about(row))),
              remedy: indexRemoval(row, context.nowMs) ?? WATCH_HIDDEN,
            },
          ];
    });
    const indexes = list.rows.filter(({ finding }) => finding !== 'missing').length;
    return combineServerVerdicts([...faults, pointEarned(w('no-duplicates.none', { indexes }))], gaps, leftOut);
  },
};

const used: ScorecardPoint = {
  ...COMMON,
  id: 'indexes.used',
  worth: 2,
  title: w('used'),
  risk: w('used.risk'),
  effort: 'day',
  remedy: INDEXES_TAB,
  async read(context) {
    const { list, gaps, leftOut } = await context.once(allIndexes);
    const rows = list.rows.filter(onlyFinds);
    if (rows.length === 0) return combineServerVerdicts([pointNotApplicable(w('used.none'))], gaps, leftOut);
    if (list.unread.length > 0) return combineServerVerdicts(unreadServerVerdicts(list.unread));
    const faults = rows.flatMap((row): ScorecardVerdict[] => {
      if (row.uses === null || row.sinceMs === null) return [pointUnknown(w('used.uncounted', about(row)))];
      const values = { ...about(row), spanMs: Math.max(0, context.nowMs - row.sinceMs) };
      if (row.finding === 'unused')
        return [{ ...pointMissing(w('used.never', values)), remedy: indexRemoval(row, context.nowMs) ?? WATCH_HIDDEN }];
      // After a month, one that has no such finding is the index of a shard key, or is named as redundant.
      return row.uses === 0 && values.spanMs < UNUSED_INDEX_WINDOW_MS ? [pointUnknown(w('used.not-yet', values))] : [];
    });
    const spanMs = Math.max(
      0,
      context.nowMs - (highestBy(rows, ({ sinceMs }) => -(sinceMs ?? Infinity))?.sinceMs ?? 0),
    );
    const inUse = rows.filter(({ uses }) => (uses ?? 0) > 0).length;
    return combineServerVerdicts([...faults, pointEarned(w('used.all', { inUse, spanMs }))], gaps, leftOut);
  },
};

/** The server looks once a minute, and may need a while for many documents. */
const OVERDUE_MS = HOUR_MS;

const expiry: ScorecardPoint = {
  ...COMMON,
  id: 'indexes.expiry',
  worth: 1,
  title: w('expiry'),
  risk: w('expiry.risk'),
  effort: 'hour',
  remedy: { place: '#/mongo?tab=indexes', says: w('expiry.do') },
  async read(context) {
    const { measured, gapsAmong, gaps } = await context.once(largestCollections);
    const leftOut = gapsAmong(({ indexes }) => indexes.length > 1);
    const expiring = measured.filter(({ indexes }) => indexes.some(({ ttlSeconds }) => ttlSeconds !== null));
    if (expiring.length === 0) return combineServerVerdicts([pointNotApplicable(w('expiry.none'))], gaps, leftOut);
    const because = await detectStoppedTtlMonitor(context.session.mongo!.client(), context.nowMs);
    if (because !== null) return pointMissing(w('expiry.stopped', { because }));
    const asked = await queryEachCollection(context, expiring, (each) => expiryOf(each, context.nowMs));
    const verdicts = asked.found.flat();
    if (verdicts.length + asked.gaps.length === 0) return pointUnknown(w('expiry.empty'));
    return combineServerVerdicts(verdicts, gaps, asked.gaps, leftOut);
  },
};

/** The index itself tells its oldest date at once. A hidden one cannot be asked, and an empty collection shows nothing. */
async function expiryOf(
  { namespace, collection, indexes, documents }: MeasuredCollection,
  nowMs: number,
): Promise<ScorecardVerdict[]> {
  const verdicts: ScorecardVerdict[] = [];
  for (const { name, key, ttlSeconds, isHidden, isPartial, isSparse } of indexes) {
    if (ttlSeconds === null || isHidden || documents === 0) continue;
    const field = key[0]![0];
    const options = { ...MONGO_INSPECT_READ_OPTIONS, hint: name, returnKey: true, sort: { [field]: 1 } } as const;
    const oldest: unknown = (await collection.findOne({ [field]: { $type: 'date' } }, options))?.[field];
    if (oldest instanceof Date) {
      const lateMs = nowMs - oldest.getTime() - ttlSeconds * 1000;
      verdicts.push(
        lateMs > OVERDUE_MS
          ? pointMissing(w('expiry.overdue', { namespace, name, lateMs }))
          : pointEarned(w('expiry.works', { namespace, name })),
      );
    } else if (!isPartial && !isSparse) verdicts.push(pointMissing(w('expiry.no-dates', { namespace, name, field })));
  }
  return verdicts;
}

export const indexScorecardPoints: readonly ScorecardPoint[] = [noScans, declared, noDuplicates, used, expiry];
