// Creates, moves or deletes a consumer group of a stream. The plan counts the entries that its workers would skip, get again or lose.

import { z } from 'zod';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { streamIdText, streamIdValue } from '../../../../shared/input/stream-id.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { unescapeKeyName } from '../../../servers/redis/keys/key-name.ts';
import type { RedisCommand } from '../../../servers/redis/redis-access.ts';
import {
  countStreamEntries,
  readLastStreamId,
  readStreamConsumers,
  requireStreamBound,
  type EntryCount,
  type StreamGroup,
} from '../../../servers/redis/values/streams.ts';
import { liveWarning } from '../../../steps/make-steps.ts';
import type { PlanDraft } from '../../../steps/step.ts';
import type { Step } from '../../engine/runbook.ts';
import { defineRunbook, wordsIn } from '../../parts.ts';
import { RedisDatabaseParameter } from '../matching-keys/database.ts';
import { NameSpellingParameter } from '../matching-keys/names.ts';
import {
  StreamName,
  concludeWithWaysBack,
  groupPosition,
  keptWaysBack,
  lostWarnings,
  offerOn,
  openStream,
  presentGroup,
  requireGroup,
  streamStep,
  surveyPending,
  workerWarnings,
  type GroupTarget,
  type OpenedStream,
} from '../streams/parts.ts';
import { sizeOfNamedKey } from '../edit-key/one-key.ts';
import type en from './en.json';
import type streamsEn from '../streams/en.json';

const text = textsOf<typeof en & typeof streamsEn>();

const ID = 'redis.consumer-group';
const SUBCOMMANDS = { create: 'CREATE', move: 'SETID', delete: 'DESTROY' } as const;
/** The end of the stream at the moment of the command. */
const END = '$';

interface GroupData extends GroupTarget {
  readonly action: keyof typeof SUBCOMMANDS;
  /** The id after which the group reads on. Null for a deletion. */
  readonly position: string | null;
}

export const redisConsumerGroupRunbook = defineRunbook({
  id: ID,
  area: 'redis',
  effect: 'destroy',
  mayOnlyAdd: true,
  needs: { ofPlan: ({ action }: GroupData) => ({ redisPermissions: [`XGROUP ${SUBCOMMANDS[action]}`] }) },
  undo: {
    // No command brings back the pending entries of a deleted group.
    saves: ({ action }: GroupData) => action === 'delete' && 'redis',
    largestKey: sizeOfNamedKey,
    inverses(data: GroupData, context) {
      if (data.action === 'create') return [offerOn(data, 'delete', ID, { action: 'delete' })];
      return data.action === 'move' ? keptWaysBack(data, context) : [];
    },
  },
  stateOf: groupPosition,
  touches: ({ database }: GroupData) => ({ database }),
  texts: wordsIn(import.meta.dirname, '../matching-keys', '../streams'),
  parameters: z.strictObject({
    key: StreamName,
    group: StreamName,
    action: z.enum(['create', 'move', 'delete']),
    to: parameter(z.string().min(1).max(100).optional(), {
      isMoment: true,
      when: { name: 'action', in: ['create', 'move'] },
    }),
    names: NameSpellingParameter,
    database: RedisDatabaseParameter,
  }),
  async plan(context, { action, to, ...typed }): Promise<PlanDraft<GroupData>> {
    if (action === 'delete' && to !== undefined)
      throw appError('bad_request', 'data.not-together', { one: 'to', other: 'action=delete' });
    if (action === 'move' && to === undefined)
      throw appError('bad_request', 'runbook.needs-value', { id: ID, name: 'to' }, { details: { field: 'to' } });
    const position = positionOf(to ?? END);
    const stream = await openStream(context, typed);
    const plan = await { create: planCreation, move: planMove, delete: planDeletion }[action](stream, position);
    return {
      ...plan,
      title: text(`plan.${action}`, stream.names),
      wayBack: text(`wayBack.${action}`),
      data: { ...stream.target, action, position: action === 'delete' ? null : position },
    };
  },
  steps(data: GroupData): readonly Step[] {
    const { action, position } = data;
    const command: RedisCommand = [
      'XGROUP',
      SUBCOMMANDS[action],
      unescapeKeyName(data.group),
      ...(position ? [position] : []),
    ];
    return [
      streamStep(data, [command], async (change) => {
        if (action === 'create') return void (await change.ask(command));
        const { lastDeliveredId: to, pending } = presentGroup(change, data);
        await change.keepWaysBack([offerOn(data, action, ID, { action: action === 'move' ? action : 'create', to })]);
        await (action === 'delete' ? change.askSaving : change.ask)(command);
        return text(`done.${action}`, { id: to, pending });
      }),
    ];
  },
  conclude: concludeWithWaysBack,
});

