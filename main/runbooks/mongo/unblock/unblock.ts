// Lifts what blocks one member. It takes no lease, because that is a write, which the block may hold up too.

import { z } from 'zod';
import { textsOf } from '../../../../shared/text.ts';
import { findMember, toMemberName, type MemberName } from '../../../servers/mongo/member-name.ts';
import type { RunbookContext, Step } from '../../engine/runbook.ts';
import type { Reading } from '../../../steps/step.ts';
import { check, journalledAct } from '../../../steps/make-steps.ts';
import { defineRunbook, concludeWith, wordsIn } from '../../parts.ts';
import { runMemberCommand } from '../../../steps/mongo-command.ts';
import { mongoReading } from '../../../steps/shared-reading.ts';
import { COUNTED_BLOCKS, MEMBER_BLOCKS, nextUnblockCommand, type MemberBlock } from './blocks.ts';
import type en from './en.json';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { requireNoMoveFence } from '../../move/fences/mongo-fence.ts';

const text = textsOf<typeof en>();

const BLOCKS = Object.keys(MEMBER_BLOCKS) as MemberBlock[];
const MAX_COUNT = 1000;

interface UnblockData {
  readonly member: MemberName;
  readonly block: MemberBlock;
  readonly target: string;
  /** As the plan shows it. Null: the block was not found. */
  readonly command: string | null;
}

export const mongoUnblockRunbook = defineRunbook({
  id: 'mongo.unblock',
  area: 'mongo',
  effect: 'write',
  undo: 'own-way',
  needs: { bringsPrimary: true },
  texts: wordsIn(import.meta.dirname),
  parameters: z.strictObject({
    member: parameter(z.string().min(1), { kind: 'mongo-member' }),
    block: z.enum(BLOCKS).default('fsync-lock'),
    target: z.string().max(300).default(''),
  }),
  async plan(context, { member: wanted, block, target }) {
    const reading = await mongoReading(context);
    const member = toMemberName(findMember(reading, wanted));
    if (block === 'write-block') await requireNoMoveFence(context);
    const { up = 0, needed = 0 } = reading.summary.writeMajority ?? {};
    const stillWaits = up < needed && (block === 'write-concern' || block === 'index-build');
    const next = await nextCommand(context, { member, block, target });
    const command =
      next &&
      `db.getSiblingDB(${JSON.stringify(next.database ?? 'admin')}).runCommand(${JSON.stringify(next.command)})`;
    return {
      title: text('plan.title', { node: member.label }),
      changes: [{ where: member.label, now: text(`choice.block.${block}`), after: text('after') }],
      warnings: [text(`warning.${block}`), ...(stillWaits ? [text('warning.noMajority')] : [])],
      wayBack: next?.undo ? text('wayBack', { command: `db.adminCommand(${JSON.stringify(next.undo)})` }) : null,
      data: { member, block, target, command } satisfies UnblockData,
    };
  },
  steps: (data: UnblockData): readonly Step[] => [
    check('blocked', (context) => readBlock(context, data, true)),
    // An election or the commit of an index follows only later, so the verification judges the result.
    journalledAct('lifted', {
      id: 'lift',
      title: text('act.lift'),
      commands: data.command === null ? [] : [{ where: data.member.label, command: data.command }],
      cancellable: false,
      async act(context) {
        for (let left = COUNTED_BLOCKS.includes(data.block) ? MAX_COUNT : 1; left > 0; left -= 1) {
          const next = await nextCommand(context, data);
          if (next === null) break;
          await runMemberCommand(context, data.member, next.command, {
            database: next.database ?? 'admin',
            timeoutMs: 30_000,
          });
        }
        return undefined;
      },
    }),
    {
      kind: 'verify',
      id: 'lifted',
      title: text('verify.lifted'),
      timeoutMs: 120_000,
      pollMs: 500,
      read: (context) => readBlock(context, data, false),
    },
  ],
  conclude: concludeWith('operations'),
});

function nextCommand(context: RunbookContext, { member, block, target }: Omit<UnblockData, 'command'>) {
  return nextUnblockCommand(
    block,
    (command) => runMemberCommand(context, member, command, { timeoutMs: 5000 }),
    target,
  );
}

async function readBlock(context: RunbookContext, data: UnblockData, isExpected: boolean): Promise<Reading> {
  const isBlocked = (await nextCommand(context, data)) !== null;
  return {
    ok: isBlocked === isExpected,
    text: text(isBlocked ? 'block.found' : 'block.none', { node: data.member.label }),
  };
}
