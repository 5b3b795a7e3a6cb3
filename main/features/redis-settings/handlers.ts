import type { redisSettingsContract } from '../../../shared/contract/redis/settings.ts';
import type { Handlers } from '../../kit/handlers.ts';
import type { Engine } from '../feature.ts';
import { readRedisConfigDiff } from './settings.ts';
import { readAclUserList } from './users.ts';

export function redisSettingsHandlers({ fleet, clock }: Engine): Handlers<typeof redisSettingsContract> {
  return {
    'redis.settings': ({ profileId }, { signal }) => readRedisConfigDiff(fleet.session(profileId), clock.now(), signal),
    'redis.users': ({ profileId }, { signal }) => readAclUserList(fleet.session(profileId), clock.now(), signal),
  };
}
