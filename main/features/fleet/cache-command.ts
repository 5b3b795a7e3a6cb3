// `marsad cache`: hit rate, memory, evictions and time-to-live of the whole Redis, and of each node.

import type { Command } from 'commander';
import { CACHE_COLUMNS, cacheFacts, cacheSummary, cacheView } from '../../../shared/views/cache.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { readFleetAreas } from '../../terminal/choose-profile.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const FIGURES = {
  hitRatio: '0–1',
  ...jsonOutputFields(
    'opsPerSecond',
    'usedMemoryBytes',
    'maxMemoryBytes',
    'keys',
    'keysWithTtl',
    'evictedPerSecond',
    'expiredPerSecond',
  ),
};

export function registerCache(program: Command): void {
  addView<ReturnType<typeof cacheView>>(program, {
    name: 'cache',
    description: t('help.cache'),
    servers: ['redis'],
    json: {
      atMs: '',
      isBehindProxy: '',
      cluster: {
        read: t('json.read'),
        all: t('json.all'),
        ...FIGURES,
        ...jsonOutputFields('isHitRatioTelling', 'lookupOwner', 'leftOutMs'),
      },
      nodes: [
        {
          ...jsonOutputFields('nodeId', 'host', 'port', 'maxMemoryPolicy', 'fragmentationRatio', 'clients'),
          ...FIGURES,
        },
      ],
    },
    read: async (session, _options, _words, preview) =>
      cacheView(await readFleetAreas(session, ['redis'], undefined, (first) => preview(cacheView(first)))),
    lines: ({ cluster, servers, isBehindProxy }, draw) => [
      ...cacheSummary(cluster, isBehindProxy).map(draw.say),
      '',
      ...draw.facts(cacheFacts(cluster)),
      '',
      ...draw.section('cache.nodes', draw.table(CACHE_COLUMNS, servers)),
    ],
  });
}
