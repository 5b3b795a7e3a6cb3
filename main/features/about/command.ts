// `marsad about`: which console this is, where it keeps things, and what is running: the smallest command, and the example for new ones.
// All of it is asked by calls of other features.

import type { Command } from 'commander';
import { isRunActive } from '../../../shared/model/run.ts';
import { describeKeystoreUnavailable } from '../../../shared/texts/say-server.ts';
import { jsonOutputFields } from '../../terminal/json-shape.ts';
import { awaitStreamState } from '../../terminal/session.ts';
import { formatTable } from '../../terminal/table.ts';
import { addView } from '../../terminal/view-command.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

export function registerAbout(program: Command): void {
  addView(program, {
    name: 'about',
    description: t('help.about'),
    json: {
      ...jsonOutputFields('version', 'commit', 'licence'),
      folders: jsonOutputFields('settings', 'data', 'cache'),
      secrets: jsonOutputFields('available', 'backend', 'reason'),
      running: { lab: t('json.folder'), runs: [jsonOutputFields('runId', 'runbookId', 'profileId', 'status')] },
    },
    async read(session) {
      const { version, commit, licence, paths, secretStorage } = await session.app.call('app.info', {});
      const { lab } = await awaitStreamState(session, 'lab.watch', {});
      const { runs } = await awaitStreamState(session, 'runs.watch', {});
      const underWay = Object.values(runs)
        .filter(({ status, console }) => isRunActive(status) && !console)
        .map(({ id: runId, runbookId, profileId, status }) => ({ runId, runbookId, profileId, status }));
      const running = { lab: lab.running ? lab.folder : null, runs: underWay };
      return { version, commit, licence, folders: paths, secrets: secretStorage, running };
    },
    lines: ({ version, commit, licence, folders, secrets, running }, { language }) => [
      `Marsad ${version}${commit === null ? '' : ` (${commit})`}, ${licence}`,
      ...formatTable(
        [{ title: '' }, { title: '' }],
        [
          [t('folder.settings'), folders.settings],
          [t('folder.data'), folders.data],
          [t('folder.cache'), folders.cache],
          [
            t('secrets'),
            secrets.available
              ? t('inKeystore', { name: secrets.backend })
              : describeKeystoreUnavailable(secrets.reason)[language],
          ],
          [t('lab'), running.lab ?? t('noLab')],
          [t('runs'), running.runs.map(({ runId, runbookId }) => `${runId} (${runbookId})`).join(', ') || t('noRuns')],
        ],
      ).slice(1),
    ],
  });
}
