// Gives the free room inside the files of collections back to the disk, on one member after the other: secondaries first, and the primary when
// another one leads. A primary without a possible successor compacts in place, which blocks no reads or writes.

import { z } from 'zod';
import { presentIn } from '../../../../shared/model/health.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { toMemberName, type MemberName } from '../../../servers/mongo/member-name.ts';
import { runMemberCommand } from '../../../steps/mongo-command.ts';
import { mongoOf, mongoReading } from '../../../steps/shared-reading.ts';
import type { ActStep, RunbookContext, Step } from '../../engine/runbook.ts';
import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { possibleSuccessors, planMongoFailover as planStepDown, type StepDownPlanData } from '../failover/plan.ts';
import type { Namespace } from '../indexes.ts';
import { runLongMemberCommand } from '../long-command.ts';
import { areOthersInSync, waitUntilSafeToStopStep, stepDownSteps } from '../members/by-hand.ts';
import { memberStopWarnings } from '../members/write-concern.ts';
import { majorityWriteCheck } from '../../../steps/mongo-primary.ts';
import { parseNamespace, requireCollection } from '../reindex/plan.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { planFigure, check, generalWarning } from '../../../steps/make-steps.ts';
import { formatMemberStates, isPrimaryOrSecondary } from '../watch-build.ts';
import type en from './en.json';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { isOlderVersion, seriesOf } from '../../../../shared/model/server-version.ts';

const text = textsOf<typeof en>();

interface CompactData {
  readonly collections: readonly Namespace[];
  readonly members: readonly MemberName[];
  /** Of the last member; null: it is no primary, or the server stands alone. */
  readonly stepDown: StepDownPlanData | null;
  readonly isSet: boolean;
  /** The key of the primary. It may have no successor, or its priority may make it primary again between two collections. */
  readonly forcedOn?: string | null;
}

export const mongoCompactRunbook = defineRunbook({
  id: 'mongo.compact',
  area: 'mongo',
  effect: 'write',
  undo: 'no-data',
  needs: { mongoCommands: ['compact'] },
  texts: wordsIn(import.meta.dirname, '../failover', '../../../steps', '../members'),
  parameters: z.strictObject({
    collections: parameter(z.string().min(1).max(10_000), { kind: 'mongo-collections' }),
    primary: z.enum(['last', 'leave']).default('last'),
  }),
  async plan(context, { collections: typed, primary: wish }) {
    const names = [...new Set(typed.split(/[\s,]+/).filter((name) => name !== ''))];
    const collections = names.map(parseNamespace);
    for (const collection of collections) await requireCollection(context, collection);
    const [reading, sizes] = await Promise.all([mongoReading(context), mongoOf(context).readCollections(names)]);
    const { members, summary } = reading;
    const isSet = summary.mode === 'replica-set';
    const isPrimary = ({ key }: { readonly key: string }): boolean => isSet && key === summary.primary;
    const all = presentIn(members).filter(({ arbiter }) => !arbiter);
    const chosen = all
      .filter((member) => wish === 'last' || !isPrimary(member))
      .toSorted((a, b) => Number(isPrimary(a)) - Number(isPrimary(b)));
    if (chosen.length === 0) throw appError('bad_request', 'mongo.only-a-primary');
    const stepsDown = chosen.some(isPrimary) && possibleSuccessors(reading).length > 0;
    const slow = isSet ? chosen.filter(({ version }) => standsStill(version)) : [];
    const unused = names.flatMap((name) => sizes[name]?.reusableBytes ?? []);
    const unusedBytes = unused.length === names.length ? unused.reduce((sum, bytes) => sum + bytes, 0) : null;
    return {
      title: text('plan.title', { collections: names.length, members: chosen.length }),
      outcome: { figures: planFigure(text('figure.reusable'), unusedBytes, 'bytes') },
      changes: names.map((name) => {
        const { storageBytes = 0, reusableBytes = null } = sizes[name] ?? {};
        return {
          where: name,
          now: text('now.room'),
          after: text('after.smaller'),
          // The file of an empty collection has a size too, so 0 was not read.
          seen:
            storageBytes === 0
              ? text('now.unread')
              : text(reusableBytes === null ? 'now.file' : 'now.free', {
                  storageBytes,
                  reusableBytes: reusableBytes ?? 0,
                }),
        };
      }),
      warnings: [
        ...(slow.length > 0 ? [text('warning.standsStill', { nodes: slow.map(formatAddress).join(', ') })] : []),
        ...memberStopWarnings(reading, slow.map(toMemberName)),
        ...(chosen.some(isPrimary) ? [generalWarning(text(stepsDown ? 'warning.election' : 'warning.inPlace'))] : []),
        ...(isSet ? [] : [text('warning.alone')]),
      ],
      wayBack: text('wayBack'),
      data: {
        collections,
        members: chosen.map(toMemberName),
        forcedOn: isSet ? summary.primary : null,
        stepDown: stepsDown ? (await planStepDown(context, {})).data : null,
        isSet,
      } satisfies CompactData,
    };
  },
  steps: ({ collections, members, stepDown, isSet, forcedOn }: CompactData): readonly Step[] => [
    majorityWriteCheck(),
    ...(isSet ? [membersUpCheck] : []),
    ...members.flatMap((member, index) =>
      [
        ...(stepDown?.primary.key === member.key ? stepDownSteps(stepDown) : []),
        ...(isSet ? [waitUntilSafeToStopStep(member, index + 1, areOthersInSync)] : []),
        compactStep(member, collections, index + 1, member.key === forcedOn),
      ].map((step) => ({ ...step, phase: text('phase.member', { node: member.label }) })),
    ),
  ],
  conclude: concludeWith('documents'),
});

