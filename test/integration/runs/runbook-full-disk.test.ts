// The disk of the console fills up in the middle of a run: what its acts left on the servers is cleaned up all the same.

import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { createAuditLog } from '../../../main/kit/audit/audit-log.ts';
import { readJournal } from '../../../main/runbooks/engine/records/journal.ts';
import { createRunbookEngine, type RunbookEngine } from '../../../main/runbooks/engine/runbook-engine.ts';
import { type RunbookContext, createRunbookLibrary } from '../../../main/runbooks/engine/runbook.ts';
import { defineRunbook } from '../../../main/runbooks/parts.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { text } from '../../../shared/text.ts';
import { smallDisk } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();

/** An act that changes something, then finds that its record cannot be written. */
function fillingRunbook(filler: string, told: string[]) {
  return defineRunbook({
    id: 'disk.fill',
    area: 'redis',
    effect: 'write',
    texts: { en: { title: 'Fill', summary: 's', act: 'Act' } },
    parameters: z.strictObject({}),
    plan: async () => ({ title: text('title'), changes: [], warnings: [], wayBack: null, data: {} }),
    steps: () => [
      {
        kind: 'act',
        id: 'fill',
        title: text('act'),
        cancellable: false,
        observe: async () => 'not-done',
        act: async ({ record }) => {
          told.push('acted');
          await writeFile(filler, Buffer.alloc(1_000_000)).catch(() => undefined);
          for (;;) await record('', 0); // until not even the shortest entry has room
        },
        cleanUp: async () => void told.push('cleaned'),
      },
    ],
  });
}

test('a full disk of the console does not keep a run from cleaning up the servers', async (t) => {
  const disk = await smallDisk(servers.lifetime, join(servers.folder, 'console'), 200_000);
  if ('unavailable' in disk) return t.skip(disk.unavailable);
  const told: string[] = [];
  const filler = join(disk.folder, 'filler');
  const open = (lifetime: Lifetime): Promise<RunbookEngine> =>
    createRunbookEngine({
      dataFolder: disk.folder,
      clock: systemClock,
      library: createRunbookLibrary(() => [fillingRunbook(filler, told)]),
      audit: createAuditLog({ folder: disk.folder, clock: systemClock }),
      operator: () => 'tester',
      lifetime,
      contextOf: (profileId, signal) =>
        ({
          profile: { id: profileId, name: 'Orders', environment: 'lab', colour: '#112233', stores: [] },
          clock: systemClock,
          signal,
        }) as unknown as RunbookContext,
    });
  const first = servers.lifetime.child('first console');
  const engine = await open(first);
  const { hash: planHash } = await engine.plan('lab', 'disk.fill', {});
  const request = { profileId: 'lab', runbookId: 'disk.fill', parameters: {}, planHash, confirmation: '', reason: '' };
  const runId = await engine.start({ ...request, production: false });
  const state = await engine.settled(runId);
  assert.deepEqual(told, ['acted', 'cleaned']);
  assert.equal(state.run.status, 'failed');
  assert.equal(state.run.error?.code, 'limited', JSON.stringify(state.run.error));
  assert.match(state.run.error.message, /journal of the run could not be written/);
  await first.dispose();
  await rm(filler);

  const { entries } = readJournal(disk.folder, runId);
  assert.ok(
    entries.some(({ type }) => type === 'cleaning'),
    'the next console would go on behind what is undone',
  );
});
