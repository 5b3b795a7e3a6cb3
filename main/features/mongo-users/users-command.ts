// `marsad users`: who may sign in at MongoDB.

import type { Command } from 'commander';
import { MONGO_USER_COLUMNS, mongoUsersSummary } from '../../../shared/views/mongo/users.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import { rankedListJsonShape, formatRankedList, fetchRankedList } from '../server-lists.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function registerUsers(program: Command): void {
  addView(program, {
    name: 'users',
    description: t('help.users'),
    servers: ['mongo'],
    json: {
      ...rankedListJsonShape(),
      isOpen: t('json.open'),
      sinceMs: t('json.since'),
      reachesFar: t('json.reachesFar'),
      rows: [
        {
          ...jsonOutputFields('id', 'name', 'database', 'roles', 'connections', 'applications'),
          powers: [
            {
              kind: 'everything, users, cluster, write, manage, read, backup, watch',
              databases: t('json.databases'),
            },
          ],
          lastSeenMs: t('json.lastSeen'),
          isOwn: t('json.own'),
          finding: 'admin-application, powerful, unseen',
        },
      ],
    },
    read: (session) => fetchRankedList(session, 'mongo.users'),
    lines: (list, draw) => [
      ...mongoUsersSummary(list).map(draw.say),
      ...formatRankedList(list, { title: 'mongo.users', columns: MONGO_USER_COLUMNS, none: 'mongo.noUsers' }, draw),
    ],
  });
}
