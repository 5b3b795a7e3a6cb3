// Names the data that is no known cache, in a plan that lets Redis evict it.

import { describeKeyGroups, evictableData, isEvicting } from '../../../../shared/advice/key-uses.ts';
import { adviceWords } from '../../../../shared/advice/words.ts';
import { wordingToText, type Text } from '../../../../shared/text.ts';
import { readKeyUses } from '../../../inventory/key-uses.ts';
import type { PlanDraft } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';

type PlanLines = Pick<PlanDraft<unknown>, 'changes' | 'warnings'>;

/** `policy`: the one that the run puts into effect, if any. */
export async function evictableDataLines(context: RunbookContext, policy = ''): Promise<PlanLines> {
  if (!isEvicting(policy)) return { changes: [], warnings: [] };
  const uses = await readKeyUses(context);
  const all = evictableData(uses, policy);
  // A warning is part of the plan's hash, so it names only what does not come and go between the plan and its start.
  const named = all
    .filter(({ purpose }) => purpose === 'queue' || purpose === 'sessions')
    .toSorted((a, b) => a.purpose.localeCompare(b.purpose) || a.members.join().localeCompare(b.members.join()))
    .map((group) => ({ ...group, members: group.members.toSorted() }));
  const isAtRisk = !uses.isWhole || all.some(({ purpose }) => purpose !== 'locks');
  const warning = adviceWords(named.length > 0 ? 'evicts.named' : 'evicts', { policy, data: describeKeyGroups(named) });
  const none = adviceWords(uses.isWhole ? 'evicts.none' : 'evicts.unseen');
  const seen: Text = wordingToText(all.length > 0 ? describeKeyGroups(all, 12) : none);
  const [now, after] = [wordingToText(adviceWords('evicts.where')), wordingToText(adviceWords('evicts.after'))];
  return { changes: [{ where: 'Redis', now, after, seen }], warnings: isAtRisk ? [wordingToText(warning)] : [] };
}