/** An id counts as delivered, as in XGROUP SETID. The entries of a time are still to be delivered. */
function positionOf(to: string): string {
  if (to === 'end' || to === END) return END;
  if (to === 'start') return '0-0';
  const id = streamIdValue(requireStreamBound(to, 'start'))!;
  return streamIdText(id === 0n || streamIdValue(to) !== null ? id : id - 1n);
}

type GroupPlan = Pick<PlanDraft<GroupData>, 'changes' | 'warnings' | 'outcome' | 'onlyAdds'>;

const positionText = (id: string): Text => (id === END ? text('position.end') : text('position.after', { id }));

const countText = (what: 'gets' | 'skips' | 'replays', { count, isExact }: EntryCount): Text =>
  text(isExact ? `reach.${what}` : `reach.${what}.atLeast`, { entries: count });

/** The id that a position stands for now, and whether it lies beyond the stream's last one. */
async function resolved({ ask }: OpenedStream, position: string) {
  const last = await readLastStreamId(ask);
  const id = position === END ? last : position;
  const isAhead = streamIdValue(id)! > streamIdValue(last)!;
  return { id, last, isAhead, warnings: isAhead ? [liveWarning(text('warning.ahead', { id, last }))] : [] };
}

async function planCreation(stream: OpenedStream, position: string): Promise<GroupPlan> {
  const { ask, group, names } = stream;
  if (group) throw appError('bad_request', 'redis.group-exists', names);
  const { id, last, isAhead, warnings } = await resolved(stream, position);
  return {
    outcome: { reach: countText('gets', await countStreamEntries(ask, isAhead ? last : id, last)) },
    changes: [{ where: names.group, now: text('state.absent'), after: positionText(position) }],
    warnings,
    onlyAdds: true,
  };
}

async function planMove(stream: OpenedStream, position: string): Promise<GroupPlan> {
  const [{ ask, names }, group] = [stream, requireGroup(stream)];
  const from = group.lastDeliveredId;
  const { id, warnings } = await resolved(stream, position);
  const isBack = streamIdValue(id)! < streamIdValue(from)!;
  const count = await (isBack ? countStreamEntries(ask, id, from) : countStreamEntries(ask, from, id));
  return {
    outcome: { reach: countText(isBack ? 'replays' : 'skips', count), changesNothing: id === from },
    changes: [
      { where: names.group, now: text('state.present'), seen: positionText(from), after: positionText(position) },
    ],
    warnings: [...warnings, ...(await workersOf(stream, group, 'warning.pendingStays'))],
  };
}

async function planDeletion(stream: OpenedStream): Promise<GroupPlan> {
  const group = requireGroup(stream);
  const { pending, lastDeliveredId } = group;
  return {
    outcome: { reach: text('reach.drops', { pending }) },
    changes: [
      {
        where: stream.names.group,
        now: text('state.present'),
        seen: positionText(lastDeliveredId),
        after: text('state.deleted'),
      },
    ],
    warnings: [
      ...lostWarnings(await surveyPending(stream.ask, group.name), 'dropped'),
      ...(await workersOf(stream, group, 'warning.noGroup')),
    ],
  };
}

async function workersOf(
  { ask }: OpenedStream,
  group: StreamGroup,
  effect: 'warning.pendingStays' | 'warning.noGroup',
) {
  const workers = workerWarnings(group, await readStreamConsumers(ask, group));
  return workers.length === 0 ? [] : [liveWarning(text(effect)), ...workers];
}
