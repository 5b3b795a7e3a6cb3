// Reads the tasks in assets/help. The README there explains the format.

import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { z } from 'zod';
import { MANUAL_CHAPTERS, type HelpTask } from '../../../shared/manual/tasks.ts';

const FOLDER = new URL('../../../assets/help/', import.meta.url);

const Words = z.strictObject({ en: z.string().min(1), ar: z.string().min(1) });
const TaskFile = z.strictObject({
  chapter: z.enum(MANUAL_CHAPTERS),
  order: z.int().default(50),
  screens: z.array(z.string()).min(1),
  title: Words,
  when: Words,
  steps: z.array(Words.extend({ go: z.string().startsWith('#/').optional() })).min(1),
  commands: z.array(Words.extend({ run: z.string().startsWith('marsad ') })).default([]),
  trouble: z.array(Words).min(1),
  next: z.array(z.string()).default([]),
  keywords: z.array(z.string().min(1)).default([]),
  more: z.array(z.string().startsWith('docs/')).default([]),
});

let shipped: readonly HelpTask[] | undefined;

/** In the order of the manual. */
export function loadManualTasks(): readonly HelpTask[] {
  return (shipped ??= readdirSync(FOLDER)
    .filter((name) => name.endsWith('.yaml'))
    .toSorted()
    .map(readTask)
    .toSorted((a, b) => MANUAL_CHAPTERS.indexOf(a.chapter) - MANUAL_CHAPTERS.indexOf(b.chapter) || a.order - b.order));
}

function readTask(name: string) {
  try {
    return {
      id: name.slice(0, -'.yaml'.length),
      ...TaskFile.parse(parse(readFileSync(new URL(name, FOLDER), 'utf8'))),
    };
  } catch (cause) {
    throw new Error(`assets/help/${name} is no task: ${String(cause)}`, { cause });
  }
}
