// `marsad backups remove`: what a backup or copy left unfinished goes from its store. The engine refuses complete sets.

import type { Command } from 'commander';
import type { BackupsState, BackupStoreState } from '../../../shared/model/backup.ts';
import { connectProfile } from '../../terminal/choose-profile.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { addCommonCliOptions, runWithApp, awaitStreamState, type CommonCliOptions } from '../../terminal/session.ts';
import { appError } from '../../kit/app-error.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface RemoveOptions extends CommonCliOptions {
  readonly confirm: string;
  readonly store?: string;
}

export function registerRemove(backups: Command): void {
  addCommonCliOptions(backups.command('remove <unfinished>'))
    .description(t('help.backups.remove'))
    .requiredOption('--confirm <unfinished>', t('help.backups.remove.confirm'))
    .option('--store <id>', t('help.backups.remove.store'))
    .addHelpText('after', '\nJSON (--json): {removed: {store, name, sizeBytes}}')
    .action((name: string, _: RemoveOptions, command: Command) => {
      const options = command.optsWithGlobals<RemoveOptions>();
      return runWithApp(options, async (session) => {
        if (options.confirm !== name)
          throw appError('bad_request', 'backups.confirmation-not-name-what-go', { name: escapeForTerminal(name) });
        const { profile } = await connectProfile(session);
        const isRead = ({ stores }: BackupsState): boolean => Object.keys(stores).length >= profile.stores.length;
        const { stores } = await awaitStreamState(session, 'backups.watch', { profileId: profile.id }, isRead);
        const store = holderOf(Object.values(stores), name, options.store);
        const { sizeBytes } = store.unfinished.find((each) => each.name === name)!;
        await session.app.call('backups.removeUnfinished', { profileId: profile.id, store: store.id, folder: name });
        const removed = { store: store.id, name, sizeBytes };
        session.printer.result({ removed }, () => [t('removed', { name, store: store.id })]);
      });
    });
}

function holderOf(stores: readonly BackupStoreState[], name: string, wanted: string | undefined): BackupStoreState {
  const holders = stores.filter(
    ({ id, unfinished }) => (wanted ?? id) === id && unfinished.some((each) => each.name === name),
  );
  if (holders.length === 1) return holders[0]!;
  if (holders.length === 0)
    throw appError('not_found', 'backups.no-store-holds-anything-unfinished', { name: escapeForTerminal(name) });
  throw appError('bad_request', 'backups.several-stores-hold', {
    name: escapeForTerminal(name),
    holders: holders.map(({ id }) => id).join(' or --store '),
  });
}