const membersUpCheck = check('up', async (context) => {
  const away = presentIn((await mongoReading(context)).members).filter(
    (member) => member.state !== 'ARBITER' && !isPrimaryOrSecondary(member),
  );
  return {
    ok: away.length === 0,
    text: text(away.length === 0 ? 'up.ok' : 'up.not', { nodes: formatMemberStates(away) }),
  };
});

/** Up to these patches a member neither replicated nor answered while it compacted (manual, "compact"). */
const FIRST_CALM_PATCH: Readonly<Record<string, string>> = { '4.4': '4.4.17', '5.0': '5.0.12', '6.0': '6.0.2' };

const standsStill = (version: string): boolean => isOlderVersion(version, FIRST_CALM_PATCH[seriesOf(version)] ?? '4.4');

function compactStep(member: MemberName, collections: readonly Namespace[], number: number, force: boolean): ActStep {
  const done = journalKey<readonly string[]>(`compacted-${number}`);
  return {
    kind: 'act',
    id: `compact-${number}`,
    title: text('act.compact', { node: member.label }),
    commands: collections.map(({ database, collection }) => ({
      where: member.label,
      command: `db.getSiblingDB(${JSON.stringify(database)}).runCommand({compact: ${JSON.stringify(collection)}${force ? ', force: true' : ''}})`,
    })),
    cancellable: true,
    isResumable: true,
    observe: async (context) => ((context.recorded(done) ?? []).length === collections.length ? 'done' : 'not-done'),
    async act(context) {
      const finished = [...(context.recorded(done) ?? [])];
      let freedBytes = 0;
      for (const place of collections) {
        const name = `${place.database}.${place.collection}`;
        if (finished.includes(name)) continue;
        await context.untilContinued();
        context.signal.throwIfAborted();
        context.progress({
          done: finished.length,
          total: collections.length,
          unit: 'files',
          detail: text('at', { name }),
        });
        const before = await fileBytes(context, member, place);
        await runLongMemberCommand(
          context,
          member,
          { compact: place.collection, ...(force && { force }) },
          place.database,
        );
        freedBytes += Math.max(0, before - (await fileBytes(context, member, place)));
        finished.push(name);
        await context.record(done, finished);
      }
      return text('compact.freed', { freedBytes });
    },
  };
}

async function fileBytes(
  context: RunbookContext,
  member: MemberName,
  { database, collection }: Namespace,
): Promise<number> {
  const { storageSize } = await runMemberCommand(
    context,
    member,
    { collStats: collection },
    { database, timeoutMs: 30_000 },
  );
  return Number(storageSize);
}
