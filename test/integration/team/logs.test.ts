// Two consoles with different clocks and ids for one connection, and a command line, share an incident and their audit logs.

import assert from 'node:assert/strict';
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { machineName } from '../../../main/kit/platform/process-table.ts';
import { sortedIncidentTimeline } from '../../../shared/model/alerting/incident.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { clockAhead } from '../../fixtures/clocks/clock-ahead.ts';
import { startConsole } from '../../fixtures/console.ts';
import { assertExit, operatorOf } from '../../fixtures/processes/printed-commands.ts';
import { sentence } from '../../fixtures/sentence.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { stateOf } from '../../interface/stored-answers.ts';

const servers = await testServers();
const set = await servers.sharedSet();
const store = await servers.newFolder('store');
const machine = machineName();

const profileOf = (id: string): Profile => ({
  id,
  name: id,
  environment: 'staging',
  colour: '#5aa9e6',
  mongo: { seeds: [...set.seeds], replicaSet: set.name },
  stores: [{ kind: 'local', id: 'shared', folder: store }],
});

async function consoleOf(operator: string, id: string, aheadMs: number) {
  const clock = clockAhead();
  clock.skip(aheadMs);
  const folder = await servers.newFolder('console');
  const lifetime = servers.lifetime.child(operator);
  const started = await startConsole({ lifetime, folder, operator, clock, profile: profileOf(id) });
  return { ...started, lifetime, sync: () => started.engine.team.sync(id, true) };
}

const day = await consoleOf('day', 'shop', 5 * 60_000);
const night = await consoleOf('night', 'prod', 0);
const auditor = await operatorOf(await servers.newFolder('auditor'), profileOf('audited'));

async function exchange(): Promise<void> {
  for (const each of [day, night, day]) await each.sync();
}

test('an incident is led and closed from a console with a slower clock, and reads the same on all', async () => {
  const { incidentId } = await day.app.call('incidents.open', { profileId: 'shop', title: 'Slow', severity: 'SEV2' });
  await day.app.call('incidents.advance', { incidentId, to: 'assess' });
  await day.app.call('incidents.note', { incidentId, text: 'question' });
  await exchange();
  await night.app.call('incidents.note', { incidentId, text: 'answer' });
  await night.app.call('incidents.advance', { incidentId, to: 'resolve' });
  await night.app.call('incidents.close', { incidentId });
  await exchange();

  for (const { app, profileId } of [day, night]) {
    const { incident, timeline } = await stateOf(app, 'incident.watch', { incidentId });
    assert.deepEqual(
      [incident.profileId, incident.profileName, incident.phase, incident.closedMs !== null],
      [profileId, profileId, 'resolve', true],
    );
    const notes = sortedIncidentTimeline(timeline).filter(({ kind }) => kind === 'note');
    assert.deepEqual(
      notes.map((note) => [note.detail, note.by, note.machine]),
      [
        ['question', 'day', machine],
        ['answer', 'night', machine],
      ],
    );
  }
  const own = await readFile(join(night.host.paths.data, 'incidents', incidentId, 'journal.jsonl'), 'utf8');
  assert.doesNotMatch(own, /question|"declared"/);

  await auditor.read('incident', 'note', 'last', 'afterwards');
  await waitFor(async () => {
    await day.sync();
    return (await day.app.call('incidents.report', { incidentId, format: 'markdown' })).content.includes('afterwards');
  });
});

test('the audit log and its export have all consoles, and its check names what is unread, changed or missing', async () => {
  const event = { who: 'night', action: 'profile.lock', subject: '', why: 'honest', runId: null, planHash: null };
  const append = (target: string) => night.engine.audit.append({ ...event, target, result: 'done' });
  await append('private');
  await append('prod');
  await exchange();
  const { entries } = await day.app.call('audit.search', { text: 'honest' });
  assert.deepEqual(
    entries.map(({ target, console }) => [target, console?.operator]),
    [['shop', 'night']],
  );
  assert.ok(Object.values((await stateOf(day.app, 'audit.watch', {})).entries).some(({ why }) => why === 'honest'));

  const file = join(await servers.newFolder('export'), 'team.json');
  await auditor.read('audit', '--export', file);
  const exported = JSON.parse(await readFile(file, 'utf8'));
  assert.deepEqual(new Set(exported.entries.map(({ who }) => who)), new Set(['day', 'night']));
  assert.equal(exported.verdict.team.status, 'intact');

  const history = join(store, 'history');
  const newer = join(history, `${'f'.repeat(20)}.00000001-00000001.00000000.jsonl`);
  await writeFile(newer, '{"version":99}\n');
  const unread = await auditor.marsad('audit', 'verify', '--json');
  assertExit(unread, 7);
  assert.equal(JSON.parse(unread.stdout).team.status, 'unread');
  await rm(newer);

  const logFile = join(day.host.paths.data, 'audit', 'audit.jsonl');
  await writeFile(logFile, (await readFile(logFile, 'utf8')).replace('SEV2 Slow', 'SEV4 Nothing'));
  await day.sync();
  const { ownId } = (await night.sync())!;
  await night.lifetime.dispose(); // a console that is open sends a missing file again
  for (const name of await readdir(history)) if (name.startsWith(`${ownId}.00000001-`)) await rm(join(history, name));
  const result = await auditor.marsad('audit', 'verify', '--json');
  assertExit(result, 4);
  const { ok, team } = JSON.parse(result.stdout);
  const faultsOf = (operator: string) =>
    team.chains.find(({ console }) => console.operator === operator).faults.map(({ kind }) => kind);
  assert.deepEqual([ok, faultsOf('day'), faultsOf('night')], [true, ['changed'], ['gap']]);
});

test('a command that declares an incident sends it, or says that the history is behind', async () => {
  const declare = (title: string) => auditor.marsad('incident', 'open', title);
  const titles = async () => {
    await day.engine.team.sync(day.profileId, true);
    return Object.values((await stateOf(day.app, 'incidents.watch', {})).incidents).map(({ title }) => title);
  };
  assertExit(await declare('From a shell'), 0);
  await waitFor(async () => (await titles()).includes('From a shell'));
  await day.lifetime.dispose(); // it would write the folder again
  await rename(join(store, 'history'), join(store, 'away'));
  await writeFile(join(store, 'history'), '');
  const { code, stderr } = await declare('Unheard');
  assert.equal(code, 0);
  assert.match(stderr, sentence('team.behind'));
});
