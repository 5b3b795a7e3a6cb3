// What a server says of its own process, by which the machines find its service.

import { machineNowMs } from '../../../shared/clock.ts';
import { formatAddress } from '../../../shared/address.ts';
import { AppError } from '../../../shared/errors.ts';
import type { ServerProcessInfo } from '../../servers/machines/machine-control.ts';
import { toMemberName } from '../../servers/mongo/member-name.ts';
import { clusterReading } from '../readings/cluster-reading.ts';
import { runMemberCommand } from '../../steps/mongo-command.ts';
import { mongoReading, redisOf } from '../../steps/shared-reading.ts';
import { parseInfo } from '../../servers/redis/reading/parse-info.ts';
import type { RunbookContext } from '../engine/runbook.ts';

/** Of all servers of the deployment. One that is down, or does not let this user ask, is left out. */
export type ReadServerProcessInfo = (context: RunbookContext) => Promise<readonly ServerProcessInfo[]>;

/** Null for the error of a server. */
export function nullOnServerError(error: unknown): null {
  if (error instanceof AppError && error.code !== 'internal') return null;
  throw error;
}

async function answered(asked: readonly Promise<ServerProcessInfo>[]): Promise<readonly ServerProcessInfo[]> {
  return (await Promise.all(asked.map((facts) => facts.catch(nullOnServerError)))).filter((facts) => facts !== null);
}

export const readRedisProcessInfo: ReadServerProcessInfo = async (context) =>
  answered(
    Object.values((await clusterReading(context)).nodes).map((node) =>
      readRedisProcessInfoOf(context, { id: node.id, label: formatAddress(node) }),
    ),
  );

export async function readRedisProcessInfoOf(
  context: RunbookContext,
  { id, label }: { readonly id: string; readonly label: string },
): Promise<ServerProcessInfo> {
  const client = await redisOf(context).command(id, ['CLIENT', 'INFO']).catch(nullOnServerError);
  const info = parseInfo(String(await redisOf(context).command(id, ['INFO', 'server'])));
  return {
    label,
    process: info.get('run_id') ?? '',
    pid: Number(info.get('process_id')),
    startedMs: machineNowMs(context.clock) - Number(info.get('uptime_in_seconds')) * 1000,
    port: Number(info.get('tcp_port')),
    hostname: null,
    ip: /\bladdr=([\d.]+):/.exec(String(client))?.[1] ?? null,
  };
}

export const readMongoProcessInfo: ReadServerProcessInfo = async (context) =>
  answered(
    Object.values((await mongoReading(context)).members).map(async (member) => {
      const name = toMemberName(member);
      const status = await runMemberCommand(context, name, { serverStatus: 1 }, { timeoutMs: 5_000 });
      const [hostname = '', port = 27_017] = String(status['host']).split(':');
      return {
        label: name.label,
        process: String(status['repl']?.['topologyVersion']?.['processId'] ?? status['pid']),
        pid: Number(status['pid']),
        startedMs: machineNowMs(context.clock) - Number(status['uptimeMillis']),
        port: Number(port),
        hostname,
        ip: null,
      };
    }),
  );
