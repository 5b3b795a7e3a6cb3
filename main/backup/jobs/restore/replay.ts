// The steps of a restore that go on from the set to a later moment. Slices are read whole before anything is written, and then replayed on
// the loaded collections.

import { formatClusterTimeUtc } from '../../../../shared/backups/moment.ts';
import { someOf, textsOf } from '../../../../shared/text.ts';
import { replayBackupOplog } from '../../restore/run/own-oplog.ts';
import { replayOplogSlices } from '../../restore/run/replay.ts';
import type { PlannedOplogReplay } from '../../restore/plan/oplog-replay.ts';
import { verifyOplogSlices } from '../../restore/run/slices.ts';
import type { RestorePlanData } from '../../restore/plan/choice.ts';
import { replayedCollections } from '../../restore/run/journal.ts';
import type { ActStep, StepContext } from '../job.ts';
import { withPrimaryClient } from '../../../steps/mongo-primary.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import { mongoRestoreRunOf } from './report.ts';
import type { RestoreWords } from '../word-keys.ts';

const text = textsOf<RestoreWords>();

export const verifyOplogSlicesStep = (data: RestorePlanData, replayOf: PlannedOplogReplay): ActStep =>
  journalledAct('oplog-verified', {
    id: 'verify-oplog',
    title: text('act.verifyOplog'),
    cancellable: true,
    touchesNoServer: true,
    async act(context) {
      const bytes = await verifyOplogSlices(context, data, replayOf);
      return text('verifyOplog.done', { slices: replayOf.slices.length, bytes });
    },
  });

export const replayOplogStep = (data: RestorePlanData, replayOf: PlannedOplogReplay): ActStep => ({
  kind: 'act',
  id: 'mongo-replay',
  title: text('act.replay', { moment: formatClusterTimeUtc(replayOf.upTo) }),
  commands: data.mongo!.databases.map((where) => ({
    where,
    command: `db.adminCommand({applyOps: [<entries of the oplog, on ${where}${data.mongo!.mode === 'in-place' ? '.' : ''}__restore_<run>>]})`,
  })),
  cancellable: true,
  observe: async (context) => (replayedCollections(context) ? 'done' : 'not-done'),
  act: withPrimaryClient(async (context) => {
    const { operations, accountChanges, uncounted, collections } = await replayOplogSlices(
      mongoRestoreRunOf(context),
      data,
      replayOf,
      {
        onResumed: (done) => context.note(text('replay.goesOn', { operations: done })),
        onAdminCommands: (names) => context.note(text('replay.adminCommands', { names: someOf(names) })),
        onUncounted: (names) => noteUncounted(context, names),
      },
    );
    const moment = formatClusterTimeUtc(replayOf.upTo);
    const figures = { operations, collections, moment, accountChanges };
    noteUncounted(context, uncounted);
    return text(accountChanges === 0 ? 'replay.done' : 'replay.done.accounts', figures);
  }),
});

export const replayBackupOplogStep = (data: RestorePlanData): ActStep =>
  journalledAct('own-oplog-replayed', {
    id: 'mongo-oplog',
    title: text('act.ownOplog'),
    cancellable: true,
    act: withPrimaryClient(async (context) => {
      const { uncounted, ...figures } = await replayBackupOplog(mongoRestoreRunOf(context), data);
      noteUncounted(context, uncounted);
      return text('ownOplog.done', figures);
    }),
  });

function noteUncounted(context: StepContext, namespaces: readonly string[]): void {
  if (namespaces.length > 0) context.note(text('replay.uncounted', { names: someOf(namespaces) }));
}
