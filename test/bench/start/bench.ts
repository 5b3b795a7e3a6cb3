// The speed that people feel: commands from the clone and from the package, the start of the desktop, and the memory of an idle engine.

import { Lifetime } from '../../../shared/lifetime.ts';
import type { BenchRow } from '../bench.ts';
import { commandRows, installPackage, singleRedisRows } from './commands.ts';
import { desktopRow } from './desktop.ts';
import { idleRows } from './idle.ts';
import { CLONE, sceneIn } from './scene.ts';

export async function* bench(): AsyncGenerator<BenchRow> {
  const lifetime = new Lifetime('start');
  try {
    yield* await singleRedisRows(lifetime);
    const scene = await sceneIn(lifetime);
    yield* await commandRows(scene, 'clone', CLONE);
    yield* await commandRows(scene, 'package', await installPackage(scene));
    yield await desktopRow(scene, lifetime);
    yield* await idleRows(scene);
  } finally {
    await lifetime.dispose();
  }
}
