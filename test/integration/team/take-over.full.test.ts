// A run passes from one console to another through the store, and a file there is no authority.

import assert from 'node:assert/strict';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { testServers } from '../../fixtures/servers.ts';
import { takeWay } from '../../fixtures/take-way.ts';
import { startTeam } from '../../fixtures/team.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const node = await servers.redisNode();
const redisSeeds = [`127.0.0.1:${node.port}`];
const redis = new Redis(node.port, '127.0.0.1');
servers.lifetime.add(() => redis.disconnect());
const tally = join(await servers.newFolder('tally'), 'tally');
const count = (mark: string) => ({
  argv: [process.execPath, '-e', `require('fs').appendFileSync(process.argv[1], '${mark}')`, tally],
  changes: true,
});
const file = (runbook: string, steps: object[]) => ({
  runbook,
  title: 'Shift',
  summary: 'Shift',
  area: 'redis',
  steps,
});
const files = [
  file('own.shift', [
    { id: 'evening', title: 'Evening', manual: true },
    { id: 'first', title: 'First', command: count('1') },
    { id: 'night', title: 'Night', manual: true },
    { id: 'second', title: 'Second', command: count('2') },
  ]),
];
const common = { redisSeeds, files, profile: { localCommands: true } };

const answer = async (console, runId: string, stepId: string, note = '') => {
  await waitFor(() => console.engine.runbooks.run(runId).get().state.waitingFor === stepId);
  await console.engine.runbooks.answer(runId, { stepId, value: 'done', note });
};
const obstacleOf = async (console, runId: string) => {
  const [resume] = (await console.engine.runbooks.ways(runId)).ways;
  return resume.possible ? null : resume.reason.key;
};

/** Leaves a run of `own.shift` at its second question. */
async function eveningShift(day) {
  await writeFile(tally, '');
  const runId = await day.start('own.shift');
  await answer(day, runId, 'evening', 'all quiet');
  await waitFor(() => day.engine.runbooks.run(runId).get().state.waitingFor === 'night');
  return runId;
}

test('a guided run is followed, handed over, and finished elsewhere with its answers and notes', async () => {
  const team = await startTeam(servers, common);
  const [day, night] = [await team.add('day'), await team.add('night', { profile: { name: 'Night' } })];
  await night.sync();
  await day.sync();
  const runId = await eveningShift(day);
  await day.sync();
  await night.sync();
  const seen = night.run(runId);
  assert.deepEqual([seen.status, seen.profileId, seen.console.operator], ['waiting', 'of-night', 'day']);
  assert.equal(night.engine.runbooks.run(runId).get().state.plan.target, 'Night');
  await assert.rejects(night.engine.runbooks.ways(runId), { id: 'team.run-elsewhere' });
  await assert.rejects(answer(night, runId, 'night'), { id: 'team.run-elsewhere' });
  await assert.rejects(night.engine.runbooks.cancel(runId), { id: 'team.run-elsewhere' });

  await day.engine.runbooks.handOver(runId, { to: 'night', note: 'one step is left' });
  await day.engine.runbooks.settled(runId);
  await day.sync();
  await night.sync();
  assert.deepEqual([night.run(runId).operator, night.run(runId).handedOverBy], ['night', 'day']);
  assert.equal(await obstacleOf(night, runId), 'engine.way.untrusted');
  await assert.rejects(takeWay(night.engine.runbooks, runId, 'resume'), { code: 'blocked' });
  await night.trustAll();
  await takeWay(night.engine.runbooks, runId, 'resume');
  await answer(night, runId, 'night');
  await night.engine.runbooks.settled(runId);
  assert.equal(await readFile(tally, 'utf8'), '12');

  await night.sync();
  await day.sync();
  for (const console of [day, night]) {
    const { run, steps, notes } = console.engine.runbooks.run(runId).get().state;
    assert.deepEqual([run.status, run.startedBy, run.operator], ['done', 'day', 'night']);
    assert.deepEqual([steps.evening.answer.note, steps.night.answer.by], ['all quiet', 'night']);
    assert.equal(Object.values(notes)[0].handedOver.words, 'one step is left');
  }
  assert.deepEqual([day.run(runId).console?.operator, night.run(runId).console], ['night', undefined]);
  assert.deepEqual([day.run(runId).startedOn, night.run(runId).startedOn.operator], [undefined, 'day']);
});

test('a run that was handed over is let go when the first other console appears', async () => {
  const team = await startTeam(servers, common);
  const day = await team.add('day');
  const runId = await eveningShift(day);
  await day.engine.runbooks.handOver(runId, { to: 'night', note: '' });
  assert.equal(day.run(runId).status, 'waiting');
  await (await team.add('night')).sync();
  await day.sync();
  assert.equal((await day.engine.runbooks.settled(runId)).run.status, 'interrupted');
});

