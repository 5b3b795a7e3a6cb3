// The machines that a connection names. Servers are not mapped to services by hand: each is found by what it says of itself, so a wrong
// setting leads to a refusal, and never to the restart of another server.

import { parseAddress } from '../../../shared/address.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { Profile, RestartTarget, SshHost } from '../../../shared/model/profile.ts';
import { someOf } from '../../../shared/text.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import { runProgram, localProgramHost, type Argv, type ProgramHost } from '../connect/programs.ts';
import { appError } from '../../kit/app-error.ts';
import { quoteShellCommand } from '../../../shared/writers/shell-words.ts';
import type { KubeClient } from '../kubernetes/client.ts';
import { composeServiceManager } from './compose.ts';
import type {
  ServiceCandidate,
  MachineControl,
  ServerProcessInfo,
  MachineService,
  ServiceManager,
} from './machine-control.ts';
import { systemdServiceManager } from './systemd.ts';

const READ_MS = 60_000;
/** A server may take minutes to stop, and an upgrade may pull an image. */
const CHANGE_MS = 30 * 60_000;
const SHOWN_CHARACTERS = 400;

export interface MachineControlOptions {
  readonly profile: Pick<Profile, 'restarts' | 'ssh' | 'kubernetes'>;
  /** Of the connection's own SSH host. */
  readonly sshPassword: () => Promise<string | undefined>;
  /** Holds the confirmations of credential plugins. */
  readonly dataFolder?: string;
}

interface Found extends ServiceCandidate {
  readonly place: RestartTarget;
}

export function createMachineControl(options: MachineControlOptions): MachineControl {
  const { restarts: places = [], kubernetes } = options.profile;
  let client: KubeClient | undefined;

  function whereOf(place: RestartTarget): string {
    if (place.manager === 'kubernetes') return `${kubernetes?.context}/${kubernetes?.namespace}`;
    const { ssh } = place;
    return ssh ? `${ssh.username}@${ssh.host}${ssh.port === undefined ? '' : `:${ssh.port}`}` : 'localhost';
  }

  /** A run that resumes must not follow a setting that was pointed elsewhere meanwhile. */
  function placeName(place: RestartTarget): string {
    const names = place.manager === 'systemd' ? place.units : place.manager === 'compose' ? [place.project] : [];
    return [place.manager, whereOf(place), ...names].join(' ');
  }

  function placeOf({ place, where, name }: MachineService): RestartTarget {
    const found = places.find((each) => placeName(each) === place);
    if (found === undefined) throw appError('blocked', 'machines.place-gone', { name, where });
    return found;
  }

  async function withManager<Result>(
    place: RestartTarget,
    work: (manager: Required<ServiceManager>) => Promise<Result>,
  ): Promise<Result> {
    if (place.manager === 'kubernetes') {
      if (kubernetes === undefined) throw appError('blocked', 'machines.no-namespace');
      const [{ podServiceManager }, { KubeClient }] = await Promise.all([
        import('./pods.ts'),
        import('../kubernetes/client.ts'),
      ]);
      return work(podServiceManager((client ??= new KubeClient(kubernetes, { dataFolder: options.dataFolder }))));
    }
    return withHost(options, place.ssh, (host) => {
      const where = whereOf(place);
      const ask = (argv: Argv) => succeed(host, where, argv, READ_MS);
      return work({
        allowsStop: async () => true,
        ...(place.manager === 'systemd'
          ? systemdServiceManager(place, ask, where)
          : composeServiceManager(place, ask, where)),
        async run(_name, { argv, printsNothing }) {
          const { stdout } = await succeed(host, where, argv, CHANGE_MS);
          if (printsNothing && stdout.trim() !== '')
            throw appError('conflict', 'machines.files-left', { where, files: lastWords(stdout) });
        },
      });
    });
  }

  return {
    async identify(wanted, others) {
      const servers = [...new Map([...others, ...wanted].map((server) => [server.label, server])).values()];
      const lists = await Promise.all(
        places.map(async (place) =>
          (await withManager(place, (manager) => manager.list(servers))).map((candidate) => ({ ...candidate, place })),
        ),
      );
      const matches = new Map(servers.map((server) => [server.label, matchesOf(server, lists.flat())]));
      return wanted.map(({ label }) => {
        const [found, ...more] = matches.get(label)!;
        if (found === undefined) throw appError('blocked', 'machines.no-service', { label });
        const rivals = [...matches].filter(([other, each]) => other !== label && each.includes(found));
        if (more.length > 0 || rivals.length > 0) {
          const names = [found, ...more].map(({ name, place }) => `${name} (${whereOf(place)})`);
          throw appError('blocked', 'machines.ambiguous', { label, names: someOf(names) });
        }
        const { place, name, uid } = found;
        return { place: placeName(place), where: whereOf(place), name, ...(uid !== undefined && { uid }) };
      });
    },
    commandsFor: async (service, server, job) =>
      withManager(placeOf(service), (manager) => manager.commandsFor(service.name, server, job)),
    stateOf: async (service) => withManager(placeOf(service), (manager) => manager.stateOf(service.name)),
    startCommandOf: async (service) => withManager(placeOf(service), (manager) => manager.startCommandOf(service.name)),
    // Only pods can be held back, and a host would cost an SSH connection.
    allowsStop: async (service) =>
      service.uid === undefined || withManager(placeOf(service), (manager) => manager.allowsStop(service.name)),
    run: async (service, command) => withManager(placeOf(service), (manager) => manager.run(service.name, command)),
  };
}

