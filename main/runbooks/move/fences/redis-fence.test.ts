import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAclList } from '../../../servers/redis/acl/acl-user.ts';
import { fenceStateOf } from './redis-fence.ts';

const OPEN = ['user default on nopass ~* &* +@all'];
const MARKS = ['user marsad-fenced.default off ~* &* +@all', 'user marsad-move on nopass ~* &* +@all'];
const CLOSED = ['user default on nopass ~* &* +@all -@write', ...MARKS];
const stateOf = (...nodes) => fenceStateOf(nodes.map(parseAclList));

test('a restarted node or a new user is a hole, and rights that were given back have lifted the fence', () => {
  assert.deepEqual([stateOf(OPEN, OPEN), stateOf(CLOSED, CLOSED)], ['open', 'closed']);
  assert.deepEqual([stateOf(CLOSED, OPEN), stateOf([...CLOSED, 'user shop on nopass ~* +@all'])], ['partly', 'partly']);
  assert.equal(stateOf(CLOSED, [...OPEN, ...MARKS]), 'lifted');
});
