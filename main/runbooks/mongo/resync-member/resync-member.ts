// Lets a member copy all data anew: one that was away for longer than the oplog reaches back, or whose files are damaged. Its data
// directory is emptied after Marsad has seen that others have the data.

import { z } from 'zod';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { PRE_RESYNC_FOLDER_PREFIX } from '../../../servers/machines/data-folder.ts';
import { findMember, toMemberName, type MemberName } from '../../../servers/mongo/member-name.ts';
import { runMemberCommand, nullIfDenied } from '../../../steps/mongo-command.ts';
import { mongoReading } from '../../../steps/shared-reading.ts';
import { defineRunbook, type RunbookContext, type Step } from '../../engine/runbook.ts';
import type { Reading } from '../../../steps/step.ts';
import { check } from '../../../steps/make-steps.ts';
import { field, wordsIn } from '../../parts.ts';
import { RestartMethod, RESTART_METHOD_FIELD, planAutomatedRestarts } from '../../restarts/own-restart.ts';
import { readMongoProcessInfo } from '../../restarts/server-facts.ts';
import { readMemberDbPath } from '../members/data-folder.ts';
import { memberRestartSteps, readMemberBeforeRestart, type MemberBeforeRestart } from '../members/by-hand.ts';
import { downtimeWriteConcernCheck, memberStopWarnings } from '../members/write-concern.ts';
import type en from './en.json';
import type membersEn from '../members/en.json';

const text = textsOf<typeof en & typeof membersEn>();

interface ResyncData {
  readonly restart: MemberBeforeRestart;
  /** Where its files are. Null: it does not tell. */
  readonly folder: string | null;
  readonly isPod?: true;
}

export const mongoResyncMemberRunbook = defineRunbook({
  id: 'mongo.resync-member',
  area: 'mongo',
  effect: 'write',
  needs: { needsNoMajority: true },
  guided: true,
  texts: wordsIn(import.meta.dirname, '../../../steps', '../members', '../../restarts'),
  fields: [{ ...field('member', 'mongo-member', false), required: true }, RESTART_METHOD_FIELD],
  parameters: z.strictObject({ member: z.string().min(1), by: RestartMethod }),
  async plan(context, { member: wanted, by }) {
    const reading = await mongoReading(context);
    const member = findMember(reading, wanted);
    const name = toMemberName(member);
    if (member.arbiter) throw appError('bad_request', 'mongo.arbiter-has-no-data', { label: name.label });
    const [folder, restart] = [await readMemberDbPath(context, name), await readMemberBeforeRestart(context, name)];
    // Named after the process that ends: the same in every plan for it, and another for each resync.
    const aside = PRE_RESYNC_FOLDER_PREFIX + (restart.process ?? '').replaceAll(/\W/g, '');
    const planned = await planAutomatedRestarts(context, {
      by,
      labels: [name.label],
      readFacts: readMongoProcessInfo,
      jobOf: () => ({ kind: 'resync', folder: folder ?? '?', aside }),
    });
    const own = planned.own.get(name.label);
    const isPod = context.profile.kubernetes !== undefined;
    const data: ResyncData = { restart: { ...restart, own }, folder, ...(isPod && { isPod }) };
    const volume = own?.commands.find(({ leavesVolume }) => leavesVolume)?.leavesVolume;
    const byHand = text(isPod ? 'wayBack.pod' : 'wayBack');
    const byMarsad = volume
      ? text('wayBack.volume', { volume })
      : text('wayBack.aside', { aside: `${folder}/${aside}` });
    return {
      title: text('plan.title', { node: name.label }),
      changes: [{ where: name.label, now: text('now.state', { state: member.state }), after: text('after.copied') }],
      warnings: [text('warning.load'), ...planned.warnings, ...memberStopWarnings(reading, [name])],
      wayBack: own ? byMarsad : byHand,
      data,
    };
  },
  steps: ({ restart, folder, isPod }: ResyncData): readonly Step[] => [
    check('copies', async (context) => {
      const { members } = await mongoReading(context);
      const others = Object.values(members).filter(
        ({ key, arbiter, state, delaySeconds }) =>
          key !== restart.member.key && !arbiter && delaySeconds === 0 && ['PRIMARY', 'SECONDARY'].includes(state),
      );
      const key = others.length === 0 ? 'copies.none' : others.length === 1 ? 'copies.one' : 'copies.ok';
      return { ok: others.length > 0, text: text(key, { count: others.length }) };
    }),
    downtimeWriteConcernCheck([restart.member]),
    ...memberRestartSteps(restart, {
      number: 1,
      worked: (context) => ranInitialSync(context, restart.member),
      title: text('manual.resync', { node: restart.member.label }),
      how: isPod
        ? text('guide.emptyPod')
        : folder === null
          ? text('guide.emptyUnknown')
          : text('guide.empty', { folder }),
    }),
  ],
});

/** A member that starts on its old files is SECONDARY again too, and as corrupt as before. */
async function ranInitialSync(context: RunbookContext, member: MemberName): Promise<Reading> {
  const status = await runMemberCommand(context, member, { serverStatus: 1 }, { timeoutMs: 5_000 }).catch(nullIfDenied);
  const completed = Number(status?.['metrics']?.['repl']?.['initialSync']?.['completed']);
  if (Number.isNaN(completed)) return { ok: true, text: text('synced.unknown') };
  return { ok: completed > 0, text: text(completed > 0 ? 'synced.ok' : 'synced.not') };
}
