// `marsad backups show`: one set, with why it is not consistent, where it shrank and what it leaves out.

import type { Command } from 'commander';
import { unacceptedBackupShrinks } from '../../../shared/backups/shrink.ts';
import {
  withRescueBackups,
  type BackupSet,
  type BackupsState,
  standsInForWhole,
} from '../../../shared/model/backup.ts';
import { backupWarningSections, BACKUP_COLUMNS_WITH_ID, backupTableRows } from '../../../shared/views/backups.ts';
import { appError } from '../../kit/app-error.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { createTerminalRenderer, type TerminalRenderer } from '../../terminal/draw.ts';
import { addCommonCliOptions, runWithApp, awaitStreamState, type CommonCliOptions } from '../../terminal/session.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { runbookCommand } from '../../../shared/writers/marsad-command.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

const t = terminalWords(en, ar);

export function registerShow(backups: Command): void {
  addCommonCliOptions(backups.command('show <set>'))
    .description(t('help.backups.show'))
    .addHelpText('after', `\n${t('help.backups.show.more')}`)
    .action((wanted: string, _: CommonCliOptions, command: Command) =>
      runWithApp(command.optsWithGlobals<CommonCliOptions>(), async (session) => {
        const { profile } = await connectProfile(session);
        const isRead = ({ stores }: BackupsState): boolean => Object.keys(stores).length >= profile.stores.length;
        const state = await awaitStreamState(session, 'backups.watch', { profileId: profile.id }, isRead);
        const named = withRescueBackups(state).filter((set) =>
          wanted === 'newest' ? countsFor(set, profile.id) : set.id === wanted,
        );
        // The row of a partial backup says what it lacks, so one is shown where there is no other.
        const set = named.find(standsInForWhole) ?? named[0];
        if (set === undefined) throw appError('not_found', 'backup.no-backup-set', { setId: wanted });
        const draw = createTerminalRenderer(spokenLanguage());
        session.printer.result(set, () => [
          ...draw.table(BACKUP_COLUMNS_WITH_ID, backupTableRows([set], [], Date.now())),
          '',
          ...annotationLines(set, draw),
        ]);
      }),
    );
}

function annotationLines(set: BackupSet, draw: TerminalRenderer): readonly string[] {
  const way =
    unacceptedBackupShrinks(set).length > 0
      ? [draw.command(runbookCommand('plan', 'backup.accept-size', { set: set.id })).trim(), '']
      : [];
  return [
    ...backupWarningSections(set).flatMap(({ title, health, lines }) =>
      draw.section(
        title,
        lines.map((line) => (health === 'unknown' ? draw.say(line) : draw.health(health, line))),
      ),
    ),
    ...way,
  ];
}
