// What lives in the supervisor beside the servers. One line adds a part; consoles then know its methods by their types.

import { faultsPart } from './faults/faults-part.ts';
import { loadPart } from './load/load-part.ts';
import type { LabPart, LabPlatform } from './platform.ts';
import { keysPart } from './servers/keys-part.ts';
import { roadPart } from './servers/road-part.ts';
import { serversPart } from './servers/servers-part.ts';
import { tierPart } from './tier/tier-part.ts';

/** In the order in which they start. A part that needs another one is handed it here. */
export function createParts(platform: LabPlatform) {
  return {
    servers: serversPart(platform),
    // Before the tier, which gives the shop the addresses of the profile.
    road: roadPart(platform),
    keys: keysPart(platform),
    tier: tierPart(platform),
    // Last, so that its faults are undone first before a snapshot.
    faults: faultsPart(platform),
    load: loadPart(platform),
  } satisfies Record<string, LabPart<object>>;
}

export type LabParts = ReturnType<typeof createParts>;
