// Empty servers of the lab's own shape, to which its shop can be moved.

import { LAB_NEW_PROFILE } from '../../shared/model/places/lab-profiles.ts';
import type { Profile } from '../../shared/model/profile.ts';
import { demoShape, labProfile, startLabServers, type LabServers, type LabStartContext } from './lab-servers.ts';

const SET_NAME = 'almashooq-new';
const PORTS_APART = 100;

export async function startNewLabServers(
  context: LabStartContext,
  old: LabServers,
): Promise<{ readonly servers: LabServers; readonly profile: Profile }> {
  const apart = (ports: readonly number[]): number[] => ports.map((port) => port + PORTS_APART);
  const { redis, mongo } = context.options.shape ?? demoShape(context.options);
  const options = {
    ...context.options,
    redisPorts: apart(context.options.redisPorts),
    mongoPorts: apart(context.options.mongoPorts),
    shape: {
      redis: old.redis && redis,
      mongo: old.mongo && (mongo?.mode === 'set' ? { ...mongo, name: SET_NAME } : mongo),
    },
  };
  const servers = await startLabServers({ ...context, options, staysEmpty: true });
  return {
    servers,
    profile: { ...labProfile(context.folder, servers), id: LAB_NEW_PROFILE, name: 'New lab', colour: '#3f7fd9' },
  };
}
