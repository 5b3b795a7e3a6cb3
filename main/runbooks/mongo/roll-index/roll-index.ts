// Builds an index on one member at a time, each outside the set meanwhile: for a set that has no strength left for a build beside its work.
// Source: MongoDB manual, "Create a Rolling Index Build on Replica Sets".

import { z } from 'zod';
import { text } from '../../../../shared/text.ts';
import { shellText } from '../../../backup/mongo/bson/document-text.ts';
import { appError } from '../../../kit/app-error.ts';
import { nameOf, type MemberName } from '../../../mongo/member-name.ts';
import { keyText, liveIndex } from '../../../mongo/queries/live-index.ts';
import { differencesOf, isSameKey } from '../../../mongo/queries/same-index.ts';
import { memberCommand } from '../../../readings/mongo-command.ts';
import { mongoReading } from '../../../readings/shared-reading.ts';
import { defineRunbook, type RunbookContext, type Step, type VerifyStep } from '../../../runbook/runbook.ts';
import { check, field, wordsIn } from '../../parts.ts';
import { specOf } from '../create-index/create-index.ts';
import { specFromText, specText } from '../indexes.ts';
import { byHandSteps, inTurn, turnSteps, type Turn } from '../members/by-hand.ts';
import { longStopCheck, stopWarnings } from '../members/write-concern.ts';
import { majorityCheck } from '../primary.ts';
import { parseNamespace, requireCollection } from '../reindex/plan.ts';
import type { IndexSpec } from '../reindex/shield.ts';

interface Wanted {
  readonly database: string;
  readonly collection: string;
  readonly spec: string;
}

interface RollData extends Wanted {
  readonly turns: readonly Turn[];
}

export const mongoRollIndex = defineRunbook({
  id: 'mongo.roll-index',
  area: 'mongo',
  effect: 'write',
  intends: () => ['changes-collections'],
  needsNoMajority: true,
  guided: true,
  texts: wordsIn(import.meta.dirname, '../failover', '..', '../members', '../create-index'),
  fields: [
    { ...field('namespace', 'mongo-collection', false), required: true },
    { ...field('keys', 'text'), required: true },
    { ...field('only', 'text'), rare: true },
  ],
  // No unique index: the primary would go on taking duplicates, and a member that has the index would stop at the first.
  parameters: z.strictObject({
    namespace: z.string().regex(/^[^.\s$]+\.[^\s$]+$/, 'write database.collection'),
    keys: z.string().min(1).max(2_000),
    only: z.string().max(10_000).default(''),
  }),
  async plan(context, { namespace, keys, only }) {
    const reading = await mongoReading(context);
    const { summary, members } = reading;
    if (summary.mode !== 'replica-set') throw appError('unsupported', 'mongo.server-not-part-replica-set');
    await requireCollection(context, parseNamespace(namespace));
    const spec = specOf({ keys, only, unique: 'false', sparse: 'false', collation: '' });
    const wanted: Wanted = { ...parseNamespace(namespace), spec: specText(spec) };
    const holders = Object.values(members).filter(({ arbiter }) => !arbiter);
    const found = await Promise.all(holders.map((member) => indexOn(context, nameOf(member), wanted)));
    const lacking = holders.filter((_, index) => found[index] === 'none');
    if (lacking.length === 0 || found.includes('other'))
      throw appError('conflict', 'mongo.index-there', { name: spec.name }, { retryable: false });
    const turns = await inTurn(context, lacking);
    return {
      title: text('plan.title', { keys: keyText(liveIndex(spec).key), namespace }),
      changes: turns.map(({ member }) => ({
        where: member.label,
        now: text('now.none'),
        after: text('after.built', { name: spec.name }),
      })),
      warnings: [text('warning.spare'), text('warning.window'), ...stopWarnings(reading, lacking.map(nameOf))],
      wayBack: text('wayBack'),
      data: { ...wanted, turns } satisfies RollData,
    };
  },
  steps: (data: RollData): readonly Step[] => [
    majorityCheck(),
    longStopCheck(data.turns.map(({ member }) => member)),
    windowCheck,
    ...turnSteps(data.turns, (turn, number) => [
      ...byHandSteps(turn, {
        number,
        title: text('manual.build', { node: turn.member.label }),
        how: text('guide.how', { command: buildCommand(data) }),
      }),
      builtStep(turn.member, data, number),
    ]),
  ],
});

/** It only tells. The window moves with every write, and a reading is no part of what is confirmed. */
const windowCheck = check('window', async (context) => {
  const { oplogWindowMs: ms } = (await mongoReading(context)).summary;
  return { ok: true, text: ms === null ? text('window.unknown') : text('window.is', { ms }) };
});

function buildCommand({ database, collection, spec }: Wanted): string {
  const command = shellText({ createIndexes: collection, indexes: [specFromText(spec)] });
  return `db.getSiblingDB(${JSON.stringify(database)}).runCommand(${command})`;
}

/** A member that was only restarted has no index, and the next one must not leave the set for nothing. */
const builtStep = (member: MemberName, wanted: Wanted, number: number): VerifyStep => ({
  kind: 'verify',
  id: `built-${number}`,
  title: text('verify.built', { node: member.label }),
  timeoutMs: 10_000,
  pollMs: 1_000,
  when: async (context) => context.answerOf(`restart-${number}`) !== 'skip',
  async read(context) {
    const found = await indexOn(context, member, wanted);
    return { ok: found === 'same', text: text(`built.${found}`) };
  },
});

/** `other`: one with its name or its fields is there, and differs. */
async function indexOn(context: RunbookContext, member: MemberName, wanted: Wanted) {
  const { database, collection } = wanted;
  const spec = specFromText(wanted.spec);
  const listed = await memberCommand(context, member, { listIndexes: collection }, { database, timeoutMs: 5_000 });
  const all = listed['cursor']['firstBatch'] as readonly IndexSpec[];
  const live = all.find((index) => index.name === spec.name || isSameKey(spec, index));
  if (live === undefined) return 'none';
  const usual = all.find(({ name }) => name === '_id_')?.['collation'];
  return live.name === spec.name && isSameKey(spec, live) && differencesOf(spec, live, usual).length === 0
    ? 'same'
    : 'other';
}
