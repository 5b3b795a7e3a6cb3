import { test } from 'node:test';
import assert from 'node:assert/strict';
import { commandPaletteItems } from './palette-items.ts';
import { searchCommandPalette, type CommandPaletteItem } from './palette-search.ts';

const items: readonly CommandPaletteItem[] = [
  { id: 'topology', group: 'Screens', label: 'Topology' },
  { id: '7004', group: 'Redis nodes', label: '127.0.0.1:7004', detail: 'replica, shard 2' },
  { id: '7001', group: 'Redis nodes', label: '127.0.0.1:7001', detail: 'primary, shard 2' },
  { id: 'failover', group: 'Runbooks', label: 'Redis failover', detail: 'Hand a shard to a replica' },
  { id: 'port', group: 'Screens', label: 'Report of 7001' },
];

const found = (query: string): string[] => searchCommandPalette(items, query).map(({ id }) => id);

test('everything is offered while nothing is typed', () => {
  assert.deepEqual(found('  '), ['topology', '7004', '7001', 'failover', 'port']);
});

test('a port finds its node before texts that merely hold it', () => {
  assert.deepEqual(found('7001'), ['7001', 'port']);
});

test('every typed word must be there, in the label or the detail', () => {
  assert.deepEqual(found('127 replica'), ['7004']);
  assert.deepEqual(found('failover shard'), ['failover']);
  assert.deepEqual(found('failover mongo'), []);
});

test('words in a label come before words in a detail, and no sentence is found by its letters', () => {
  const runbooks: readonly CommandPaletteItem[] = [
    { id: 'unpack', group: 'Runbooks', label: 'Unpack a backup', detail: 'A folder to restore from, users beside it' },
    { id: 'copy', group: 'Runbooks', label: 'Copy a backup', detail: 'Use it to restore others' },
    { id: 'restore', group: 'Runbooks', label: 'Restore a backup', detail: 'Loads MongoDB', about: 'Users and roles' },
  ];
  assert.deepEqual(
    searchCommandPalette(runbooks, 'restore users').map(({ id }) => id),
    ['restore', 'unpack'],
  );
});

test('letters in order find a label, below real matches', () => {
  assert.deepEqual(found('tplgy'), ['topology']);
});

test('a Redis node without a shard is found too', () => {
  const orphan = { id: 'a1', host: '127.0.0.1', port: 7006, role: 'replica', primary: null };
  const sources = { fleet: { redisNodes: { a1: orphan } }, runbooks: [] };
  const all = commandPaletteItems(sources as never, { group: String, role: String } as never);
  assert.equal(searchCommandPalette(all, '7006')[0]?.detail, 'replica, a1');
});
