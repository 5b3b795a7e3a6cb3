// Answers the contract of the class lab. The work is the supervisor's.

import type { classLabContract } from '../../../../shared/contract/school/class-lab.ts';
import { faultCatalogue } from '../../class-lab/faults/catalogue.ts';
import type { Handlers } from '../../../kit/handlers.ts';
import type { SchoolServices } from '../school-engine.ts';

export type ClassLabServices = SchoolServices<'host' | 'classLab'>;

const nothing = (work: Promise<unknown>): Promise<null> => work.then(() => null);

export function classLabHandlers({ classLab, host }: ClassLabServices): Handlers<typeof classLabContract> {
  // A command ends at once, and its lab must not end with it.
  const keep = host.face === 'command-line';
  return {
    'classLab.watch': () => ({ live: classLab.state }),
    'classLab.build': ({ shape }) => nothing(classLab.build(shape, { keep })),
    'classLab.stop': () => nothing(classLab.stop()),
    'classLab.saveSnapshot': ({ name }) => nothing(classLab.saveSnapshot(name)),
    'classLab.restoreSnapshot': ({ name }) => nothing(classLab.restoreSnapshot(name, { keep })),
    'classLab.deleteSnapshot': ({ name }) => nothing(classLab.removeSnapshot(name)),
    'classLab.startServer': ({ name }) => nothing(classLab.call('servers', 'start', name)),
    'classLab.onMachine': ({ name, task }) => nothing(classLab.call('servers', 'onMachine', name, task)),
    'classLab.repairNetwork': () => nothing(classLab.call('faults', 'repairNetwork')),
    'classLab.log': ({ name }) => classLab.call('servers', 'log', name),
    'classLab.catalogue': faultCatalogue,
    'classLab.inject': (order) => classLab.call('faults', 'inject', order),
    'classLab.undo': (which) => classLab.call('faults', 'undo', which),
    'classLab.scenario': (order) => classLab.call('faults', 'scenario', order),
    'classLab.reveal': () => classLab.call('faults', 'reveal'),
    'classLab.check': () => classLab.check(),
  };
}
