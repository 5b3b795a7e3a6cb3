// Lets the program that will read a file say whether it accepts it. All of it happens in a folder that is deleted afterwards, with secrets
// that were made for the trial.

import { mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { Script } from 'node:vm';
import type { KitCheck, KitFile } from '../../../../shared/model/ready/provisioning.ts';
import { inBoth } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { atOnce } from '../../../kit/at-once.ts';
import { system } from '../../../kit/platform/system.ts';
import { CHECKS } from '../../monitoring/write-files.ts';
import type { ProvisioningAnswers } from '../answers.ts';
import { configOf, homeOf, layoutsOf, serversOf, type DeploymentLayout } from '../files/layout.ts';
import { UPSTREAM_FILE } from '../files/nginx-conf.ts';
import { logrotateFile } from '../files/units.ts';
import { writeKit } from '../kit-folder.ts';
import { kitWords } from '../words.ts';
import { checkServer, programHere, type ServerCheckOutcome } from './check-server.ts';
import { checkCompose, checkCron, runTool, unchecked } from './tools.ts';
import { handSecrets, install, onLoopback } from './trial.ts';

const AT_ONCE = 2;

/** In the order of `files`. What no program reads, such as the README, is left out. */
export async function checkKit(
  answers: ProvisioningAnswers,
  files: readonly KitFile[],
  signal: AbortSignal,
): Promise<readonly KitCheck[]> {
  if (!system.isPosix) throw appError('unsupported', 'provision.no-check-here');
  const root = await realpath(await mkdtemp(join(tmpdir(), 'marsad-kit-')));
  try {
    const kit = join(root, 'kit');
    await writeKit(kit, files);
    const outcomes = new Map<string, ServerCheckOutcome>();
    for (const layout of layoutsOf(answers)) {
      const tried = await tryPlatform(await onLoopback(layout, join(root, layout.platform)), signal);
      for (const [file, outcome] of tried) outcomes.set(`${layout.platform}/${file}`, outcome);
    }
    const checks = await atOnce(
      files,
      AT_ONCE,
      async (file) => {
        const outcome = outcomes.get(file.path) ?? (await checkFile(kit, file, signal));
        return outcome === null ? [] : [{ file: file.path, ...outcome }];
      },
      signal,
    );
    return checks.flat();
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}

/** The files that name paths and addresses, by their names inside the platform's folder. */
async function tryPlatform(
  layout: DeploymentLayout,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ServerCheckOutcome>> {
  const folder = homeOf(layout);
  await install(layout);
  const hasOpenssl = (await runTool({ words: ['openssl', 'version'], folder }, signal)).state !== 'unchecked';
  const secrets = hasOpenssl
    ? await runTool({ words: ['sh', 'make-secrets.sh'], folder }, signal)
    : unchecked('openssl', 'sh make-secrets.sh');
  const withoutSecrets: ServerCheckOutcome = {
    program: 'openssl',
    state: 'unchecked',
    said: kitWords('check.noSecrets'),
  };
  const outcomes = new Map([['make-secrets.sh', secrets]]);
  const servers = serversOf(layout, 'redis', 'sentinel', 'mongod', 'nginx');
  await atOnce(
    servers,
    AT_ONCE,
    async (server) => {
      const check = server.kind === 'nginx' ? checkNginx : checkServer;
      const outcome = secrets.state === 'accepted' ? await check(layout, server, signal) : withoutSecrets;
      outcomes.set(configOf(server), outcome);
      if (server.kind === 'nginx') outcomes.set(UPSTREAM_FILE, outcome);
    },
    signal,
  );
  if (layout.platform === 'machines') {
    const file = `logrotate/${layout.answers.name}-servers`;
    const { uid, gid } = userInfo();
    await writeFile(join(folder, file), logrotateFile(layout, `${uid} ${gid}`));
    const words = ['logrotate', '--debug', '--state', join(layout.root, 'state'), file];
    const shown = `logrotate --debug ${file}`;
    outcomes.set(file, await runTool({ words, folder, shown, complaint: /^(?:error|warning): \S+:\d+ / }, signal));
  }
  return outcomes;
}

const checkNginx: typeof checkServer = async (layout, server, signal) => {
  const shown = `nginx -t -c ${homeOf({ ...layout, root: '' })}/${configOf(server)}`;
  const found = await programHere('nginx');
  await handSecrets(layout, server);
  const folder = homeOf(layout);
  const words = [found?.path ?? 'nginx', '-t', '-e', 'stderr', '-c', join(folder, configOf(server))];
  return runTool({ words, folder, shown }, signal);
};

/** The files that are read as they are. Null: no program reads it. */
async function checkFile(
  kit: string,
  { path, content }: KitFile,
  signal: AbortSignal,
): Promise<ServerCheckOutcome | null> {
  const [top = '', ...rest] = path.split('/');
  const [folder, inside] = [join(kit, top), rest.join('/')];
  if (/\.(?:service|timer)$/.test(path)) {
    // A line that it does not know is only a warning to it.
    const complaint = new RegExp(`${inside}:\\d+: `);
    return runTool({ words: ['systemd-analyze', 'verify', '--man=no', `./${inside}`], folder, complaint }, signal);
  }
  if (inside === 'compose.yaml') return checkCompose(folder, signal);
  if (inside.startsWith('cron/') || inside.endsWith('.crontab')) return checkCron(content);
  if (inside.endsWith('.sh')) return runTool({ words: ['sh', '-n', inside], folder }, signal);
  if (inside.endsWith('.js')) return checkScript(content);
  if (inside.startsWith('dashboards/'))
    return { program: 'Grafana', state: 'unchecked', said: kitWords('check.grafana') };
  const words = top === 'monitoring' ? CHECKS.find((each) => each.at(-1) === inside) : undefined;
  return words === undefined ? null : runTool({ words, folder }, signal);
}

/** Only its syntax can be told without mongosh, and that is less than "accepted". */
function checkScript(content: string): ServerCheckOutcome {
  try {
    void new Script(content);
    return { program: 'mongosh', state: 'unchecked', said: kitWords('check.script') };
  } catch (error) {
    return { program: 'mongosh', state: 'refused', said: inBoth(() => String(error)) };
  }
}
