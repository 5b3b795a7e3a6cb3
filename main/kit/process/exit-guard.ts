// Every process of the console begins with these two. Others get no right to write into what it makes, and nothing keeps it alive after its
// end: Node waits for its file threads on exit, and one that reads from a dead network folder would wait for ever.

import { spawn } from 'node:child_process';
import { currentOs } from '../platform/system.ts';

const GRACE_S = 2;

/** Whatever the account's umask is, nobody else may write into folders this process or a server it starts makes. */
export function restrictUmask(): void {
  process.umask(process.umask() | 0o022);
}

/** The exit code stays what it is wherever the files answer in time. */
export function installForcedExitGuard(): void {
  if (!currentOs.isPosix) return; // Windows ends its threads with the process
  process.on('exit', () => {
    if (!process.getActiveResourcesInfo().some((name) => name.startsWith('FSReq'))) return;
    const end = `sleep ${GRACE_S}; kill -9 ${process.pid}`;
    spawn('/bin/sh', ['-c', end], { detached: true, stdio: 'ignore' }).unref();
  });
}
