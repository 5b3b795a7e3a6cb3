// Whose a backup is, after the readings that one machine has taken. Only `own` is ever deleted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideOwnership } from './decide.ts';
import { deploymentAfterReading, joinDeploymentInStores } from './identity.ts';

const mongo = (process, data) => ({ mongo: { processes: [process], data: [data] } });
const redis = (process) => ({ redis: { processes: [process], data: [] } });

/** A machine reads `servers` at an address, and may take a backup of them, or answer for one. The last machine decides. */
function ownershipAfter(events) {
  const [memory, sets, claims] = [new Map(), [], new Map()];
  let [known, address] = [];
  events.forEach(
    ({ servers, at = 'here', on = 'desk', name = 'shop', takes, empty = [], silent = [], answers }, nowMs) => {
      address = at;
      const reading = { servers, empty, silent };
      known = deploymentAfterReading(memory.get(on), reading, { addresses: at, machine: on }, { nowMs, randomId: on });
      ({ known } = joinDeploymentInStores(known, sets, Object.keys(servers)));
      memory.set(on, known);
      if (takes) sets.unshift({ id: takes, profileId: name, deployment: known.identity, startedMs: nowMs + 0.5 });
      for (const [setId, isOwn] of Object.entries(answers ?? {}))
        claims.set(known.identity.id, { [sets.find(({ id }) => id === setId).deployment.id]: { isOwn, atMs: nowMs } });
    },
  );
  const isUnconfirmed = known.addresses !== address;
  const verdicts = decideOwnership({ profileId: 'shop', known, isUnconfirmed, sets, claims }).sets;
  return Object.fromEntries([...verdicts].map(([id, { ownership }]) => [id, ownership]));
}

const first = { servers: mongo('p1', 'A'), takes: 'first' };
const firstOfRedis = { servers: redis('p1'), takes: 'first' };
const detour = { servers: mongo('p2', 'B'), at: 'there', takes: 'second' };

const TABLE = {
  'the same process': [[first, { servers: mongo('p1', 'A') }], { first: 'own' }],
  'the same process at another address': [[first, { servers: mongo('p1', 'A'), at: 'there' }], { first: 'own' }],
  'the same process from another machine': [[first, { servers: mongo('p1', 'A'), on: 'timer' }], { first: 'own' }],
  'a restart': [[first, { servers: mongo('p2', 'A') }], { first: 'own' }],
  'a restart of a Redis without lasting ids': [[firstOfRedis, { servers: redis('p2') }], { first: 'own' }],
  'silence at the same address': [[first, { servers: {}, silent: ['mongo'] }], { first: 'own' }],
  'silence at a new address': [[first, { servers: {}, silent: ['mongo'], at: 'there' }], { first: 'presumed' }],
  'other data at the same address': [[first, { servers: mongo('p2', 'B') }], { first: 'presumed' }],
  'another Redis, which was silent when the address changed': [
    [
      { servers: { ...mongo('p1', 'A'), ...redis('r1') }, takes: 'first' },
      { servers: mongo('p1', 'A'), silent: ['redis'], at: 'there' },
      { servers: { ...mongo('p1', 'A'), ...redis('r2') }, at: 'there' },
    ],
    { first: 'presumed' },
  ],
  'a move': [[first, detour], { first: 'presumed', second: 'own' }],
  'two moves': [[first, detour, { servers: mongo('p3', 'C'), at: 'far' }], { first: 'presumed', second: 'presumed' }],
  'a detour': [[first, detour, { servers: mongo('p1', 'A') }], { first: 'own', second: 'other' }],
  'a detour and a restart': [[first, detour, { servers: mongo('p3', 'A') }], { first: 'presumed', second: 'unclear' }],
  'a detour, a restart and another name of the address': [
    [first, detour, { servers: mongo('p3', 'A'), at: 'alias' }],
    { first: 'presumed', second: 'unclear' },
  ],
  'a detour at the same address': [
    [first, { ...detour, at: 'here' }, { servers: mongo('p3', 'A') }],
    { first: 'presumed', second: 'unclear' },
  ],
  'a detour and a restart of a Redis without lasting ids': [
    [firstOfRedis, { servers: redis('p2'), at: 'there', takes: 'second' }, { servers: redis('p3') }],
    { first: 'unclear', second: 'unclear' },
  ],
  'a detour without a backup': [
    [firstOfRedis, { servers: redis('p2'), at: 'there' }, { servers: redis('p3') }],
    { first: 'presumed' },
  ],
  'a new machine with empty servers': [
    [first, { servers: mongo('p2', 'B'), on: 'new', empty: ['mongo'] }],
    { first: 'presumed' },
  ],
  'a new machine with other data': [[first, { servers: mongo('p2', 'B'), on: 'new' }], { first: 'unclear' }],
  'a deployment that goes on beside this one': [
    [{ servers: mongo('p2', 'B'), on: 'staging' }, first, { servers: mongo('p2', 'B'), on: 'staging' }],
    { first: 'other' },
  ],
  'another connection’s name': [
    [
      { ...first, name: 'crm' },
      { servers: mongo('p2', 'B'), on: 'new' },
    ],
    { first: 'other' },
  ],
  'the answer “this”': [[first, { ...detour, answers: { first: true } }], { first: 'own', second: 'own' }],
  'the answer “other”': [[first, { ...detour, answers: { first: false } }], { first: 'other', second: 'own' }],
  'an answer that later backups of both refute': [
    [
      first,
      { servers: mongo('p2', 'B'), on: 'staging', answers: { first: true } },
      { ...first, takes: 'third' },
      { servers: mongo('p2', 'B'), on: 'staging', takes: 'second' },
    ],
    { first: 'other', second: 'own', third: 'other' },
  ],
};

test('a connection to MongoDB alone claims no staging that shares it, and its backups count for no wider connection', () => {
  const sets = [];
  for (const [nowMs, [name, servers]] of [
    ['shop', { ...mongo('p1', 'A'), ...redis('r1') }],
    ['staging', { ...mongo('p1', 'A'), ...redis('r2') }],
    ['documents', mongo('p1', 'A')],
    ['prod', { ...mongo('p1', 'A'), ...redis('r1') }],
  ].entries()) {
    const reading = { servers, empty: [], silent: [] };
    const met = deploymentAfterReading(undefined, reading, { addresses: '', machine: name }, { nowMs, randomId: name });
    const { known, alsoOwn } = joinDeploymentInStores(met, sets, Object.keys(servers));
    assert.ok(!alsoOwn.includes(sets.find(({ id }) => id === 'staging')?.deployment.id));
    sets.unshift({ id: name, profileId: name, deployment: known.identity, startedMs: nowMs });
    if (name !== 'prod') continue;
    const verdicts = decideOwnership({ profileId: name, known, sets, claims: new Map() }).sets;
    assert.deepEqual(
      [...verdicts].flatMap(([id, { sharedWith }]) => (sharedWith ? id : [])),
      ['shop'],
    );
  }
});

for (const [name, [events, expected]] of Object.entries(TABLE))
  test(`ownership after ${name}`, () => assert.deepEqual(ownershipAfter(events), expected));
