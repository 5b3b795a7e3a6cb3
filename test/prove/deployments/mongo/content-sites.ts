// MongoDB servers by what they hold: values and definitions that a backup has to bring back.

import { type Site } from '../deployment.ts';
import {
  SHOP,
  ODD_VALUES,
  EMPTY_TIMESTAMP,
  OPERATORS_BESIDE_REGEX,
  DEFINITIONS,
  TIME_SERIES,
  LARGE,
} from './contents.ts';

export const MONGO_CONTENT_SITES: readonly Site[] = [
  {
    servers: { kind: 'mongo', members: 'alone', steps: SHOP, arguments: ['--setParameter', 'notablescan=1'] },
    deployments: [
      {
        name: 'one MongoDB server outside a set, where no query may read a whole collection',
        met: 'prisma/orm#12793',
        board: 'healthy',
        backup: 'whole',
      },
    ],
  },
  {
    servers: { kind: 'mongo', members: 'alone', steps: SHOP },
    deployments: [
      {
        name: 'operators that stand beside $regex in a view and a validator',
        met: 'mongodb/js-bson#347',
        steps: OPERATORS_BESIDE_REGEX,
        undo: [['people', { dropDatabase: 1 }]],
        inSample: true,
        board: 'healthy',
        backup: 'whole',
      },
      {
        name: 'an empty timestamp in a document',
        met: 'mongodb/mongo-tools#767',
        steps: EMPTY_TIMESTAMP,
        undo: [['odd', { dropDatabase: 1 }]],
        board: 'healthy',
        backup: 'whole',
      },
      {
        name: 'values nobody expects',
        met: 'mongodb/mongo-tools#2196',
        steps: ODD_VALUES,
        undo: [['odd', { dropDatabase: 1 }]],
        board: 'healthy',
        backup: 'whole',
      },
      {
        name: 'definitions and names nobody expects',
        met: 'mongodb/mongo-tools#1073',
        steps: DEFINITIONS,
        undo: [['odd', { dropDatabase: 1 }]],
        board: 'healthy',
        backup: 'whole',
      },
      {
        name: 'a time series among plain collections, all of them lost',
        met: 'mongodb/mongo-tools#374',
        steps: TIME_SERIES,
        undo: [['weather', { dropDatabase: 1 }]],
        board: 'healthy',
        backup: 'whole',
      },
      {
        name: 'a last document with the greatest _id in a large collection',
        met: 'apache/beam#9233',
        steps: LARGE,
        undo: [['large', { dropDatabase: 1 }]],
        board: 'healthy',
        backup: 'whole',
      },
    ],
  },
  {
    servers: { kind: 'mongo', version: 'mongo-6.0', members: 'alone', steps: SHOP },
    deployments: [
      {
        name: 'a backup restored into a MongoDB that is set to an older version',
        steps: [
          ['odd', { create: 'with images', changeStreamPreAndPostImages: { enabled: true } }],
          ['odd', { create: 'clustered', clusteredIndex: { key: { _id: 1 }, unique: true } }],
          ['odd', { insert: 'plain', documents: [{ _id: 1 }] }],
          ['odd', { createIndexes: 'plain', indexes: [{ key: { a: 1 }, name: 'soon unique', prepareUnique: true }] }],
        ],
        board: 'healthy',
        backup: {
          then: [
            ['odd', { dropDatabase: 1 }],
            ['shop', { dropDatabase: 1 }],
            ['admin', { setFeatureCompatibilityVersion: '5.0' }],
          ],
          restore: {
            ends: 'incomplete',
            without: [
              ['odd', { drop: 'with images' }],
              ['odd', { drop: 'clustered' }],
              ['odd', { dropIndexes: 'plain', index: 'soon unique' }],
            ],
            foresees: [/odd\.clustered \(.*odd\.plain › soon unique \(.*odd\.with images \(/],
          },
        },
      },
    ],
  },
];
