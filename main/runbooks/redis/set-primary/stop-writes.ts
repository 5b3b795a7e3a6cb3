// Makes the primaries that are about to follow another refuse writes. A write after their rescue backup would be in no copy.
// CLIENT PAUSE would also hold up the Sentinels' messages, and start a failover, so `min-replicas-to-write` is raised instead.

import { someOf, textsOf } from '../../../../shared/text.ts';
import { unjoinedNodeId } from '../../../servers/redis/redis-access.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import type { ActStep, RunbookContext } from '../../engine/runbook.ts';
import { formatRedisCliCommand } from '../nodes/redis-cli.ts';
import { numericSetting, readNodeConfigSnapshot } from '../parity/node-traits.ts';
import { aclAllowsCommand } from '../../../servers/redis/acl/acl-rules.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

const SETTING = 'min-replicas-to-write';
const STOP = ['CONFIG', 'SET', SETTING, '1000000'];

export interface WriteStop {
  readonly server: string;
  readonly before: number;
}

/** Leaves out a server on which Marsad cannot use CONFIG, or where a maximum lag of 0 turns the rule off. */
export async function planWriteStops(
  context: RunbookContext,
  primaries: readonly { readonly address: string }[],
): Promise<readonly WriteStop[]> {
  const nodes = await Promise.all(
    primaries.map(({ address }) => readNodeConfigSnapshot(context, { id: unjoinedNodeId(address), label: address })),
  );
  return nodes.flatMap((node) => {
    const [before, own] = [numericSetting(node, SETTING), node.users?.get(node.marsad ?? '')];
    const maySet = own !== undefined && aclAllowsCommand(own.rules, 'config|set');
    return maySet && before !== null && numericSetting(node, 'min-replicas-max-lag')
      ? { server: node.label, before }
      : [];
  });
}

export function stopWritesStep(stops: readonly WriteStop[]): ActStep {
  return journalledAct('writes-stopped', {
    id: 'stop-writes',
    title: text('act.stopWrites', { servers: someOf(stops.map(({ server }) => server)) }),
    commands: stops.map(({ server }) => ({ where: server, command: formatRedisCliCommand(server, ...STOP) })),
    isLeftOut: stops.length === 0,
    cancellable: false,
    leavesMeanwhile: 'changed-setting',
    async act(context) {
      for (const { server } of stops) await redisOf(context).command(unjoinedNodeId(server), STOP);
      return undefined;
    },
    cleanUpTitle: text('cleanUp.stopWrites'),
    cleanUp: (context) => endWriteStops(context, stops),
  });
}

export async function endWriteStops(context: RunbookContext, stops: readonly WriteStop[]): Promise<void> {
  await Promise.all(
    stops.map(({ server, before }) =>
      redisOf(context).command(unjoinedNodeId(server), ['CONFIG', 'SET', SETTING, String(before)]),
    ),
  );
}
