// `marsad explain` and `pool-settings`: how a slow query is served now, and how an application should hold its connections.

import { Option, type Command } from 'commander';
import type { ExplainedQuery } from '../../../shared/contract/mongo/insight.ts';
import { describeExplainResult } from '../../../shared/views/mongo/insight.ts';
import {
  MONGO_DRIVER_NAMES,
  POOL_SIZE_PRESETS,
  poolSettingsSnippet,
  type MongoDriverName,
  type PoolSizePreset,
} from '../../../shared/views/mongo/pool-settings.ts';
import {
  isRedisClientName,
  REDIS_CLIENT_MODES,
  REDIS_CLIENT_NAMES,
  redisClientSnippet,
  type RedisClientMode,
  type RedisClientName,
} from '../../../shared/views/redis/client-settings.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { parseIntegerOption } from '../../terminal/parameters.ts';
import { addView, type ViewCommandOptions } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function registerExplain(program: Command): void {
  addView<ExplainedQuery>(program, {
    name: 'explain <collection> <query>',
    description: t('help.explain'),
    servers: ['mongo'],
    json: jsonOutputFields(
      'atMs',
      'plan',
      'sortsInMemory',
      'untried',
      'keysRead',
      'documentsRead',
      'returned',
      'tookMs',
    ),
    async read(session, _options, [namespace = '', shape = '']) {
      const { app, signal } = session;
      const { profile } = await connectProfile(session);
      return app.call('mongo.explain', { profileId: profile.id, namespace, shape }, { signal });
    },
    lines: (explained, draw) => describeExplainResult(explained).map(draw.say),
  });
}

interface PoolOptions extends ViewCommandOptions {
  readonly driver: MongoDriverName | RedisClientName;
  readonly load: PoolSizePreset;
  readonly poolSize?: string;
  readonly mode: RedisClientMode;
}

export function registerPoolSettings(program: Command): void {
  addView<{ readonly settings: string }, PoolOptions>(program, {
    name: 'pool-settings',
    description: t('help.poolSettings'),
    json: { settings: '' },
    read: async (_session, { driver, load, mode, poolSize }) => {
      const most = poolSize === undefined ? undefined : parseIntegerOption('--pool-size', poolSize, [1, 10_000]);
      return {
        settings: isRedisClientName(driver)
          ? redisClientSnippet(driver, mode)
          : poolSettingsSnippet(driver, load, most),
      };
    },
    lines: ({ settings }) => settings.split('\n'),
  })
    .addOption(
      new Option('--driver <driver>', t('help.poolSettings.driver'))
        .choices([...MONGO_DRIVER_NAMES, ...REDIS_CLIENT_NAMES])
        .default('node'),
    )
    .addOption(new Option('--load <load>', t('help.poolSettings.load')).choices(POOL_SIZE_PRESETS).default('usual'))
    .option('--pool-size <connections>', t('help.poolSettings.size'))
    .addOption(new Option('--mode <mode>', t('help.poolSettings.mode')).choices(REDIS_CLIENT_MODES).default('cluster'));
}
