// `marsad lag`: how far every replica and member is behind, or why there is no figure.

import type { Command } from 'commander';
import { lagSummary, lagView, MONGO_LAG_COLUMNS, REDIS_LAG_COLUMNS } from '../../../shared/views/lag.ts';
import { FAILOVER_READINESS_COLUMNS } from '../../../shared/views/redis/readiness.ts';
import { LAG_UNAVAILABLE_REASONS } from '../../../shared/views/servers.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { areLagsMeasured, readFleetAreas } from '../../terminal/choose-profile.ts';
import { awaitStreamState } from '../../terminal/session.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const whyNoLag = (): string => `${t('json.noLag')}: ${LAG_UNAVAILABLE_REASONS.join(', ')}`;

export function registerLag(program: Command): void {
  addView<ReturnType<typeof lagView>>(program, {
    name: 'lag',
    description: t('help.lag'),
    json: {
      atMs: '',
      redis: [
        {
          ...jsonOutputFields('nodeId', 'host', 'port', 'primaryId'),
          primary: 'host:port',
          lagMs: '',
          leastLagMs: t('json.leastLag'),
          lagBytes: '',
          noFigure: whyNoLag(),
        },
      ],
      readiness: [
        {
          ...jsonOutputFields('server', 'hosts'),
          successor: t('json.successor'),
          standby: 'ready, unready, unknown',
          blocks: t('json.blocks'),
          backlogMs: t('json.backlog'),
          practisedMs: t('json.practised'),
        },
      ],
      mongo: [
        { ...jsonOutputFields('key', 'host', 'port', 'state', 'lagMs', 'syncSource'), noFigure: t('json.asAbove') },
      ],
    },
    read: async (session, _options, _words, preview) => {
      const runs = Object.values((await awaitStreamState(session, 'runs.watch', {})).runs);
      return lagView(
        await readFleetAreas(session, ['redis', 'mongo'], areLagsMeasured, (first) => preview(lagView(first, runs))),
        runs,
      );
    },
    lines: (view, draw) => [
      draw.say(lagSummary(view)),
      '',
      ...draw.section('lag.redis', draw.table(REDIS_LAG_COLUMNS, view.servers)),
      ...draw.section('ready.title', draw.table(FAILOVER_READINESS_COLUMNS, view.readiness)),
      ...draw.section('lag.mongo', draw.table(MONGO_LAG_COLUMNS, view.mongo)),
    ],
  });
}
