// The edge on the real programs: the generated rules in nginx and in workerd, seen by Marsad's own audit; purges; a page in Chromium.
// The proof has the slow page's twin, the phone, and a purge that is cut.

import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Profile } from '../../../shared/model/profile.ts';
import type { WebsiteConfig } from '../../../shared/model/places/site.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { startNginxBefore, startPurgeApi, startWorkerBefore, TOKEN, ZONE } from '../../fixtures/web/caches.ts';
import { RULED_PATHS, startOrigin } from '../../fixtures/web/origin.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { findChromium } from '../../fixtures/page/chromium.ts';

const servers = await testServers();
const { lifetime } = servers;
const origin = await startOrigin(lifetime);
const { url: nginx, ...files } = await startNginxBefore(origin.url, await servers.newFolder('nginx'), lifetime);
const worker = await startWorkerBefore(origin.url, await servers.newFolder('worker'), lifetime);
const folder = await servers.newFolder('console');
const { app } = await startConsole({ lifetime, folder });
const api = await startPurgeApi(lifetime);
process.env['CLOUDFLARE_BASE_URL'] = api.url;
after(() => delete process.env['CLOUDFLARE_BASE_URL']);

let made = 0;
async function withSite(site: WebsiteConfig, part: Partial<Profile> = {}, secrets = {}) {
  const id = `site-${(made += 1)}`;
  const profile = { id, name: id, environment: 'staging' as const, colour: '#5aa9e6', stores: [], site, ...part };
  await app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
  await app.call('profiles.connect', { profileId: id, secrets });
  return { app, profileId: id };
}
const at = (url: string, paths: readonly string[]) => ({ addresses: paths.map((path) => url + path) });
const audit = async (site: WebsiteConfig) => app.call('cdn.audit', { profileId: (await withSite(site)).profileId });
async function get(url: string, headers: Record<string, string> = {}) {
  const answer = await fetch(url, { headers });
  const status = answer.headers.get('x-cache-status') ?? answer.headers.get('cf-cache-status');
  return { body: await answer.text(), status, control: answer.headers.get('cache-control') };
}
/** Both caches store an answer a moment after they have sent it. */
const untilCached = (url: string) => waitFor(async () => (await get(url)).status === 'HIT');

test('a site without cache headers differs from all four rules, and what cannot be read is not known', async () => {
  const { addresses, own } = await audit(at(origin.url, [...RULED_PATHS, '/', '/missing', `/go?to=${nginx}/away`]));
  assert.deepEqual(
    addresses.map(({ state }) => state),
    ['differs', 'differs', 'differs', 'differs', 'differs', 'unknown', 'unknown'],
  );
  assert.equal(addresses[4]!.leadsTo, `${origin.url}/index.html`);
  assert.equal(own.hitRate, null);
  assert.ok(!origin.asked.includes('GET /away'), 'it does not leave the site');
});

for (const [name, url] of Object.entries({ nginx, workerd: worker })) {
  test(`${name} follows the four rules with what Marsad generates`, async () => {
    for (const path of RULED_PATHS) if (!path.startsWith('/api/')) await untilCached(url + path);
    const { addresses, own } = await audit(at(url, [...RULED_PATHS, '/account.html', '/welcome.html']));
    assert.deepEqual(
      addresses.map(({ state, lifetimeSeconds }) => `${state} ${lifetimeSeconds}`),
      ['follows 31536000', 'follows 0', 'follows 2592000', 'follows 3600', 'private 0', 'private 0'],
    );
    assert.equal(own.counts.HIT, 9);
  });

  test(`${name} keeps nothing that is private, and gives a signed-in visitor no page of another`, async () => {
    const signedIn = [{ cookie: 'session=amal' }, { authorization: 'Bearer amal' }];
    for (const headers of signedIn) {
      assert.match((await get(`${url}/index.html`, headers)).body, /amal/);
      assert.equal((await get(`${url}/images/invoice.png`, headers)).control, null);
    }
    await get(`${url}/assets/public.js`, signedIn[0]);
    const kinds = ['/account.html', '/welcome.html', '/images/two-lines.png', '/api/me', '/assets/missing.js'];
    for (const path of kinds) await get(url + path);
    await untilCached(`${url}/assets/later.js`);
    assert.match((await get(`${url}/images/invoice.png`)).body, /nobody/);
    assert.match((await get(`${url}/index.html`)).body, /nobody/);
    for (const path of kinds) {
      const { status, control } = await get(url + path);
      assert.notEqual(status, 'HIT', path);
      assert.doesNotMatch(control ?? '', /public|max-age=\d{3}|no-cache/, path);
    }
    assert.match((await get(`${url}/assets/public.js`)).body, /amal/, 'the origin calls it public');
  });
}

