// The kit's mongod files beside what the members run with, and which runbook closes each gap.

import { formatAddress } from '../../../../shared/address.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import type { MongoMember, MongoSummary } from '../../../../shared/model/mongo.ts';
import type { ComparedServer, GapRemedy } from '../../../../shared/model/ready/provisioning.ts';
import { nameOf } from '../../../mongo/member-name.ts';
import { memberCommand } from '../../../readings/mongo-command.ts';
import { mongoReading } from '../../../readings/shared-reading.ts';
import type { RunbookContext } from '../../../runbook/runbook.ts';
import type { DeploymentLayout, ServerSetting } from '../files/layout.ts';
import { mongodSettings } from '../files/mongod-conf.ts';
import { kitWords } from '../words.ts';
import {
  byHand,
  hasSameWords,
  isReason,
  layoutFor,
  lineOf,
  matchOf,
  missingOf,
  runbook,
  unknownLine,
  whyNot,
} from './lines.ts';
import { memberRemedy } from './member-remedy.ts';
import { mongodValues } from './mongod-values.ts';

const ANSWER_MS = 5000;
const OPLOG = 'replication.oplogSizeMB';

export async function compareMongo(
  context: RunbookContext,
  layouts: readonly [DeploymentLayout, ...DeploymentLayout[]],
): Promise<readonly ComparedServer[]> {
  const reading = context.mongo === null ? kitWords('unknown.absent') : await mongoReading(context).catch(whyNot);
  if (isReason(reading)) {
    const { file, server, holds } = matchOf(layouts[0], 'mongod', null);
    const lines = mongodSettings(layouts[0], server).filter(holds);
    return [
      { kind: 'mongod', server: '', file, lines: lines.map(({ name, value }) => unknownLine(name, value, reading)) },
    ];
  }
  const { summary } = reading;
  const members = presentIn(reading.members).toSorted((a, b) => a.memberId - b.memberId);
  const layout = layoutFor(layouts, 'mongod', members);
  const { mongo, mongoServers, arbiter } = layout.answers;
  const wanted = mongoServers.length + arbiter.length;
  const [next] = missingOf(layout, 'mongod', members);
  const address = next === undefined ? '' : formatAddress(next);
  const added = runbook(
    'mongo.add-member',
    { address, kind: next?.isArbiter ? 'arbiter' : 'data' },
    kitWords('hand.startFirst', { server: address }),
  );
  const road = kitWords('hand.shape');
  const name = layout.answers.replicaSet;
  const reshaped = mongo === 'replica-set' ? runbook('road.replica-set', { name }, road) : byHand(road);
  const grows = wanted > members.length && summary.mode === 'replica-set';
  const lines = [
    lineOf('mongo', mongo, summary.mode, { remedy: reshaped }),
    lineOf('mongoServers', String(wanted), String(members.length), {
      remedy: grows ? added : byHand(kitWords('hand.count')),
    }),
  ];
  return [
    { kind: 'mongod', server: '', file: 'answers.yaml', lines },
    ...(await Promise.all(members.map((member) => compareMember(context, layout, member, summary)))),
  ];
}

async function compareMember(
  context: RunbookContext,
  layout: DeploymentLayout,
  member: MongoMember,
  { mode }: MongoSummary,
): Promise<ComparedServer> {
  const name = nameOf(member);
  const { server, file, holds } = matchOf(layout, 'mongod', member);
  const valueOf = await mongodValues((command, database = 'admin') =>
    memberCommand(context, name, command, { database, signal: context.signal, timeoutMs: ANSWER_MS }),
  );
  const remedyOf = ({ name: setting, value }: ServerSetting): GapRemedy => {
    if (setting === 'replication.replSetName')
      return byHand(kitWords(mode === 'standalone' ? 'hand.shape' : 'hand.setName'));
    if (mode === 'standalone') return byHand(kitWords('hand.file'));
    if (setting === OPLOG) return runbook('mongo.resize-oplog', { sizeMb: value, member: name.label });
    return memberRemedy({ name: setting, value }, { member: name.label, wantsTls: layout.answers.tls, valueOf });
  };
  const lines = mongodSettings(layout, server)
    .filter(holds)
    .filter((setting) => setting.name !== OPLOG || (!member.arbiter && mode === 'replica-set'))
    .map((setting) => {
      const read = valueOf(setting.name);
      // An arbiter has no users, so no role would help.
      const isShut = member.arbiter && member.presence === 'live' && isReason(read);
      const running = isShut ? kitWords('unknown.arbiter') : read;
      return lineOf(setting.name, setting.value, running, {
        isSame: hasSameWords(setting.value),
        remedy: remedyOf(setting),
      });
    });
  return { kind: 'mongod', server: name.label, file, lines };
}
