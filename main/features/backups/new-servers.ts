// Decides whether a recovery proposes to restore MongoDB's users. Servers that were built for it need them, whereas a staging system that is
// refreshed from production has users of its own, and must not gain those of production unasked.

import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import type { Session } from '../../fleet/session.ts';
import { errorPart } from '../../kit/app-error.ts';
import { withTimeout } from '../../kit/within-time.ts';
import { listUserDatabases } from '../../servers/mongo/collections/list-collections.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import { findMissingPrivileges } from '../../steps/mongo-primary.ts';

const ANSWER_WITHIN_MS = 5000;

const NEEDS = [
  { database: null, actions: ['createUser', 'createRole', 'grantRole', 'revokeRole'], role: 'restore' },
  { database: 'admin', actions: ['find'], role: 'read' },
];

/** True if MongoDB holds no data yet, and the connection's user may create users there. False also if it does not answer. */
export async function isNewMongoForUsers({ mongo, profile }: Session, clock: Clock): Promise<boolean> {
  if (mongo === null) return false;
  const ask = async (): Promise<boolean> => {
    if ((await listUserDatabases(mongo.client())).length > 0) return false;
    const missing = await findMissingPrivileges(mongo.client(), NEEDS);
    // A managed service hides the privileges, and takes no users this way.
    return missing === null ? (profile.mongo?.username ?? profile.mongo?.signIn) === undefined : missing.length === 0;
  };
  const answer = withMongoErrors(errorPart('server.primary'), ask);
  return withTimeout(answer, { clock, timeoutMs: ANSWER_WITHIN_MS }).catch((error: unknown) => {
    if (error instanceof AppError) return false;
    throw error;
  });
}
