// What is looked at: every screen, in the states in which it shows most. `record.spec.ts` brings a real console there; `act` opens what is
// pictured, then and each time.

import type { Page } from 'playwright/test';

export interface Place {
  /** `#/fleet` and the like; in braces what only the recording knows. */
  readonly address: string;
  readonly act?: (page: Page) => Promise<unknown>;
}

const press = (name: string | RegExp) => (page: Page) => page.getByRole('button', { name }).first().click();
const choose = (button: string | RegExp, item: string | RegExp) => async (page: Page) => {
  await press(button)(page);
  await page.getByRole('menuitem', { name: item }).first().click();
};
const radio = (name: string) => (page: Page) => page.getByRole('radio', { name }).first().check({ force: true });
const newConnection = choose(/^Connection:/, 'New connection…');

/** On the demo's own console. */
export const PLACES: Readonly<Record<string, Place>> = {
  fleet: { address: '#/fleet' },
  recorder: { address: '#/recorder' },
  alerts: { address: '#/alerts' },
  connections: { address: '#/connections' },
  topology: { address: '#/topology' },
  'topology-hosts': { address: '#/topology', act: radio('Hosts') },
  'topology-node': {
    address: '#/topology',
    act: (page) =>
      page
        .getByRole('link', { name: /in sync, ready/ })
        .first()
        .click(),
  },
  'topology-member': {
    address: '#/topology',
    act: (page) =>
      page
        .getByRole('link', { name: /primary.*connections/ })
        .first()
        .click(),
  },
  slots: { address: '#/slots' },
  lag: { address: '#/lag' },
  cache: { address: '#/cache' },
  'redis-keys': { address: '#/redis?tab=keys' },
  'redis-slowlog': { address: '#/redis?tab=slowlog' },
  applications: { address: '#/applications' },
  compare: { address: '#/compare' },
  masks: { address: '#/compare/masks' },
  move: { address: '#/move' },
  'redis-clients': { address: '#/applications?list=redis' },
  'redis-settings': { address: '#/redis?tab=settings' },
  'redis-ask': { address: '#/redis?tab=ask' },
  backups: { address: '#/backups' },
  'mongo-queries': { address: '#/mongo?tab=queries' },
  'mongo-operations': { address: '#/mongo?tab=queries&show=operations' },
  'mongo-indexes': { address: '#/mongo?tab=indexes' },
  'mongo-members': { address: '#/mongo' },
  'mongo-data': { address: '#/mongo?tab=data' },
  'mongo-users': { address: '#/mongo?tab=users' },
  runbooks: { address: '#/runbooks' },
  'runbooks-failover': { address: '#/runbooks/redis.failover?replica={replica}' },
  'runbooks-no-failover': { address: '#/runbooks/redis.failover?replica={replica}&mode=takeover' },
  'runbooks-restore': { address: '#/runbooks/backup.restore' },
  'runbooks-reindex': { address: '#/runbooks/mongo.reindex' },
  'runbooks-emergency': { address: '#/runbooks/emergency.total-failure' },
  'runbooks-guided': { address: '#/runbooks/looks.guided' },
  runs: { address: '#/runs' },
  'run-failover': { address: '#/runs/{failover}' },
  'run-backup': { address: '#/runs/{backup}' },
  'run-failed': { address: '#/runs/{failed}' },
  'run-guided': { address: '#/runs/{guided}' },
  'run-guided-all': { address: '#/runs/{guided}', act: radio('All steps') },
  'run-hand-over': { address: '#/runs/{guided}', act: press('Hand over…') },
  'run-paper': { address: '#/runs/{guided}', act: (page) => page.emulateMedia({ media: 'print' }) },
  'run-interrupted': { address: '#/runs/{interrupted}' },
  rehearsal: { address: '#/runbooks/mongo.profiler?slowMs=250', act: press('Rehearse in a lab') },
  incidents: { address: '#/incidents' },
  'incidents-declare': { address: '#/incidents', act: press('Declare an incident') },
  'incidents-one': { address: '#/incidents/{incident}' },
  'incidents-report': { address: '#/incidents/{incident}', act: radio('Report') },
  schedules: { address: '#/schedules', act: (page) => page.getByRole('link', { name: 'Show Morning' }).click() },
  'schedules-new': { address: '#/schedules', act: press('New schedule') },
  'schedules-channels': {
    address: '#/schedules',
    act: async (page) => {
      await press('Notifications')(page);
      await page.getByText('Post results to an address').click();
      await page.getByText('Send results by mail').click();
    },
  },
  'schedules-units': { address: '#/schedules', act: press('Run without a window') },
  approvals: { address: '#/approvals' },
  'approvals-key': { address: '#/approvals', act: press('Create a key') },
  audit: { address: '#/audit' },
  school: { address: '#/school' },
  'school-session': { address: '#/school?tab=course&session=2&stage=text' },
  'school-shop': { address: '#/school?tab=shop' },
  'school-exam': { address: '#/school?tab=exam' },
  'school-certificate': { address: '#/school?tab=exam&part=certificate' },
  'school-class': { address: '#/school?tab=class' },
  'school-lab': { address: '#/school?tab=lab' },
  'readiness-scorecard': { address: '#/readiness?tab=scorecard' },
  'readiness-security': { address: '#/readiness?tab=security' },
  'readiness-roadmap': { address: '#/readiness?tab=roadmap' },
  'readiness-provisioning': { address: '#/readiness?tab=provisioning' },
  'readiness-road': { address: '#/readiness?tab=road' },
  'edge-cdn': { address: '#/edge?tab=cdn' },
  'edge-images': { address: '#/edge?tab=images' },
  'edge-vitals': { address: '#/edge?tab=vitals' },
  start: { address: '#/start' },
  help: { address: '#/backups', act: press(/^Help$/) },
  'help-task': { address: '#/backups', act: press('What is tested?') },
  about: { address: '#/about' },
  editor: { address: '#/editor' },
  'editor-copy': { address: '#/editor/new?copy=deploy.rolling' },
  'editor-fault': { address: '#/editor/looks.wrong.yaml' },
  'shell-keys': { address: '#/runs', act: (page) => page.keyboard.press('?') },
  'shell-palette': {
    address: '#/runs',
    act: async (page) => {
      await page.keyboard.press('Control+k');
      await page.keyboard.type('re');
    },
  },
  'shell-live': { address: '#/runs', act: press(/^Polling interval/) },
  'profiles-menu': { address: '#/runs', act: press(/^Connection:/) },
  'profiles-new': { address: '#/runs', act: newConnection },
  'profiles-whole': {
    address: '#/runs',
    act: async (page) => {
      await newConnection(page);
      await page.getByText('The servers are reached through an SSH host').click();
      await press('Add an S3 store')(page);
      await page.getByText('Apply a retention policy').click();
      await press('Save')(page); // it says what is missing
    },
  },
  // On a console of its own, with a production connection that asks for a second person.
  'shop-plan': { address: '#/runbooks/mongo.profiler?slowMs=250' },
  'shop-allow-changes': { address: '#/runbooks/mongo.profiler?slowMs=250', act: press('Allow changes…') },
  'shop-edit': { address: '#/runs', act: choose(/^Connection:/, 'Edit Shop…') },
};