/** Machines that were cloned and started together look alike. Then the one that has the server's address counts. */
function matchesOf(server: ServerProcessInfo, found: readonly Found[]): readonly Found[] {
  const matches = found.filter((each) => each.is(server));
  const atAddress = matches.filter(
    ({ place }) => 'ssh' in place && place.ssh?.host === parseAddress(server.label).host,
  );
  return atAddress.length > 0 ? atAddress : matches;
}

/** Other hosts are reached through the connection's SSH host, if it has one. Its password is sent to no other. */
async function withHost<Result>(
  { profile: { ssh: jump }, sshPassword }: MachineControlOptions,
  target: SshHost | undefined,
  work: (host: ProgramHost) => Promise<Result>,
): Promise<Result> {
  if (target === undefined) return work(localProgramHost);
  const { SshTunnel } = await import('../connect/ssh-tunnel.ts');
  const lifetime = new Lifetime('machine');
  try {
    if (jump === undefined) return await work(new SshTunnel({ target, lifetime }));
    const password = await sshPassword();
    const through = new SshTunnel({ target: jump, password, lifetime });
    const login = ({ host, port = 22, username, hostKey }: SshHost) => [host, port, username, hostKey ?? null];
    if (isJsonEqual(login(target), login(jump))) return await work(through);
    // A passphrase only opens the key here.
    const passphrase = target.keyFile !== undefined && target.keyFile === jump.keyFile ? password : undefined;
    return await work(new SshTunnel({ target, password: passphrase, through, lifetime }));
  } finally {
    await lifetime.dispose();
  }
}

async function succeed(host: ProgramHost, where: string, argv: Argv, timeoutMs: number) {
  const result = await runProgram(host, argv, { timeoutMs, maxBytes: 16 * 1024 * 1024 });
  if (result.exit === 0) return result;
  // Never its standard output: that of `docker container inspect` holds passwords.
  const values = { command: quoteShellCommand(argv), where, exit: result.exit ?? '?', said: lastWords(result.stderr) };
  throw appError('blocked', 'machines.command-failed', values);
}

function lastWords(output: string): string {
  return (
    output
      .replaceAll(/[\s\p{C}]+/gu, ' ')
      .trim()
      .slice(-SHOWN_CHARACTERS) || '–'
  );
}
