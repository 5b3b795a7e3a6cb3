// Who gets in at a member, and where it listens: by the settings it was started with, and by what it answers to a stranger.

import { AppError } from '../../../../shared/errors.ts';
import { toMongoError } from '../../../servers/mongo/errors.ts';
import type { MemberName } from '../../../servers/mongo/member-name.ts';
import { newServerKey } from '../../../servers/mongo/mongo-access.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { readMemberStartOptions, type MemberStartOptions } from '../members/start-options.ts';

/** `both`: it takes logins, and strangers as well. `unknown`: it does not answer. */
export type MemberAuthMode = 'open' | 'both' | 'closed' | 'unknown';

export interface MemberAuthAndBindIps {
  readonly door: MemberAuthMode;
  /** Where it listens. Null: it does not tell, as arbiters do not once there are logins. */
  readonly addresses: readonly string[] | null;
  /** Absent where it does not tell. */
  readonly started?: MemberStartOptions;
}

export async function readMemberAuthAndBindIps(
  context: RunbookContext,
  member: MemberName,
): Promise<MemberAuthAndBindIps> {
  try {
    const started = await readMemberStartOptions(context, member);
    const { security = {}, net = {} } = started.parsed;
    const addresses = net.bindIpAll === true ? ['*'] : String(net.bindIp ?? 'localhost').split(/\s*,\s*/);
    if (security.transitionToAuth === true) return { door: 'both', addresses, started };
    const hasKey = security.keyFile !== undefined || security.clusterAuthMode !== undefined;
    return { door: hasKey || security.authorization === 'enabled' ? 'closed' : 'open', addresses, started };
  } catch (error) {
    // A member that takes strangers refuses nobody anything.
    const isRefused =
      error instanceof AppError && error.code === 'denied' && !(await allowsUnauthenticated(context, member));
    return { door: isRefused ? 'closed' : 'unknown', addresses: null };
  }
}

/** False only where it refuses a stranger. One that is silent may still be open. */
export async function allowsUnauthenticated(context: RunbookContext, { label }: MemberName): Promise<boolean> {
  try {
    const admin = mongoOf(context).member(newServerKey(label)).db('admin');
    await admin.command({ hostInfo: 1 }, { maxTimeMS: 5_000 });
    return true;
  } catch (error) {
    const reported = toMongoError(error, label);
    return !(reported instanceof AppError && reported.code === 'denied');
  }
}
