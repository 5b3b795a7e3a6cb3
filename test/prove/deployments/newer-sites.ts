// The versions that only conda-forge carries. Where the machine has no client for it, these rows are skipped by name.

import type { Site, Step } from './deployment.ts';
import { DEFINITIONS, EMPTY_TIMESTAMP, ODD_VALUES, SHOP, TIME_SERIES } from './mongo/contents.ts';
import { SAMPLE } from './redis-sites.ts';

const setOf = (line: '6.0' | '7.0' | '8.0' | '8.3'): Site => ({
  servers: {
    kind: 'mongo',
    version: `mongo-${line}`,
    withLogin: true,
    steps: [...SHOP, ...ODD_VALUES, ...DEFINITIONS, ...TIME_SERIES],
  },
  deployments: [
    {
      name: `a set of MongoDB ${line} with every kind of collection`,
      steps: EMPTY_TIMESTAMP,
      undo: [['odd', { drop: 'stamps' }]],
      board: 'healthy',
      asks: [
        { call: 'mongo.collections', says: [/orders/] },
        { call: 'mongo.indexes', says: [/by customer/] },
        { call: 'mongo.users', says: [/keeper/] },
      ],
      metrics: { says: [/available_tickets\{.*txn_rw="write"/, /repl_buffer_count/] },
      backup: 'whole',
    },
    {
      name: `MongoDB ${line} with its own roles for backups, and a time series without the index it was given`,
      user: { roles: ['backup', 'restore', 'clusterMonitor', 'readWriteAnyDatabase'] },
      // MongoDB 6.0 gives a time series no index.
      steps: line === '6.0' ? [] : [['weather', { dropIndexes: 'sanaa', index: 'place_1_at_1' }]],
      board: 'healthy',
      backup: 'whole',
    },
    {
      name: `a set of MongoDB ${line} with two of three members down`,
      steps: ['kill 2 3'],
      board: 'critical',
      shows: ['mongo.no-primary'],
    },
  ],
});

const ROUTER = 4;
const SHARDED: readonly Step[] = [
  [ROUTER, 'admin', { shardCollection: 'shop.orders', key: { customer: 1 } }],
  [ROUTER, 'shop', { insert: 'orders', documents: [{ customer: 1 }, { customer: 2 }] }],
];

export const NEWER_SITES: readonly Site[] = [
  setOf('6.0'),
  setOf('7.0'),
  setOf('8.0'),
  setOf('8.3'),
  {
    servers: { kind: 'mongo', version: 'mongo-8.0', withRouter: true, steps: SHARDED },
    deployments: [
      {
        name: 'the mongos of a sharded cluster',
        seeds: [ROUTER],
        board: 'unreadable',
        says: [/is a mongos/, /shop-rs.*{port 1}/],
        plans: [{ runbook: 'backup.take', blocked: true }],
      },
      {
        name: 'a shard behind a mongos',
        board: 'healthy',
        asks: [{ call: 'mongo.indexes', says: [/customer_1/] }],
        plans: [
          {
            runbook: 'mongo.archive',
            parameters: { namespace: 'shop.orders', only: '{customer: 1}' },
            blocked: true,
            says: [/is a shard/],
          },
          {
            runbook: 'mongo.create-index',
            parameters: { namespace: 'shop.orders', keys: '{at: 1}' },
            blocked: true,
            says: [/is a shard/],
          },
        ],
        backup: { then: [], restore: { ends: 'blocked', says: [/is a shard/] } },
      },
    ],
  },
  {
    servers: { kind: 'redis', version: 'redis-8.8', steps: SAMPLE },
    deployments: [{ name: 'a cluster of Redis 8.8', board: 'healthy', backup: 'whole' }],
  },
];
