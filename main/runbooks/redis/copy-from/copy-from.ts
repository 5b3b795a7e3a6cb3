// Copies keys from another connection. Redis has no temporary names, so the target's own keys of those patterns are saved first.

import { z } from 'zod';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { numberParameterSchema } from '../../../../shared/input/number-parameter.ts';
import type { SuggestedRunbook } from '../../../../shared/model/run.ts';
import { textsOf } from '../../../../shared/text.ts';
import {
  chosenDatabases,
  KeyReader,
  keyPatternsOf,
  sumOfEstimates,
  type DatabasePair,
} from '../../../backup/between.ts';
import { appError } from '../../../kit/app-error.ts';
import { runbookOffer } from '../../../steps/make-steps.ts';
import { namingApplications } from '../../applications/affected-runbook.ts';
import { LosingCopyParameter, rescueStoreOf } from '../../copies/rescue.ts';
import {
  CompareParameter,
  copyWarnings,
  FromParameter,
  openSource,
  requireOtherServers,
} from '../../copy-from/parts.ts';
import { concludeWith, defineRunbook, wordsIn } from '../../parts.ts';
import type en from './en.json';
import { copySteps, estimateBothSides, EXISTING_KEYS, SAVED_SET, type KeysCopyData } from './steps.ts';

const text = textsOf<typeof en>();

const Database = parameter(numberParameterSchema(z.number().int().min(0).max(1_000_000)).optional(), { rare: true });
const MAX_OFFERS = 6;

const onlyDatabaseOf = ({ databases }: KeysCopyData): number | undefined =>
  databases.length === 1 ? databases[0]![1] : undefined;

const runbook = defineRunbook({
  id: 'redis.copy-from',
  area: 'redis',
  effect: 'destroy',
  mayOnlyAdd: true,
  intends: ({ existing }: KeysCopyData) => (existing === 'keep' ? [] : ['removes-keys']),
  keys: ({ keys }: KeysCopyData) => keyPatternsOf(keys),
  database: onlyDatabaseOf,
  texts: wordsIn(import.meta.dirname, '../../copies', '../../copy-from'),
  parameters: z.strictObject({
    from: FromParameter,
    keys: z.string().max(20_000).regex(/[^,]/),
    existing: z.enum(EXISTING_KEYS).default('replace'),
    database: Database,
    toDatabase: Database,
    losingCopy: parameter(LosingCopyParameter, { rare: true }),
    compare: CompareParameter,
  }),
  async plan(context, { from, keys, existing, database, toDatabase, losingCopy, compare }) {
    const source = await openSource(context, from, 'redis');
    await using reader = await KeyReader.open(source.redis!, context.signal);
    const chosen = chosenDatabases(source, context, { database, otherDatabase: toDatabase });
    const all = chosen ? [chosen] : (await reader.databases()).map((each): DatabasePair => [each, each]);
    if (!chosen || chosen[0] === chosen[1]) await requireOtherServers(context, source, 'redis');
    // An empty selection is a mistake, and must not empty the target.
    const seen = (await estimateBothSides(context, { from, keys, databases: all })).filter(
      ({ comes }) => comes.keys > 0 || !comes.isWhole,
    );
    const names = { keys, source: source.profile.name, target: context.profile.name };
    if (seen.length === 0) throw appError('not_found', 'between.no-keys', names);
    const saves = existing !== 'keep' && losingCopy === 'save';
    const data: KeysCopyData = {
      from,
      source: names.source,
      compares: compare === 'true',
      keys,
      databases: seen.map(({ databases }) => databases),
      existing,
      rescue: saves ? { store: rescueStoreOf(context) } : null,
    };
    const [comes, goes] = [
      sumOfEstimates(seen.map((each) => each.comes)),
      sumOfEstimates(seen.map((each) => each.goes)),
    ];
    return {
      title: text('plan.title', { keys, source: names.source }),
      outcome: {
        sentence: text(`outcome.${existing}`, names),
        figures: [
          { value: comes.keys, unit: 'count', label: text(comes.isWhole ? 'figure.keys' : 'figure.keys.about') },
          { value: goes.keys, unit: 'count', label: text(goes.isWhole ? 'figure.there' : 'figure.there.about') },
        ],
      },
      changes: seen.map(({ databases, comes: { keys: count, bytes }, goes: { keys: now } }) => ({
        where: `db${databases[1]}`,
        now: text('now', names),
        after: text('after', { ...names, database: databases[0] }),
        seen: text('seen', { count, bytes, now }),
      })),
      warnings: [
        ...(existing !== 'keep' && !saves ? [text('warning.unsaved')] : []),
        ...(await copyWarnings(context, source, 'redis')),
      ],
      wayBack: text(saves ? 'wayBack' : 'wayBack.none'),
      onlyAdds: existing === 'keep',
      data,
    };
  },
  about: ({ from, keys }: KeysCopyData) => ({ from, pattern: keys }),
  steps: copySteps,
  conclude: concludeWith<KeysCopyData>('keys', {
    more: (data, run) => (run.recorded(SAVED_SET) ? { next: waysBack(data, run.recorded(SAVED_SET)!) } : {}),
  }),
});

/** A restore takes one pattern. It names the database too, because it would remove the matching keys of all others. */
function waysBack({ keys, databases }: KeysCopyData, set: string): readonly SuggestedRunbook[] {
  const usual = { set, what: 'redis', redisConflict: 'replace', redisNewer: 'remove' };
  const offers = databases.flatMap(([, database]) =>
    keyPatternsOf(keys).map((redisKeys) =>
      runbookOffer('back', 'backup.restore', { ...usual, redisKeys, redisDatabase: String(database) }),
    ),
  );
  return offers.slice(0, MAX_OFFERS);
}

export const redisCopyFromRunbook = namingApplications<KeysCopyData>(runbook, {
  system: 'redis',
  acts: { redis: 'copy' },
  changeOf: (_context, data) => ({
    system: 'redis',
    effect: data.existing === 'keep' ? 'fills' : 'mixes',
    database: onlyDatabaseOf(data) ?? null,
    patterns: keyPatternsOf(data.keys),
  }),
});
