// What lives in the supervisor beside the servers. One line adds a part; consoles then know its methods by their types.

import { labFaultsModule } from './faults/faults-part.ts';
import { labLoadModule } from './load/load-part.ts';
import type { ClassLabModule, LabPlatform } from './platform.ts';
import { labRedisKeysModule } from './servers/keys-part.ts';
import { labRoadToClusterModule } from './servers/road-part.ts';
import { labServersModule } from './servers/servers-part.ts';
import { labAppTierModule } from './tier/tier-part.ts';

/** In the order in which they start. A part that needs another one is handed it here. */
export function createClassLabModules(platform: LabPlatform) {
  return {
    servers: labServersModule(platform),
    // Before the tier, which gives the shop the addresses of the profile.
    road: labRoadToClusterModule(platform),
    keys: labRedisKeysModule(platform),
    tier: labAppTierModule(platform),
    // Last, so that its faults are undone first before a snapshot.
    faults: labFaultsModule(platform),
    load: labLoadModule(platform),
  } satisfies Record<string, ClassLabModule<object>>;
}

export type ClassLabModules = ReturnType<typeof createClassLabModules>;
