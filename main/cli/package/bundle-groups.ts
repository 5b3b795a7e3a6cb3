// Which modules share a file of the bundle. By itself the bundler makes a file for each combination of `import()`s that reach a module,
// so that a command would load some 300 files. Here the modules that most commands need are told apart by fewer starting points.

import { join } from 'node:path';
import type { ChunkingContext } from 'rolldown';

/** Modules that are loaded together. A list that is out of date costs time, and breaks nothing. */
const STAGES = [
  ['cli/main.ts'],
  ['terminal/session.ts'],
  ['terminal/view-command.ts', 'terminal/choose-profile.ts'],
  ['runbook-files/lazy-library.ts'],
  ['settings/profile-store.ts'],
  [
    'app.ts',
    'fleet/session.ts',
    ...['audit', 'fleet', 'incidents', 'runs', 'schedules'].flatMap((name) => [
      `features/${name}/feature.ts`,
      `features/${name}/handlers.ts`,
    ]),
    'features/console/feature.ts',
  ],
  ['redis/create-redis-access.ts'],
  ['mongo/create-mongo-access.ts'],
  ['backup/workers/worker.ts'],
  ['backup/workers/check-file.ts'],
];

/**
 * A module's group is the set of stages that import it. What it imports belongs to the same stages or more, so files import each other in
 * one direction only, and a stage loads no module that it would not load from the sources.
 */
export function groupModulesByLoadStage(root: string): (id: string, context: ChunkingContext) => string | null {
  let reached: readonly ReadonlySet<string>[] | undefined;
  let ofCommands: ReadonlySet<string> | undefined;
  const fileOf = (path: string): string => join(root, 'main', path);
  return (id, context) => {
    reached ??= STAGES.map((paths) => importsOf(paths.map(fileOf), context));
    // Help loads a command and no engine.
    ofCommands ??= importsOf(
      context.getModuleInfo(fileOf('cli/command-list.ts'))?.dynamicallyImportedIds ?? [],
      context,
    );
    if (context.getModuleInfo(id)?.isEntry || !reached.some((modules) => modules.has(id))) return null;
    return `shared-${[...reached, ofCommands].map((modules) => Number(modules.has(id))).join('')}`;
  };
}

function importsOf(ids: readonly string[], context: ChunkingContext): ReadonlySet<string> {
  const found = new Set(ids);
  for (const id of found) for (const next of context.getModuleInfo(id)?.importedIds ?? []) found.add(next);
  return found;
}
