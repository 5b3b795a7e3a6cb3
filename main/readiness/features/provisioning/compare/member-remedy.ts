// Which runbook closes a gap in the file of a member of a replica set, where that takes a restart.

import { advise } from '../../../../../shared/advice/advice.ts';
import type { ConfigDriftRemedy } from '../../../../../shared/model/readiness/provisioning.ts';
import type { ServerSetting } from '../files/layout.ts';
import { provisioningWording } from '../words.ts';
import { remedyByRunbook, type SettingValueOrReason } from './lines.ts';

interface Running {
  readonly member: string;
  readonly wantsTls: boolean;
  readonly valueOf: (setting: string) => SettingValueOrReason;
}

const LOGIN = 'security.authorization';
const TLS = 'net.tls.mode';
const WITHOUT_CERTIFICATES = 'net.tls.allowConnectionsWithoutCertificates';

export function mongoConfigDriftRemedy(
  { name, value }: Pick<ServerSetting, 'name' | 'value'>,
  { member, wantsTls, valueOf }: Running,
): ConfigDriftRemedy {
  const restart = (words: ConfigDriftRemedy['byHand']) =>
    remedyByRunbook(advise('mongo.restart', { members: member }), words);
  const door = valueOf(LOGIN);
  const lacksTls = wantsTls && valueOf(TLS) === 'disabled';
  // mongo.require-login names this line only where it brings TLS. A member with TLS of its own keeps its rule for clients.
  if (name === WITHOUT_CERTIFICATES && !lacksTls) return restart(provisioningWording('hand.clientCertificates'));
  if (![LOGIN, TLS, WITHOUT_CERTIFICATES].includes(name)) return restart(provisioningWording('hand.restart'));
  if (door === 'disabled' || door === 'transitionToAuth') {
    const tls = wantsTls ? 'yes' : 'no';
    return door === 'disabled' || lacksTls
      ? remedyByRunbook(advise('mongo.require-login', { step: 'prepare', tls }), provisioningWording('hand.enforce'))
      : remedyByRunbook(advise('mongo.require-login', { step: 'enforce', tls }));
  }
  if (name === LOGIN) return restart(provisioningWording('hand.restart'));
  if (lacksTls)
    return remedyByRunbook(
      advise('mongo.require-login', { step: 'prepare', tls: 'yes' }),
      provisioningWording('hand.tlsSteps'),
    );
  return value === 'requireTLS'
    ? remedyByRunbook(advise('mongo.require-login', { step: 'enforce', tls: 'yes' }))
    : restart(provisioningWording('hand.tlsSteps'));
}
