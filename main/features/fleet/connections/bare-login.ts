// In `redis://word@host`, redis-cli takes the word for the password and most libraries for the user. A user name is stored in the clear, so
// `connections add` takes it for one only with evidence.

import type { Profile, Secrets } from '../../../../shared/model/profile.ts';
import { appError } from '../../../kit/app-error.ts';
import type { AppSession } from '../../../terminal/session.ts';

interface Connection {
  readonly profile: Profile;
  readonly secrets: Secrets;
}

/**
 * `from`: an argument is visible to every user of the machine, and may hold no password anyway. `isTested`: the caller stores nothing unless
 * the server accepts the login.
 */
export async function resolveAmbiguousUrlLogin(
  { app, signal }: AppSession,
  asUser: Connection,
  from: 'argument' | 'hidden',
  isTested: boolean,
): Promise<Connection> {
  const { username: word = '', asksPassword: _asks, ...redis } = asUser.profile.redis!;
  const { redisPassword: given, ...others } = asUser.secrets;
  if (redis.signIn !== undefined || (from === 'argument' && given && given !== word)) return asUser;
  const opens = async ({ profile: { mongo: _mongo, ...profile }, secrets }: Connection): Promise<boolean> =>
    (await app.call('profiles.test', { profile: { ...profile, stores: [] }, secrets }, { signal })).redis?.ok === true;
  const profile = { ...asUser.profile, redis };
  const asPassword = { profile, secrets: { ...others, redisPassword: word } };
  // First as a password, because the server writes the name of a refused user into its ACL LOG.
  if (!(await opens({ profile, secrets: others })) && (await opens(asPassword))) {
    if (from === 'argument') throw appError('bad_request', 'fleet.password-in-argument');
    return asPassword;
  }
  if ((from === 'argument' && isTested) || (await opens(asUser))) return asUser;
  throw appError('bad_request', 'fleet.address-login');
}