test('a purge of nginx counts first, takes only its paths, and the next request is a miss', async () => {
  const site = { ...at(nginx, RULED_PATHS), ...files };
  const parameters = { paths: '/assets/old/*' };
  const order = { runbookId: 'cdn.purge-nginx', parameters };
  await assert.rejects(app.call('runbooks.plan', { ...order, profileId: (await withSite(site)).profileId }), {
    code: 'denied',
  });
  const desk = await withSite(site, { localCommands: true });
  const [one, two, other] = ['/assets/old/a.js', '/assets/old/b.js?v=2', '/assets/older.js'].map(
    (path) => nginx + path,
  );
  for (const url of [one, two, other]) await untilCached(url!);
  const foreign = join(files.nginxCache, 'notes.txt');
  await writeFile(foreign, '\nKEY: /assets/old/a.js\n');

  const plan = await app.call('runbooks.plan', { ...order, profileId: desk.profileId });
  assert.equal(plan.changes[0]!.seen?.values?.['count'], 2);
  assert.equal((await get(one!)).status, 'HIT');
  await runRunbook(desk, order.runbookId, parameters);
  assert.deepEqual(
    [(await get(one!)).status, (await get(two!)).status, (await get(other!)).status],
    ['MISS', 'MISS', 'HIT'],
  );
  await readFile(foreign);
});

test('the hit rate of visitors comes from the access log, without any request of Marsad', async () => {
  await findChromium();
  const site = { ...at(nginx, RULED_PATHS), ...files };
  const logged = (path: string) => waitFor(async () => (await readFile(files.accessLog, 'utf8')).includes(path));
  await get(`${nginx}/api/last-before`);
  await logged('last-before');
  await writeFile(files.accessLog, '');
  await audit(site);
  const { profileId } = await withSite(site);
  await app.call('security.probe', { profileId, only: 'site' });
  await app.call('vitals.measure', { profileId, address: '/index.html', loads: 1 });
  for (let visit = 0; visit < 3; visit += 1) await get(`${nginx}/assets/app.js`);
  await get(`${nginx}/assets/new.js?x=HIT`, { 'user-agent': 'a HIT b' });
  await logged('new.js');
  const { log } = await audit(site);
  assert.deepEqual([log?.counts.HIT, log?.counts.MISS, log?.hitRate], [3, 1, 0.75]);
  assert.ok(log!.fromMs! > 0);
  const accessLog = join(folder, 'without-agents.log');
  await writeFile(accessLog, '10.0.0.1 [2026-01-01T00:00:00+00:00] "GET /a.html HTTP/1.1" 200 HIT\n');
  assert.equal((await audit({ ...site, accessLog })).log!.hitRate, null);
  assert.match((await audit({ ...site, accessLog: '/no/such.log' })).log!.why!.en, /cannot read/);
});

test('a purge at Cloudflare goes in batches, waits when it is told to, and its token is written nowhere', async () => {
  const paths = Array.from({ length: 150 }, (_, index) => `/page-${index}.html`);
  const site = { ...at('https://shop.example', paths), cloudflareZone: ZONE };
  const purge = async (token: string | null, typed: string) =>
    runRunbook(await withSite(site, {}, token === null ? {} : { cloudflareToken: token }), 'cdn.purge-cloudflare', {
      paths: typed,
    });
  api.plan.push('accept', 'limit');
  await purge(TOKEN, '/assets/*, /*.html');
  assert.deepEqual(api.accepted, [
    { prefixes: ['shop.example/assets/'] },
    { files: site.addresses.slice(0, 100) },
    { files: site.addresses.slice(100) },
  ]);
  api.plan.push('fail');
  await assert.rejects(purge(TOKEN, '/*'), /Unable to purge/);
  await assert.rejects(purge(`${TOKEN}-revoked`, '/*'), /403 Invalid Bearer …/);
  await assert.rejects(purge(null, '/*'), /token/);
  await assert.rejects(purge(TOKEN, 'https://other.example/*'), { code: 'bad_request' });
  assert.equal(api.accepted.length, 3);
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const content = await readFile(join(entry.parentPath, entry.name), 'latin1').catch(() => ''); // a folder, or gone
    assert.ok(!content.includes(TOKEN), entry.name);
  }
});

test('a slow page gets low Web Vitals ratings and advice, and the test click submits no order', async () => {
  await findChromium();
  const { profileId } = await withSite(at(origin.url, ['/']));
  const measurement = await app.call('vitals.measure', { profileId, address: '/slow.html', loads: 1 });
  const { figures, advice } = measurement;
  for (const vital of ['LCP', 'INP'] as const) assert.notEqual(figures[vital]?.rating ?? 'good', 'good', vital);
  assert.match(advice.find(({ vital }) => vital === 'LCP')!.says.en, /#hero/);
  assert.deepEqual(
    origin.asked.filter((line) => / \/(?:order|away)/.test(line)),
    [],
  );
  assert.deepEqual(await app.call('vitals.history', { profileId }), [measurement]);
  await assert.rejects(app.call('vitals.measure', { profileId, address: nginx }), { code: 'bad_request' });
});
