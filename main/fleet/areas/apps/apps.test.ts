import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { readAppServerHealth } from './read-apps.ts';
import {
  isDrainedInUpstreamFile,
  withUpstreamDrained,
  withoutUpstreamServer,
  withUpstreamServer,
} from './upstream-file.ts';

const FILE = `upstream shop {
    # server a:1 down;
    server a:1 weight=2 ; # take it down; later
    server a:10; server down:2\tdown backup;
    server plain;
}\r
upstream other { server a:1; }
`;

test('only the lines of that server change, and they change back', () => {
  const drained = withUpstreamDrained(FILE, 'a:1', true);
  assert.equal(drained, FILE.replace('weight=2', 'weight=2 down').replace('{ server a:1', '{ server a:1 down'));
  assert.equal(withUpstreamDrained(drained, 'a:1', true), drained);
  assert.equal(withUpstreamDrained(drained, 'a:1', false), FILE);
  assert.equal(withUpstreamDrained(FILE, 'down:2', false), FILE.replace('\tdown', ''));
});

test('comments do not count, and a server without a line is neither drained nor serving', () => {
  const found = ['a:1', 'a:10', 'down:2', 'plain:80', 'b:1'].map((upstream) => isDrainedInUpstreamFile(FILE, upstream));
  assert.deepEqual(found, [false, false, true, false, null]);
  assert.equal(isDrainedInUpstreamFile('server a:1 '.repeat(90_000), 'a:1'), null);
});

test('a redirect is not followed, an endless answer is cut, and a version is a short plain word', async (t) => {
  const server = createServer(({ url }, response) => {
    if (url === '/moved') response.writeHead(302, { location: '/odd' }).end();
    else if (url === '/endless') response.write('x'.repeat(200_000));
    else response.end(JSON.stringify({ version: '\u001B[2J', open: -1 }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const ask = async (path: string) => {
    const health = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
    const { state, version, open } = await readAppServerHealth({ health }, t.signal);
    return [state, version, open];
  };
  assert.deepEqual(await ask('/moved'), ['unknown', null, null]);
  assert.deepEqual(await ask('/endless'), ['healthy', null, null]);
  assert.deepEqual(await ask('/odd'), ['healthy', null, null]);
});

test('a new server gets the options of its twin, and leaves no trace when it goes', () => {
  const added = withUpstreamServer(FILE, 'b:1', 'a:1');
  assert.ok(added.includes('# take it down; later\n    server b:1 weight=2 ;\n'));
  assert.equal(withUpstreamServer(added, 'b:1', 'a:1'), added);
  assert.equal(withoutUpstreamServer(added, 'b:1'), FILE);
  assert.equal(isDrainedInUpstreamFile(withUpstreamServer(FILE, 'b:2', 'down:2'), 'b:2'), false);
});
