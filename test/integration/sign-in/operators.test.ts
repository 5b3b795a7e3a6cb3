// Every way into a runbook looks for a Kubernetes operator. `npm run prove -- kubernetes` finds operators through a real API server.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PodOperator } from '../../../main/servers/kubernetes/operators.ts';
import { planRunbookCall } from '../../../main/runbooks/files/doing.ts';
import { benchContext, engineBench, killAt, stepsRunbook, tellingAct } from '../../fixtures/bench/file-runbook.ts';
import { builtInRunbooks } from '../../fixtures/processes/built-in-runbooks.ts';
import { takeWay } from '../../fixtures/take-way.ts';

test('once an operator has the pods, a change of members is not planned, started, called or resumed', () =>
  engineBench(async ({ folder, open }) => {
    const [runbookId, parameters] = ['mongo.remove-member', { value: 'x' }];
    const runbook = stepsRunbook([tellingAct('remove', [])], {
      id: runbookId,
      needs: builtInRunbooks.find(({ id }) => id === runbookId).needs,
    });
    const operators: Partial<Record<string, PodOperator>> = { redis: { owner: 'RedisCluster/cache' } };
    const contextOf = async (profileId: string, signal: AbortSignal) => ({
      ...(await benchContext(profileId, signal)),
      runbook: () => runbook,
      podOperatorOf: async (part: string) => operators[part] ?? null,
    });
    const engine = await open(runbook, { contextOf });
    const { hash: planHash } = await engine.plan('lab', runbookId, parameters);
    const request = {
      profileId: 'lab',
      runbookId,
      parameters,
      planHash,
      confirmation: '',
      reason: '',
      production: false,
    };
    const runId = await engine.start(request);
    await engine.settled(runId);
    await killAt(folder, runId, 1);

    operators['mongo'] = { owner: 'MongoDBCommunity/db' };
    const refusal = { code: 'blocked', message: /MongoDBCommunity\/db/ };
    await assert.rejects(engine.plan('lab', runbookId, parameters), refusal);
    await assert.rejects(engine.start(request), refusal);
    const context = await contextOf('lab', new AbortController().signal);
    await assert.rejects(planRunbookCall({ runbook: runbookId, with: parameters }, {}, context), refusal);
    await assert.rejects(takeWay(await open(runbook, { contextOf }), runId, 'resume'), refusal);
  }));
