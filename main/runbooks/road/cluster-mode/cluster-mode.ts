// The one Redis becomes a cluster of one node, on its own data. What a cluster refuses is looked for before, as far as a server can tell.

import { z } from 'zod';
import { AppError } from '../../../../shared/errors.ts';
import { someOf, text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { redisReading } from '../../../readings/shared-reading.ts';
import { parseClusterNodes } from '../../../redis/reading/parse-cluster-nodes.ts';
import { attachedReplicas } from '../../../redis/reading/parse-info.ts';
import { defineRunbook, type Reading, type RunbookContext, type Step } from '../../../runbook/runbook.ts';
import { check, journalledAct, wordsIn } from '../../parts.ts';
import { redisCli } from '../../redis/nodes/redis-cli.ts';
import {
  heldChecks,
  heldData,
  heldLocks,
  heldWarnings,
  HOLD_FIELD,
  HoldLimit,
  restartSteps,
  type HeldData,
} from '../restart/held-restart.ts';
import { ask, infoOf, keepsWritesCheck, redisRestart } from '../restart/redis-restart.ts';
import { backupCheck, followAct, YES_OR_STOP } from '../road-parts.ts';

export const roadClusterMode = defineRunbook({
  id: 'road.cluster-mode',
  area: 'redis',
  effect: 'write',
  intends: () => ['stops-servers'],
  needsApps: true,
  restartsRedis: true,
  guided: true,
  texts: wordsIn(import.meta.dirname, '../../apps', '..', '../restart'),
  fields: [HOLD_FIELD],
  parameters: z.strictObject({ hold: HoldLimit }),
  async plan(context, { hold }) {
    const { summary } = await redisReading(context);
    if (summary.mode === 'cluster') throw appError('bad_request', 'road.is-cluster');
    if (summary.sentinel !== undefined) throw appError('unsupported', 'road.has-sentinels');
    const data = heldData(context, context.profile.redis!.seeds[0]!, hold);
    return {
      title: text('plan.title', { server: data.server }),
      changes: [{ where: data.server, now: text('now'), after: text('after') }],
      warnings: [text('warning.application'), ...heldWarnings(data), text('warning.load')],
      wayBack: text('wayBack'),
      data,
    };
  },
  locks: (data: HeldData) => heldLocks(data),
  steps: (data: HeldData): readonly Step[] => [
    backupCheck('redis'),
    ...heldChecks(data),
    keepsWritesCheck(data),
    check('alone', (context) => isAlone(context, data)),
    check('databases', (context) => usesFirstDatabase(context, data)),
    check('rights', (context) => mayTakeSlots(context, data)),
    check('commands', (context) => commandsAtRisk(context, data)),
    ...(data.inLab ? [] : [ABLE]),
    rewriteAct(data),
    ...restartSteps(data, redisRestart(data, 'joined')),
    followAct(async () => (profile) => profile), // the address stays, and the next session finds a cluster there
    journalledAct('address', {
      id: 'address',
      title: text('act.address'),
      cancellable: true,
      async act(context) {
        const [own] = parseClusterNodes(String(await ask(context, data.server, 'CLUSTER', 'NODES')));
        if (own?.host) return text('address.ok', { host: own.host });
        await context.missing('address', text('address.none'));
        return undefined;
      },
    }),
  ],
});

const ABLE: Step = {
  kind: 'manual',
  id: 'able',
  title: text('manual.able'),
  guide: { why: text('warning.application'), how: text('able.how'), otherwise: text('able.otherwise') },
  answers: YES_OR_STOP,
};

async function isAlone(context: RunbookContext, { server }: HeldData): Promise<Reading> {
  const info = await infoOf(context, server);
  const ok = info.get('role') === 'master' && attachedReplicas(info).length === 0;
  return { ok, text: text(ok ? 'alone.ok' : 'alone.not') };
}

/** With a key in another database, the server does not start in cluster mode. */
async function usesFirstDatabase(context: RunbookContext, { server }: HeldData): Promise<Reading> {
  const withKeys = [...(await infoOf(context, server))]
    .map(([name]) => name)
    .filter((name) => /^db[1-9]\d*$/.test(name));
  const selected = String(await ask(context, server, 'CLIENT', 'LIST')).match(/(?<= db=)[1-9]\d*/g) ?? [];
  const names = [...new Set([...withKeys, ...selected.map((number) => `db${number}`)])];
  const ok = names.length === 0;
  return { ok, text: ok ? text('databases.ok') : text('databases.not', { names: someOf(names) }) };
}

/** Found out after the restart, a command that is renamed or forbidden would be an outage. */
async function mayTakeSlots(context: RunbookContext, { server }: HeldData): Promise<Reading> {
  try {
    const known = await ask(context, server, 'COMMAND', 'INFO', 'cluster');
    if (Array.isArray(known) && known[0] === null) return { ok: false, text: text('rights.not') };
    const user = String(await ask(context, server, 'ACL', 'WHOAMI'));
    const ok = (await ask(context, server, 'ACL', 'DRYRUN', user, 'CLUSTER', 'ADDSLOTS', '0')) === 'OK';
    return { ok, text: text(ok ? 'rights.ok' : 'rights.not') };
  } catch (error) {
    if (!(error instanceof AppError) || ['unreachable', 'timeout'].includes(error.code)) throw error;
    return { ok: true, text: text('rights.unread') }; // before Redis 7, or a user without ACL
  }
}

/** They may name keys of several slots, or see only one node. Whether they do, no statistic tells. */
const AT_RISK = new Set(
  `mget,mset,msetnx,del,unlink,exists,touch,rename,renamenx,copy,move,swapdb,smove,lmove,blmove,rpoplpush,brpoplpush,blpop,brpop,
  sunion,sinter,sdiff,sunionstore,sinterstore,sdiffstore,zunion,zinter,zdiff,zunionstore,zinterstore,zdiffstore,pfmerge,bitop,
  xread,xreadgroup,exec,eval,evalsha,fcall,keys,scan`.split(/,\s*/),
);

async function commandsAtRisk(context: RunbookContext, { server }: HeldData): Promise<Reading> {
  const used = [...(await infoOf(context, server, 'commandstats'))].map(([name]) => name.replace('cmdstat_', ''));
  const names = used.filter((name) => AT_RISK.has(name)).map((name) => name.toUpperCase());
  const said =
    names.length === 0 ? text('commands.none') : text('commands.some', { names: names.toSorted().join(', ') });
  return { ok: true, text: said };
}

const REWRITE_MS = 3_600_000;

/** An old file may hold a SELECT. In cluster mode that fails while loading, and the writes behind it would land in database 0. */
const rewriteAct = ({ server }: HeldData): Step =>
  journalledAct('rewrite', {
    id: 'rewrite',
    title: text('act.rewrite'),
    commands: [{ where: server, command: redisCli(server, 'BGREWRITEAOF') }],
    cancellable: true,
    limitMs: REWRITE_MS,
    async act(context) {
      const untilCalm = async () => {
        for (; ; await context.clock.sleep(100, context.signal)) {
          const info = await infoOf(context, server, 'persistence');
          if (info.get('aof_rewrite_in_progress') === '0' && info.get('aof_rewrite_scheduled') === '0') return info;
        }
      };
      await untilCalm();
      await ask(context, server, 'BGREWRITEAOF');
      if ((await untilCalm()).get('aof_last_bgrewrite_status') === 'ok') return undefined;
      throw appError('blocked', 'road.rewrite-failed', { server });
    },
  });
