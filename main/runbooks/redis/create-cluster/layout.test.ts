import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAddress } from '../../../../shared/address.ts';
import { countSlots, SLOT_COUNT } from '../../../../shared/slots.ts';
import { planClusterLayout, type ClusterNodeAssignment } from './layout.ts';

const hostOf = (address: string): string => parseAddress(address).host;
const beside = (places: readonly ClusterNodeAssignment[]): readonly ClusterNodeAssignment[] =>
  places.filter(({ server, follows }) => follows !== null && hostOf(server) === hostOf(follows));

test('all slots have one owner, and every primary has its replicas', () => {
  const servers = Array.from({ length: 9 }, (_, index) => `10.0.0.${index}:7000`);
  const places = planClusterLayout(servers, 2);
  const owners = places.filter(({ slots }) => slots !== null);
  assert.equal(owners.length, 3);
  assert.equal(countSlots(owners.map(({ slots }) => slots!)), SLOT_COUNT);
  for (const { server } of owners) assert.equal(places.filter(({ follows }) => follows === server).length, 2);
  assert.deepEqual(places.map(({ server }) => server).toSorted(), servers.toSorted());
});

test('no copy is on the host of its primary where that can be had, however the servers lie', () => {
  for (const hosts of [
    [2, 2, 2],
    [3, 3],
    [3, 2, 1],
    [1, 1, 2, 2],
    [4, 4, 4],
    [5, 4, 3],
    [6, 3, 3],
    [6, 6],
  ]) {
    const servers = hosts.flatMap((count, host) => Array.from({ length: count }, (_, at) => `h${host}:${7000 + at}`));
    assert.deepEqual(beside(planClusterLayout(servers, 1)), [], hosts.join());
  }
});

test('two copies of a shard are on two hosts, apart from the primary, where there are three', () => {
  const servers = ['a', 'b', 'c'].flatMap((host) => [1, 2, 3].map((port) => `${host}:${port}`));
  const places = planClusterLayout(servers, 2);
  for (const [primary, followers] of Map.groupBy(places, ({ server, follows }) => follows ?? server))
    assert.equal(new Set(followers.map(({ server }) => hostOf(server))).size, 3, primary);
});

test('the servers of a layout get the same places on one host, as in a rehearsal', () => {
  const places = planClusterLayout(['a:1', 'a:2', 'b:3', 'b:4', 'c:5', 'c:6'], 1);
  const onOneHost = (value: unknown): string => JSON.stringify(value).replace(/\b[abc]:/g, 'lab:');
  const servers = JSON.parse(onOneHost(places.map(({ server }) => server))) as string[];
  assert.equal(JSON.stringify(planClusterLayout(servers, 1)), onOneHost(places));
});

test('servers that are left over become replicas', () => {
  const places = planClusterLayout(['a:1', 'b:1', 'c:1', 'd:1', 'e:1', 'f:1', 'g:1'], 1);
  assert.equal(places.filter(({ slots }) => slots !== null).length, 3);
  assert.equal(places.filter(({ follows }) => follows !== null).length, 4);
});
