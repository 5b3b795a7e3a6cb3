// The kit's mongod files beside what the members run with, and which runbook closes each gap.

import { advise } from '../../../../../shared/advice/advice.ts';
import { formatAddress } from '../../../../../shared/address.ts';
import { presentIn } from '../../../../../shared/model/health.ts';
import type { MongoMember, MongoSummary } from '../../../../../shared/model/mongo.ts';
import type { ServerConfigComparison, ConfigDriftRemedy } from '../../../../../shared/model/readiness/provisioning.ts';
import { toMemberName } from '../../../../servers/mongo/member-name.ts';
import { runMemberCommand } from '../../../../steps/mongo-command.ts';
import { mongoReading } from '../../../../steps/shared-reading.ts';
import type { RunbookContext } from '../../../../runbooks/engine/runbook.ts';
import type { DeploymentLayout, ServerSetting } from '../files/layout.ts';
import { mongodSettings } from '../files/mongod-conf.ts';
import { provisioningWording } from '../words.ts';
import {
  manualRemedy,
  unorderedListMatcher,
  isUnavailableReason,
  layoutOfRunningServers,
  compareConfigSetting,
  matchServerToConfig,
  missingProvisionedServers,
  remedyByRunbook,
  unknownSettingComparison,
  toUnavailableReason,
} from './lines.ts';
import { mongoConfigDriftRemedy } from './member-remedy.ts';
import { readRunningMongodSettings } from './mongod-values.ts';

const ANSWER_MS = 5000;
const OPLOG = 'replication.oplogSizeMB';

export async function compareMongoConfig(
  context: RunbookContext,
  layouts: readonly [DeploymentLayout, ...DeploymentLayout[]],
): Promise<readonly ServerConfigComparison[]> {
  const reading =
    context.mongo === null
      ? provisioningWording('unknown.absent')
      : await mongoReading(context).catch(toUnavailableReason);
  if (isUnavailableReason(reading)) {
    const { file, server, holds } = matchServerToConfig(layouts[0], 'mongod', null);
    const lines = mongodSettings(layouts[0], server).filter(holds);
    return [
      {
        kind: 'mongod',
        server: '',
        file,
        lines: lines.map(({ name, value }) => unknownSettingComparison(name, value, reading)),
      },
    ];
  }
  const { summary } = reading;
  const members = presentIn(reading.members).toSorted((a, b) => a.memberId - b.memberId);
  const layout = layoutOfRunningServers(layouts, 'mongod', members);
  const { mongo, mongoServers, arbiter } = layout.answers;
  const wanted = mongoServers.length + arbiter.length;
  const [next] = missingProvisionedServers(layout, 'mongod', members);
  const address = next === undefined ? '' : formatAddress(next);
  const added = remedyByRunbook(
    advise('mongo.add-member', { address, kind: next?.isArbiter ? 'arbiter' : 'data' }),
    provisioningWording('hand.startFirst', { server: address }),
  );
  const road = provisioningWording('hand.shape');
  const name = layout.answers.replicaSet;
  const reshaped =
    mongo === 'replica-set' ? remedyByRunbook(advise('road.replica-set', { name }), road) : manualRemedy(road);
  const grows = wanted > members.length && summary.mode === 'replica-set';
  const lines = [
    compareConfigSetting('mongo', mongo, summary.mode, { remedy: reshaped }),
    compareConfigSetting('mongoServers', String(wanted), String(members.length), {
      remedy: grows ? added : manualRemedy(provisioningWording('hand.count')),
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
): Promise<ServerConfigComparison> {
  const name = toMemberName(member);
  const { server, file, holds } = matchServerToConfig(layout, 'mongod', member);
  const valueOf = await readRunningMongodSettings((command, database = 'admin') =>
    runMemberCommand(context, name, command, { database, signal: context.signal, timeoutMs: ANSWER_MS }),
  );
  const remedyOf = ({ name: setting, value }: ServerSetting): ConfigDriftRemedy => {
    if (setting === 'replication.replSetName')
      return manualRemedy(provisioningWording(mode === 'standalone' ? 'hand.shape' : 'hand.setName'));
    if (mode === 'standalone') return manualRemedy(provisioningWording('hand.file'));
    if (setting === OPLOG) return remedyByRunbook(advise('kit.oplog', { sizeMb: value, member: name.label }));
    return mongoConfigDriftRemedy(
      { name: setting, value },
      { member: name.label, wantsTls: layout.answers.tls, valueOf },
    );
  };
  const lines = mongodSettings(layout, server)
    .filter(holds)
    .filter((setting) => setting.name !== OPLOG || (!member.arbiter && mode === 'replica-set'))
    .map((setting) => {
      const read = valueOf(setting.name);
      // An arbiter has no users, so no role would help.
      const isShut = member.arbiter && member.presence === 'live' && isUnavailableReason(read);
      const running = isShut ? provisioningWording('unknown.arbiter') : read;
      return compareConfigSetting(setting.name, setting.value, running, {
        isSame: unorderedListMatcher(setting.value),
        remedy: remedyOf(setting),
      });
    });
  return { kind: 'mongod', server: name.label, file, lines };
}
