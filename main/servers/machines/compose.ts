// Servers that are containers of a Docker Compose project. Only the project is configured: its files are those that Compose has noted on
// the container, so a connection cannot make Marsad start a file of its own choice.

import { z } from 'zod';
import type { ComposeTarget } from '../../../shared/model/profile.ts';
import type { Argv } from '../connect/programs.ts';
import { appError } from '../../kit/app-error.ts';
import { parseCheckedJson } from '../../kit/files/checked-json.ts';
import { checkResyncDataFolder, isInsideFolder, moveDataAsideCommands } from './data-folder.ts';
import {
  START_TIME_TOLERANCE_MS,
  type RunReadOnlyProgram,
  type ServerProcessInfo,
  type ServiceManager,
} from './machine-control.ts';
import { requireSudo } from './sudo.ts';

const LABEL = 'com.docker.compose';
/** Docker's own ten seconds would kill a server that still writes its files. */
const STOP_SECONDS = '300';
/** An image's entry point may work for a while before it starts the server. */
const ENTRY_POINT_MS = 120_000;

const Name = z.string().regex(/^\w[\w.-]*$/);

/** Of `docker container inspect`. The environment holds passwords: it is compared, and never shown. */
const Container = z.object({
  Name: z
    .string()
    .transform((name) => name.replace(/^\//, ''))
    .pipe(Name),
  Image: z.string().regex(/^sha256:[0-9a-f]+$/),
  Path: z.string().default(''),
  Args: z.array(z.string()),
  State: z.object({ Status: z.string(), StartedAt: z.string() }),
  Config: z.object({
    Hostname: z.string(),
    Env: z.array(z.string()).nullish(),
    Labels: z.record(z.string(), z.string()),
  }),
  HostConfig: z.object({ NetworkMode: z.string() }),
  Mounts: z.array(z.object({ Type: z.string(), Destination: z.string() })),
  NetworkSettings: z.object({ Networks: z.record(z.string(), z.object({ IPAddress: z.string() })) }),
});
type Container = z.infer<typeof Container>;

/** Of `docker compose config`. A variable that is passed through and not set is null. */
const Service = z.object({
  environment: z.record(z.string(), z.string().nullable()).nullish(),
  command: z.array(z.string()).nullish(),
});
const Project = z.object({ services: z.record(z.string(), Service) });

const CREDENTIAL = /pass|secret|auth|key$|token/i;

export function composeServiceManager(
  { project, sudo, ssh }: ComposeTarget,
  ask: RunReadOnlyProgram,
  where: string,
): ServiceManager {
  const docker = (...args: readonly string[]): Argv => (sudo ? ['sudo', '-n', 'docker', ...args] : ['docker', ...args]);

  async function inspect(...names: readonly string[]): Promise<readonly Container[]> {
    const { stdout } = await ask(docker('container', 'inspect', '--', ...names));
    try {
      return z.array(Container).min(1).parse(JSON.parse(stdout));
    } catch {
      throw appError('blocked', 'machines.not-understood', { program: 'docker', where });
    }
  }

  async function containers(): Promise<readonly Container[]> {
    const { stdout } = await ask(docker('ps', '--all', '--quiet', `--filter=label=${LABEL}.project=${project}`));
    const ids = stdout.match(/^[0-9a-f]{12,64}$/gm);
    if (ids === null) throw appError('blocked', 'machines.no-project', { project, where });
    return inspect(...ids);
  }

  /** A restart keeps the image, so an upgrade creates the container again from the project's files. */
  async function recreation(container: Container): Promise<Argv> {
    const {
      Name: name,
      Config: { Labels },
    } = container;
    const service = Name.safeParse(Labels[`${LABEL}.service`]).data;
    const listed = (label: string): readonly string[] => Labels[`${LABEL}.project.${label}`]?.match(/[^,]+/g) ?? [];
    const [folder, files] = [Labels[`${LABEL}.project.working_dir`], listed('config_files')];
    if (service === undefined || !folder || files.length === 0 || files.includes('-'))
      throw appError('blocked', 'machines.no-compose-files', { name });
    const siblings = (await containers()).filter(
      ({ Config }) => Config.Labels[`${LABEL}.service`] === service && Config.Labels[`${LABEL}.oneoff`] !== 'True',
    );
    if (siblings.length > 1) throw appError('blocked', 'machines.scaled-service', { service });
    const ofProject = [
      'compose',
      `--project-name=${project}`,
      `--project-directory=${folder}`,
      ...files.map((file) => `--file=${file}`),
      ...listed('environment_file').map((file) => `--env-file=${file}`),
    ];
    // Compose only warns of a variable that is not set, and would start a server with an empty password.
    const { stdout, stderr } = await ask(docker(...ofProject, 'config', '--format=json', service));
    const variable = /(\w+)\W* variable is not set/.exec(stderr)?.[1];
    if (variable !== undefined) throw appError('blocked', 'machines.variable-not-set', { variable, project });
    const planned = parseCheckedJson(stdout, Project).value?.services[service];
    if (planned === undefined)
      throw appError('blocked', 'machines.not-understood', { program: 'docker compose', where });
    const lost = lostSetting(container, planned);
    if (lost !== undefined) throw appError('blocked', 'machines.variable-differs', { variable: lost, name });
    return docker(...ofProject, 'up', '--detach', '--no-deps', '--force-recreate', '--timeout', STOP_SECONDS, service);
  }

  const commandsOf: ServiceManager['commandsFor'] = async (name, server, job) => {
    if (job.kind === 'restart') return [{ argv: docker('restart', '-t', STOP_SECONDS, name) }];
    const container = (await inspect(name))[0]!;
    const { folder } = job;
    const volumes = container.Mounts.filter(({ Type }) => Type !== 'tmpfs');
    if (folder === null || !volumes.some(({ Destination }) => isInsideFolder(folder, Destination)))
      throw appError('blocked', 'machines.data-on-no-volume', { name, folder: folder ?? undefined });
    if (job.kind !== 'resync') return [{ argv: await recreation(container) }];
    await checkResyncDataFolder(job, server, (argv) => ask(docker('exec', name, ...argv)));
    const beside = ([program, ...args]: Argv): Argv =>
      docker(
        'run',
        '--rm',
        '--network=none',
        `--volumes-from=${name}`,
        `--entrypoint=${program}`,
        container.Image,
        ...args,
      );
    return [
      { argv: docker('stop', '-t', STOP_SECONDS, name) },
      ...moveDataAsideCommands(job, beside),
      { argv: docker('start', name) },
    ];
  };

  return {
    async list() {
      const running = (await containers()).filter(({ State }) => State.Status === 'running');
      const aheadMs = ssh ? Number.parseInt((await ask(['date', '+%s'])).stdout, 10) * 1000 - Date.now() : 0;
      return running.map((container) => ({
        name: container.Name,
        is(server) {
          const laterMs = server.startedMs - (Date.parse(container.State.StartedAt) - aheadMs);
          return laterMs >= -START_TIME_TOLERANCE_MS && laterMs <= ENTRY_POINT_MS && hasAddressOf(container, server);
        },
      }));
    },
    async commandsFor(name, server, job) {
      const commands = await commandsOf(name, server, job);
      if (sudo)
        await requireSudo(
          commands.map(({ argv }) => argv.slice(2)),
          ask,
          where,
        );
      return commands;
    },
    async startCommandOf(name) {
      const { Path, Args } = (await inspect(name))[0]!;
      return [Path, ...Args].join(' ');
    },
    async stateOf(name) {
      const { Status, StartedAt } = (await inspect(name))[0]!.State;
      const status = Status === 'running' ? 'running' : ['exited', 'created'].includes(Status) ? 'stopped' : 'changing';
      return { status, instance: StartedAt };
    },
  };
}

/** Compose does not even warn of `environment: [VAR]` or `${VAR:-default}`. So a value that goes, or a credential that changes, is looked for. */
function lostSetting(
  { Args, Config }: Container,
  { environment, command }: z.infer<typeof Service>,
): string | undefined {
  const flagsIn = (words: readonly string[]) =>
    [...words.join(' ').matchAll(/(--(?:requirepass|masterauth|primaryauth)) ?(\S*)/g)].map(
      ([, flag, value]) => [flag!, value] as const,
    );
  const variables = (Config.Env ?? []).map((pair) => pair.split(/=(.*)/s) as [string, string?]);
  const now = new Map<string, string | undefined>([
    ...variables.map(([name, value]) => [name, value] as const),
    ...flagsIn(Args),
  ]);
  return [...Object.entries(environment ?? {}), ...flagsIn(command ?? [])].find(
    ([name, value]) =>
      now.get(name) && (!value || (CREDENTIAL.test(name) && value.replaceAll('$$', '$') !== now.get(name))),
  )?.[0];
}

/** On the host's network all containers have the same name and address, and only `--port` tells them apart. */
function hasAddressOf({ Args, Config, HostConfig, NetworkSettings }: Container, server: ServerProcessInfo): boolean {
  if (server.hostname !== null && server.hostname !== Config.Hostname) return false;
  if (HostConfig.NetworkMode !== 'host')
    return (
      server.hostname !== null ||
      Object.values(NetworkSettings.Networks).some(({ IPAddress }) => IPAddress === server.ip)
    );
  return Number(/--port[ =](\d+)/.exec(Args.join(' '))?.[1]) === server.port;
}
