// Restarts the one Redis into cluster mode, or out of it. A node of a cluster cannot copy from a server outside, so no key is copied: the
// server loads its own file, and takes all slots. Clients that know nothing of clusters go on working as long as it keeps them all.

import { isIP } from 'node:net';
import { parseAddress } from '../../../../shared/address.ts';
import { hasSlot, SLOT_COUNT, slotOfKey, slotsInRanges } from '../../../../shared/slots.ts';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { parseClusterNodes } from '../../../servers/redis/reading/parse-cluster-nodes.ts';
import { totalKeyspaceCounts, parseInfo, type RedisInfo } from '../../../servers/redis/reading/parse-info.ts';
import { unjoinedNodeId, type RedisReply } from '../../../servers/redis/redis-access.ts';
import type { CheckStep, RunbookContext, StepContext } from '../../../runbooks/engine/runbook.ts';
import { check } from '../../../steps/make-steps.ts';
import { formatRedisCliCommand } from '../../../runbooks/redis/nodes/redis-cli.ts';
import type { RequestHoldPlanData, ModeChangeRestart } from './held-restart.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { mayHaveChanged } from '../../../runbooks/redis/nodes/lasting-change.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

const KEYS_BEFORE = journalKey<number>('keys');

export const sendRedisCommandTo = (
  context: RunbookContext,
  server: string,
  ...command: string[]
): Promise<RedisReply> => redisOf(context).command(unjoinedNodeId(server), command);

export const readRedisInfoAt = async (
  context: RunbookContext,
  server: string,
  ...section: string[]
): Promise<RedisInfo> => parseInfo(String(await sendRedisCommandTo(context, server, 'INFO', ...section)));

/** A snapshot at shutdown is not enough: a supervisor kills a server that takes long to write it. */
export const aofEnabledCheck = ({ server }: RequestHoldPlanData): CheckStep =>
  check('aof', async (context) => {
    const info = await readRedisInfoAt(context, server, 'all');
    if (info.get('aof_enabled') !== '1') return { ok: false, text: text('aof.off') };
    const ok = info.get('aof_last_write_status') === 'ok';
    return { ok, text: text(!ok ? 'aof.failing' : mayHaveChanged(info, 'appendonly') ? 'aof.unknown' : 'aof.ok') };
  });

/** It outlasts a run that is resumed after a weekend, and goes by itself where nobody resumes. */
const WITNESS_SECONDS = 7 * 86_400;
const witnessOf = ({ runId }: StepContext): string => `marsad:road:${runId}`;

export function redisModeChangeRestart(
  { server }: RequestHoldPlanData,
  as: ModeChangeRestart['as'],
): ModeChangeRestart {
  const isJoined = as === 'joined';
  const isChanged = (info: RedisInfo): boolean => (info.get('cluster_enabled') === '1') === isJoined;
  const isUp = async (context: StepContext): Promise<boolean> =>
    !isJoined || String(await sendRedisCommandTo(context, server, 'CLUSTER', 'INFO')).includes('cluster_state:ok');
  const { host } = parseAddress(server);
  const lines = isJoined
    ? ['cluster-enabled yes', `cluster-announce-ip ${isIP(host) === 0 ? '<ip>' : host}`, 'masterauth <password>']
    : ['cluster-enabled no'];

  /** A server that enters or leaves cluster mode has only database 0. */
  const countKeys = async (context: StepContext): Promise<number> =>
    totalKeyspaceCounts(await readRedisInfoAt(context, server)).keys ??
    Number(await sendRedisCommandTo(context, server, 'DBSIZE'));

  /** The last write before the restart must be there after it. A container that was made anew without its volume has none. */
  async function requireKeys(context: StepContext): Promise<void> {
    const before = context.recorded(KEYS_BEFORE);
    if (typeof before !== 'number' || context.recorded('keys-seen') === true) return;
    const witness = witnessOf(context);
    // A cluster that lacks slots refuses every command that names a key.
    const found = isJoined
      ? await sendRedisCommandTo(context, server, 'CLUSTER', 'GETKEYSINSLOT', String(slotOfKey(witness)), '1000000')
      : (await sendRedisCommandTo(context, server, 'EXISTS', witness)) === 1 && [witness];
    if (!Array.isArray(found) || !found.includes(witness)) {
      const keys = await countKeys(context);
      if (keys <= before / 2) throw appError('blocked', 'road.keys-gone', { server, keys, before });
      await context.missing('keys', text('keys.older', { keys, before }));
    }
    await context.record('keys-seen', true);
  }

  return {
    kind: 'redis',
    as,
    preparation: lines.map((command) => ({ where: 'redis.conf', command })),
    commands: isJoined ? [{ where: server, command: formatRedisCliCommand(server, 'CLUSTER', 'ADDSLOTS', '…') }] : [],
    async look(context) {
      const info = await readRedisInfoAt(context, server);
      return info.get('loading') === '1' ? null : { process: info.get('run_id') ?? '', isChanged: isChanged(info) };
    },
    async before(context) {
      await sendRedisCommandTo(context, server, 'SET', witnessOf(context), '1', 'EX', String(WITNESS_SECONDS));
      await context.record(KEYS_BEFORE, await countKeys(context));
    },
    async finish(context) {
      await requireKeys(context);
      if (isJoined) {
        // At its start it has taken the slots in which it has keys.
        const owned = parseClusterNodes(String(await sendRedisCommandTo(context, server, 'CLUSTER', 'NODES'))).flatMap(
          ({ ranges }) => ranges,
        );
        const missing = slotsInRanges([{ from: 0, to: SLOT_COUNT - 1 }]).filter((slot) => !hasSlot(owned, slot));
        if (missing.length > 0)
          await sendRedisCommandTo(context, server, 'CLUSTER', 'ADDSLOTS', ...missing.map(String));
      }
      if (await isUp(context)) await sendRedisCommandTo(context, server, 'DEL', witnessOf(context));
    },
    async serves(context) {
      const info = await readRedisInfoAt(context, server);
      if (!isChanged(info) || info.get('loading') === '1' || !(await isUp(context))) return false;
      // A server that has lost its data has no witness either.
      if (context.recorded(KEYS_BEFORE) !== undefined && context.recorded('keys-seen') !== true) return false;
      return (await sendRedisCommandTo(context, server, 'EXISTS', witnessOf(context))) === 0;
    },
  };
}
