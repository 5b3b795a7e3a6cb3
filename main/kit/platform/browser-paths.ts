// Where each system installs Chrome, Chromium and Edge.

import { posix, win32 } from 'node:path';

/** The likeliest first. */
export function browserPaths(platform: NodeJS.Platform, environment: NodeJS.ProcessEnv): readonly string[] {
  if (platform === 'win32') {
    const folders = ['PROGRAMFILES', 'PROGRAMFILES(X86)', 'LOCALAPPDATA'].flatMap((name) => environment[name] ?? []);
    return [
      ['Google\\Chrome', 'chrome.exe'],
      ['Chromium', 'chrome.exe'],
      ['Microsoft\\Edge', 'msedge.exe'],
    ].flatMap(([maker, file]) => folders.map((folder) => win32.join(folder, maker!, 'Application', file!)));
  }
  if (platform === 'darwin') {
    const folders = ['/Applications', posix.join(environment['HOME'] ?? '/', 'Applications')];
    return ['Google Chrome', 'Chromium', 'Microsoft Edge'].flatMap((name) =>
      folders.map((folder) => `${folder}/${name}.app/Contents/MacOS/${name}`),
    );
  }
  const folders = [...(environment['PATH'] ?? '').split(':').filter(posix.isAbsolute), '/snap/bin'];
  const names = ['google-chrome', 'google-chrome-stable', 'chromium', 'chromium-browser', 'microsoft-edge'];
  return names.flatMap((name) => folders.map((folder) => posix.join(folder, name)));
}
