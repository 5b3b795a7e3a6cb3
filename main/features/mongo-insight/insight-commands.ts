// `marsad queries`, `operations`, `pools`, `indexes` and `elections`: what keeps MongoDB busy, and what it tells of itself.

import { indexAdvice, suggestedIndexAdvice } from '../../../shared/advice/indexes.ts';
import { adviceLines } from '../../terminal/advice.ts';
import { fittingPoolSize } from '../../../shared/views/mongo/pool-settings.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import type { Command } from 'commander';
import {
  INDEX_COLUMNS,
  indexSummary,
  CURRENT_OP_COLUMNS,
  CONNECTION_POOL_COLUMNS,
  READ_PREFERENCE_COLUMNS,
  REPLICA_SET_EVENT_COLUMNS,
  SLOW_QUERY_COLUMNS,
  slowQueriesSummary,
  suggestedIndexTexts,
  MEMBER_FAILURE_COLUMNS,
  replicaSetEventsCoverage,
} from '../../../shared/views/mongo/insight.ts';
import { viewText } from '../../../shared/views/view.ts';
import { rankedListJsonShape, formatRankedList, fetchRankedList } from '../server-lists.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

/** Queries may be long, so their column comes last. */
const QUERY_LAST = SLOW_QUERY_COLUMNS.toSorted((a, b) => Number(a.id === 'shape') - Number(b.id === 'shape'));

export function registerQueries(program: Command): void {
  addView(program, {
    name: 'queries',
    description: t('help.queries'),
    servers: ['mongo'],
    json: {
      ...rankedListJsonShape(),
      sinceMs: t('json.since'),
      slowMs: t('json.slow'),
      leastSlowMs: '',
      rows: [
        {
          ...jsonOutputFields('namespace', 'operation', 'shape', 'count', 'totalMs', 'meanMs', 'worstMs', 'examined'),
          ...jsonOutputFields(
            'running',
            'returned',
            'sortsInMemory',
            'plans',
            'applications',
            'servers',
            'lastMs',
            'indexNow',
          ),
          index: {
            keys: '',
            collation: '',
            replaces: '',
            why: 'scan, sort',
            matching: t('json.matching'),
            ...jsonOutputFields('bytes', 'indexes'),
          },
        },
      ],
    },
    read: (session) => fetchRankedList(session, 'mongo.slowQueries'),
    lines: (list, draw) => [
      ...slowQueriesSummary(list).map(draw.say),
      ...formatRankedList(list, { title: 'mongo.slowQueries', columns: QUERY_LAST, none: 'mongo.noSlow' }, draw),
      ...list.rows.flatMap((row) => [
        ...suggestedIndexTexts(row).map(draw.say),
        ...(row.index === null ? [] : adviceLines(draw, suggestedIndexAdvice(row.namespace, row.index))),
      ]),
    ],
  });
}

export function registerOperations(program: Command): void {
  addView(program, {
    name: 'operations',
    description: t('help.operations'),
    servers: ['mongo'],
    json: {
      ...rankedListJsonShape(),
      rows: [
        {
          opid: t('json.opid'),
          ...jsonOutputFields(
            'server',
            'isPrimary',
            'kind',
            'namespace',
            'shape',
            'runningMs',
            'plan',
            'application',
            'client',
          ),
          isWaiting: t('json.waiting'),
          reason: t('json.reason'),
        },
      ],
    },
    read: (session) => fetchRankedList(session, 'mongo.operations'),
    lines: (list, draw) =>
      formatRankedList(
        list,
        { title: 'mongo.operations', columns: CURRENT_OP_COLUMNS, none: 'mongo.noOperations' },
        draw,
      ),
  });
}

export function registerPools(program: Command): void {
  addView(program, {
    name: 'pools',
    description: t('help.pools'),
    servers: ['mongo'],
    json: {
      ...rankedListJsonShape(),
      rows: [
        {
          ...jsonOutputFields('application', 'driver', 'server', 'hosts', 'connections', 'pooled', 'active'),
          ...jsonOutputFields('clients', 'busy', 'closed', 'keepsClient', 'poolRoom'),
        },
      ],
    },
    read: (session) => fetchRankedList(session, 'mongo.pools'),
    lines: (list, draw) => [
      ...formatRankedList(list, { title: 'mongo.pools', columns: CONNECTION_POOL_COLUMNS }, draw),
      draw.say(viewText('mongo.poolsUntold')),
      ...[fittingPoolSize(list.rows, 'usual') ?? []]
        .flat()
        .flatMap((room) => [
          draw.say(viewText('mongo.pool.fitting', { room })),
          draw.command(marsadCommand('pool-settings', [], { 'pool-size': String(room) })),
        ]),
    ],
  });
}

export function registerIndexes(program: Command): void {
  addView(program, {
    name: 'indexes',
    description: t('help.indexes'),
    servers: ['mongo'],
    json: {
      ...rankedListJsonShape(),
      declaredFault: '',
      refused: t('json.refused'),
      leftOut: t('json.leftOut'),
      rows: [
        {
          ...jsonOutputFields('namespace', 'name', 'keys', 'kinds', 'ttlSeconds', 'sizeBytes'),
          uses: t('json.uses'),
          sinceMs: t('json.usesSince'),
          finding: 'missing, differs, expires-nothing, expiry-stopped, redundant, unused',
          because: '',
        },
      ],
    },
    read: (session) => fetchRankedList(session, 'mongo.indexes'),
    lines: (list, draw) => [
      ...indexSummary(list).map(draw.say),
      ...formatRankedList(list, { title: 'mongo.indexes', columns: INDEX_COLUMNS }, draw),
      ...list.rows.flatMap((row) => indexAdvice(row, list.atMs) ?? []).flatMap((advice) => adviceLines(draw, advice)),
    ],
  });
}

export function registerElections(program: Command): void {
  addView(program, {
    name: 'elections',
    description: t('help.elections'),
    servers: ['mongo'],
    json: {
      ...rankedListJsonShape(),
      sinceMs: t('json.since'),
      rows: [
        {
          ...jsonOutputFields('atMs', 'server'),
          kind: 'elected, stepped-down, rollback, too-stale, started, copied, copy-failed',
          reason: '',
        },
      ],
    },
    read: (session) => fetchRankedList(session, 'mongo.setEvents'),
    lines: (list, draw) => [
      ...formatRankedList(list, { title: 'mongo.events', columns: REPLICA_SET_EVENT_COLUMNS }, draw),
      ...(list.unread.length < list.nodes ? [draw.say(replicaSetEventsCoverage(list))] : []),
    ],
  });
}

export function registerReads(program: Command): void {
  addView(program, {
    name: 'read-preferences',
    alias: 'reads',
    description: t('help.reads'),
    servers: ['mongo'],
    json: {
      atMs: '',
      ways: [
        {
          way: t('json.preference'),
          servers: t('json.servers'),
          medianMs: '',
          lagMs: t('json.lag'),
          why: t('json.nobody'),
        },
      ],
      without: [
        {
          server: t('json.fails'),
          isPrimary: '',
          keepsPrimary: t('json.keepsPrimary'),
          keepsMajorityWrites: t('json.keepsWrites'),
        },
      ],
    },
    async read(session) {
      const { profile } = await connectProfile(session);
      return session.app.call('mongo.readTest', { profileId: profile.id }, { signal: session.signal });
    },
    lines: (view, draw) => [
      ...draw.section('mongo.reads', draw.table(READ_PREFERENCE_COLUMNS, view.ways)),
      ...draw.section('mongo.without', draw.table(MEMBER_FAILURE_COLUMNS, view.without)),
    ],
  });
}
