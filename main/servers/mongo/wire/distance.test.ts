import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasSlowLink, noteReplyTime } from './distance.ts';

test('one slow reply makes no slow link, but two minutes without a fast one do', () => {
  const client = {};
  const replies = [
    [0, 1],
    [1, 900],
    [70, 60],
    [140, 60],
    [141, 1],
  ] as const;
  const verdicts = replies.map(([second, tookMs]) => {
    noteReplyTime(client, second * 1000, second * 1000 + tookMs);
    return hasSlowLink(client);
  });
  assert.deepEqual(verdicts, [false, false, false, true, false]);
});
