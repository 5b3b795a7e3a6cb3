// House rules that the linter cannot say in a few lines: who may import whom, and how many files a folder holds. How long a file may
// be stands in .oxlintrc.json.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path/posix';
import { test } from 'node:test';
import { files, filesIn, sources, textOf } from './test/fixtures/source-files.ts';
import { DOORS } from './test/feature-doors.ts';

/**
 * Lowest first. A file imports only from its own folder here and from lower floors, types included. It belongs to the longest name that
 * its path begins with.
 */
const FLOORS = [
  'shared',
  'renderer main/kit',
  'main/kit/documents',
  'main/kit/audit main/kit/settings',
  'main/servers main/servers/connect',
  'main/servers/kubernetes',
  'main/servers/redis main/servers/mongo main/servers/machines',
  'main/steps',
  'main/inventory',
  'main/backup',
  'main/between',
  'main/fleet',
  'main/fleet/notifications',
  'main/fleet/alerts',
  'main/team',
  'main/lab',
  'main/lab/scratch main/lab/load-generator',
  'main/runbooks/lease',
  'main/runbooks/engine',
  'main/runbooks/readings main/runbooks/approvals main/runbooks/remote',
  'main/runbooks main/runbooks/files',
  'main/terminal',
  'main/features',
  'main/web',
  'main/readiness',
  'main/school',
  'main/api/rpc',
  'main',
  'main/api/browser main/api/desktop',
  'main/cli',
  'electron',
].map((floor) => floor.split(' '));

const MAX_FILES = 20;
const MAX_TEST_FILES = 25;

/** It imports only the types of the runbooks' words, against which the compiler checks the keys that the jobs name. */
const WORD_KEYS = 'main/backup/jobs/word-keys.ts';

/** Every relative import of the product's code. */
const imports = sources.flatMap((file) =>
  textOf(file)
    .split('\n')
    .flatMap((text, index) => {
      const [, path] = /(?:from|import|import\() ?'(\.[^']+)'/.exec(text) ?? [];
      return path === undefined || (file === WORD_KEYS && path.endsWith('/en.json'))
        ? []
        : [{ file, line: index + 1, target: normalize(join(dirname(file), path)) }];
    }),
);

/** The first line of the statement that ends on this line. */
const statementAt = (file: string, line: number): string =>
  textOf(file)
    .split('\n', line)
    .findLast((text) => /^[^\s}]/.test(text)) ?? '';

test('a folder imports only from lower floors', () => {
  const wrong = imports
    .filter(({ file, target }) => !mayImport(folderOf(file), folderOf(target)))
    .map(({ file, line, target }) => `${file}:${line} imports ${target}, which is on no lower floor`);
  assert.deepEqual(wrong, []);
});

test('no file imports itself by way of others, also not on demand', () => {
  const isValue = ({ file, line }): boolean => !/^(?:import|export) type /.test(statementAt(file, line));
  const targetsOf = Map.groupBy(imports.filter(isValue), ({ file }) => file);
  const [done, circles] = [new Set<string>(), [] as string[]];
  function visit(file: string, path: readonly string[]): void {
    if (path.includes(file)) circles.push(path.slice(path.indexOf(file)).join(' → '));
    else if (!done.has(file)) for (const { target } of targetsOf.get(file) ?? []) visit(target, [...path, file]);
    done.add(file);
  }
  for (const file of targetsOf.keys()) visit(file, []);
  assert.deepEqual(circles, []);
});

test('source outside main/backup imports only the entry files at its top, which the library itself does not need', () => {
  const isInside = (file: string): boolean => file.startsWith('main/backup/');
  const isEntry = (file: string): boolean => dirname(file) === 'main/backup';
  // These two have code of their own. The others only name what is offered.
  const OF_BOTH_SIDES = ['main/backup/catalogue.ts', 'main/backup/context.ts'];
  const wrong = imports.filter(({ file, target }) =>
    isInside(file) ? isEntry(target) && !OF_BOTH_SIDES.includes(target) : isInside(target) && !isEntry(target),
  );
  assert.deepEqual(
    wrong.map(({ file, line, target }) => `${file}:${line} imports ${target}: see main/backup/README.md`),
    [],
  );
});

test('only runbooks import the runbooks of backups', () => {
  assert.deepEqual(
    imports.filter(({ file, target }) => target.startsWith('main/runbooks/backup/') && !file.includes('/runbooks/')),
    [],
  );
});

/** A file belongs to an extension if a folder in its path has the extension's name. */
const extensionOf = (file: string): string | undefined => /\/(readiness|web|school)\//.exec(file)?.[1];

test('the core imports no extension, except where it lists their manifests and their parts of the contract', () => {
  const LISTS = ['main/extensions.ts', 'shared/contract/index.ts'];
  assert.deepEqual(
    imports.filter(({ file, target }) => extensionOf(target) && !extensionOf(file) && !LISTS.includes(file)),
    [],
  );
});

for (const extension of ['readiness', 'web', 'school'])
  test(`${extension} imports from the rest of main/ only kit and the files in its may-import.json`, () => {
    const used = imports
      .filter(({ file, target }) => extensionOf(file) === extension && extensionOf(target) !== extension)
      .flatMap(({ target }) => (/^main\/(?!kit\/)/.test(target) ? [target] : []));
    assert.deepEqual(
      [...new Set(used)].toSorted(),
      JSON.parse(textOf(`main/${extension}/may-import.json`)),
      'The list only shrinks: strike what is no longer used, and get anything new through the services of the engine.',
    );
  });

