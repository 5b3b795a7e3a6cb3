// Servers that are services of systemd. A unit is a server if its main process has the server's pid and the server's age.

import type { SystemdTarget } from '../../../shared/model/profile.ts';
import type { Argv } from '../connect/programs.ts';
import { appError } from '../../kit/app-error.ts';
import { checkResyncDataFolder, moveDataAsideCommands } from './data-folder.ts';
import {
  START_TIME_TOLERANCE_MS,
  type RunReadOnlyProgram,
  type ServiceCandidate,
  type ServiceManager,
} from './machine-control.ts';
import { requireSudo } from './sudo.ts';

/** systemd stops and restarts these together with a unit. */
const DEPENDENTS = ['RequiredBy', 'BoundBy', 'ConsistsOf'];
const PROPERTIES = ['Id', 'LoadState', 'ActiveState', 'MainPID', 'InvocationID', 'Job', 'ExecStart', ...DEPENDENTS];

export function systemdServiceManager(
  { units, sudo }: SystemdTarget,
  ask: RunReadOnlyProgram,
  where: string,
): ServiceManager {
  const asRoot = (argv: Argv): Argv => (sudo ? ['sudo', '-n', ...argv] : argv);

  async function show(unit: string): Promise<(property: string) => string> {
    const { stdout } = await ask(['systemctl', 'show', `--property=${PROPERTIES.join(',')}`, unit]);
    const values = new Map([...stdout.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));
    if (values.get('LoadState') !== 'loaded') throw appError('blocked', 'machines.no-unit', { unit, where });
    return (property) => values.get(property) ?? '';
  }

  async function candidateOf(name: string): Promise<readonly ServiceCandidate[]> {
    const pid = Number((await show(name))('MainPID'));
    if (!(pid > 0)) return [];
    // An age needs no agreement between the clocks of two machines.
    const { stdout } = await ask(['ps', '-o', 'etimes=', '-p', String(pid)]);
    const startedMs = Date.now() - Number.parseInt(stdout, 10) * 1000;
    return [
      { name, is: (server) => server.pid === pid && Math.abs(server.startedMs - startedMs) <= START_TIME_TOLERANCE_MS },
    ];
  }

  async function refuseDependents(unit: string): Promise<void> {
    const property = await show(unit);
    const dependents = DEPENDENTS.flatMap((name) => property(name).split(' '));
    const other = units.find((each) => dependents.includes(each) || dependents.includes(`${each}.service`));
    if (other !== undefined) throw appError('blocked', 'machines.restarts-another', { unit, other });
  }

  return {
    async list() {
      const found: ServiceCandidate[] = [];
      for (const unit of new Set(units)) found.push(...(await candidateOf(unit))); // sshd allows ten commands at once
      return found;
    },
    async commandsFor(unit, server, job) {
      await refuseDependents(unit);
      const systemctl = (verb: string) => ({ argv: asRoot(['systemctl', verb, unit]) });
      const commands =
        job.kind === 'resync'
          ? [systemctl('stop'), ...moveDataAsideCommands(job, asRoot), systemctl('start')]
          : [systemctl('restart')];
      // A rule that is missing in sudoers must show now, and not when the server is stopped.
      if (sudo)
        await requireSudo(
          commands.map(({ argv }) => argv.slice(2)),
          ask,
          where,
        );
      if (job.kind === 'resync') await checkResyncDataFolder(job, server, (argv) => ask(asRoot(argv)));
      return commands;
    },
    startCommandOf: async (unit) => /argv\[\]=(.*?) ; ignore_errors=/.exec((await show(unit))('ExecStart'))?.[1] ?? '',
    async stateOf(unit) {
      const property = await show(unit);
      const state = property('Job') === '' ? property('ActiveState') : 'queued';
      const status = state === 'active' ? 'running' : ['inactive', 'failed'].includes(state) ? 'stopped' : 'changing';
      return { status, instance: property('InvocationID') };
    },
  };
}
