import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import { missingCommandFindings } from './compare-access.ts';
import { configMismatchFindings } from './compare-settings.ts';
import { clientImpactCheckResult, harmfulFinding, warningFinding } from './findings.ts';

const node = { id: 'a', label: 'a', info: parseInfo(''), usedDatabases: [], users: null, marsad: null, settings: null };
const outcomeOf = (findings) => {
  const { ok, verdict = 'met' } = clientImpactCheckResult(findings, {});
  return ok ? verdict : 'blocks';
};

test('the effect on clients is unproven where a server withholds what is compared', async () => {
  const unread = configMismatchFindings(node, node, 'replica');
  assert.equal(outcomeOf(unread), 'unproven');
  assert.equal(outcomeOf(await missingCommandFindings({ pipeline: async () => [] }, node, node)), 'unproven');
  assert.equal(outcomeOf([...unread, harmfulFinding('belowUse', { node: 'a', limit: 1 })]), 'blocks');
  assert.equal(outcomeOf([warningFinding('fewerClients', { node: 'a', maxClients: 1 })]), 'met');
  assert.equal(outcomeOf([]), 'met');
});
