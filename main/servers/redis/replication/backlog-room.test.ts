import assert from 'node:assert/strict';
import { test } from 'node:test';
import { appError } from '../../../kit/app-error.ts';
import { requireMemoryForBacklog } from './backlog-room.ts';

test('a primary whose INFO fails is not taken for one without maxmemory', async () => {
  const failure = appError('unreachable', 'backup.temporary-server-exited');
  const redis = { command: () => Promise.reject(failure) };
  const node = { id: 'one', host: '127.0.0.1', port: 6379, role: 'primary' };
  await assert.rejects(requireMemoryForBacklog(redis, node), failure);
});
