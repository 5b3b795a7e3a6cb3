// Lets a member copy all data anew: one that was away for longer than the oplog reaches back, or whose files are damaged. A person empties
// its folder, after Marsad has seen that others have the data.

import { z } from 'zod';
import { text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { findMember, nameOf } from '../../../mongo/member-name.ts';
import { memberCommand } from '../../../readings/mongo-command.ts';
import { mongoReading } from '../../../readings/shared-reading.ts';
import { defineRunbook, type Step } from '../../../runbook/runbook.ts';
import { check, field, wordsIn } from '../../parts.ts';
import { byHandSteps, handled, type Handled } from '../members/by-hand.ts';
import { longStopCheck, stopWarnings } from '../members/write-concern.ts';

interface ResyncData {
  readonly restart: Handled;
  /** Where its files are. Null: it does not tell. */
  readonly folder: string | null;
}

export const mongoResyncMember = defineRunbook({
  id: 'mongo.resync-member',
  area: 'mongo',
  effect: 'write',
  needsNoMajority: true,
  guided: true,
  texts: wordsIn(import.meta.dirname, '..', '../members'),
  fields: [{ ...field('member', 'mongo-member', false), required: true }],
  parameters: z.strictObject({ member: z.string().min(1) }),
  async plan(context, { member: wanted }) {
    const reading = await mongoReading(context);
    const member = findMember(reading, wanted);
    const name = nameOf(member);
    if (member.arbiter) throw appError('bad_request', 'mongo.arbiter-has-no-data', { label: name.label });
    const options = await memberCommand(context, name, { getCmdLineOpts: 1 }, { timeoutMs: 5_000 }).catch(() => null);
    const folder: unknown = options?.['parsed']?.['storage']?.['dbPath'];
    const data: ResyncData = {
      restart: await handled(context, name),
      folder: typeof folder === 'string' ? folder : null,
    };
    return {
      title: text('plan.title', { node: name.label }),
      changes: [{ where: name.label, now: text('now.state', { state: member.state }), after: text('after.copied') }],
      warnings: [text('warning.load'), ...stopWarnings(reading, [name])],
      wayBack: text('wayBack'),
      data,
    };
  },
  steps: ({ restart, folder }: ResyncData): readonly Step[] => [
    check('copies', async (context) => {
      const { members } = await mongoReading(context);
      const others = Object.values(members).filter(
        ({ key, arbiter, state, delaySeconds }) =>
          key !== restart.member.key && !arbiter && delaySeconds === 0 && ['PRIMARY', 'SECONDARY'].includes(state),
      );
      const key = others.length === 0 ? 'copies.none' : others.length === 1 ? 'copies.one' : 'copies.ok';
      return { ok: others.length > 0, text: text(key, { count: others.length }) };
    }),
    longStopCheck([restart.member]),
    ...byHandSteps(restart, {
      number: 1,
      title: text('manual.resync', { node: restart.member.label }),
      how: folder === null ? text('guide.emptyUnknown') : text('guide.empty', { folder }),
    }),
  ],
});
