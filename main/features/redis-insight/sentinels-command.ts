// `marsad sentinels`: what each Sentinel thinks, side by side, and who would take over.

import type { Command } from 'commander';
import {
  FAILOVER_CANDIDATE_COLUMNS,
  SENTINEL_COLUMNS,
  sentinelFacts,
  sentinelsView,
} from '../../../shared/views/redis/sentinels.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function registerSentinels(program: Command): void {
  addView(program, {
    name: 'sentinels',
    description: t('help.sentinels'),
    servers: ['redis'],
    json: {
      master: t('json.master'),
      primary: t('json.primary'),
      successors: t('json.successors'),
      answering: '',
      known: t('json.known'),
      needed: t('json.needed'),
      sentinels: [
        {
          server: '',
          state: t('json.state'),
          ...jsonOutputFields('trouble', 'version', 'primary', 'flags', 'failoverState', 'hasQuorum', 'quorum'),
          ...jsonOutputFields('sentinels', 'sentinelsDown', 'replicas', 'epoch'),
          ...jsonOutputFields('downAfterMs', 'failoverTimeoutMs', 'parallelSyncs'),
        },
      ],
      replicas: [
        {
          server: '',
          place: t('json.place'),
          obstacle: t('json.obstacle'),
          ...jsonOutputFields('priority', 'offset', 'runId', 'chosenBy'),
        },
      ],
    },
    async read(session) {
      const { profile } = await connectProfile(session);
      return sentinelsView(
        await session.app.call('redis.sentinels', { profileId: profile.id }, { signal: session.signal }),
      );
    },
    lines: (view, draw) => [
      ...draw.facts(sentinelFacts(view)),
      '',
      ...draw.section('sentinel.title', draw.table(SENTINEL_COLUMNS, view.sentinels)),
      ...draw.section('sentinel.candidates', draw.table(FAILOVER_CANDIDATE_COLUMNS, view.replicas)),
    ],
  });
}
