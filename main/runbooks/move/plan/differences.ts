// What the applications would find different on the other side: users, and the settings that decide whether data stays.

import { SYSTEM_LABELS, type MovedSystem } from '../../../../shared/model/move.ts';
import type { SuggestedRunbook } from '../../../../shared/model/run.ts';
import { someOf } from '../../../../shared/text.ts';
import { primariesOf } from '../../../servers/redis/reading/read-with-retry.ts';
import { lossWarning, runbookOffer } from '../../../steps/make-steps.ts';
import type { DraftWarning } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { compareAccounts } from '../accounts.ts';
import { readSettings } from '../backlogs.ts';
import { text } from '../parts.ts';

const REDIS_SETTINGS = [
  'appendonly',
  'appendfsync',
  'save',
  'maxmemory-policy',
  'notify-keyspace-events',
  'timeout',
  'proto-max-bulk-len',
];

export interface Differences {
  readonly warnings: readonly DraftWarning[];
  /** They set the target's settings to those of the source. */
  readonly offers: readonly SuggestedRunbook[];
  /** The users and roles that are created, by database. */
  readonly created: Partial<Record<MovedSystem, readonly string[]>>;
}

export async function readDifferences(
  source: RunbookContext,
  target: RunbookContext,
  systems: readonly MovedSystem[],
  unfenced: readonly MovedSystem[],
): Promise<Differences> {
  const { name } = target.profile;
  const warnings: DraftWarning[] = [];
  const created: Differences['created'] = {};
  for (const system of systems) {
    const [found, values] = [await compareAccounts(source, target, system), { name, system: SYSTEM_LABELS[system] }];
    if (!found) warnings.push(text('warning.users.unknown', values));
    if (found?.different.length)
      warnings.push(text('warning.users.different', { ...values, names: someOf(found.different, 8) }));
    if (!found?.missing.length) continue;
    if (system === 'redis' && unfenced.includes(system))
      warnings.push(text('warning.users.missing', { ...values, names: someOf(found.missing, 8) }));
    else created[system] = found.missing;
  }
  const settings = systems.includes('redis') ? await differingSettings(source, target) : [];
  const shown = (value: string): string => value || '""';
  const listed = settings.map(({ setting, here, there }) => `${setting} ${shown(there)} (${shown(here)})`).join(', ');
  if (settings.length > 0)
    warnings.push(lossWarning(text('warning.settings', { name, source: source.profile.name, settings: listed })));
  const offers = settings.map(({ setting, here }) =>
    runbookOffer('setting', 'redis.configure', { setting, value: shown(here) }),
  );
  return { warnings, offers, created };
}

async function differingSettings(source: RunbookContext, target: RunbookContext) {
  const read = async ({ redis }: RunbookContext) =>
    readSettings(redis!, (await primariesOf(redis!))[0]!.id, REDIS_SETTINGS);
  const [ofSource, ofTarget] = await Promise.all([read(source), read(target)]);
  const all = REDIS_SETTINGS.map((setting) => ({ setting, here: ofSource[setting]!, there: ofTarget[setting]! }));
  return all.filter(({ here, there }) => here !== undefined && there !== undefined && here !== there);
}
