// The lab of a class. No call names a profile or an address: they reach only servers that the lab started itself.

import { z } from 'zod';
import { SHAPE_NAMES, type ClassLabState, type Readiness } from '../../model/school/class-lab.ts';
import type { FaultCatalogue } from '../../model/school/fault-catalogue.ts';
import {
  FAULT_NAMES,
  SCENARIO_IDS,
  type ActiveFault,
  type RevealedFault,
  type ScenarioState,
} from '../../model/school/faults.ts';
import { call, Nothing, stream } from '../define.ts';

const Name = z.string().min(1).max(60);
const Seed = z.int().min(0).max(2_147_483_647);
const OnSnapshot = z.strictObject({ name: Name });

export const classLabContract = {
  'classLab.watch': stream<ClassLabState>()(Nothing, []),
  /** Takes the place of the lab that runs. Answers when it is ready; the stream tells the progress. */
  'classLab.build': call<null>()('write', z.strictObject({ shape: z.enum(SHAPE_NAMES) })),
  /** Snapshots stay. */
  'classLab.stop': call<null>()('write', Nothing),
  'classLab.saveSnapshot': call<null>()('write', OnSnapshot),
  'classLab.restoreSnapshot': call<null>()('write', OnSnapshot),
  'classLab.deleteSnapshot': call<null>()('write', OnSnapshot),
  /** Starts a server that is down, and wakes one that is paused. */
  'classLab.startServer': call<null>()('write', z.strictObject({ name: Name })),
  'classLab.catalogue': call<FaultCatalogue>()('read', Nothing),
  'classLab.inject': call<ActiveFault>()(
    'write',
    z.strictObject({
      fault: z.enum(FAULT_NAMES),
      on: Name.optional(),
      seed: Seed.optional(),
      hidden: z.boolean().optional(),
    }),
  ),
  /** Without `id`: every fault, hidden ones too, and the scenario ends. */
  'classLab.undo': call<{ readonly undone: number }>()('write', z.strictObject({ id: Name.optional() })),
  /** Answers when its first faults are made. */
  'classLab.scenario': call<ScenarioState>()('write', z.strictObject({ id: z.enum(SCENARIO_IDS), seed: Seed })),
  /** Hidden faults become visible, and a scenario makes no further ones. */
  'classLab.reveal': call<RevealedFault>()('write', Nothing),
  /** Can this machine hold a class? It downloads and starts nothing. */
  'classLab.check': call<Readiness>()('read', Nothing),
};
