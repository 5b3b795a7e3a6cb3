// Where an instance of the shop finds its databases, and what its drivers take them for. In the shape `single` that changes along the road.

import { parseAddress } from '../../../../shared/address.ts';
import type { ShopHealth } from '../../../../shared/model/school/shop.ts';
import type { ShopConfig } from '../../shop/context.ts';
import type { LabPlatform } from '../platform.ts';
import { shopMongoLogin } from '../servers/security.ts';
import { isSingleMachineLab, LAB_REPLICA_SET_NAME } from '../shapes.ts';

type Uses = ShopHealth['uses'];

/** `restored`: the file that a snapshot brought along. */
export function shopDriverModes({ shape }: LabPlatform, restored: ShopConfig | null): Uses {
  const isSet = restored?.mongoUrl.includes('replicaSet=') ?? !isSingleMachineLab(shape);
  const isCluster = restored?.redis.cluster ?? shape.redis?.mode === 'cluster';
  return { mongo: isSet ? 'replica-set' : 'standalone', redis: isCluster ? 'cluster' : 'standalone' };
}

export function shopDatabaseAddresses(platform: LabPlatform, uses: Uses): Pick<ShopConfig, 'redis' | 'mongoUrl'> {
  const { profile, secrets } = platform;
  const cluster = uses.redis === 'cluster';
  const nodes = profile.redis!.seeds.slice(0, cluster ? undefined : 1).map((seed) => parseAddress(seed));
  const user = secrets.mongoPassword === undefined ? null : shopMongoLogin(secrets.mongoPassword);
  const login = user === null ? '' : `${user.username}:${user.password}@`;
  const { seeds } = profile.mongo!;
  const hosts = uses.mongo === 'standalone' ? `${seeds[0]}/` : `${seeds.join(',')}/?replicaSet=${LAB_REPLICA_SET_NAME}`;
  return { redis: { cluster, nodes, password: secrets.redisPassword }, mongoUrl: `mongodb://${login}${hosts}` };
}
