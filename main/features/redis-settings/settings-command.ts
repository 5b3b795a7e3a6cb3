// `marsad config-diff`: how the Redis nodes are set up, compared.

import type { Command } from 'commander';
import type { RedisConfigList, AclUserList } from '../../../shared/contract/redis/settings.ts';
import { incompleteListNotes, NODE_READ_FAILURE_COLUMNS } from '../../../shared/views/redis/load.ts';
import {
  hasConfigDrift,
  isAclUserInconsistent,
  REDIS_CONFIG_COLUMNS,
  redisConfigTableLines,
  redisConfigSummary,
  ACL_USER_COLUMNS,
  aclUserTableLines,
  aclUsersSummary,
} from '../../../shared/views/redis/settings.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface SettingsOptions extends ViewCommandOptions {
  readonly all?: true;
}

interface SettingsView {
  readonly settings: RedisConfigList;
  readonly users: AclUserList;
}

const UNREAD = [{ server: '', error: jsonOutputFields('code', 'message', 'hint') }] as const;

export function registerSettings(program: Command): void {
  addView<SettingsView, SettingsOptions>(program, {
    name: 'config-diff',
    alias: 'settings',
    description: t('help.settings'),
    help: t('help.settings.more'),
    servers: ['redis'],
    json: {
      settings: {
        ...jsonOutputFields('atMs', 'nodes'),
        unread: UNREAD,
        rows: [
          {
            name: '',
            kind: 'common, fixed, secret',
            differs: t('json.differs'),
            values: [
              {
                value: t('json.value'),
                secret: t('json.secret'),
                isSaved: t('json.isSaved'),
                saved: t('json.saved'),
                servers: '',
              },
            ],
          },
        ],
        unknownFiles: [{ server: '', why: 'none, elsewhere, unreadable' }],
      },
      users: {
        ...jsonOutputFields('atMs', 'nodes'),
        refused: t('json.refused'),
        unread: UNREAD,
        rows: [
          {
            name: '',
            versions: [{ ...jsonOutputFields('servers', 'isOn', 'rules'), passwords: t('json.passwords') }],
            missingOn: '',
            usedBy: 'replication, marsad',
          },
        ],
      },
    },
    async read(session, { all }) {
      const { app, signal } = session;
      const { profile } = await connectProfile(session);
      const [settings, users] = await Promise.all([
        app.call('redis.settings', { profileId: profile.id }, { signal }),
        app.call('redis.users', { profileId: profile.id }, { signal }),
      ]);
      if (all) return { settings, users };
      return {
        settings: { ...settings, rows: settings.rows.filter(hasConfigDrift) },
        users: { ...users, rows: users.rows.filter(isAclUserInconsistent) },
      };
    },
    lines: ({ settings, users }, draw) => [
      ...redisConfigSummary(settings).map(draw.say),
      ...incompleteListNotes(settings).map(draw.say),
      ...draw.section('load.unread', draw.table(NODE_READ_FAILURE_COLUMNS, settings.unread)),
      ...draw.section('settings.title', draw.table(REDIS_CONFIG_COLUMNS, redisConfigTableLines(settings.rows))),
      '',
      ...aclUsersSummary(users).map(draw.say),
      ...incompleteListNotes(users).map(draw.say),
      ...draw.section('load.unread', draw.table(NODE_READ_FAILURE_COLUMNS, users.unread)),
      ...draw.section('users.title', draw.table(ACL_USER_COLUMNS, aclUserTableLines(users.rows))),
    ],
  }).option('--all', t('help.settings.all'));
}
