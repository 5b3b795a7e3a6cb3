// Which modules a command loads: that is most of its time. `npm run bench -- start` measures the time itself.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

const folder = mkdtempSync(join(tmpdir(), 'marsad-loading-'));
after(() => rmSync(folder, { recursive: true, force: true }));

// Node's compiled code is shared with the other tests. Marsad's own entries are not, because those tests may evict them.
const [sharedCache, cache] = [process.env['NODE_COMPILE_CACHE'], join(folder, 'compiled')];
mkdirSync(cache);
for (const name of sharedCache ? readdirSync(sharedCache) : [])
  if (name !== 'marsad') symlinkSync(join(sharedCache!, name), join(cache, name), 'junction');

const LOADED = join(folder, 'loaded.txt');
const RECORDER = `import { registerHooks } from 'node:module'; import { writeFileSync } from 'node:fs';
const urls = new Set();
registerHooks({ resolve(name, context, next) { const found = next(name, context); urls.add(found.url); return found; } });
process.on('exit', () => writeFileSync(${JSON.stringify(LOADED)}, [...urls].join('\\n')));`;
const ROOT = new URL('../..', import.meta.url).href;

function marsad(line: string): { output: string; own: string[]; packages: string[] } {
  const hook = `--import=data:text/javascript,${encodeURIComponent(RECORDER)}`;
  const places = ['XDG_CONFIG_HOME', 'XDG_DATA_HOME', 'XDG_CACHE_HOME', 'MARSAD_LAB_DIR', 'MARSAD_CLASS_LAB_DIR'];
  const env = { ...process.env, ...Object.fromEntries(places.map((name) => [name, join(folder, name)])) };
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [hook, join(import.meta.dirname, 'main.ts'), ...line.split(' ')],
    { env: { ...env, NODE_COMPILE_CACHE: cache }, encoding: 'utf8' },
  );
  assert.equal(status, 0, stderr);
  const urls = readFileSync(LOADED, 'utf8').split('\n');
  const packages = urls.flatMap((url) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(url)?.[1] ?? []);
  const own = urls.filter((url) => url.startsWith(ROOT) && !url.includes('/node_modules/'));
  return { output: stdout, own: own.map((url) => url.slice(ROOT.length)), packages: [...new Set(packages)] };
}

const first = marsad('about'); // it fills the caches, as the first command after an installation does
const HEAVY_PACKAGES = ['mongodb', 'ioredis', 'ssh2', 'yaml', 'marked', 'pdfkit', 'prom-client', 'fastify'];
const HEAVY_FOLDERS =
  /^main\/(?:(?:web|readiness)\/runbooks|runbooks\/(?:backup|redis|mongo|restarts|data-edits|readings|engine\/harm)|school\/(?:classroom|coding|course|exam|exercises|shop)|features\/recorder|readiness\/features\/scorecard)\//;

for (const [line, maxModules, mayLoadZod] of [
  ['--help', 46, false],
  ['complete -- run redis.', 131, false],
  ['about', 390, true],
] as const) {
  test(`marsad ${line} loads at most ${maxModules} modules, no driver and no runbook`, () => {
    const { own, packages } = marsad(line);
    const heavy = [
      ...packages.filter((name) => HEAVY_PACKAGES.includes(name) || (name === 'zod' && !mayLoadZod)),
      ...own.filter((path) => HEAVY_FOLDERS.test(path)),
    ];
    assert.deepEqual(heavy, [], 'import these where they are used');
    assert.ok(own.includes('main/terminal/passwords.ts'), 'child processes would inherit passwords');
    assert.ok(own.length <= maxModules, `${own.length} modules`);
  });
}

test('the cached list of runbooks follows the files of the user', () => {
  const settings = /^\s*settings\s+(.+)$/im.exec(marsad('paths').output)![1]!;
  assert.ok(first.own.includes('main/runbooks/index.ts'));
  writeFileSync(
    join(settings, 'runbooks', 'own.pause.yaml'),
    'runbook: own.pause\ntitle: Pause\nsummary: Waits\narea: operations\nsteps:\n  - { id: a, title: A, wait: 1 s }\n',
  );
  assert.equal(marsad('complete -- run own.').output.trim(), 'own.pause');
});
