// The class lab's process.
//
//     node main/school/class-lab/class-process.ts <folder of the class lab>

import type { LabTopologyName } from '../../../shared/model/school/class-lab.ts';
import { labFolderFromArgv, runLabSupervisor } from '../../lab/supervisor/supervise.ts';
import { runningLabFolder } from './class-folder.ts';
import type { ClassLabBuildOptions } from './class-lab.ts';
import { LabController } from './lab-controller.ts';

const folder = labFolderFromArgv();

await runLabSupervisor(runningLabFolder(folder), (supervision) => {
  const controller = new LabController({ folder, ...supervision });
  let isKept = false;

  /** A lab that could not be built is not kept. */
  async function keptIfAsked({ keep }: ClassLabBuildOptions, work: Promise<void>): Promise<void> {
    await work;
    isKept ||= keep === true;
  }

  const methods = {
    keep: () => void (isKept = true),
    build: (shape: LabTopologyName, options: ClassLabBuildOptions) =>
      keptIfAsked(options, controller.build(shape, options)),
    restore: (name: string, options: ClassLabBuildOptions) => keptIfAsked(options, controller.restore(name, options)),
    save: (name: string, replace: boolean) => controller.save(name, replace),
    remove: (name: string) => controller.remove(name),
  };
  return {
    told: () => controller.told(),
    methodsOf: async (part) => (part === 'lab' ? methods : controller.methodsOf(part)),
    isKept: () => isKept,
    toError: (thrown) => controller.toError(thrown),
    end: () => controller.end(),
  };
});
