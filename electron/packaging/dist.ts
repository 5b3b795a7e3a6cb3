// `npm run dist`: packages for the machine it runs on, in out/. Each that cannot be made is named with the reason, and the others are made
// all the same; the command then ends with 1. `ELECTRON_OVERRIDE_DIST_PATH` names a folder with Electron where it cannot be fetched.

import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build, type Configuration } from 'electron-builder';
import { makeDesktopFolder } from './desktop-folder.ts';
import { makeEngineFolder } from './engine-folder.ts';
import { makeArchive, makeDeb, type LinuxPackage } from './linux.ts';
import { writeLicenceNotices } from './notices.ts';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../..', import.meta.url));
const out = join(root, 'out');
const failures: string[] = [];

/** Makes one package, or notes why it is not there. */
async function make<Made>(what: string, work: () => Promise<Made>): Promise<Made | undefined> {
  console.log(`• ${what} …`);
  try {
    return await work();
  } catch (error) {
    failures.push(`${what}: ${error instanceof Error ? error.message.split('\n')[0] : String(error)}`);
    return undefined;
  }
}

function builtBy(...args: readonly string[]): void {
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(1);
}

async function writeChecksums(): Promise<void> {
  const files = (await readdir(out, { withFileTypes: true }))
    .filter((entry) => entry.isFile() && /\.(?:deb|tar\.gz|AppImage|dmg|zip|exe)$/.test(entry.name))
    .map(({ name }) => name)
    .sort();
  const lines = [];
  for (const file of files) {
    const hash = createHash('sha256');
    await pipeline(createReadStream(join(out, file)), hash);
    lines.push(`${hash.digest('hex')}  ${file}\n`);
  }
  await writeFile(join(out, 'SHA256SUMS'), lines.join(''));
  console.log(`\nIn out/:\n${lines.join('')}`);
}

const about = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as Omit<LinuxPackage, 'out'>;
process.env['SOURCE_DATE_EPOCH'] ??= (await run('git', ['log', '-1', '--format=%ct'], { cwd: root })).stdout.trim();

await rm(out, { recursive: true, force: true });
await mkdir(out, { recursive: true });
builtBy('main/cli/package/build.mjs', 'screens');
builtBy('electron/build.ts');
const engine = join(root, 'dist/package/engine');
const notices = join(engine, 'notices');
await makeEngineFolder(engine);

const electronDist = process.env['ELECTRON_OVERRIDE_DIST_PATH'];
if (process.platform === 'linux') {
  const name = `marsad-${about.version}-linux-${process.arch}`;
  await writeLicenceNotices(notices, ['node']);
  await make('the engine for servers', () =>
    makeArchive(engine, join(out, name.replace('marsad', 'marsad-server') + '.tar.gz')),
  );
  await writeLicenceNotices(notices, ['node', 'electron']);
  const desktop = await make('the desktop on Electron', () => makeDesktopFolder(out, electronDist));
  if (desktop !== undefined) {
    await make('.deb', () => makeDeb(desktop, { ...about, out }));
    await make('.tar.gz', () => makeArchive(desktop, join(out, `${name}.tar.gz`)));
    await make('AppImage', () => build({ projectDir: root, prepackaged: desktop, publish: 'never' }));
  }
} else {
  await writeLicenceNotices(notices, ['node', 'electron']);
  const { CSC_LINK, CSC_NAME } = process.env;
  const config: Configuration = {
    ...(electronDist && { electronDist }),
    // The fuses changed the binary. Without a signature, even one of nobody, a Mac calls it damaged and does not open it.
    ...(!CSC_LINK && !CSC_NAME && { mac: { identity: '-' } }),
  };
  await make('the packages of this system', () => build({ projectDir: root, publish: 'never', config }));
}
await writeChecksums();
for (const failure of failures) console.error(`Not made: ${failure}`);
if (failures.length > 0) process.exitCode = 1;
