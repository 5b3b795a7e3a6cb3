// The table of what can be wrong with a slot (docs/redis.md), row by row.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseSlotRepair, type SlotOwnershipState } from './diagnosis.ts';
import { classifySlotProblem, slotMigrationStage } from './situation.ts';

const facts = (change: Partial<SlotOwnershipState>): SlotOwnershipState => ({
  slot: 7,
  owner: 's',
  rivals: [],
  marks: [],
  keys: new Map(),
  misled: [],
  ...change,
});
const migrating = { node: 's', kind: 'migrating', named: 't', peer: 't' } as const;
const importing = { node: 't', kind: 'importing', named: 's', peer: 's' } as const;

const cases: Readonly<Record<string, readonly [Partial<SlotOwnershipState>, ReturnType<typeof chooseSlotRepair>]>> = {
  'the mover died in the middle': [
    {
      marks: [migrating, importing],
      keys: new Map([
        ['s', 2],
        ['t', 3],
      ]),
    },
    { kind: 'finish', slot: 7, from: 's', to: 't' },
  ],
  'all keys have travelled, and nobody said so': [
    { marks: [migrating, importing], keys: new Map([['t', 5]]) },
    { kind: 'finish', slot: 7, from: 's', to: 't' },
  ],
  'the receiver waits, and nothing has come': [
    { marks: [importing], keys: new Map([['s', 5]]) },
    { kind: 'close', slot: 7, at: ['t'] },
  ],
  'the owner was closed by hand, the receiver has keys': [
    {
      marks: [importing],
      keys: new Map([
        ['s', 5],
        ['t', 1],
      ]),
    },
    { kind: 'finish', slot: 7, from: 's', to: 't' },
  ],
  'the replica of the owner took over and knows of no move': [
    {
      marks: [{ ...importing, named: 'former' }],
      keys: new Map([
        ['s', 1],
        ['t', 5],
      ]),
    },
    { kind: 'finish', slot: 7, from: 's', to: 't' },
  ],
  'the replica of the receiver took over: it has the keys and no mark': [
    {
      marks: [{ ...migrating, peer: 'u' }],
      keys: new Map([
        ['s', 1],
        ['u', 5],
      ]),
    },
    { kind: 'finish', slot: 7, from: 's', to: 'u' },
  ],
  'both ends are open and nothing has come yet: clients may write to the receiver at any moment': [
    { marks: [migrating, importing], keys: new Map([['s', 5]]) },
    { kind: 'finish', slot: 7, from: 's', to: 't' },
  ],
  'the receiver is gone for good, its replica has the keys': [
    {
      marks: [{ ...migrating, peer: null }],
      keys: new Map([
        ['s', 1],
        ['u', 5],
      ]),
    },
    { kind: 'finish', slot: 7, from: 's', to: 'u' },
  ],
  'only the owner is open, nothing has gone': [
    { marks: [migrating], keys: new Map([['s', 5]]) },
    { kind: 'close', slot: 7, at: ['s'] },
  ],
  'nobody owns it, and it is empty': [{ owner: null }, { kind: 'own', slot: 7, by: 'least' }],
  'nobody owns it, one has keys': [
    { owner: null, keys: new Map([['t', 1]]) },
    { kind: 'own', slot: 7, by: 't' },
  ],
  'nobody owns it, two have keys': [
    {
      owner: null,
      keys: new Map([
        ['s', 1],
        ['t', 1],
      ]),
    },
    { kind: 'choose', slot: 7, among: ['s', 't'] },
  ],
  'somebody else has old keys of it': [
    {
      keys: new Map([
        ['s', 1],
        ['t', 4],
      ]),
    },
    { kind: 'strays', slot: 7, owner: 's', at: 't', keys: 4 },
  ],
  'somebody else still names the former owner': [
    { keys: new Map([['s', 4]]), misled: ['t'] },
    { kind: 'tell', slot: 7, owner: 's', at: ['t'] },
  ],
  'two own it, and one of them has keys': [
    { rivals: ['t'], keys: new Map([['t', 4]]) },
    { kind: 'settle', slot: 7, by: 't', rivals: ['s'] },
  ],
  'two own it, and both have keys': [
    {
      rivals: ['t'],
      keys: new Map([
        ['s', 1],
        ['t', 4],
      ]),
    },
    { kind: 'dispute', slot: 7, among: ['s', 't'] },
  ],
  'all is well': [{ keys: new Map([['s', 9]]) }, null],
};

for (const [name, [change, expected]] of Object.entries(cases))
  test(name, () => assert.deepEqual(chooseSlotRepair(facts(change), 'least'), expected));

test('a person decides between several', () => {
  const open = facts({
    owner: null,
    keys: new Map([
      ['s', 1],
      ['t', 1],
    ]),
  });
  assert.deepEqual(chooseSlotRepair(open, 'least', 't'), { kind: 'own', slot: 7, by: 't' });
  const split = { ...open, owner: 's', rivals: ['t'] };
  assert.deepEqual(chooseSlotRepair(split, 'least', 't'), { kind: 'settle', slot: 7, by: 't', rivals: ['s'] });
});

test('each row tells what clients meet, in its own words', () => {
  const says = (change: Partial<SlotOwnershipState>): string => {
    const each = facts(change);
    return classifySlotProblem(each, chooseSlotRepair(each, 'least')!);
  };
  const both = new Map([
    ['s', 1],
    ['t', 1],
  ]);
  const former = { ...importing, named: 'former' };
  assert.equal(says({ marks: [migrating, importing], keys: both }), 'finish.open');
  assert.equal(says({ marks: [importing], keys: both }), 'finish.unseen');
  assert.equal(says({ marks: [former], keys: both }), 'finish.orphaned');
  assert.equal(says({ marks: [migrating], keys: both }), 'finish.loop');
  assert.equal(says({ marks: [migrating] }), 'close.loop');
  assert.equal(says({ marks: [importing] }), 'close.waiting');
  assert.equal(says({ marks: [former] }), 'close.orphaned');
  assert.equal(says({ marks: [{ ...migrating, node: 'former' }] }), 'close.left');
  assert.equal(says({ owner: null }), 'own');
});

test('of a move whose ends are both open, the keys tell how far it has come', () => {
  const stage = (...holders: readonly string[]): string =>
    slotMigrationStage(new Map(holders.map((node) => [node, 1])), { kind: 'finish', slot: 7, from: 's', to: 't' });
  assert.deepEqual([stage('s'), stage('s', 't'), stage('t')], ['begun', 'half', 'arrived']);
});
