// The command that starts a server, from the systemd units that the connection lists for its machine. Pure.

import { isLoopback } from '../../../shared/address.ts';
import type { CureStep } from '../../../shared/model/health.ts';
import type { RestartTarget } from '../../../shared/model/profile.ts';
import { quoteShellCommand } from '../../../shared/writers/shell-words.ts';
import type { ProblemFinding } from '../areas/finding.ts';
import { hostOf, portOf } from './evidence.ts';

/** A server that is down has no process to match, so the name of exactly one unit must tell: by the port, or else by the program. */
export function withStartCommand(
  step: CureStep,
  problem: ProblemFinding,
  targets: readonly RestartTarget[] = [],
): CureStep {
  const server = step.starts;
  if (server === undefined) return step;
  const units = targets.flatMap((target) =>
    target.manager === 'systemd' && (target.ssh ? target.ssh.host === hostOf(server) : isLoopback(hostOf(server)))
      ? target.units.map((name) => ({ name, sudo: target.sudo, port: /\d{4,5}/.exec(name)?.[0] }))
      : [],
  );
  const ofPort = units.filter(({ port }) => port === portOf(server));
  const [unit, rival] =
    ofPort.length > 0 ? ofPort : units.filter(({ name, port }) => !port && programOf(problem).test(name));
  if (unit === undefined || rival) return step;
  return { ...step, command: quoteShellCommand([...(unit.sudo ? ['sudo'] : []), 'systemctl', 'start', unit.name]) };
}

function programOf({ kind, area }: ProblemFinding): RegExp {
  if (area === 'mongo') return /mongod/;
  return kind === 'redis.sentinel-down' ? /sentinel/ : /^(?!.*sentinel).*(?:redis|valkey)/;
}
