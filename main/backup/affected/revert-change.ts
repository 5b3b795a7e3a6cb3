// Describes a revert as the change of which the inventory says whom it affects.

import { PLAN_READING_MS, type DataChange } from '../../inventory/affected/affected.ts';
import { namespaceOf } from '../../servers/mongo/collections/names.ts';
import { matchesWildcard } from '../../../shared/name-patterns.ts';
import type { ReplayContext } from '../context.ts';
import type { RevertPlanData } from '../jobs/revert/plan.ts';
import { planRedisRevertHistory } from '../recovery/revert-history.ts';
import { rulesIn } from '../revert/ledger/request-ledgers.ts';
import { redisSelectionOf } from '../revert/read-request.ts';
import { findUndoLog } from '../revert/undo/revert-logs.ts';
import { redisRevertWindow } from '../revert/windows.ts';
import { sampleBackupCollections } from './old-data.ts';
import { sampleHistory } from './history-sample.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

export async function revertChange(
  context: ReplayContext,
  { asked, databases, ledgers = [], changed }: RevertPlanData,
  system: DataChange['system'],
): Promise<DataChange | null> {
  const { backups, profile, signal } = context;
  if (!databases.includes(system) || changed === undefined) return null;
  if (asked.undo) {
    const log = await findUndoLog(backups, { profileId: profile.id, runId: asked.undo, database: system });
    const names = Object.keys((await log?.summary())?.families ?? {});
    return system === 'redis'
      ? { system, effect: 'undoes', database: null, patterns: names }
      : {
          system,
          effect: 'undoes',
          namespaces: names.filter((name) => name !== '*' && !/\.(?:files|chunks)$/.test(name)),
        };
  }
  if (system === 'mongo') {
    const newest = (await backups.list()).find((set) => countsFor(set, profile.id) && set.mongo !== null);
    const set = newest && (await backups.open(newest.id, { signal }));
    const isChanged = (namespace: string): boolean => changed.mongo.some((each) => matchesWildcard(each, namespace));
    const inSet = set?.manifest.mongo!.collections.filter((each) => isChanged(namespaceOf(each))) ?? [];
    const named = [...changed.mongo.filter((each) => !each.includes('*')), ...inSet.map(namespaceOf)];
    const old = [...changed.written, ...(set ? await sampleBackupCollections(set, inSet) : [])];
    return { system, effect: 'reverts', namespaces: [...new Set(named)], old };
  }
  const selection = redisSelectionOf(context, asked, rulesIn(ledgers, system));
  const history = await planRedisRevertHistory(context, redisRevertWindow(selection, asked));
  const mistakeMs = Math.min(...selection.rules.map(({ fromMs }) => fromMs));
  return {
    system,
    effect: asked.queues === 'merge' ? 'mixes' : 'reverts',
    database: null,
    patterns: changed.redis,
    isChosen: selection.hasKey,
    old: await sampleHistory(history, performance.now() + PLAN_READING_MS, mistakeMs),
    isRevert: true,
    ...(asked.offset === undefined && { typed: [asked.redisKeys ?? '*'] }),
  };
}
