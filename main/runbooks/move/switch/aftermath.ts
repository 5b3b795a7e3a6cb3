// What follows a switch: continuous backup goes on, and the result names the applications that have arrived. Neither can fail the run, because
// the switch is made.

import { AppError } from '../../../../shared/errors.ts';
import { applicationLabel, type Application } from '../../../../shared/model/apps/inventory.ts';
import type { MovedSystem } from '../../../../shared/model/move.ts';
import { applicationNotesKey } from '../../../../shared/model/runs/conclusion.ts';
import { someOf, type Text } from '../../../../shared/text.ts';
import type { MirrorCheckpoint } from '../../../between/move/mirror-session.ts';
import type { MongoMirrorState } from '../../../between/move/mongo/mongo-channel.ts';
import { readInventory } from '../../../inventory/inventory.ts';
import { errorWordingWithHint } from '../../../kit/app-error.ts';
import { isServerFailure, unknownIf } from '../../../kit/evidence.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import type { RunbookContext, Step } from '../../engine/runbook.ts';
import { wordingOfRun } from '../../engine/steps.ts';
import { wordsIn } from '../../parts.ts';
import { requireMove, text } from '../parts.ts';
import { sidesOf, type SwitchData } from './checks.ts';

/** Applications that follow a name or a setting by themselves have come by then. `move status` shows the later ones. */
const ARRIVAL_MS = 2000;

const words = { texts: wordsIn(`${import.meta.dirname}/..`) };

/** Null if the servers do not tell. */
export async function connectedApplications(
  side: RunbookContext,
  systems: readonly MovedSystem[],
): Promise<readonly Application[] | null> {
  const inventory = await readInventory(side, { depth: 'applications', systems }).catch(unknownIf(isServerFailure));
  if (inventory === null || inventory.gaps.some(({ part }) => part === 'applications')) return null;
  return inventory.applications.filter(({ role, connections }) => role === 'application' && connections > 0);
}

export const backupStep = (data: SwitchData): Step =>
  journalledAct<RunbookContext>('backed-up', {
    id: 'backup',
    title: text('act.backup'),
    cancellable: false,
    touchesNoServer: true,
    async act(context) {
      const { source, target } = await sidesOf(context, data);
      const { name } = target.profile;
      try {
        if (!(await context.continuousBackup?.isOn(source.profile.id))) return text('backup.off');
        await context.continuousBackup!.turnOn(target.profile.id);
        return text('backup.on', { name });
      } catch (error) {
        if (!(error instanceof AppError)) throw error;
        return void (await context.missing(
          'backup',
          text('backup.failed', { name, reason: errorWordingWithHint(error) }),
        ));
      }
    },
  });

export const applicationsStep = (data: SwitchData): Step =>
  journalledAct<RunbookContext>('reported', {
    id: 'applications',
    title: text('act.applications'),
    cancellable: false,
    touchesNoServer: true,
    async act(context) {
      const { source, target } = await sidesOf(context, data);
      await context.clock.sleep(ARRIVAL_MS);
      const [knocking, arrived] = await Promise.all(
        [source, target].map((side) => connectedApplications(side, data.systems)),
      );
      const named = (
        key: 'arrived' | 'knocking',
        { profile: { name } }: RunbookContext,
        found?: readonly Application[] | null,
      ): Text => {
        if (!found) return text('applications.unknown', { name });
        const names = someOf([...new Set(found.map(applicationLabel))], 12);
        return text(found.length > 0 ? `applications.${key}` : `applications.${key}.none`, { name, names });
      };
      const notes = [
        named('arrived', target, arrived),
        named('knocking', source, knocking),
        ...(await changeStreamNotes(context, target)),
      ];
      await context.record(
        applicationNotesKey('move'),
        notes.map((note) => wordingOfRun(words, note)),
      );
      return undefined;
    },
  });

/** A resume token names a place in one oplog. The copies of the move lie before this time, and the applications' writes after it. */
async function changeStreamNotes(
  context: RunbookContext,
  { profile: { name } }: RunbookContext,
): Promise<readonly Text[]> {
  const position = ((await requireMove(context)).seed['mongo'] as MirrorCheckpoint<MongoMirrorState> | undefined)
    ?.channel.position;
  if (!position) return [];
  const [seconds, increment] = position.at.split('.');
  return [text('applications.changeStreams', { name, time: `Timestamp(${seconds}, ${Number(increment) + 1})` })];
}
