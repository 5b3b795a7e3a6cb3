import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { waitFor } from '../../../test/fixtures/wait-for.ts';
import {
  processIdentityOf,
  isProcessAlive,
  mayProcessBeAlive,
  ownProcessIdentity,
  signalProcess,
} from './process-identity.ts';
import { processCommandLine } from '../platform/process-table.ts';
import { currentOs } from '../platform/system.ts';

/** On Windows only a process itself knows its identity. */
const ONLY_UNIX = { skip: !currentOs.isPosix };

test('a process is known by pid and start, and signalled only when both fit', ONLY_UNIX, async () => {
  const child = spawn('sleep', ['60']);
  await once(child, 'spawn');
  const identity = processIdentityOf(child.pid!)!;
  assert.equal(identity.pid, child.pid);
  assert.ok(isProcessAlive(identity) && mayProcessBeAlive(identity));
  assert.match(await waitFor(() => processCommandLine(child.pid!) || undefined), /sleep 60/); // empty while the kernel loads the program

  const later = { ...identity, started: `${identity.started}1` };
  assert.equal(isProcessAlive(later), false);
  assert.equal(mayProcessBeAlive(later), false);
  signalProcess(later, 'SIGKILL');
  assert.ok(isProcessAlive(identity));

  signalProcess(identity, 'SIGKILL');
  await once(child, 'exit');
  assert.equal(isProcessAlive(identity), false);
  assert.equal(mayProcessBeAlive(identity), false);
  assert.equal(processIdentityOf(child.pid!), undefined);
  assert.equal(processCommandLine(child.pid!), '');
  signalProcess(identity, 'SIGKILL');
});

test(
  'where no start is known, a pid that is taken may be that process, and is never signalled',
  ONLY_UNIX,
  async () => {
    const child = spawn('sleep', ['60']);
    await once(child, 'spawn');
    const unknown = { pid: child.pid!, started: '' };
    assert.equal(mayProcessBeAlive(unknown), true);
    assert.equal(isProcessAlive(unknown), false);
    signalProcess(unknown, 'SIGKILL');
    assert.ok(isProcessAlive(processIdentityOf(child.pid!)!));
    child.kill('SIGKILL');
    await once(child, 'exit');
    assert.equal(mayProcessBeAlive(unknown), false);
  },
);

test('this process knows itself', () => {
  assert.ok(isProcessAlive(ownProcessIdentity()));
});
