// Writes the files of a company's monitoring, and has them checked by the programs that will read them, where those are on this machine.

import { execFile } from 'node:child_process';
import { access, mkdir, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { NotificationSettings } from '../../../shared/model/alerting/notification.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { appError } from '../../kit/app-error.ts';
import { thisProgram, type Program } from '../schedules/units.ts';
import { DASHBOARDS, dashboardFile } from './dashboards.ts';
import {
  alertmanagerFile,
  prometheusFile,
  rsyslogFile,
  rulesFile,
  ruleTestsFile,
  serviceFile,
  type KitOptions,
  metricsTarget,
} from './files.ts';

const run = promisify(execFile);

export interface WantedMonitoringFiles extends Omit<KitOptions, 'tokenFile'> {
  readonly settings: Pick<NotificationSettings, 'webhook' | 'email'>;
  /** The webhook wants one. */
  readonly hasSecret: boolean;
  readonly dataFolder: string;
  /** Each has a service that follows the logs of its servers. */
  readonly profiles: readonly Pick<Profile, 'id'>[];
  /** Files of an earlier time may go. */
  readonly replace?: boolean;
}

export interface FileCheck {
  readonly command: string;
  /** Null: the program is not on this machine. */
  readonly ok: boolean | null;
  readonly said: string;
}

/** Their texts, by their paths. */
export function monitoringFiles({
  settings,
  hasSecret,
  dataFolder,
  profiles,
  program = thisProgram(),
  ...kit
}: Omit<WantedMonitoringFiles, 'replace'> & { readonly program?: Program }): Readonly<Record<string, string>> {
  const dashboards = DASHBOARDS.map((dashboard) => [`dashboards/${dashboard.name}.json`, dashboardFile(dashboard)]);
  const { port } = metricsTarget(kit.metrics);
  return {
    'prometheus.yml': prometheusFile({ ...kit, tokenFile: join(dataFolder, 'metrics-token') }),
    'marsad.rules.yml': rulesFile(),
    'marsad.rules.test.yml': ruleTestsFile(),
    'alertmanager.yml': alertmanagerFile(settings, { hasSecret }),
    ...Object.fromEntries(dashboards),
    'rsyslog/marsad.conf': rsyslogFile(),
    'systemd/marsad.service': serviceFile('Marsad, with metrics for a Prometheus', `serve --metrics ${port}`, program),
    ...Object.fromEntries(
      profiles.map(({ id }) => [
        `systemd/marsad-logs-${id}.service`,
        serviceFile(`The logs of all servers of ${id}`, `logs --follow --json --profile ${id}`, program),
      ]),
    ),
  };
}

/** Throws `conflict` where one of them is there already. */
export async function writeFiles(
  folder: string,
  { replace = false, ...wanted }: WantedMonitoringFiles,
): Promise<{ readonly files: readonly string[]; readonly checks: readonly FileCheck[] }> {
  const files = monitoringFiles(wanted);
  for (const name of replace ? [] : Object.keys(files)) {
    const isThere = await access(join(folder, name)).then(
      () => true,
      () => false,
    );
    if (isThere) throw appError('conflict', 'monitoring.file-there', { name, folder });
  }
  for (const [name, text] of Object.entries(files)) {
    const path = join(folder, name);
    await mkdir(dirname(path), { recursive: true });
    // The other programs run as users of their own. An address of a webhook is a secret in itself.
    await writeFile(path, text, { mode: name === 'alertmanager.yml' ? 0o640 : 0o644 });
  }
  return { files: Object.keys(files), checks: await checkAll(folder) };
}

export const CHECKS: readonly (readonly [program: string, ...words: string[]])[] = [
  // The token is written by the console that offers the metrics, perhaps later and elsewhere.
  ['promtool', 'check', 'config', '--syntax-only', 'prometheus.yml'],
  ['promtool', 'check', 'rules', 'marsad.rules.yml'],
  ['promtool', 'test', 'rules', 'marsad.rules.test.yml'],
  ['amtool', 'check-config', 'alertmanager.yml'],
  ['rsyslogd', '-N1', '-f', 'rsyslog/marsad.conf'],
  ['systemd-analyze', 'verify', '--man=no', 'systemd/marsad.service'],
];

/** `programs`: a folder to look in first. */
export async function checkAll(folder: string, programs = ''): Promise<readonly FileCheck[]> {
  const env = { ...process.env, PATH: [programs, process.env['PATH']].filter(Boolean).join(delimiter) };
  return Promise.all(
    CHECKS.map(async ([program, ...words]): Promise<FileCheck> => {
      const command = [program, ...words].join(' ');
      try {
        await run(program, words, { cwd: folder, env, timeout: 300_000 });
        return { command, ok: true, said: '' };
      } catch (error) {
        const { code, stdout = '', stderr = '' } = error as { code?: unknown; stdout?: string; stderr?: string };
        return code === 'ENOENT'
          ? { command, ok: null, said: '' }
          : { command, ok: false, said: `${stdout}${stderr}`.trim().split('\n').slice(-5).join('\n') };
      }
    }),
  );
}
