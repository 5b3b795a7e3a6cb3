import type { redisSettingsContract } from '../../../shared/contract/redis/settings.ts';
import type { Handlers } from '../../kit/handlers.ts';
import type { Engine } from '../feature.ts';
import { readSettings } from './settings.ts';
import { readUsers } from './users.ts';

export function redisSettingsHandlers({ fleet, clock }: Engine): Handlers<typeof redisSettingsContract> {
  return {
    'redis.settings': ({ profileId }, { signal }) => readSettings(fleet.session(profileId), clock.now(), signal),
    'redis.users': ({ profileId }, { signal }) => readUsers(fleet.session(profileId), clock.now(), signal),
  };
}
