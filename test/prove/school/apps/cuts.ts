// The runbooks of the application tier, cut at every point under load. Another console then resumes or undoes: no request may
// fail, and the tier must be as before the run or as after it.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDrainedInUpstreamFile } from '../../../../main/fleet/areas/apps/upstream-file.ts';
import { Lifetime } from '../../../../shared/lifetime.ts';
import { runRunbook, startConsole } from '../../../fixtures/console.ts';
import { BROKEN, ownApps } from '../../../fixtures/network/own-apps.ts';
import { waitFor } from '../../../fixtures/wait-for.ts';
import { newestRun, takeWayOut } from '../../crash/drive.ts';
import type { Cut } from './cut-console.ts';
import type { Row } from './on-the-shop.ts';

/** The tier as each server's version, with `down` behind one that is drained. */
const CASES = [
  { runbookId: 'apps.drain', parameters: { instance: 'web-1' }, before: '1, 1', after: '1 down, 1' },
  { runbookId: 'apps.undrain', parameters: { instance: 'web-1' }, before: '1 down, 1', after: '1, 1' },
  { runbookId: 'apps.deploy', parameters: { version: '2' }, before: '1, 1', after: '2, 2' },
  { runbookId: 'apps.deploy', parameters: { version: BROKEN, within: '1 s' }, before: '1, 1', after: '1, 1' },
] as const;

export async function cutRuns(isWanted: (name: string) => boolean): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const one of CASES)
    for (const way of ['resume', 'undo'] as const) {
      const name = `cut ${one.runbookId} ${Object.values(one.parameters)[0]}, ${way}`;
      if (!isWanted(name)) continue;
      const faults: string[] = [];
      let points = 0;
      for (let found = await cutAt(one, 0, way); found !== null; found = await cutAt(one, ++points, way))
        faults.push(...found.map((fault) => `at ${points}: ${fault}`));
      rows.push({ name, seen: [`${points} points`, ...faults].join('; '), holds: points > 0 && faults.length === 0 });
    }
  return rows;
}

/** What was wrong afterwards. Null: the run has no such point. */
async function cutAt(one: (typeof CASES)[number], point: number, wish: 'resume' | 'undo'): Promise<string[] | null> {
  const lifetime = new Lifetime('cut');
  try {
    const { folder: root, apps, servers, load } = await ownApps(lifetime);
    const profile = { apps, localCommands: true, stores: [] };
    if (one.before.includes('down')) {
      const first = await startConsole({ lifetime, folder: join(root, 'first'), profile });
      await runRunbook(first, 'apps.drain', { instance: 'web-1' });
    }
    const run = load();
    const cut: Cut = {
      folder: join(root, 'console'),
      profile,
      runbookId: one.runbookId,
      parameters: one.parameters,
      point,
    };
    const child = spawn(process.execPath, [join(import.meta.dirname, 'cut-console.ts'), JSON.stringify(cut)], {
      stdio: 'inherit',
    });
    const [code] = await once(child, 'exit');
    if (code !== null) return code === 0 ? null : Promise.reject(new Error(`the console ended with ${code}`));

    const desk = await startConsole({ lifetime, folder: cut.folder, profile });
    const { way, state } = await takeWayOut(desk, (await newestRun(desk.app))!.id, wish);
    const file = await readFile(apps.nginx.upstreamFile, 'latin1');
    const drained = apps.instances.map(({ upstream }) => isDrainedInUpstreamFile(file, upstream));
    const tier = servers.map(({ told }, index) => `${told.version}${drained[index] ? ' down' : ''}`).join(', ');
    // What nginx does, not only what its file says. It returns from a reload before it has taken effect.
    const served = () => servers.map(({ told }) => told.served);
    await waitFor(
      async () => {
        const [earlier, answered] = [served(), run.state().total.answered];
        await waitFor(() => run.state().total.answered > answered + 10);
        return served().every((count, index) => count > earlier[index]! !== drained[index]);
      },
      { what: 'nginx does what its file says' },
    );
    const { failures } = await run.stop();
    const status = way === 'undo' ? 'cancelled' : one.before === one.after ? 'failed' : 'done';
    return [
      ...(tier === (way === 'undo' ? one.before : one.after) ? [] : [`${way} left ${tier}`]),
      ...(state.run.status === status ? [] : [`${way} ended ${state.run.status}: ${state.run.error?.message}`]),
      ...failures.map(({ reason, count }) => `${count} × ${reason}`),
    ];
  } finally {
    await lifetime.dispose();
  }
}
