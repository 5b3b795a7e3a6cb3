// All files of a kit. It is text alone: the same answers give the same files, and none of them holds a secret.

import type { KitFile } from '../../../shared/model/ready/provisioning.ts';
import type { Schedule } from '../../../shared/model/schedule.ts';
import { monitoringFiles } from '../monitoring/write-files.ts';
import { presetsOf } from '../schedules/presets.ts';
import { unitsOf, type Program } from '../schedules/units.ts';
import { yamlText } from '../../kit/writers/yaml-text.ts';
import type { ProvisioningAnswers } from './answers.ts';
import { composeFile, SECRETS_IN_CONTAINER } from './files/compose.ts';
import { configOf, homeOf, layoutsOf, serversOf, type DeploymentLayout } from './files/layout.ts';
import { firstStartFile, mongodFile } from './files/mongod-conf.ts';
import { nginxFile, UPSTREAM_FILE, upstreamFile } from './files/nginx-conf.ts';
import { readmeFile } from './files/readme.ts';
import { redisFile, sentinelFile } from './files/redis-conf.ts';
import { secretsScript, START_SCRIPT } from './files/scripts.ts';
import { machineFiles } from './files/units.ts';

/** The Marsad that is to run the schedules and offer the metrics. */
export interface ThisConsole {
  /** Null: it lies where a timer could not start it. */
  readonly program: Program | null;
  readonly dataFolder: string;
  readonly profileId: string | null;
  readonly schedules: readonly Pick<Schedule, 'name' | 'cron' | 'timeZone'>[];
}

/** Where a connection has no schedules yet. */
const FIRST_SCHEDULES = ['backup', 'backup-drill', 'backup-check', 'health', 'maintenance'];

export function kitFiles(answers: ProvisioningAnswers, marsad: ThisConsole): readonly KitFile[] {
  const layouts = layoutsOf(answers);
  const facts = {
    schedules: marsad.program === null ? 'none' : marsad.schedules.length > 0 ? 'own' : 'presets',
  } as const;
  return [
    { path: 'README.md', content: readmeFile(layouts, facts, 'en') },
    { path: 'README.ar.md', content: readmeFile(layouts, facts, 'ar') },
    { path: 'answers.yaml', content: answersFile(answers.typed) },
    { path: '.gitignore', content: 'secrets/\n' },
    { path: '.dockerignore', content: '**/secrets\n' },
    ...layouts.flatMap((layout) => inFolder(layout.platform, platformFiles(layout))),
    ...(marsad.program === null ? [] : consoleFiles(answers, marsad, marsad.program)),
  ];
}

export function answersFile(typed: ProvisioningAnswers['typed']): string {
  const plain = Object.entries(typed).map(([name, value]) => [name, value.trim().replaceAll(/[\s,]+/g, ', ')]);
  return yamlText(Object.fromEntries(plain), { isAllText: true });
}

export function platformFiles(layout: DeploymentLayout): readonly KitFile[] {
  const { platform, answers } = layout;
  const writers = { redis: redisFile, sentinel: sentinelFile, mongod: mongodFile, nginx: nginxFile };
  const secrets = platform === 'compose' ? `${layout.root}${SECRETS_IN_CONTAINER}` : `${homeOf(layout)}/secrets`;
  const hasDatabases = serversOf(layout, 'redis', 'mongod').length > 0;
  return [
    ...(platform === 'compose' ? [{ path: 'compose.yaml', content: composeFile(layout) }] : []),
    ...layout.servers.flatMap((server) =>
      server.kind === 'app' ? [] : [{ path: configOf(server), content: writers[server.kind](layout, server) }],
    ),
    ...(answers.nginx ? [{ path: UPSTREAM_FILE, content: upstreamFile(layout) }] : []),
    ...(answers.mongo === 'none' ? [] : [{ path: 'mongo/first-start.js', content: firstStartFile(layout, secrets) }]),
    { path: 'make-secrets.sh', content: secretsScript(layout), isScript: true },
    ...(hasDatabases ? [{ path: 'start.sh', content: START_SCRIPT, isScript: true } as const] : []),
    ...(platform === 'machines' ? machineFiles(layout) : []),
  ];
}

function consoleFiles(answers: ProvisioningAnswers, marsad: ThisConsole, program: Program): readonly KitFile[] {
  const presets = presetsOf([], false)
    .filter(({ id }) => FIRST_SCHEDULES.includes(id))
    .map(({ runbookId, cron }) => ({ name: runbookId, cron, timeZone: program.timeZone }));
  const schedules = marsad.schedules.length > 0 ? marsad.schedules : presets;
  const units = (['systemd', 'cron'] as const).flatMap((kind) => unitsOf(kind, schedules, program).files);
  const monitoring = answers.monitoring
    ? monitoringFiles({
        metrics: '127.0.0.1:9713',
        alertmanager: '127.0.0.1:9093',
        dataFolder: marsad.dataFolder,
        program,
        // The address of a webhook is a secret, so the kit names no receiver.
        settings: { webhook: null, email: null },
        hasSecret: false,
        profiles: marsad.profileId === null ? [] : [{ id: marsad.profileId }],
      })
    : {};
  return [
    ...units.map(({ name, content }) => ({ path: `schedules/${name}`, content })),
    ...Object.entries(monitoring).map(([name, content]) => ({ path: `monitoring/${name}`, content })),
  ];
}

function inFolder(folder: string, files: readonly KitFile[]): readonly KitFile[] {
  return files.map((file) => ({ ...file, path: `${folder}/${file.path}` }));
}
