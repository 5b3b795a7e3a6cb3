// `marsad lab …`: a Redis Cluster, a replica set and sample data on this machine, to try things on.

import { Argument, type Command } from 'commander';
import type { LabStatus } from '../../lab/lab.ts';
import { addJsonOption, runCliSession, type CommonCliOptions, type Session } from '../../terminal/session.ts';
import { formatTable } from '../../terminal/table.ts';
import { parsePortOption } from './serve.ts';
import { terminalWords } from '../../terminal/words.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import ar from '../ar.json' with { type: 'json' };
import en from '../en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const labJson = (): string => `
JSON (--json), start, status, load, restart:
  running, folder, profileId (or null), load ("on" | "off"), hasSentinels, hasSecure, hasNew
  servers[]: name, kind ("redis" | "mongod"), port, pid, running
JSON, accident:
  dropped, updated (null without MongoDB)
JSON, stop:
  stopped (${t('json.stopped')})`;

export function registerLab(program: Command): void {
  const lab = program.command('lab').description(t('help.lab')).addHelpText('after', labJson());
  const command = (name: string, description: string): Command =>
    addJsonOption(lab.command(name)).description(description).addHelpText('after', labJson());

  command('start', t('help.lab.start'))
    .option('--small', t('help.small'))
    .option('--sentinel', t('help.lab.start.sentinel'))
    .option('--login', t('help.lab.start.login'))
    .option('--new', t('help.lab.start.new'))
    .action((options: CommonCliOptions & Readonly<Partial<Record<'small' | 'sentinel' | 'login' | 'new', true>>>) =>
      thenStatus(options, async (lab, session) => {
        const { startLabWithProgress } = await import('../start-lab.ts');
        await startLabWithProgress(session, { keep: true, small: options.small === true });
        if (options.sentinel) await lab.startLabSentinel(session.host.paths);
        if (options.login) await lab.addSecureLabServers(session.host.paths);
        if (options.new) await lab.addNewLabServers(session.host.paths);
      }),
    );
  command('status', t('help.lab.status')).action((options: CommonCliOptions) => thenStatus(options, async () => {}));
  command('stop', t('help.lab.stop')).action((options: CommonCliOptions) =>
    runCliSession(options, async ({ host, printer }) => {
      const stopped = await (await loadLab()).stopLab(host.paths);
      printer.result({ stopped }, () => [t(stopped ? 'labGone' : 'noLab')]);
    }),
  );
  command('load', t('help.lab.load'))
    .addArgument(new Argument('<state>').choices(['on', 'off']))
    .action((state: 'on' | 'off', options: CommonCliOptions) =>
      thenStatus(options, (lab, { host }) => lab.setLabLoad(host.paths, state)),
    );
  command('accident', t('help.lab.accident')).action((options: CommonCliOptions) =>
    runCliSession(options, async ({ host, printer }) => {
      const { causeLabDataLoss } = await import('../../lab/accident.ts');
      const { flushed, dropped, updated } = await causeLabDataLoss(host.paths);
      printer.result({ dropped, updated }, () => [
        dropped === null || updated === null
          ? t('labAccidentRedis')
          : t(flushed ? 'labAccident' : 'labAccidentMongo', { dropped, updated }),
      ]);
    }),
  );
  command('restart <port>', t('help.lab.restart')).action((port: string, options: CommonCliOptions) =>
    thenStatus(options, (lab, { host }) => lab.restartLabServer(host.paths, parsePortOption(port).port!)),
  );
}

/** Only what runs loads it: help must answer at once. */
const loadLab = () => import('../../lab/lab.ts');

function thenStatus(
  options: CommonCliOptions,
  work: (lab: Awaited<ReturnType<typeof loadLab>>, session: Session) => Promise<void>,
): Promise<void> {
  return runCliSession(options, async (session) => {
    const lab = await loadLab();
    await work(lab, session);
    const status = await lab.labStatus(session.host.paths);
    session.printer.result(status, () => statusLines(status));
  });
}

function statusLines({ running, isStarting, folder, load, servers }: LabStatus): string[] {
  if (!running) return [t(isStarting ? 'starting' : 'notRunning')];
  return [
    t('running', { folder, load }),
    '',
    ...formatTable(
      [
        { title: t('column.server').toUpperCase() },
        { title: t('column.kind').toUpperCase() },
        { title: t('column.port').toUpperCase(), align: 'right' },
        { title: t('column.pid').toUpperCase(), align: 'right' },
        { title: '' },
      ],
      servers.map(({ name, kind, port, pid, running: isUp }) => [
        name,
        kind,
        String(port),
        String(pid),
        isUp ? '' : t('down', { command: marsadCommand('lab restart', [String(port)]) }),
      ]),
    ),
  ];
}
