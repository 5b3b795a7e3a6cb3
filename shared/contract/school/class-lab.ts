// The lab of a class. No call names a profile or an address: they reach only servers that the lab started itself.

import { z } from 'zod';
import { LAB_TOPOLOGY_NAMES, type ClassLabState, type ClassPreflightResult } from '../../model/school/class-lab.ts';
import type { FaultCatalogue } from '../../model/school/fault-catalogue.ts';
import {
  LAB_FAULT_NAMES,
  FAULT_SCENARIO_IDS,
  type ActiveFault,
  type RevealedFault,
  type FaultScenarioState,
} from '../../model/school/faults.ts';
import { defineRpcCall, EmptyInput, defineRpcStream } from '../define.ts';

const Name = z.string().min(1).max(60);
const Seed = z.int().min(0).max(2_147_483_647);
const OnSnapshot = z.strictObject({ name: Name });

export const classLabContract = {
  'classLab.watch': defineRpcStream<ClassLabState>()(EmptyInput, []),
  /** Takes the place of the lab that runs. Answers when it is ready; the stream tells the progress. */
  'classLab.build': defineRpcCall<null>()('write', z.strictObject({ shape: z.enum(LAB_TOPOLOGY_NAMES) })),
  /** Snapshots stay. */
  'classLab.stop': defineRpcCall<null>()('write', EmptyInput),
  'classLab.saveSnapshot': defineRpcCall<null>()('write', OnSnapshot),
  'classLab.restoreSnapshot': defineRpcCall<null>()('write', OnSnapshot),
  'classLab.deleteSnapshot': defineRpcCall<null>()('write', OnSnapshot),
  /** Starts a server that is down, and wakes one that is paused. */
  'classLab.startServer': defineRpcCall<null>()('write', z.strictObject({ name: Name })),
  /** What an administrator would do on that server's machine. */
  'classLab.onMachine': defineRpcCall<null>()(
    'write',
    z.strictObject({ name: Name, task: z.enum(['stop', 'restart', 'start-empty', 'repair-disk']) }),
  ),
  /** Ends every fault of the network, and the clients that outages have started. The servers stay as they are. */
  'classLab.repairNetwork': defineRpcCall<null>()('write', EmptyInput),
  /** The end of its log. */
  'classLab.log': defineRpcCall<string>()('read', z.strictObject({ name: Name })),
  'classLab.catalogue': defineRpcCall<FaultCatalogue>()('read', EmptyInput),
  'classLab.inject': defineRpcCall<ActiveFault>()(
    'write',
    z.strictObject({
      fault: z.enum(LAB_FAULT_NAMES),
      on: Name.optional(),
      seed: Seed.optional(),
      hidden: z.boolean().optional(),
    }),
  ),
  /** Without `id`: every fault, hidden ones too, and the scenario ends. */
  'classLab.undo': defineRpcCall<{ readonly undone: number }>()('write', z.strictObject({ id: Name.optional() })),
  /** Answers when its first faults are made. */
  'classLab.scenario': defineRpcCall<FaultScenarioState>()(
    'write',
    z.strictObject({ id: z.enum(FAULT_SCENARIO_IDS), seed: Seed }),
  ),
  /** Hidden faults become visible, and a scenario makes no further ones. */
  'classLab.reveal': defineRpcCall<RevealedFault>()('write', EmptyInput),
  /** Can this machine hold a class? It downloads and starts nothing. */
  'classLab.check': defineRpcCall<ClassPreflightResult>()('read', EmptyInput),
};