test('the rules of the console that takes over count: commands, approvals, and what the plan shows', async () => {
  const team = await startTeam(servers, common);
  const day = await team.add('day');
  const runId = await eveningShift(day);
  await day.close();
  const obstacleFor = async (name: string, profile: object) => {
    const other = await team.add(name, { profile });
    await other.trustAll();
    return obstacleOf(other, runId);
  };
  assert.equal(await obstacleFor('same', {}), null);
  assert.equal(await obstacleFor('strict', { localCommands: false }), 'engine.way.no-commands');
  const approval = { asks: 'changes', approvers: [{ name: 'lead', publicKey: 'A'.repeat(59) + '=' }] };
  assert.equal(await obstacleFor('guarded', { approval }), 'engine.way.unapproved');

  // The same run as a forger would send it: the plan is as before, and the data has another program.
  const journal = join(day.folder, 'data', 'runs', runId, 'journal.jsonl');
  const [first, ...rest] = (await readFile(journal, 'utf8')).split('\n');
  const entry = JSON.parse(first);
  entry.data.steps.at(-1).does.command.argv = ['forged'];
  await writeFile(journal, [JSON.stringify(entry), ...rest].join('\n'));
  for (const folder of [team.history, join(day.folder, 'data', 'team')]) await rm(folder, { recursive: true });
  await (await team.add('day', { folder: day.folder })).sync();
  assert.equal(await obstacleFor('deceived', {}), 'engine.way.other-commands');
});

test('an approval that the connection accepts goes with its run, and with no other', async () => {
  const team = await startTeam(servers, common);
  const lead = await team.add('lead');
  const passphrase = 'a long passphrase';
  const { publicKey } = await lead.app.call('approvals.createKey', { passphrase });
  const profile = { approval: { asks: 'changes', approvers: [{ name: 'lead', publicKey }] } };
  const [day, night] = [await team.add('day', { profile }), await team.add('night', { profile })];
  const job = { profileId: day.profileId, runbookId: 'own.shift', parameters: {} };
  const { hash: planHash } = await day.app.call('runbooks.plan', job);
  const request = await day.app.call('approvals.request', { ...job, planHash, reason: '' });
  const signed = await lead.app.call('approvals.sign', { request: request.content, hours: 1, reason: '', passphrase });
  const runId = await day.start('own.shift', {}, { approval: signed.content });
  await day.until(runId, 'waiting');
  await day.close();
  await night.trustAll();
  assert.equal(await obstacleOf(night, runId), null);

  const runs = join(day.folder, 'data', 'runs');
  const copyId = `${runId}x`;
  const journal = await readFile(join(runs, runId, 'journal.jsonl'), 'utf8');
  await mkdir(join(runs, copyId));
  await writeFile(join(runs, copyId, 'journal.jsonl'), journal.replaceAll(runId, copyId));
  await (await team.add('day', { folder: day.folder, profile })).sync();
  await night.sync();
  assert.equal(await obstacleOf(night, copyId), 'engine.way.unapproved');
});

test('a command whose intent never reached the store is not run a second time', async () => {
  const team = await startTeam(servers, common);
  const day = await team.add('day');
  const runId = await eveningShift(day);
  await day.close();
  const journal = join(day.folder, 'data', 'runs', runId, 'journal.jsonl');
  const whole = await readFile(journal, 'utf8');
  await writeFile(journal, whole.slice(0, whole.indexOf('{"type":"intent"')));
  for (const folder of [team.history, join(day.folder, 'data', 'team')]) await rm(folder, { recursive: true });
  await (await team.add('day', { folder: day.folder })).sync();
  const night = await team.add('night');
  await night.trustAll();
  assert.equal(await obstacleOf(night, runId), 'engine.way.unknown');
  await takeWay(night.engine.runbooks, runId, 'stop');
  assert.deepEqual([night.run(runId).status, await readFile(tally, 'utf8')], ['stopped', '1']);
});

test('a finished run of a trusted console is undone here, and only once on any console', async () => {
  const team = await startTeam(servers, { ...common, passphrase: 'the passphrase of the team' });
  const [day, night] = [await team.add('day'), await team.add('night')];
  await redis.mset('cart:1', 'a', 'cart:2', 'b');
  const runId = await day.start('redis.delete-keys', { pattern: 'cart:*' });
  assert.equal((await day.engine.runbooks.settled(runId)).run.status, 'done');
  await day.sync();
  assert.equal((await night.sync()).consoles[0].isTrusted, true, 'it knows the passphrase');
  const undoId = await night.start('runs.undo', { run: runId });
  assert.equal((await night.engine.runbooks.settled(undoId)).run.status, 'done');
  assert.deepEqual(await redis.mget('cart:1', 'cart:2'), ['a', 'b']);
  await night.sync();
  await day.sync();
  await assert.rejects(day.start('runs.undo', { run: runId }), { id: 'runs.undone-already' });
  await night.app.call('team.trust', { consoleId: night.run(runId).console.id, isTrusted: false });
  await assert.rejects(night.start('runs.undo', { run: runId }), { id: 'team.untrusted' });
});
