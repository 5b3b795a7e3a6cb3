// From MongoDB 5 on, an application that does not say what its writes wait for gets a majority, or one member where arbiters make a majority
// of the data hard to have. The server refuses a configuration that would change this silently: so it is said first.

import { textsOf } from '../../../../shared/text.ts';
import type { ActStep, RunbookContext } from '../../engine/runbook.ts';
import { isWriteConcernTimeout } from '../../../servers/mongo/errors.ts';
import { stepCompletionVerdict } from '../../parts.ts';
import { withPrimaryClient } from '../../../steps/mongo-primary.ts';
import type { ReplicaSetConfiguration } from './configuration.ts';
import { replicaSetQuorum } from './votes.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export const WRITE_CONCERN_CHOICES = ['majority', 'one'] as const;
export type WriteConcernChoice = (typeof WRITE_CONCERN_CHOICES)[number];

export async function changesImplicitWriteConcern(
  context: RunbookContext,
  before: ReplicaSetConfiguration,
  after: ReplicaSetConfiguration,
): Promise<boolean> {
  const waitsForOne = ({ members }: ReplicaSetConfiguration): boolean => {
    const { needed, writers } = replicaSetQuorum(members);
    return members.some(({ arbiterOnly }) => arbiterOnly === true) && writers <= needed;
  };
  if (waitsForOne(before) === waitsForOne(after)) return false;
  return (await writesNow(context)) === null;
}

/** Null: nobody has said it. Before MongoDB 5 nothing depends on it. */
const writesNow = withPrimaryClient(async (_context, client): Promise<unknown> => {
  const reply = await client.db('admin').command({ getDefaultRWConcern: 1 });
  if (reply['defaultWriteConcernSource'] === undefined) return 1;
  return reply['defaultWriteConcernSource'] === 'global' ? reply['defaultWriteConcern']?.['w'] : null;
});

export function setDefaultWriteConcernStep(writes: WriteConcernChoice): ActStep {
  const w = writes === 'majority' ? 'majority' : 1;
  const command = { setDefaultRWConcern: 1, defaultWriteConcern: { w } };
  return {
    kind: 'act',
    id: 'writes',
    title: text('act.writes'),
    commands: [{ where: 'primary', command: `db.adminCommand(${JSON.stringify(command)})` }],
    cancellable: false,
    observe: (context) => stepCompletionVerdict(async () => (await writesNow(context)) === w),
    act: withPrimaryClient(async (_context, client) => {
      // Without a majority the primary has it all the same, and the configuration that follows asks nobody else.
      await client
        .db('admin')
        .command({ ...command, writeConcern: { w: 'majority' } })
        .catch((error: unknown) => {
          if (!isWriteConcernTimeout(error)) throw error;
        });
      return undefined;
    }),
  };
}
