import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { resetOnClose } from './reset-socket.ts';

const host = '127.0.0.1';
const KINDS: Record<string, (port: number) => Socket> = {
  TCP: (port) => connect({ host, port }),
  TLS: (port) => connectTls({ host, port }),
  'tunnelled TLS': (port) => connectTls({ socket: connect({ host, port }) }),
};

for (const [kind, open] of Object.entries(KINDS))
  test(`a ${kind} socket is reset only if that is needed`, async (t) => {
    const server = createServer().listen(0, host);
    t.after(() => server.close());
    await once(server, 'listening');
    for (const isNeeded of [true, false]) {
      const near = open((server.address() as AddressInfo).port);
      near.write('PING');
      const [far] = (await once(server, 'connection')) as [Socket];
      await once(far, 'data');
      resetOnClose(near, () => isNeeded);
      near.destroy();
      const [{ status }] = await Promise.allSettled([once(far, 'end'), once(near, 'close')]);
      assert.equal(status, isNeeded ? 'rejected' : 'fulfilled');
    }
  });
