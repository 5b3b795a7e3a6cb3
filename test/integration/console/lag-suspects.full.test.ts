// Replication lag has several possible causes. The board lists them, and what it prints has to work.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner, shellWords } from '../../fixtures/processes/command-runner.ts';
import { STEADY_SET } from '../../fixtures/clocks/election-timeout.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const args = ['--setParameter', 'enableTestCommands=1'];
const set = await servers.mongoSet({ ...STEADY_SET, members: [{}, { votes: 0 }], args });
const [client, secondary, folder] = await Promise.all([set.connect(), set.members[1]!.connect(), servers.newFolder()]);
servers.lifetime.add(() => client.close());
servers.lifetime.add(() => secondary.close());
const marsad = commandRunner(environmentOf(folder, join(folder, 'lab')), after);

test('a lagging secondary names the bulk write on its primary, and the printed command kills it', async () => {
  const orders = client.db('shop').collection('orders');
  await orders.insertMany(
    Array.from({ length: 3000 }, () => ({})),
    { writeConcern: { w: 2 } },
  );
  const address = `mongodb://${set.seeds[0]}/?replicaSet=${set.name}`;
  assert.equal((await marsad(['connections', 'add', 'Shop', address, '--environment', 'staging'])).code, 0);
  await secondary.db('admin').command({ configureFailPoint: 'stopReplProducer', mode: 'alwaysOn' });
  const bulk = orders.updateMany({ $where: 'sleep(100) || true' }, { $set: { price: 0 } }).catch((error) => error);

  const board = await waitFor(async () => {
    const { stdout } = await marsad(['fleet']);
    assert.match(stdout, /replication lag\n.*\n.*An operation of .* on shop\.orders/);
    return stdout;
  });
  assert.match(board, /vmstat 1 5[^]*ss -tni[^]*marsad plan emergency\.degradation/);
  // The failpoint stands for the bulk write's load, so it ends with it. The run then waits for the lag to go.
  const relieved = bulk.then(() =>
    secondary.db('admin').command({ configureFailPoint: 'stopReplProducer', mode: 'off' }),
  );
  const killed = await marsad([
    'run',
    ...shellWords(/marsad plan (mongo\.kill-operation.*)/.exec(board)![1]!),
    '--yes',
  ]);
  assert.equal(killed.code, 0, killed.stdout + killed.stderr);
  assert.equal((await bulk).code, 11_601);
  await relieved;
});

test('a replica that was paused before the command began is reported, with the command that ends the pause', async () => {
  const primary = await servers.redisNode();
  const replica = await servers.redisNode({ settings: { replicaof: `${primary.host} ${primary.port}` } });
  const [writer, reader] = [primary.connect(), replica.connect()];
  servers.lifetime.add(() => [writer, reader].forEach((each) => each.disconnect()));
  await writer.set('cart', 1);
  await waitFor(async () => (await reader.get('cart')) === '1');
  const address = `redis://${primary.host}:${primary.port}`;
  assert.equal((await marsad(['connections', 'add', 'Cache', address, '--environment', 'staging'])).code, 0);
  await reader.call('CLIENT', 'PAUSE', '600000', 'WRITE');
  await writer.incr('cart');

  const { stdout } = await marsad(['fleet', '--profile', 'cache']);
  const printed = /marsad plan (redis\.command.*)/.exec(stdout)?.[1] ?? assert.fail(stdout);
  assert.equal(await reader.get('cart'), '1');
  const ended = await marsad(['run', ...shellWords(printed), '--yes']);
  assert.equal(ended.code, 0, ended.stdout + ended.stderr);
  await waitFor(async () => (await reader.get('cart')) === (await writer.get('cart')));
});
