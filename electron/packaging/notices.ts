// What a package says of its parts: the licences of everything inside, and a list of contents (SBOM, CycloneDX).

import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { productionPackages } from './engine-folder.ts';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../..', import.meta.url));

interface Part {
  readonly name: string;
  readonly version: string;
  readonly identifier?: string;
  readonly text: string;
}

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name: string };
}

interface Bom {
  readonly serialNumber?: string;
  readonly metadata: { readonly timestamp?: string; readonly component: { readonly 'bom-ref': string } };
  readonly components: readonly { readonly 'bom-ref': string; readonly name: string; readonly version: string }[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn?: readonly string[] }[];
}

/** Makes `folder` anew. dist/renderer and dist/shop must be built: each build names what it holds. `runtimes` are those that the package brings. */
export async function writeLicenceNotices(folder: string, runtimes: readonly ('node' | 'electron')[]): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  for (const own of ['LICENSE', 'NOTICE']) await cp(join(root, own), join(folder, own));
  const inBundles = (await Promise.all(['renderer', 'shop'].map(partsOfBundle))).flat();
  const inEngine = await Promise.all((await productionPackages()).map(partOf));
  const parts = new Map([...inBundles, ...inEngine].map((part) => [`${part.name}@${part.version}`, part]));
  const node: Part = { name: 'Node.js', version: process.versions.node, text: await licenseOfNode() };
  const plex: Part = {
    name: 'IBM Plex',
    version: '',
    text: await readFile(join(root, 'assets/fonts/LICENSE.txt'), 'utf8'),
  };
  const texts = [node, plex, ...parts.values()].map(({ name, version, identifier = '', text }) =>
    [`${name} ${version} ${identifier}`.trim(), '', text.trim()].join('\n'),
  );
  await writeFile(join(folder, 'third-party.txt'), `${texts.join(`\n\n${'-'.repeat(80)}\n\n`)}\n`);
  await writeFile(
    join(folder, 'sbom.cdx.json'),
    JSON.stringify(await contents(new Set(parts.keys()), runtimes), null, 2),
  );
}

async function partsOfBundle(folder: string): Promise<readonly Part[]> {
  const listed = await readFile(join(root, 'dist', folder, 'licenses.json'), 'utf8');
  const parts = JSON.parse(listed) as readonly (Omit<Part, 'text'> & { readonly text?: string })[];
  // A package without a licence file is listed without a text.
  return Promise.all(
    parts.map(async ({ text, ...part }) => (text ? { ...part, text } : partOf(`node_modules/${part.name}`))),
  );
}

async function partOf(path: string): Promise<Part> {
  const folder = join(root, path);
  const about = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')) as Manifest;
  const { name, version, license = '' } = about;
  const files = (await readdir(folder)).filter((file) => /^(?:licen[cs]e|notice|copying)/i.test(file)).sort();
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  if (license.includes('LGPL')) texts.push(await libvipsNotice(folder, about));
  return { name, version, identifier: license, text: texts.join('\n\n') || (await usualText(about)) };
}

/** sharp's binaries name the libraries inside of them in their README, and bring neither the LGPL nor the GPL that it builds on. */
async function libvipsNotice(folder: string, { name }: Manifest): Promise<string> {
  if (!name.startsWith('@img/sharp-')) throw new Error(`${name} is under the LGPL: say where its source is.`);
  const read = (file: string | URL): Promise<string> => readFile(file, 'utf8');
  return [
    await read(join(folder, 'README.md')),
    `The versions of these libraries:\n${await read(join(folder, 'versions.json'))}`,
    'They are unchanged. Their sources are named, with the scripts that build them, at https://github.com/lovell/sharp-libvips.',
    `They are loaded as a shared library from node_modules/${name}/lib, where you may replace them with your own build.`,
    await read(new URL('licences/LGPL-3.0.txt', import.meta.url)),
    await read(new URL('licences/GPL-3.0.txt', import.meta.url)),
  ].join('\n\n');
}

/** Some packages name their licence, and bring no text. */
async function usualText({ name, license, author = '' }: Manifest): Promise<string> {
  if (license === 'Apache-2.0') return 'The text of this licence is in the file LICENSE.';
  if (license !== 'MIT') throw new Error(`${name} brings no text of its licence (${license}).`);
  const text = await readFile(join(root, 'node_modules/zod/LICENSE'), 'utf8'); // the same words for all
  const owner = typeof author === 'string' ? author : author.name;
  return `Copyright (c) ${owner}\n\n${text.slice(text.indexOf('Permission is hereby granted'))}`;
}

/** npm keeps of Node's package only the program; the text is in the package itself. */
async function licenseOfNode(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'marsad-node-'));
  try {
    const platform = process.platform === 'win32' ? 'win' : process.platform;
    const name = `node-${platform}-${process.arch}@${process.versions.node}`;
    const { stdout } = await run('npm', ['pack', '--prefer-offline', '--silent', name], {
      cwd: folder,
      shell: process.platform === 'win32',
    });
    await run('tar', ['xzf', stdout.trim(), 'package/LICENSE'], { cwd: folder });
    return await readFile(join(folder, 'package', 'LICENSE'), 'utf8');
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Lists what is in the package, of all that is locked. */
async function contents(inside: ReadonlySet<string>, runtimes: readonly string[]): Promise<Bom> {
  const { stdout } = await run('npm', ['sbom', '--package-lock-only', '--sbom-format', 'cyclonedx'], {
    cwd: root,
    maxBuffer: 256 * 1024 * 1024,
    shell: process.platform === 'win32',
  });
  // Neither the moment nor the random number of this build: the same parts make the same list.
  const { serialNumber: _random, ...all } = JSON.parse(stdout) as Bom;
  const { timestamp: _now, ...metadata } = all.metadata;
  const components = all.components.filter(
    ({ name, version }) => inside.has(`${name}@${version}`) || runtimes.includes(name),
  );
  const listed = new Set([metadata.component, ...components].map((part) => part['bom-ref']));
  const dependencies = all.dependencies
    .filter(({ ref }) => listed.has(ref))
    .map(({ ref, dependsOn = [] }) => ({ ref, dependsOn: dependsOn.filter((other) => listed.has(other)) }));
  const component = { ...metadata.component, name: 'marsad' };
  return { ...all, metadata: { ...metadata, component }, components, dependencies };
}
