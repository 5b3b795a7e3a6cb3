// The inventory of a connection's applications and data, and the corrections that people make to it.

import { z } from 'zod';
import { DATA_PURPOSES, type Inventory } from '../model/apps/inventory.ts';
import { defineRpcCall, ProfileIdInput } from './define.ts';

export const DataDeclarationSchema = z.strictObject({
  system: z.enum(['redis', 'mongo']),
  database: z.int().min(0),
  members: z.array(z.string().min(1).max(1000)).min(1).max(100),
  purpose: z.enum(DATA_PURPOSES),
});

export const applicationsContract = {
  /** Takes a few seconds. `isWatched` lets it sample MONITOR, which alone shows who uses which Redis keys. */
  'applications.read': defineRpcCall<Inventory>()(
    'read',
    ProfileIdInput.extend({
      isWatched: z.boolean().default(true),
      /** False answers at once, with the clients alone. */
      withData: z.boolean().default(true),
      systems: z.array(DataDeclarationSchema.shape.system).optional(),
    }),
  ),
  /** Changes no server, so a read-only connection remembers it too. Without a purpose, Marsad proposes one again. */
  'applications.mark': defineRpcCall<null>()(
    'write',
    DataDeclarationSchema.extend({ onProfile: z.string().max(100), purpose: z.enum(DATA_PURPOSES).nullable() }),
  ),
};
