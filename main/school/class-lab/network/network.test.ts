import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { Lifetime } from '../../../../shared/lifetime.ts';
import { freePorts } from '../../../lab/servers/free-ports.ts';
import { networkConditionBetween, type NetworkImpairment } from './impairment.ts';
import { startLabTcpRelays } from './relays.ts';
import { tcpPortPairKey, parseLsof } from '../../../kit/platform/senders.ts';

const lifetime = new Lifetime('network');
after(() => lifetime.dispose());

test('a partition divides servers, and lets clients and applications reach both sides', () => {
  const partition: NetworkImpairment = { kind: 'partition', servers: ['a', 'b'] };
  const isBlocked = (sender: string | null, target: string): boolean =>
    networkConditionBetween([partition], sender, target, new Set(['a', 'b', 'c', 'd'])).isBlocked;
  assert.deepEqual([isBlocked('a', 'c'), isBlocked('c', 'a')], [true, true]);
  const open = [isBlocked('a', 'b'), isBlocked('c', 'd'), isBlocked(null, 'a'), isBlocked('app-1', 'a')];
  assert.deepEqual(open, [false, false, false, false]);
});

test('a server that is cut off reaches only itself', () => {
  const isBlocked = (sender: string | null, target: string): boolean =>
    networkConditionBetween([{ kind: 'cut', server: 'a' }], sender, target, new Set()).isBlocked;
  assert.deepEqual([isBlocked(null, 'a'), isBlocked('a', 'b'), isBlocked('a', 'a')], [true, true, false]);
});

test('lsof tells who opened a connection', () => {
  const senderOf = parseLsof(
    'p7\nf5\nn127.0.0.1:7000\nf6\nn127.0.0.1:50001->127.0.0.1:17001\np8\nf6\nn127.0.0.1:50002->127.0.0.1:17000\n',
  );
  const keys = [tcpPortPairKey(50_001, 17_001), tcpPortPairKey(50_002, 17_000), tcpPortPairKey(50_003, 17_000)];
  assert.deepEqual(keys.map(senderOf), [7, 8, null]);
});

test('a slow and lossy relay changes no byte, and a closed one refuses', async () => {
  const echo = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket)).listen(0, '127.0.0.1');
  await once(echo, 'listening');
  lifetime.add(() => void echo.close());
  const [port] = (await freePorts(1)) as [number];
  const relays = startLabTcpRelays(lifetime, () => undefined);
  await relays.know('other', process.ppid, true);
  await relays.open('echo', port, (echo.address() as AddressInfo).port);
  await relays.impair({ kind: 'slow', server: 'echo', delayMs: 10 });
  await relays.impair({ kind: 'lossy', server: 'echo', share: 0.02 });
  const sent = randomBytes(3 * 1024 * 1024);
  assert.ok(sent.equals(await buffer(connect(port, '127.0.0.1').end(sent))));
  assert.equal(String(await buffer(connect(port, '127.0.0.1').end('short'))), 'short');
  await relays.close(port);
  await assert.rejects(once(connect(port, '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' });
});
