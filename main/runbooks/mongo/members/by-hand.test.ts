import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memberKey, mongoFigures, mongoReading } from '../../../../test/fixtures/fleet-rows.ts';
import { checkMemberSafeToStop } from './by-hand.ts';

const STALE = { state: 'RECOVERING' };

/** Five that vote. Those that are named have fallen out of the oplog. */
function fiveMembers(...stale: readonly number[]) {
  const { members, figures, summary } = mongoReading({}, { voters: 5 });
  const all = [0, 1, 2, 3, 4].map((number) => ({
    ...members[memberKey(Math.min(number, 2))]!,
    key: memberKey(number),
    memberId: number,
    port: 27_017 + number,
    ...(stale.includes(number) && STALE),
  }));
  return {
    summary,
    members: Object.fromEntries(all.map((member) => [member.key, member])),
    figures: Object.fromEntries(all.map(({ key }) => [key, figures[key] ?? mongoFigures()])),
  };
}

test('two members that serve nothing do not wait for each other, as long as a majority serves', () => {
  const [healthy, stale] = [3, 4].map((number) => ({ key: memberKey(number), label: `db-${number}` }));
  assert.equal(checkMemberSafeToStop(fiveMembers(3, 4), stale!).text.key, 'spared.majority');
  assert.equal(
    checkMemberSafeToStop(fiveMembers(4), healthy!).text.key,
    'spared.not',
    'it serves: it waits until the other is back',
  );
  assert.equal(checkMemberSafeToStop(fiveMembers(2, 3, 4), stale!).text.key, 'spared.not');
  assert.equal(checkMemberSafeToStop(fiveMembers(), stale!).text.key, 'spared.ok');
});
