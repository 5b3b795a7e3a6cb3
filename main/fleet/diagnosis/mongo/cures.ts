// The cures of the MongoDB problems that a poll finds, with their values taken from the servers.

import { formatAddress } from '../../../../shared/address.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import { acknowledgesWrites, mongoFigure } from '../../../../shared/model/mongo.ts';
import {
  byHand,
  byRunbook,
  findConnectionsStep,
  otherwise,
  restartSteps,
  serverOfProblem,
  type FindCure,
} from '../evidence.ts';
import { answeringMembers, forceReconfigureStep, unblockStep } from './views.ts';

/** The least that replSetResizeOplog accepts. */
const MIN_OPLOG_MB = 990;

export const restartMember: FindCure = (problem) => restartSteps(serverOfProblem(problem));

export const regainMajority: FindCure = ({ variant }, { state }) =>
  variant === 'no-majority' ? [otherwise(forceReconfigureStep('force-survivors', state.mongo!.name))] : [];

/** A member without a vote does not count towards the majority. */
export const removeVotes: FindCure = (_, { state }) =>
  presentIn(state.mongoMembers)
    .filter(
      (member) =>
        !member.arbiter &&
        member.votes !== 0 &&
        !member.isFsyncLocked &&
        !acknowledgesWrites(member, mongoFigure(state.mongoFigures[member.key], 'lagMs')),
    )
    .map((member) =>
      otherwise(
        byRunbook('remove-vote', 'mongo.change-member', { member: formatAddress(member), votes: 'no', priority: '0' }),
      ),
    );

export const lowerWriteConcern: FindCure = ({ variant }, { state }) => {
  const step = unblockStep(formatAddress(state.mongoMembers[state.mongo!.primary!]!), 'write-concern');
  return [variant === 'waits' ? otherwise(step) : step];
};

export const unblockMember =
  (block: Parameters<typeof unblockStep>[1]): FindCure =>
  (problem) => [unblockStep(serverOfProblem(problem), block)];

export const stopConnectionLeak: FindCure = (problem, evidence) => {
  const server = serverOfProblem(problem);
  const client = answeringMembers(evidence).find(({ address }) => address === server)?.topClient;
  return [client ? byHand('stop-client', client.name.split(' ')[0]!, [], client) : findConnectionsStep(server)];
};

export const growOplog: FindCure = (_, { state }) => {
  const bytes = state.mongo?.oplogSizeBytes;
  return bytes
    ? [
        byRunbook('resize-oplog', 'mongo.resize-oplog', {
          sizeMb: String(Math.max(MIN_OPLOG_MB, Math.ceil((2 * bytes) / 2 ** 20))),
          only: 'smaller',
        }),
      ]
    : [];
};
