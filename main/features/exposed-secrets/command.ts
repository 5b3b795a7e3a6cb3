// `marsad exposed-passwords`: passwords of databases that others on this machine can read.

import type { Command } from 'commander';
import {
  EXPOSED_SECRET_COLUMNS,
  exposedSecretsSummary,
  exposedSecretRemedies,
} from '../../../shared/views/mongo/users.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function registerExposed(program: Command): void {
  addView(program, {
    name: 'exposed-passwords',
    alias: 'exposed',
    description: t('help.exposed'),
    json: {
      atMs: '',
      found: [{ kind: 'process, container, file', where: '', what: t('json.what') }],
      looked: { ...jsonOutputFields('processes', 'files'), containers: t('json.containers') },
    },
    read: ({ app, signal }) => app.call('secrets.exposed', {}, { signal }),
    lines: (view, draw) => [
      draw.say(exposedSecretsSummary(view)),
      ...draw.section('exposed.title', draw.table(EXPOSED_SECRET_COLUMNS, view.found)),
      ...exposedSecretRemedies(view).map(draw.say),
    ],
    exitCode: ({ found }) => (found.length > 0 ? EXIT.critical : EXIT.done),
  });
}
