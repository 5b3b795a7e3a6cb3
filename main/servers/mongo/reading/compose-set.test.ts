import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mongoFigure } from '../../../../shared/model/mongo.ts';
import { buildMongoReading, type ObservedMember } from './compose-set.ts';
import { LagMeter, MemberFiguresMeter } from './member-figures.ts';

function observed(memberId: number, state: string, presence: ObservedMember['presence']): ObservedMember {
  const status = {
    memberId,
    host: `h:${memberId}`,
    state,
    isUp: true,
    appliedAtMs: 9000 - memberId * 1000,
    syncSourceHost: null,
    electedMs: null,
    lastHeardMs: 9000,
    message: null,
  };
  return {
    key: `rs/${memberId}`,
    status,
    presence,
    lastSeenMs: 9000,
    answer: null,
    trouble: null,
    isFaultHere: false,
    isLostHere: false,
  };
}

function composed(members: readonly ObservedMember[]) {
  return buildMongoReading(
    {
      mode: 'replica-set',
      status: {
        name: 'rs',
        term: 1,
        dateMs: 9000,
        configVersion: 1,
        votingMembers: 2,
        writeMajority: 2,
        members: members.map(({ status }) => status),
      },
      config: null,
      members,
      missing: [],
    },
    { meterOf: () => new MemberFiguresMeter(), lag: new LagMeter() },
  );
}

test('a dead member that others still call the primary is none: nobody has a lag behind it', () => {
  const { summary, figures } = composed([observed(0, 'PRIMARY', 'down'), observed(1, 'SECONDARY', 'live')]);
  assert.equal(summary.primary, null);
  assert.equal(mongoFigure(figures['rs/1'], 'lagMs'), null);
});

test('a primary that only this machine cannot reach leads all the same', () => {
  const silent = { ...observed(0, 'PRIMARY', 'down'), isLostHere: true };
  const other = observed(1, 'SECONDARY', 'live');
  assert.equal(composed([silent, other]).summary.primary, null, 'silence may be its own: nobody could write to it');
  const { summary, members, figures } = composed([{ ...silent, isFaultHere: true }, other]);
  assert.equal(summary.primary, 'rs/0');
  assert.equal(members['rs/0']?.cutOffHere, true);
  assert.equal(mongoFigure(figures['rs/1'], 'lagMs'), 1000);
});
