// `marsad connections restarts`: shows or changes where Marsad restarts the servers of a connection.

import { resolve } from 'node:path';
import { Option, type Command } from 'commander';
import type { RestartTarget } from '../../../../shared/model/profile.ts';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { appError } from '../../../kit/app-error.ts';
import { findProfile } from '../../../terminal/choose-profile.ts';
import { escapeForTerminal } from '../../../terminal/printable.ts';
import { addCommonCliOptions, runWithApp, type AppSession, type CommonCliOptions } from '../../../terminal/session.ts';
import { formatTable } from '../../../terminal/table.ts';
import { terminalWords } from '../../../terminal/words.ts';
import ar from '../ar.json' with { type: 'json' };
import en from '../en.json' with { type: 'json' };

const t = terminalWords(en, ar);

interface RestartsOptions extends CommonCliOptions {
  readonly systemd?: string;
  readonly compose?: string;
  readonly pods?: true;
  readonly ssh?: string;
  readonly sshKey?: string;
  readonly hostKey?: string;
  readonly sudo?: true;
  readonly clear?: true;
  readonly confirm: string;
  readonly reason: string;
}

export function addRestartsCommand(connections: Command): void {
  addCommonCliOptions(connections.command('restarts'))
    .description(t('help.restarts'))
    .addOption(new Option('--systemd <units>', t('help.restarts.systemd')).conflicts('compose'))
    .option('--compose <project>', t('help.restarts.compose'))
    .addOption(
      new Option('--pods', t('help.restarts.pods')).conflicts([
        'systemd',
        'compose',
        'ssh',
        'sshKey',
        'hostKey',
        'sudo',
      ]),
    )
    .option('--ssh <user@host>', t('help.restarts.ssh'))
    .option('--ssh-key <file>', t('help.restarts.sshKey'))
    .option('--host-key <fingerprint>', t('help.restarts.hostKey'))
    .option('--sudo', t('help.restarts.sudo'))
    .option('--clear', t('help.restarts.clear'))
    .option('--confirm <name>', t('help.restarts.confirm'), '')
    .option('--reason <text>', t('help.connections.add.reason'), '')
    .action((options: RestartsOptions) => runWithApp(options, (session) => restarts(session, options)));
}

async function restarts(session: AppSession, options: RestartsOptions): Promise<void> {
  const { profile: madeFrom } = await findProfile(session);
  const { restarts: before = [], ...rest } = madeFrom;
  if (options.pods && madeFrom.kubernetes === undefined) throw appError('bad_request', 'machines.no-namespace');
  const added = await placesIn(options);
  const kept = options.clear ? [] : before.filter((place) => !added.some((each) => isJsonEqual(each, place)));
  const places = [...kept, ...added];
  if (!isJsonEqual(places, before)) {
    const profile = { ...rest, ...(places.length > 0 && { restarts: places }) };
    const consent = { confirmation: options.confirm, reason: options.reason, approval: null };
    await session.app.call('profiles.save', { profile, secrets: {}, keepSecrets: false, consent, madeFrom });
  }
  session.printer.result({ id: madeFrom.id, restarts: places }, () =>
    places.length === 0
      ? [t('restarts.none')]
      : formatTable(
          (['host', 'manager', 'services'] as const).map((name) => ({ title: t(`restarts.${name}`).toUpperCase() })),
          places.map((place) =>
            place.manager === 'kubernetes'
              ? [
                  escapeForTerminal(madeFrom.kubernetes?.context ?? '–'),
                  place.manager,
                  madeFrom.kubernetes?.namespace ?? '–',
                ]
              : [
                  escapeForTerminal(place.ssh ? `${place.ssh.username}@${place.ssh.host}` : 'localhost'),
                  place.sudo ? `${place.manager} (sudo)` : place.manager,
                  place.manager === 'systemd' ? place.units.join(', ') : place.project,
                ],
          ),
        ),
  );
}

/** None, or the one that the flags describe. */
async function placesIn(options: RestartsOptions): Promise<readonly RestartTarget[]> {
  if (options.pods) return [{ manager: 'kubernetes' }];
  const { systemd, compose, ssh, sshKey, hostKey, sudo } = options;
  if ([systemd, compose, ssh, sshKey, hostKey, sudo].every((flag) => flag === undefined)) return [];
  const isHostWhole = ssh === undefined ? (sshKey ?? hostKey) === undefined : hostKey !== undefined;
  if ((systemd ?? compose) === undefined || !isHostWhole) throw appError('bad_request', 'machines.flags-incomplete');
  const [, username, bracketed, plain, port] = /^(.+)@(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(ssh ?? '') ?? [];
  const { RestartTarget } = await import('../../../../shared/model/profile.ts');
  const { data, error } = RestartTarget.safeParse({
    ...(systemd === undefined
      ? { manager: 'compose', project: compose }
      : { manager: 'systemd', units: systemd.match(/[^\s,]+/g) }),
    ...(ssh !== undefined && {
      ssh: {
        host: bracketed ?? plain,
        username,
        hostKey,
        ...(port !== undefined && { port: Number(port) }),
        ...(sshKey !== undefined && { keyFile: resolve(sshKey) }),
      },
    }),
    ...(sudo && { sudo }),
  });
  if (data) return [data];
  const [part, inner] = error.issues[0]!.path;
  const ofSsh = inner === 'hostKey' ? '--host-key' : '--ssh';
  throw appError('bad_request', 'machines.flag-wrong', {
    flag: part === 'ssh' ? ofSsh : part === 'units' ? '--systemd' : '--compose',
  });
}
