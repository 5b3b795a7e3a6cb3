// What a console may do with single servers of the lab.

import type { ClassLabModule, LabPlatform, ServerRole } from '../platform.ts';
import { MACHINE_TASKS, readLabServerLog } from './machine-tasks.ts';

export function labServersModule(platform: LabPlatform) {
  return {
    methods: {
      /** One that is down or paused, for example after a trainee shut it down. Resolves when it answers. */
      start: async (name: string) => platform.server(name).start(),
      kill: async (name: string) => platform.server(name).kill(),
      onMachine: async (name: string, task: keyof typeof MACHINE_TASKS) => MACHINE_TASKS[task](platform.server(name)),
      log: async (name: string) => readLabServerLog(platform.server(name)),
      /** Their names. */
      withRole: async (role: ServerRole) => (await platform.withRole(role)).map(({ name }) => name),
      /** With the port behind the relay, for checks that no fault of the network may blind. */
      async places() {
        return platform.servers().map(({ name }) => platform.place(name));
      },
    },
    state: () => ({}),
  } satisfies ClassLabModule;
}
