// Gives the target the function libraries and search indexes of the source, and no others.

import type { Wording } from '../../../../shared/text.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { walkingKeys } from '../../../servers/redis/bulk/key-walk.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import {
  createDefinitions,
  definitionBytes,
  definitionId,
  definitionLabel,
  missingDefinitionsWords,
  removeDefinitions,
  type RedisDefinition,
} from '../../../backup/redis-data.ts';
import { readChosenDefinitions } from '../../redis/choose-keys.ts';

/** Versions of the search module list the options of an index differently, and its outline alike. */
const contentOf = (each: RedisDefinition): string => `${definitionId(each)}\0${each.outline ?? each.words.join('\0')}`;

/** Returns what the target still lacks. */
export async function mirrorDefinitions(
  source: RedisAccess,
  target: RedisAccess,
  signal: AbortSignal,
): Promise<readonly Wording[]> {
  const { value } = await walkingKeys([source, target], signal, async (ofSource, ofTarget) => {
    const read = (walk: typeof ofSource) => readChosenDefinitions(walk, ['*'], 0, signal);
    const [{ definitions: wanted, unread }, { definitions: present }] = await Promise.all([
      read(ofSource),
      read(ofTarget),
    ]);
    // A compaction rule writes its series without a word in the log.
    const { rules = [], others = [] } = Object.groupBy(wanted, ({ kind }) => (kind === 'rule' ? 'rules' : 'others'));
    const kept = new Set(others.map(contentOf));
    const extra = unread.size > 0 ? [] : present.filter((each) => !kept.has(contentOf(each)));
    if (extra.length > 0) await removeDefinitions(target, extra);
    for (const { words } of extra.filter(({ kind }) => kind === 'library'))
      for (const { id } of ofTarget.nodes)
        await target.pipeline(id, [['FUNCTION', 'DELETE', definitionBytes(words[0]!)]]);
    const missing = await createDefinitions(others, { redis: target, clock: target.clock, signal });
    return [
      ...missingDefinitionsWords([...missing, ...Array.from(unread, ([label, reason]) => ({ label, reason }))]),
      ...rules.slice(0, 1).map((rule) => errorPart('move.compaction-rule', { rule: definitionLabel(rule) })),
    ];
  });
  return value;
}
