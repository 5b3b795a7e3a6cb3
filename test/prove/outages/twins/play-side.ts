// Plays one side of one cell, and prints how the application fared: `play-side.ts <cell> cured|twin <folder>`, in a new network namespace.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { OWN_STATE, type SideResult } from './cell.ts';
import { CELLS } from './cells.ts';
import { followAdvice, followBoard } from './person.ts';
import { Site } from './site.ts';

/** A fault that nobody cures never settles. This is longer than the Sentinels need to demote a primary that has returned. */
const SETTLE_MS = 40_000;

process.on('SIGTERM', () => process.exit(143));
const [index, side, folder] = process.argv.slice(2);
const [{ cure, state, setUp }, site] = [CELLS[Number(index)]!, new Site(folder!)];
const scene = await setUp(site);
const { app } = scene;

let patienceMs = SETTLE_MS;
async function settle(): Promise<void> {
  for (const endMs = Date.now() + patienceMs; Date.now() < endMs; await sleep(300))
    if (await app.isSettled().catch(() => false)) return;
  patienceMs = SETTLE_MS / 4;
}

await site.connect(scene.connection, scene.env);
await scene.before?.();
const isOwn = state === OWN_STATE;
const mustRun = isOwn || [0, 7].some((code) => scene.runs?.test(`${cure}:${code}`));
const follow = () =>
  scene.advisedBy ? followAdvice(site, scene, cure) : followBoard(site, scene, mustRun ? cure : undefined);
const { ran, rescued } = side === 'cured' ? await follow() : { ran: [], rescued: [] };
if (side === 'cured') assert.match(ran.join(), scene.runs ?? (isOwn ? new RegExp(`${cure}:0`) : /^/));

const served = [await app.write('after-cure')];
await scene.later?.();
site.mend();
await Promise.all(site.servers.filter(({ isGone }) => !isGone).map((server) => server.start()));
await settle();
served.push(await app.write('after-healing'));
await settle();
// All stop before any starts, so that no election depends on the speed of this machine.
const running = site.servers.filter(({ isRunning }) => isRunning);
await Promise.all(running.map((server) => server.stop('SIGTERM')));
await Promise.all(running.map((server) => server.start()));
await settle();
served.push(await app.write('after-restart'));

// A write that was saved before it was overwritten counts as kept only if that backup really brings it back.
const how = 'redis' in scene.connection ? ['what=redis', 'mode=in-place'] : ['mode=beside'];
for (const set of rescued) {
  const { code, stdout, stderr } = await site.marsad('run', 'backup.restore', `set=${set}`, ...how, '--yes');
  assert.equal(code, 0, stdout + stderr);
}
const result: SideResult = {
  ran,
  served,
  missing: await app.missing(),
  strangerAccess: await app.strangerAccess(),
  kept: await scene.keeps?.(),
};
process.stdout.write(JSON.stringify(result), () => process.exit(0));
