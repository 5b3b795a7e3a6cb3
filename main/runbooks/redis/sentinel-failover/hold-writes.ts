// Keeps acknowledged writes while Sentinel fails over. By itself it lets the old primary take writes for ten seconds more, and throws them
// away. So the writes wait: until every replica has everything, and until the old primary is a replica itself. Then clients are sent away, as
// Sentinel does it, and ask for the new primary. A pause ends by itself, whatever happens to the console.
//
// `min-replicas-to-write` would outlast the pause. But Redis checks it first, so in every failover clients would get NOREPLICAS instead of waiting.

import { discardAs } from '../../../../shared/errors/discard.ts';
import { textsOf } from '../../../../shared/text.ts';
import { parseAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import {
  attachedReplicas,
  numericInfoField,
  parseInfo,
  type RedisInfo,
} from '../../../servers/redis/reading/parse-info.ts';
import type { StepContext } from '../../engine/runbook.ts';
import type { SentinelFailoverPlanData } from './plan.ts';
import type en from './en.json';
import { retry, waitUntil } from '../../../../shared/errors/retry.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';

const text = textsOf<typeof en>();

/** If the console dies, nobody may write to the old primary until Sentinel or a resumed run has made it a replica. */
export const FAILOVER_WRITE_PAUSE_MS = 30_000;
const RENEW_MS = 2_000;
const CATCH_UP_MS = 5_000;
const POLL_MS = 5;
const MAX_TRIES = 10;

export interface PrimaryWritePause {
  /** The old primary follows the new one from here on, and nobody writes to it any more. */
  demote(newPrimary: string): Promise<void>;
  /** Sentinel may be promoting a replica. Until `demote`, the pause then ends only by itself, or writes to the old primary would be lost. */
  keepUntilDemoted(isKept: boolean): void;
  /** Lets writes go on, and is safe to repeat. Returns false if the pause is kept. */
  release(): Promise<boolean>;
}

export async function pausePrimaryWrites(
  context: StepContext,
  data: SentinelFailoverPlanData,
): Promise<PrimaryWritePause> {
  const { primary } = data;
  const redis = redisOf(context);
  const send = (...command: readonly string[]) => redis.command(primary.id, command);
  await requireRight(() => send('REPLICAOF', '127.0.0.1', 'x'));
  const pause = (): Promise<unknown> => send('CLIENT', 'PAUSE', String(FAILOVER_WRITE_PAUSE_MS), 'WRITE');
  await pause();
  const renewing = setInterval(() => void pause().catch(discardAs('tried-again')), RENEW_MS); // one that fails leaves the last one
  let isLeftToEnd = false;
  const release = async (): Promise<boolean> => {
    clearInterval(renewing);
    if (isLeftToEnd) return false;
    await send('CLIENT', 'UNPAUSE').catch(discardAs('clean-up')); // it ends by itself
    return true;
  };
  return {
    release,
    keepUntilDemoted: (isKept) => void (isLeftToEnd = isKept),
    async demote(newPrimary) {
      clearInterval(renewing);
      const { host, port } = parseAddress(newPrimary);
      await persistently(context, async () => {
        // In one message: Sentinel sends nobody away from a node that is a replica already, so its clients would stay for ever.
        const [demoted] = await redis.pipeline(primary.id, [
          ['REPLICAOF', host, String(port)],
          ['CONFIG', 'REWRITE'], // refused where it runs without a file
          ['CLIENT', 'KILL', 'TYPE', 'normal'],
          ['CLIENT', 'KILL', 'TYPE', 'pubsub'],
        ]);
        if (demoted instanceof Error) throw demoted;
      });
      isLeftToEnd = false;
      await release();
      context.note(text('act.demoted'));
    },
  };
}

/** A connection may break at this very moment: what matters is tried again. */
async function persistently(context: StepContext, send: () => Promise<unknown>): Promise<void> {
  await retry(send, { clock: context.clock, tries: MAX_TRIES, pauseMs: POLL_MS * 10, mayRepeat: true });
}

/** A port that is no number is refused, but only where the command exists, and to those who may send it. */
async function requireRight(probe: () => Promise<unknown>): Promise<void> {
  try {
    await probe();
  } catch (error) {
    if (!(error instanceof AppError) || error.code !== 'bad_request') throw error;
  }
}

/** What replicas say of themselves is exact; the primary hears it from them only once a second. */
export async function awaitReplicas(
  context: StepContext,
  { primary, replicas }: SentinelFailoverPlanData,
): Promise<void> {
  const haveCaughtUp = async (): Promise<boolean> => {
    const info = await replicationOf(context, primary.id);
    const offset = numericInfoField(info, 'master_repl_offset') ?? 0;
    const online = attachedReplicas(info).filter(({ state }) => state === 'online');
    const asked = await Promise.all(
      replicas.map(({ id }) => replicationOf(context, id).catch(discardAs('unknown', null))),
    );
    const reported = asked.filter((own) => own !== null);
    // One whose link just broke may be chosen all the same.
    const haveAll = reported.every(
      (own) => own.get('master_link_status') === 'up' && (numericInfoField(own, 'slave_repl_offset') ?? 0) >= offset,
    );
    const isRestToo = reported.length >= online.length || online.every((replica) => replica.offset >= offset);
    return online.length > 0 && haveAll && isRestToo;
  };
  const patience = { clock: monotonicClock, signal: context.signal, withinMs: CATCH_UP_MS, pauseMs: POLL_MS };
  if (!(await waitUntil(haveCaughtUp, patience))) throw appError('timeout', 'redis.replicas-do-not-catch-up');
}

export async function replicationOf(context: StepContext, id: string): Promise<RedisInfo> {
  return parseInfo(String(await redisOf(context).command(id, ['INFO', 'replication'], { timeoutMs: 1000 })));
}
