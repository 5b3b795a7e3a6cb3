// `marsad collections` and `fields`: what MongoDB is filled with.

import type { Command } from 'commander';
import type { CollectionSample } from '../../../shared/contract/mongo/data.ts';
import {
  COLLECTION_COLUMNS,
  collectionsSummary,
  DROPPED_COLUMNS,
  VIEW_COLUMNS,
  SAMPLED_FIELD_COLUMNS,
  LARGEST_DOCUMENT_COLUMNS,
  collectionSampleSummary,
} from '../../../shared/views/mongo/data.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import { rankedListJsonShape, formatRankedList, fetchRankedList } from '../server-lists.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function registerCollections(program: Command): void {
  addView(program, {
    name: 'collections',
    description: t('help.collections'),
    servers: ['mongo'],
    json: {
      ...rankedListJsonShape(),
      rows: [
        {
          ...jsonOutputFields('namespace', 'documents', 'dataBytes', 'meanBytes', 'indexBytes', 'indexes'),
          storageBytes: t('json.storage'),
          reusableBytes: t('json.reusable'),
          grown: t('json.grown'),
        },
      ],
      views: [jsonOutputFields('namespace', 'type', 'viewOn')],
      dropped: [jsonOutputFields('namespace', 'was', 'documents', 'diskBytes')],
      grownSinceMs: '',
    },
    read: (session) => fetchRankedList(session, 'mongo.collections'),
    lines: (list, draw) => [
      ...collectionsSummary(list).map(draw.say),
      ...formatRankedList(
        list,
        { title: 'mongo.collections', columns: COLLECTION_COLUMNS, none: 'mongo.noCollections' },
        draw,
      ),
      ...draw.section('mongo.views', draw.table(VIEW_COLUMNS, list.views)),
      ...draw.section('mongo.dropped', draw.table(DROPPED_COLUMNS, list.dropped)),
    ],
  });
}

export function registerFields(program: Command): void {
  addView<CollectionSample, ViewCommandOptions>(program, {
    name: 'fields <collection>',
    description: t('help.fields'),
    servers: ['mongo'],
    json: {
      atMs: '',
      sampled: t('json.sampled'),
      fields: [
        {
          path: '',
          types: [{ name: '', share: '0–1' }],
          present: t('json.present'),
          distinct: t('json.distinct'),
          commonest: t('json.commonest'),
          shardKey: 'good, hashed, missing, few-values, one-value, array',
        },
      ],
      leftOut: t('json.leftOut'),
      largest: [jsonOutputFields('id', 'shellId', 'bytes')],
      isLargestOfAll: t('json.largest'),
    },
    async read({ app, signal, ...session }, _options, [namespace = '']) {
      const { profile } = await connectProfile({ app, signal, ...session });
      return app.call('mongo.sample', { profileId: profile.id, namespace }, { signal });
    },
    lines: (sample, draw) => [
      ...collectionSampleSummary(sample).map(draw.say),
      '',
      ...draw.section('mongo.fields', draw.table(SAMPLED_FIELD_COLUMNS, sample.fields)),
      ...draw.section(
        sample.isLargestOfAll ? 'mongo.largest' : 'mongo.largestSampled',
        draw.table(LARGEST_DOCUMENT_COLUMNS, sample.largest),
      ),
    ],
  });
}
