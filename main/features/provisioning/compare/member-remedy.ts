// Which runbook closes a gap in the file of a member of a replica set, where that takes a restart.

import type { GapRemedy } from '../../../../shared/model/ready/provisioning.ts';
import type { ServerSetting } from '../files/layout.ts';
import { kitWords } from '../words.ts';
import { runbook, type Read } from './lines.ts';

interface Running {
  readonly member: string;
  readonly wantsTls: boolean;
  readonly valueOf: (setting: string) => Read;
}

const LOGIN = 'security.authorization';
const TLS = 'net.tls.mode';
const WITHOUT_CERTIFICATES = 'net.tls.allowConnectionsWithoutCertificates';

export function memberRemedy(
  { name, value }: Pick<ServerSetting, 'name' | 'value'>,
  { member, wantsTls, valueOf }: Running,
): GapRemedy {
  const restart = (words: GapRemedy['byHand']) => runbook('mongo.restart-members', { members: member }, words);
  const door = valueOf(LOGIN);
  const lacksTls = wantsTls && valueOf(TLS) === 'disabled';
  // mongo.require-login names this line only where it brings TLS. A member with TLS of its own keeps its rule for clients.
  if (name === WITHOUT_CERTIFICATES && !lacksTls) return restart(kitWords('hand.clientCertificates'));
  if (![LOGIN, TLS, WITHOUT_CERTIFICATES].includes(name)) return restart(kitWords('hand.restart'));
  if (door === 'disabled' || door === 'transitionToAuth') {
    const tls = wantsTls ? 'yes' : 'no';
    return door === 'disabled' || lacksTls
      ? runbook('mongo.require-login', { step: 'prepare', tls }, kitWords('hand.enforce'))
      : runbook('mongo.require-login', { step: 'enforce', tls });
  }
  if (name === LOGIN) return restart(kitWords('hand.restart'));
  if (lacksTls) return runbook('mongo.require-login', { step: 'prepare', tls: 'yes' }, kitWords('hand.tlsSteps'));
  return value === 'requireTLS'
    ? runbook('mongo.require-login', { step: 'enforce', tls: 'yes' })
    : restart(kitWords('hand.tlsSteps'));
}