test('a feature imports another only through a declared entry file, and every entry file is used', () => {
  const featureOf = (file: string) => /^main\/(?:(?:\w+\/)?features|school\/commands)\/[^/]+(?=\/)/.exec(file)?.[0];
  const short = (path: string): string => path.replace(/^main\/(?:features\/)?/, '');
  const used = new Set(
    imports.flatMap(({ file, target }) => {
      const [from, to] = [featureOf(file), featureOf(target)];
      return from && to && from !== to ? [`${short(from)} → ${short(target)}`] : [];
    }),
  );
  const declared = Object.entries(DOORS).flatMap(([door, users]) => users.map((user) => `${user} → ${door}`));
  assert.deepEqual(
    [
      ...[...used]
        .filter((edge) => !declared.includes(edge))
        .map((edge) => `${edge}: move what is shared to a lower floor, or declare it in DOORS`),
      ...declared.filter((edge) => !used.has(edge)).map((edge) => `${edge} is not imported: remove it from DOORS`),
    ],
    [],
  );
});

test(`a folder holds at most ${MAX_FILES} files, one of tests ${MAX_TEST_FILES}, and main/ itself four`, () => {
  const counts = Object.entries(
    Object.groupBy(
      [...files, ...filesIn('test')].filter((file) => !/\.(json|md)$/.test(file)),
      dirname,
    ),
  ).map(([folder, inside = []]) => [folder, inside.length] as const);
  const wrong = counts.flatMap(([folder, count]) => {
    const most = folder === 'main' ? 4 : folder.startsWith('test') ? MAX_TEST_FILES : MAX_FILES;
    return count > most
      ? [`${folder} holds ${count} files, and may hold ${most}: sort them by what is done in them`]
      : [];
  });
  assert.deepEqual(wrong, []);
});

/** The packages that these files load before any `import()`, each with a file that imports it. */
function packagesLoadedBy(roots: readonly string[]): Map<string, string> {
  const seen = new Set(roots);
  const packages = new Map<string, string>();
  for (const file of seen) {
    for (const [, path = ''] of textOf(file).matchAll(/^(?:import|export) (?!type )[^;]*?from '([^']+)'/gm)) {
      if (path.endsWith('.ts')) seen.add(normalize(join(dirname(file), path)));
      else if (!/^(?:node:|\.)/.test(path)) packages.set(path, file);
    }
  }
  return packages;
}

test('the entry files that the board, the list of backups and the timeline need load no driver', () => {
  const entries = ['context', 'catalogue', 'status', 'coverage', 'timeline'].map((name) => `main/backup/${name}.ts`);
  assert.deepEqual(
    [...packagesLoadedBy(entries)].filter(([name]) => /^(?:mongodb|ioredis|@aws-sdk)/.test(name)),
    [],
  );
});

test('help and the Tab key load no driver, no parser and no schema', () => {
  const commands = imports
    .filter(({ file, target }) => /(?:command-list|manifest)\.ts$/.test(file) && /commands?(?:\/|\.ts)/.test(target))
    .map(({ target }) => target);
  const packages = packagesLoadedBy(['main/cli/main.ts', ...commands]);
  for (const light of ['commander', 'env-paths']) packages.delete(light);
  assert.deepEqual(
    [...packages].map(([name, file]) => `${file} loads ${name}: import it where the command runs`),
    [],
  );
});

function folderOf(file: string): string {
  const holders = FLOORS.flat().filter((folder) => file.startsWith(`${folder}/`));
  return holders.toSorted((a, b) => b.length - a.length)[0] ?? file;
}

function mayImport(from: string, to: string): boolean {
  const floorOf = (folder: string): number => FLOORS.findIndex((floor) => floor.includes(folder));
  return from === to || !/^(?:main|shared|renderer|electron)/.test(to) || floorOf(to) < floorOf(from);
}

test('the architecture lists the folders of main/, from the highest floor to the lowest', () => {
  const shown = [...textOf('ARCHITECTURE.md').matchAll(/^\| `(\w+)\/` /gm)].map(([, name]) => name);
  const byFloor = [...new Set(FLOORS.flat().flatMap((folder) => /^main\/(\w+)/.exec(folder)?.[1] ?? []))];
  assert.deepEqual(shown, byFloor.toReversed());
  const onDisk = new Set(files.flatMap((file) => /^main\/([^/]+)\//.exec(file)?.[1] ?? []));
  assert.deepEqual([...onDisk].toSorted(), byFloor.toSorted());
});

test('the files that the architecture names are there', () => {
  const named = [
    ...(textOf('ARCHITECTURE.md') + textOf('CONTRIBUTING.md')).matchAll(
      /(?<![\w/])(?:main|renderer|shared|electron|test|assets)\/[\w./-]*[\w/]/g,
    ),
  ];
  const missing = named.map(([path]) => path).filter((path) => !existsSync(join(import.meta.dirname, path)));
  assert.deepEqual(missing, []);
});

test('the README of the backup library names every entry file, and only files that are there', () => {
  const named = [...textOf('main/backup/README.md').matchAll(/`([\w-]+(?:\/[\w./-]+|\.ts))`/g)].map(([, path = '']) =>
    /^(?:main|shared|test)\//.test(path) ? path : `main/backup/${path}`,
  );
  const entries = sources.filter((file) => dirname(file) === 'main/backup');
  assert.deepEqual(
    named.filter((path) => !existsSync(join(import.meta.dirname, path))),
    [],
  );
  assert.deepEqual(
    entries.filter((file) => !named.includes(file)),
    [],
  );
});
