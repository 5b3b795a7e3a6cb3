// The shop of the class lab. Its state is part of `classLab.watch`.

import { z } from 'zod';
import { SHOP_SWITCHES, type ShopSwitchComparison } from '../../model/school/shop.ts';
import { defineRpcCall, EmptyInput } from '../define.ts';

const Switch = z.enum(SHOP_SWITCHES);

export const shopContract = {
  /** Answers when every instance that runs has the change. */
  'shop.change': defineRpcCall<null>()(
    'write',
    z.strictObject({
      switches: z.partialRecord(Switch, z.boolean()).optional(),
      ttlSeconds: z.int().min(1).max(86_400).optional(),
    }),
  ),
  'shop.emptyCaches': defineRpcCall<null>()('write', EmptyInput),
  /** Answers at its end, also where it failed or was stopped. */
  'shop.compare': defineRpcCall<ShopSwitchComparison>()(
    'write',
    z.strictObject({
      name: Switch,
      seconds: z.int().min(2).max(30).optional(),
      rounds: z.int().min(1).max(5).optional(),
      seed: z.int().min(0).max(2_147_483_647).optional(),
    }),
  ),
  'shop.stopComparing': defineRpcCall<null>()('write', EmptyInput),
  'shop.cacheRules': defineRpcCall<{ readonly text: string }>()('read', EmptyInput),
  /** nginx tests them first. Where it refuses them, the old ones stay. */
  'shop.setCacheRules': defineRpcCall<null>()(
    'write',
    z.union([z.strictObject({ rules: z.enum(['seed', 'none']) }), z.strictObject({ text: z.string().max(20_000) })]),
  ),
  'shop.reloadNginx': defineRpcCall<null>()('write', EmptyInput),
  /** The files that run, in the order to read them in. It needs no lab. */
  'shop.source': defineRpcCall<readonly { readonly name: string; readonly text: string }[]>()('read', EmptyInput),
};
