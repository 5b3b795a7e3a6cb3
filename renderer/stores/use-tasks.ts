// The tasks of the manual, asked for when the help or the palette first opens. They do not change while the page is open.

import type { HelpTask } from '../../shared/manual/tasks.ts';
import { call } from '../rpc/connection.ts';
import { useAnswer, type Answer } from '../rpc/use-answer.ts';

let known: readonly HelpTask[] | undefined;

export function useHelpTasks(): Answer<readonly HelpTask[]> {
  return useAnswer('tasks', async (signal) => (known ??= await call('manual.tasks', {}, { signal })));
}
